#include "cli/work/volume_text.hpp"

#include <cmath>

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

}  // namespace dockherd::cli
