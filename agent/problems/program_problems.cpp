#include "agent/problems/program_problems.hpp"

#include <fmt/format.h>

#include "base/split.hpp"

namespace dockherd::agent {

namespace {

/// The first word of the first line that begins like "2.6" or "v2.6".
std::optional<std::pair<int, int>> version_number_in(std::string_view output) {
  for (std::string_view word : split_at(halves_of(output, '\n').first, " ")) {
    if (word.starts_with('v')) word.remove_prefix(1);
    const auto parts = split_at(word, ".-+");
    if (parts.size() >= 2 && digits_of(parts[0]) >= 0 && digits_of(parts[1]) >= 0)
      return std::pair(static_cast<int>(digits_of(parts[0])),
                       static_cast<int>(digits_of(parts[1])));
  }
  return std::nullopt;
}

}  // namespace

std::optional<Problem> check_program(const std::string& host, const RequiredProgram& program,
                                     std::string_view output) {
  const auto version = version_number_in(output);
  const bool has_limit = program.newest_major != 0;
  if (!version ||
      (*version >= program.oldest && (!has_limit || version->first <= program.newest_major)))
    return std::nullopt;
  Problem problem = make_problem(
      problem_kinds::program_unsuitable, host + " " + program.name, Severity::warning,
      fmt::format("{} has {} {}.{}, but {} need version {}.{} {}", host, program.name,
                  version->first, version->second, program.purpose, program.oldest.first,
                  program.oldest.second,
                  has_limit ? fmt::format("to {}.x", program.newest_major) : "or later"),
      "Install a supported version on that host.");
  problem.host = host;
  return problem;
}

}  // namespace dockherd::agent
