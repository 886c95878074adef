#include "cli/work/volume_operation.hpp"

#include "base/json_path.hpp"
#include "base/text.hpp"
#include "cli/output/command.hpp"
#include "cli/output/complaint.hpp"
#include "cli/output/json_access.hpp"
#include "cli/output/terminal.hpp"

namespace dockherd::cli {

std::optional<int> ask_first(const std::string& question, bool is_agreed) {
  if (is_agreed) return std::nullopt;
  if (!somebody_watches())
    return complain("nothing was changed: without a terminal, add --yes", exit_code::usage);
  if (confirm(printable(question))) return std::nullopt;
  return exit_code::failed;
}

Result<json> follow_operation(HerdClient& herd, const json& begun) {
  const json question{{"action", "wait-volume"},
                      {"host", member(begun, "host")},
                      {"operation", member(begun, "operation")}};
  for (std::string told;;) {
    auto answer = herd.action(question);
    if (!answer) return answer;
    if (member(*answer, "done") == true) return member(*answer, "result");
    const std::string step = text_member(*answer, "step");
    if (std::exchange(told, step) != step) remark(printable(step));
  }
}

std::string names_text(const json& names) {
  return join(strings_in(names));
}

}  // namespace dockherd::cli
