#include "agent/controllers/drain/host_switch.hpp"

#include "agent/runtime/own_containers.hpp"
#include "base/fnv1a.hpp"
#include "base/hex.hpp"
#include "base/json_path.hpp"
#include "base/move_names.hpp"
#include "base/parallel.hpp"

namespace dockherd::agent {

namespace {

constexpr const char* off_prefix = "dockherd-off-";
constexpr std::chrono::milliseconds switch_look{10}, off_look{500};
constexpr std::size_t guests_at_once = 16;

}  // namespace

void HostSwitch::start() {
  herd_.may_be_off = true;
  herd_.tasks.spawn("host switch", read());
}

asio::awaitable<void> HostSwitch::read() {
  const HostDaemon own(parts_);
  Result<std::vector<json>> marks = Error();
  int failures = 0;
  for (Duration pause = switch_look; !marks; pause = std::min<Duration>(2 * pause, off_look)) {
    co_await parts_.pause(pause);
    if (!herd_.own_status().daemon_up) continue;
    marks = co_await own.volumes_with(move_label);
    // A volume plugin that fails must not keep the host from taking containers.
    if (marks || ++failures == 3) herd_.may_be_off = false;
  }
  saved_ = Position::on;
  for (const json& volume : *marks) {
    const json& labels = member_at(volume, {"Labels"});
    const auto state = parse_json(find_text(labels, move_label));
    // A user's volume has an owner's label, too.
    if (!state || labels.size() != 1 || !find_text(volume, "Name").starts_with(off_prefix))
      continue;
    marks_.insert(find_text(volume, "Name"));
    saved_ =
        std::max(saved_, member_at(*state, {"stops"}) == true ? Position::stopped : Position::off);
    for (const json& id : member_at(*state, {"stopped"})) {
      if (id.is_string()) stopped_.insert(id.get<std::string>());
    }
  }
  if (wanted_ == Position::unread) wanted_ = saved_;
  if (wanted_ != Position::on) {
    herd_.log->info("this host is drained or switched off, and stays out of the pool");
    herd_.own_status().in_pool = false;
    herd_.bus.notify_all(std::string(topic_status), encode_status(herd_.own_status()));
  }
  co_await keep();
}

asio::awaitable<void> HostSwitch::switch_off(bool stops_guests) {
  return turn_to(stops_guests ? Position::stopped : Position::off);
}

asio::awaitable<void> HostSwitch::switch_on() {
  return turn_to(Position::on);
}

asio::awaitable<void> HostSwitch::turn_to(Position position) {
  wanted_ = position;
  if (!std::exchange(is_kept_, true)) herd_.tasks.spawn("host switch", keep());
  const TimePoint deadline = herd_.clock.now() + herd_.settings.task_timeout / 2;
  while (saved_ != wanted_ && herd_.own_status().daemon_up && herd_.clock.now() < deadline)
    co_await parts_.pause(switch_look);
}

asio::awaitable<void> HostSwitch::keep() {
  while (wanted_ != Position::on || !marks_.empty()) {
    const Position position = wanted_;
    if (position != Position::on) {
      co_await keep_off();
    } else if (herd_.own_status().daemon_up) {
      co_await act_on_all(std::vector(stopped_.begin(), stopped_.end()), ContainerAction::start);
      if (herd_.own_status().daemon_up) stopped_.clear();
      if (stopped_.empty()) co_await remove_marks("");
      if (marks_.empty()) saved_ = position;
    }
    for (int i = 0; i < 10 && wanted_ == position; ++i) co_await parts_.pause(off_look / 5);
  }
  saved_ = Position::on;
  is_kept_ = false;
}

/// Again and again: a prune removes the volume, and a daemon that starts anew starts guests.
asio::awaitable<void> HostSwitch::keep_off() {
  std::vector<std::string> running;
  const std::size_t known = stopped_.size();
  if (wanted_ == Position::stopped) {
    const auto containers = co_await own_containers(parts_);
    if (!containers) co_return;
    for (const OwnContainer& each : *containers) {
      if (!each.is_guest || !each.runs) continue;
      running.push_back(each.id);
      if (!each.is_task) stopped_.insert(each.id);  // A task runs again elsewhere.
    }
  }
  bool is_saved = saved_ == wanted_ && stopped_.size() == known && marks_.size() == 1;
  if (is_saved) {
    const HostDaemon own(parts_);
    const auto mark = co_await own.find("/volumes/" + *marks_.begin());
    is_saved = !mark || !mark->is_null();
  }
  // A full disk must not keep an owner from stopping the guests.
  if (!is_saved && herd_.own_status().daemon_up) co_await save();
  co_await act_on_all(std::move(running), ContainerAction::stop);
}

/// Labels cannot be changed, so it is a new volume.
asio::awaitable<Result<void>> HostSwitch::save() {
  const HostDaemon own(parts_);
  const Position position = wanted_;
  const std::string state =
      dump_json(json{{"stops", position == Position::stopped}, {"stopped", stopped_}});
  const std::string name =
      off_prefix + hex_of(fnv1a(herd_.settings.random_seed, state)).substr(0, 12);
  const json body{{"Name", name}, {"Labels", {{move_label, state}}}};
  marks_.insert(name);
  auto done = co_await own.post("/volumes/create", body);
  if (done) done = co_await remove_marks(name);
  if (done) saved_ = position;
  co_return done;
}

asio::awaitable<Result<void>> HostSwitch::remove_marks(std::string but) {
  const HostDaemon own(parts_);
  const std::set<std::string> names = marks_;
  for (const std::string& name : names) {
    if (name == but) continue;
    if (auto done = co_await own.remove("/volumes/" + name); !done) co_return done;
    marks_.erase(name);
  }
  co_return Result<void>();
}

asio::awaitable<void> HostSwitch::act_on_all(std::vector<std::string> ids, ContainerAction action) {
  IndexedTask each = [this, ids, action](std::size_t index) -> asio::awaitable<void> {
    if (!herd_.directory.has(herd_.self(), ids[index])) co_return;
    const auto done = co_await act_on(parts_, ids[index], action);
    if (!done)
      herd_.log->warn("{} of a guest has failed id={} error={}", action_name(action),
                      ids[index].substr(0, 12), loggable(done.error().message));
  };
  co_await for_each_index(herd_.tasks, "guests", ids.size(), guests_at_once, std::move(each));
}

}  // namespace dockherd::agent
