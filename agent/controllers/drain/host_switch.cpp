#include "agent/controllers/drain/host_switch.hpp"

#include "agent/runtime/own_containers.hpp"
#include "base/fnv1a.hpp"
#include "base/hex.hpp"
#include "base/json_path.hpp"
#include "base/parallel.hpp"

namespace dockherd::agent {

namespace {

constexpr std::chrono::milliseconds switch_look{10}, off_look{500};
constexpr std::size_t acts_at_once = 16;

}  // namespace

HostSwitch::HostSwitch(Herd& herd, LocalStore& local, const OwnContainers& own_containers)
    : herd_(herd), own_containers_(own_containers), local_(local) {}

void HostSwitch::start() {
  herd_.may_be_off = true;
  herd_.tasks.spawn("host switch", read());
}

asio::awaitable<void> HostSwitch::read() {
  // A volume plugin that fails must not keep the host from taking containers.
  auto marks = co_await local_.load(stored_switch, 3);
  herd_.may_be_off = false;
  if (!marks) marks = co_await local_.load(stored_switch);
  saved_ = Position::on;
  for (const LocalEntry& mark : *marks) {
    const auto state = parse_json(mark.text);
    if (!state) continue;
    marks_.insert(mark.name);
    saved_ =
        std::max(saved_, member_at(*state, {"stops"}) == true ? Position::stopped : Position::off);
    for (const std::string& id : strings_in(member_at(*state, {"stopped"}))) stopped_.insert(id);
  }
  if (wanted_ == Position::unread) wanted_ = saved_;
  if (wanted_ != Position::on) {
    herd_.log->info("this host is drained or switched off, and stays cordoned");
    herd_.own_status().schedulable = false;
    herd_.bus.notify_all(std::string(topic_status), encode_status(herd_.own_status()));
  }
  co_await keep();
}

asio::awaitable<void> HostSwitch::switch_off(bool stops_containers) {
  return turn_to(stops_containers ? Position::stopped : Position::off);
}

asio::awaitable<void> HostSwitch::switch_on() {
  return turn_to(Position::on);
}

asio::awaitable<void> HostSwitch::turn_to(Position position) {
  wanted_ = position;
  if (!std::exchange(is_kept_, true)) herd_.tasks.spawn("host switch", keep());
  const TimePoint deadline = herd_.clock.now() + herd_.settings.task_timeout / 2;
  while (saved_ != wanted_ && herd_.own_status().daemon_up && herd_.clock.now() < deadline)
    co_await herd_.clock.sleep_for(switch_look);
}

asio::awaitable<void> HostSwitch::keep() {
  while (wanted_ != Position::on || !marks_.empty()) {
    const Position position = wanted_;
    if (position != Position::on) {
      co_await keep_off();
    } else if (herd_.own_status().daemon_up) {
      std::vector ids(stopped_.begin(), stopped_.end());
      auto unanswered = co_await act_on_all(std::move(ids), ContainerOperation::start);
      if (herd_.own_status().daemon_up) stopped_ = std::move(unanswered);
      if (stopped_.empty()) co_await remove_marks("");
      if (marks_.empty()) saved_ = position;
    }
    for (int i = 0; i < 10 && wanted_ == position; ++i)
      co_await herd_.clock.sleep_for(off_look / 5);
  }
  saved_ = Position::on;
  is_kept_ = false;
}

/// Runs repeatedly, because a prune may remove the stored state, and a restarting daemon starts
/// containers again.
asio::awaitable<void> HostSwitch::keep_off() {
  std::vector<std::string> running;
  const std::size_t known = stopped_.size();
  if (wanted_ == Position::stopped) {
    const auto containers = co_await own_containers_.list();
    if (!containers) co_return;
    for (const OwnContainer& each : *containers) {
      if (!each.is_managed || !each.runs) continue;
      running.push_back(each.id);
      if (!each.is_task) stopped_.insert(each.id);  // A task runs again elsewhere.
    }
  }
  bool is_saved = saved_ == wanted_ && stopped_.size() == known && marks_.size() == 1;
  if (is_saved) {
    const bool is_missing = co_await local_.was_pruned(stored_switch, *marks_.begin());
    is_saved = !is_missing;
  }
  // A full disk must not keep an owner from stopping the managed containers.
  if (!is_saved && herd_.own_status().daemon_up) co_await save();
  co_await act_on_all(std::move(running), ContainerOperation::stop);
}

asio::awaitable<Result<void>> HostSwitch::save() {
  const Position position = wanted_;
  const json state{{"stops", position == Position::stopped}, {"stopped", stopped_}};
  const std::string name =
      stored_switch.prefix +
      hex_of(fnv1a(herd_.settings.random_seed, dump_json(state))).substr(0, 12);
  marks_.insert(name);
  auto done = co_await local_.write(stored_switch, name, state);
  if (done) done = co_await remove_marks(name);
  if (done) saved_ = position;
  co_return done;
}

asio::awaitable<Result<void>> HostSwitch::remove_marks(std::string but) {
  const std::set<std::string> names = marks_;
  for (const std::string& name : names) {
    if (name == but) continue;
    if (auto done = co_await local_.remove(stored_switch, name); !done) co_return done;
    marks_.erase(name);
  }
  co_return Result<void>();
}

asio::awaitable<std::set<std::string>> HostSwitch::act_on_all(std::vector<std::string> ids,
                                                              ContainerOperation operation) {
  const auto unanswered = std::make_shared<std::set<std::string>>();
  IndexedTask each = [this, ids, operation,
                      unanswered](std::size_t index) -> asio::awaitable<void> {
    if (!herd_.directory.has(herd_.self(), ids[index])) co_return;
    const auto done = co_await own_containers_.act_on(ids[index], operation);
    if (!done && done.error().code != errc::docker_refused) unanswered->insert(ids[index]);
    if (!done)
      herd_.log->warn("{} of a managed container has failed id={} error={}", action_name(operation),
                      ids[index].substr(0, 12), loggable(done.error().message));
  };
  co_await for_each_index(herd_.tasks, "guests", ids.size(), acts_at_once, std::move(each));
  co_return *unanswered;
}

}  // namespace dockherd::agent
