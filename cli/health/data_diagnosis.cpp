#include "cli/health/data_diagnosis.hpp"

#include "base/size_text.hpp"
#include "base/text.hpp"
#include "cli/output/json_access.hpp"
#include "cli/output/listing.hpp"

namespace dockherd::cli {
namespace {

Finding check_conflict(const json& conflict) {
  const std::string name = text_member(conflict, "Name");
  const json& sizes = member(conflict, "Sizes");
  std::vector<std::string> places;
  for (const auto& [host, bytes] : sizes.items())
    places.push_back(host + " (" +
                     size_text(static_cast<std::int64_t>(number_member(sizes, host))) + ")");
  if (sizes.size() == 1) {
    return {"volumes",
            Verdict::warning,
            name + " has its data on " + places.front() +
                ", but new containers get the empty one of " + text_member(conflict, "Home"),
            "Make that host its home:",
            {"dockherd volume keep " + sizes.begin().key() + "/" + name}};
  }
  // Copies of a container that were spread over the hosts have one each.
  const bool are_all_used = list_member(conflict, "Mounted").size() >= sizes.size();
  return {"volumes",
          are_all_used ? Verdict::remark : Verdict::warning,
          name + " has contents of its own on each of " + join(places),
          "If only one of them is to stay:",
          {"dockherd volume keep HOST/" + name}};
}

}  // namespace

Findings check_data(const json& conflicts, const json& warnings) {
  Findings found;
  for (const json& warning : list_member(warnings, "warnings")) {
    if (text_member(warning, "kind") != "data") continue;
    found.push_back({"volumes", Verdict::problem,
                     text_member(warning, "name") + " on " + text_member(warning, "host") + ": " +
                         text_member(warning, "text"),
                     ""});
  }
  for (const json& conflict : list_member(conflicts, "Conflicts"))
    found.push_back(check_conflict(conflict));
  std::vector<std::string> missing;
  for (const json& host : list_member(conflicts, "Missing")) missing.push_back(value_text(host));
  if (!missing.empty())
    found.push_back({"volumes", Verdict::remark,
                     "those of " + join(missing) + " were not compared: no sizes came in time",
                     ""});
  return found;
}

}  // namespace dockherd::cli
