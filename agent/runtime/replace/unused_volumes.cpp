#include "agent/runtime/replace/unused_volumes.hpp"

#include "agent/runtime/replace/volume_copy.hpp"
#include "agent/runtime/volume_group.hpp"
#include "base/event_time.hpp"
#include "base/own_volumes.hpp"
#include "base/with_deadline.hpp"
#include "docker_client/docker_requests.hpp"
#include "engine_api/herd/event_query.hpp"
#include "engine_api/volumes/volume_contents.hpp"

namespace dockherd::agent {
namespace {

/// The drain request is answered after this long. Its moves wait for the sizes as long as the
/// daemon takes.
constexpr std::chrono::seconds longest_sizing{20};
/// Before Docker 23 a daemon refuses to count while it counts for another client.
constexpr int most_sizings = 30;
constexpr std::chrono::seconds size_again_after{1};

asio::awaitable<Result<json>> containers_with(const HostDaemon& host, const std::string& volume) {
  const json filters{{"volume", json::array({volume})}};
  return host.find("/containers/json?all=1&filters=" +
                   docker_client::url_encode(dump_json(filters)));
}

asio::awaitable<placement::VolumeHome> home_on(const HostDaemon& host, json volume) {
  placement::VolumeHome home = placement::read_home(home_of_volume(volume));
  const auto record =
      co_await host.find("/volumes/" + std::string(home_record_prefix) + find_text(volume, "Name"));
  if (record) home.take_newer(engine_api::recorded_home(*record));
  co_return home;
}

asio::awaitable<void> find_sizes(Herd& herd, const Daemons& daemons,
                                 std::shared_ptr<VolumeSizing> sizing) {
  const HostDaemon own = daemons.own();
  for (int count = 1;; ++count) {
    sizing->sizes = co_await own.volume_sizes();
    if (sizing->sizes || sizing->sizes.error().docker_status != 500 || count == most_sizings) break;
    co_await herd.clock.sleep_for(size_again_after);
  }
  sizing->end->come();
}

}  // namespace

MoveStatus new_volume_move(const Herd& herd, const std::string& volume) {
  MoveStatus move;
  move.id = "volume:" + volume;
  move.name = volume;
  move.from = herd.settings.hostname;
  move.is_volume = true;
  return move;
}

asio::awaitable<Result<std::vector<MoveStatus>>> data_without_containers(
    Herd& herd, const Daemons& daemons, std::vector<WorkloadData> of_workloads) {
  const HostDaemon own = daemons.own();
  const auto list = co_await own.volumes_where("dangling", "true");
  if (!list) co_return list.error();
  std::vector<MoveStatus> moves;
  std::shared_ptr<VolumeSizing> sizing;
  for (const json& volume : *list) {
    const std::string name = find_text(volume, "Name");
    if (is_anonymous_volume(name) || is_own_volume(name) || !is_plain_volume(volume)) continue;
    if (!sizing) {
      sizing = std::make_shared<VolumeSizing>(std::make_shared<SharedEnd>(herd.tasks.executor()));
      herd.tasks.spawn("sizes of volumes", find_sizes(herd, daemons, sizing));
      co_await with_deadline(herd.clock, SharedEnd::wait(sizing->end),
                             herd.clock.now() + longest_sizing);
    }
    const placement::VolumeHome home = co_await home_on(own, volume);
    if (sizing->is_empty(name) && home.host != own.name()) continue;
    MoveStatus& move = moves.emplace_back(new_volume_move(herd, name));
    move.sizing = sizing;
    if (sizing->sizes) move.progress.total_bytes = (*sizing->sizes)[name];
  }
  for (const WorkloadData& data : of_workloads) {
    const auto volume = co_await own.find("/volumes/" + data.volume);
    if (volume && volume->is_null()) continue;
    MoveStatus& move = moves.emplace_back(new_volume_move(herd, data.volume));
    move.name = data.what;
    move.is_served = data.advice.empty();
    if (move.is_served) continue;
    move.state = MoveState::failed;
    move.error = "they stay on " + own.name() + ": " + data.advice + " (--force leaves them)";
  }
  co_return moves;
}

asio::awaitable<Result<MovePlan>> plan_unused_volume(Herd& herd, const Daemons& daemons,
                                                     MoveStatus& move) {
  const HostDaemon own = daemons.own();
  const std::string name = move.name;
  move.progress.step = "waiting for the sizes of the volumes";
  co_await SharedEnd::wait(move.sizing->end);
  const auto volume = co_await own.find("/volumes/" + name);
  if (!volume) co_return volume.error();
  if (volume->is_null()) co_return Error(errc::not_found, "it was removed");
  placement::VolumeHome home = co_await home_on(own, *volume);
  std::vector<HostDaemon> lacking;
  std::string other;  // A host whose contents may be those that count.
  const std::vector<engine_api::HerdNode> nodes = daemons.hosts().nodes();
  for (const engine_api::HerdNode& node : nodes) {
    if (node.self || !node.daemon_up) continue;
    const HostDaemon host = daemons.of(node);
    const auto there = co_await host.find("/volumes/" + name);
    if (!there) co_return there.error();
    if (there->is_null()) {
      lacking.push_back(host);
      continue;
    }
    home.take_newer(placement::read_home(home_of_volume(*there)));
    const auto users = co_await containers_with(host, name);
    if (home.host.empty() || !users || !users->empty()) other = host.name();
  }
  if (!home.host.empty() && home.host != own.name()) other = home.host;
  MovePlan plan;
  plan.is_current = move.sizing->is_empty(name) && (!other.empty() || home.host.empty());
  if (plan.is_current) co_return plan;
  if (!other.empty() && !move.sizing->sizes)
    co_return Error(errc::declined, "cannot tell whether its contents here differ from those on " +
                                        other + ": " + move.sizing->sizes.error().message);
  if (!other.empty())
    co_return Error(
        errc::declined,
        other + " has different data in it. Choose one with: dockherd volume keep HOST/" + name);
  if (home.host.empty()) {
    home = {own.name(),
            event_time_text(
                std::chrono::nanoseconds(herd.clock.wall_now().time_since_epoch()).count())};
    for (const HostDaemon& host : lacking)
      co_await host.post("/volumes/create", volume_like(*volume, home.label()));
  }
  plan.copied_volumes.push_back(volume_like(*volume, home.label()));
  plan.copies_all_attributes = true;
  co_return plan;
}

asio::awaitable<Result<void>> copy_unused_volume(const HostDaemon& from, const HostDaemon& to,
                                                 const MovePlan& plan, const MoveRecord& record,
                                                 MoveProgress& progress, StandbyPort& standbys) {
  progress.step = "copying the volume";
  VolumeCopy copy(from, to, record, progress, standbys);
  auto done = co_await copy.prepare(plan);
  if (done) done = co_await copy.copy_rest();
  if (done) done = co_await check_copies(to, record);
  if (!done) co_return done;
  const auto users = co_await containers_with(from, record.volumes.front());
  if (!users) co_return users.error();
  if (users->size() > copy.helpers()) co_return Error(errc::declined, "a container mounts it now");
  co_return done;
}

}  // namespace dockherd::agent
