#include "agent/runtime/replace/new_record.hpp"

#include <algorithm>

#include "agent/runtime/replace/volume_copy.hpp"
#include "base/event_time.hpp"
#include "base/hex.hpp"
#include "base/json_path.hpp"
#include "engine_api/herd/event_query.hpp"
#include "placement/volume_home.hpp"

namespace dockherd::agent {
namespace {

MoveRecord record_for(const MovePlan& plan, const std::string& to, std::string token,
                      std::int64_t now_nano) {
  MoveRecord record;
  record.token = std::move(token);
  record.id = plan.id;
  record.name = plan.name;
  record.owner = text_at(plan.body, {"Labels", trust::owner_label});
  record.to = to;
  placement::VolumeHome home{to, event_time_text(now_nano)};
  for (const json& volume : plan.copied_volumes) {
    record.volumes.push_back(find_text(volume, "Name"));
    // The newest label counts, and the last one may be of a host whose clock is ahead.
    const auto last = placement::read_home(home_of_volume(volume));
    home.chosen_when = std::max(home.chosen_when, last.chosen_when + "1");
  }
  record.home = home.label();
  record.restart_policy = member_at(plan.inspection, {"HostConfig", "RestartPolicy"});
  record.ran = plan.runs;
  record.stays = plan.stays;
  record.may_lose_files = plan.may_lose_files;
  const std::string restart = text_at(plan.body, {"HostConfig", "RestartPolicy", "Name"});
  record.may_complete = plan.specified_by && restart != "always" && restart != "unless-stopped";
  record.starts_first = plan.starts_first();
  return record;
}

}  // namespace

MoveRecord new_record(Herd& herd, const std::vector<MovePlan>& plans, const std::string& to) {
  const std::chrono::nanoseconds now = herd.clock.wall_now().time_since_epoch();
  const auto next = [&](const MovePlan& plan) {
    return record_for(plan, to, hex_of(herd.random()).substr(0, 12), now.count());
  };
  MoveRecord record = next(plans.front());
  for (std::size_t i = 1; i < plans.size(); ++i)
    record.companions.emplace_back(next(plans[i])).volumes.clear();
  return record;
}

}  // namespace dockherd::agent
