#include "cli/output/complaint.hpp"

#include <algorithm>
#include <cstdio>

#include "cli/output/command.hpp"
#include "cli/output/terminal.hpp"

namespace dockherd::cli {

namespace {

struct FieldFlag {
  std::string_view field;
  std::string_view flag;
};

constexpr FieldFlag field_flags[] = {
    {"after", "--after"},
    {"array", "--array"},
    {"as", "--as"},
    {"body", "--template"},
    {"cluster", "--cluster"},
    {"cmd", "COMMAND"},
    {"cpus", "--cpus"},
    {"env", "--env"},
    {"expire", "--expire"},
    {"filters", "--filter"},
    {"force", "--force"},
    {"gpus", "--gpus"},
    {"guests", "--guests"},
    {"host", "--host"},
    {"hostname", "--host"},
    {"id", ""},
    {"idle", "--idle"},
    {"ids", ""},
    {"image", "--image"},
    {"instances", "--instances"},
    {"key", "--key"},
    {"labels", "--label"},
    {"lost", "--lost"},
    {"memory", "--memory"},
    {"moves", "--moves"},
    {"name", "--name"},
    {"network", "--network"},
    {"order", "--order"},
    {"parallel", "--parallel"},
    {"ports", "--publish"},
    {"priority", "--priority"},
    {"log_size", "--log-size"},
    {"restart", "--restart"},
    {"results", "--results"},
    {"retries", "--retries"},
    {"schedule", "--schedule"},
    {"secret", "--secret"},
    {"select", ""},
    {"select.hostname", "--host"},
    {"select.label", "--label"},
    {"select.name", "--name"},
    {"select.state", "--state"},
    {"select.template", "--template"},
    {"service", "--service"},
    {"share", "--share"},
    {"signal", "--signal"},
    {"since", "--since"},
    {"tail", "--tail"},
    {"template", "--template"},
    {"time", "--time"},
    {"timeout", "--time"},
    {"to", "--to"},
    {"tolerance", "--tolerance"},
    {"types", "--filter type"},
    {"volumes", "--volumes"},
    {"workdir", "--workdir"},
    {"workspace", "--workspace"},
};

}  // namespace

std::string flag_of_field(std::string_view field) {
  const auto* const found = std::ranges::find_if(
      field_flags, [field](const auto& entry) { return entry.field == field; });
  return std::string(found == std::end(field_flags) ? field : found->flag);
}

std::string sentence_of(const Error& error) {
  const std::string flag = flag_of_field(error.field);
  std::string text = error.message;
  if (error.docker_status == 0 || error.field.empty() || flag.empty()) return text;
  // In "instances must be …" the flag replaces the name of the field.
  if (text.starts_with(error.field + " ")) return flag + text.substr(error.field.size());
  return flag + ": " + text;
}

int exit_code_of(const Error& error) {
  switch (error.docker_status) {
    case 0:
      break;
    case 400:
      return exit_code::usage;
    case 401:
    case 403:
    case 429:
      return exit_code::no_herd;
    default:
      return exit_code::failed;
  }
  switch (error.code) {
    case errc::not_sent:
    case errc::peer_lost:
      return exit_code::no_herd;
    case errc::timeout:
      return exit_code::time_is_over;
    case errc::canceled:
      return exit_code::interrupted;
    case errc::bad_request:
      return exit_code::usage;
    default:
      return exit_code::failed;
  }
}

void remark(std::string_view text) {
  std::fflush(stdout);  // Both may go into one pipe.
  std::fputs((printable(text) + "\n").c_str(), stderr);
}

int complain(std::string_view text, int code) {
  remark("dockherd: " + std::string(text));
  return code;
}

int complain(const Error& error) {
  return complain(sentence_of(error), exit_code_of(error));
}

}  // namespace dockherd::cli
