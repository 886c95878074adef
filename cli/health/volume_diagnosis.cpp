#include "cli/health/volume_diagnosis.hpp"

#include <fmt/format.h>
#include <cmath>
#include <set>
#include "base/durations.hpp"
#include "base/text.hpp"
#include "cli/output/json_access.hpp"

namespace dockherd::cli {

std::string standbys_text(const json& volume) {
  std::vector<std::string> texts;
  for (const json& standby : list_member(volume, "standbys")) {
    const std::string state = text_member(standby, "state");
    std::string detail = state;
    if (member(standby, "age").is_number())
      detail = duration_text(std::llround(number_member(standby, "age"))) + " old" +
               (state == "late"      ? ", late"
                : state == "copying" ? ", copying images"
                                     : "");
    texts.push_back(text_member(standby, "host") + " (" + detail + ")");
  }
  const std::string wanted = text_member(member(volume, "labels"), "dockherd.standby");
  if (texts.empty() && !wanted.empty() && wanted != "0")
    return member(volume, "in_use") == true ? "none yet" : "when it is mounted";
  return join(texts);
}

std::string backup_text(const json& volume, std::int64_t now) {
  const json& backup = member(volume, "backup");
  std::string state = text_member(backup, "state");
  if (state != "current") return state;
  const auto last = static_cast<std::int64_t>(number_member(backup, "last"));
  return duration_text(std::max<std::int64_t>(now - last, 0)) + " ago";
}

Findings check_standbys(const json& volumes, const json& warnings) {
  Findings found;
  std::set<json> groups;
  for (const json& volume : list_member(volumes, "volumes")) {
    const std::string name = text_member(volume, "name");
    if (const std::string kept = text_member(volume, "kept"); !kept.empty())
      found.push_back({"standbys",
                       Verdict::warning,
                       fmt::format("{} on {} has what {} had before a failover or a restore", name,
                                   text_member(volume, "host"), kept),
                       "When nothing of it is needed any more:",
                       {"docker volume rm " + name}});
    // The volumes of a group have the same problems.
    if (volume.contains("group") && !groups.insert(volume["group"]).second) continue;
    for (const json& problem : list_member(volume, "problems"))
      found.push_back({"standbys", Verdict::problem, name + ": " + text_at(problem, {}), ""});
  }
  for (const json& warning : list_member(warnings, "warnings")) {
    if (text_member(warning, "kind") == "standby")
      found.push_back({"standbys", Verdict::problem,
                       text_member(warning, "name") + " on " + text_member(warning, "host") + ": " +
                           text_member(warning, "text"),
                       ""});
  }
  if (found.empty() && !groups.empty())
    found.push_back({"standbys", Verdict::ok, "no standby and no backup has fallen behind", ""});
  return found;
}

}  // namespace dockherd::cli
