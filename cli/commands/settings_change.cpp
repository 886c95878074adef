#include "cli/commands/settings_change.hpp"

#include "base/json_path.hpp"
#include "base/text.hpp"
#include "cli/output/command.hpp"
#include "cli/output/complaint.hpp"
#include "cli/output/json_access.hpp"

namespace dockherd::cli {

namespace {

constexpr int looks_for_change = 25;
constexpr std::chrono::milliseconds between_looks_for_change{200};

struct ChangeReach {
  std::vector<std::string> have, away, behind, take_none;
};

ChangeReach reach_of(const json& nodes, const std::string& sum) {
  ChangeReach reach;
  for (const json& node : nodes) {
    const std::string state = text_member(node, "state"), own = text_member(node, "settings_sum");
    auto& list = state == "lost" || state == "not answering" ? reach.away
                 : own.empty()                               ? reach.take_none
                 : own == sum                                ? reach.have
                                                             : reach.behind;
    list.push_back(text_member(node, "hostname"));
  }
  return reach;
}

void report_owned_objects(const json& answer) {
  for (const auto& [name, owned] : member(answer, "owned").items()) {
    const std::string role = text_member(member(member(answer, "users"), name), "role");
    const bool was_transferred = member(owned, "transferred") == true;
    remark(was_transferred ? "These objects of " + name + " belong to the admins now:"
                           : name + " owns:");
    for (const std::string& object : strings_in(member(owned, "objects"))) remark("  " + object);
    if (!was_transferred && role != "admin" && role != "operator")
      remark(
          "They get no new containers, and may lose their routes. Remove them, or give them to the "
          "admins: dockherd user transfer " +
          name);
  }
}

}  // namespace

Result<int> change_settings(HerdClient& herd, const json& changes) {
  const auto changed = herd.action(json{{"action", "change-settings"}, {"changes", changes}});
  if (!changed) return changed.error();
  report_owned_objects(*changed);
  ChangeReach reach;
  for (int looks = 0; looks < looks_for_change && (looks == 0 || !reach.behind.empty()); ++looks) {
    if (looks > 0) herd.pause(between_looks_for_change);
    const auto nodes = herd.action(json{{"action", "list-nodes"}});
    if (!nodes) break;  // The change may have taken the caller's own token.
    reach = reach_of(list_member(*nodes, "nodes"), text_member(*changed, "sum"));
  }
  if (!reach.have.empty())
    remark(std::to_string(reach.have.size()) +
           (reach.have.size() == 1 ? " host has the change" : " hosts have the change"));
  if (!reach.away.empty())
    remark("these hosts are down, and get the change when they return: " + join(reach.away));
  if (!reach.behind.empty())
    remark("not there yet: " + join(reach.behind) + "; dockherd doctor reports it if that lasts");
  if (reach.take_none.empty()) return exit_code::done;
  return complain("not on " + join(reach.take_none) +
                      ", whose agent is too old or has no stateDirectory: change the files there",
                  exit_code::failed);
}

}  // namespace dockherd::cli
