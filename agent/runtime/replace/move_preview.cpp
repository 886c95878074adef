#include "agent/runtime/replace/move_preview.hpp"

#include "agent/runtime/replace/move_hosts.hpp"
#include "agent/runtime/replace/plan_reader.hpp"
#include "base/with_deadline.hpp"

namespace dockherd::agent {

namespace {

class MovePreview {
 public:
  MovePreview(HostDaemon own, const PlanReader& plans, const MoveHosts& hosts,
              const StandbyPort& standbys)
      : own_(std::move(own)), plans_(plans), hosts_(hosts), standbys_(standbys) {}

  asio::awaitable<Result<void>> plan(MoveStatus& move, json& fits) {
    if (move.has_ended()) co_return Result<void>();  // Data that cannot move.
    if (move.is_volume) co_return plan_volume(move);
    if (!containers_) containers_ = co_await own_.get("/containers/json?all=1");
    if (!containers_) co_return containers_.error();
    const auto group = co_await plans_.read_group(move, *containers_);
    if (!group) co_return group.error();
    const MovePlan* found = &group->front();
    move.state = MoveState::planned;
    note_plan(move, *found);
    if (found->is_current) co_return Result<void>();
    const std::string named =
        with_others_.contains(move.id) ? with_others_[move.id] : move.options.to;
    auto hosts = co_await hosts_.for_group(*group, named, planned_);
    if (!hosts) co_return hosts.error();
    for (const FittingHost& host : *hosts) {
      if (found->runs && host.is_preferred) fits.push_back(host.node.view.name);
    }
    prefer_standbys(*hosts, standbys_, found->copied_volume_names());
    move.to = hosts->front().node.view.name;
    for (const MovePlan& member : *group) with_others_[member.id] = move.to;
    if (group->size() > 1) move.remark = together_with(*group, move.id);
    ++planned_[move.to];
    co_await estimate(move, *found);
    co_return Result<void>();
  }

 private:
  Result<void> plan_volume(MoveStatus& move) const {
    std::vector<FittingHost> hosts = hosts_.for_volume(move.options.to);
    prefer_standbys(hosts, standbys_, {move.id.substr(move.id.find(':') + 1)});
    if (hosts.empty()) return Error(errc::declined, "no other host is schedulable");
    move.state = MoveState::planned;
    move.to = hosts.front().node.view.name;
    return {};
  }

  asio::awaitable<void> estimate(MoveStatus& move, const MovePlan& found) {
    std::uint64_t volumes = 0, files = 0, image = 0;
    if (!sizes_ && !found.copied_volumes.empty()) sizes_ = co_await own_.volume_sizes();
    for (const json& volume : found.copied_volumes) {
      if (sizes_) volumes += (*sizes_)[find_text(volume, "Name")];
    }
    if (!found.updates) {
      const auto sized = co_await own_.find("/containers/" + found.id + "/json?size=1");
      if (sized) files = amount_at(*sized, {"SizeRw"});
      if (files > 0) image = amount_at(*sized, {"SizeRootFs"});
    }
    move.progress.total_bytes = volumes + files;
    if (!found.stops_because.empty())
      move.progress.downtime =
          estimate_downtime(volumes + image, files + (move.options.precopies ? 0 : volumes));
  }

  HostDaemon own_;
  const PlanReader& plans_;
  const MoveHosts& hosts_;
  const StandbyPort& standbys_;
  Result<std::string> containers_ = Error();
  Result<VolumeSizes> sizes_ = Error();
  Arrivals planned_;
  std::map<std::string, std::string> with_others_;  // The hosts of groups, by their members' ids.
};

}  // namespace

asio::awaitable<json> preview_moves(const Daemons& daemons, const PlanReader& plans,
                                    const MoveHosts& hosts, const StandbyPort& standbys,
                                    std::vector<MoveStatus> moves, std::int64_t enough) {
  Clock& clock = daemons.api().clock;
  const TimePoint deadline = clock.now() + longest_preview * 9 / 10;
  MovePreview preview(daemons.own(), plans, hosts, standbys);
  json rows = json::array();
  for (MoveStatus& move : moves) {
    json fits = json::array();
    std::optional<Result<void>> planned;
    if (clock.now() < deadline)
      planned = co_await with_deadline(clock, preview.plan(move, fits), deadline);
    if (!planned || !*planned) {
      move.state = MoveState::failed;
      move.error = planned ? planned->error().message : "the dry run timed out before checking it";
    }
    rows.push_back(move.row(clock.now()));
    rows.back()["fits"] = fits;
    if (!fits.empty() && move.stops_because.empty() && --enough == 0) break;
  }
  co_return rows;
}

}  // namespace dockherd::agent
