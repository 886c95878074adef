#include "agent/controllers/services/task_output.hpp"

#include "base/json_path.hpp"
#include "base/text.hpp"
#include "docker_client/output_frames.hpp"

namespace dockherd::agent {

std::string task_output(std::string_view log, const json& inspection) {
  constexpr std::size_t max_log_bytes = 2'000, max_check_bytes = 500;
  std::string text;
  if (member_at(inspection, {"Config", "Tty"}) == true) {
    text = log;
  } else {
    docker_client::OutputFrames frames;
    while (const auto piece = frames.next(log)) text += piece->bytes;
  }
  if (text.size() > max_log_bytes) text.replace(0, text.size() - max_log_bytes, "…");
  if (member_at(inspection, {"State", "OOMKilled"}) == true) text += "\n(it ran out of memory)";
  const json& checks = member_at(inspection, {"State", "Health", "Log"});
  if (!checks.empty() && member_at(checks.back(), {"ExitCode"}) != 0)
    text += "\nhealth check (exit code " + dump_json(member_at(checks.back(), {"ExitCode"})) +
            "): " + shortened(find_text(checks.back(), "Output"), max_check_bytes);
  // Invalid UTF-8 is replaced here, or a record would differ from its own stored copy.
  return text_at(json_or_null(dump_json(text)), {});
}

}  // namespace dockherd::agent
