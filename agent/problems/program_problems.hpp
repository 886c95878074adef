// Which versions of HAProxy, lego and restic the agent can work with. Pure.
#pragma once

#include <utility>

#include "agent/problems/survey.hpp"

namespace dockherd::agent {

struct RequiredProgram {
  const char* name;
  const char* version_argument;
  const char* purpose;
  std::pair<int, int> oldest;  ///< Major and minor version.
  int newest_major = 0;        ///< 0: there is no known limit.
};

/// The oldest versions are those of Ubuntu 22.04. Each major version of lego has other options.
inline constexpr RequiredProgram required_programs[] = {
    {"haproxy", "-v", "published ports and HTTP routes", {2, 4}},
    {"lego", "--version", "certificates", {4, 1}, 5},
    {"restic", "version", "backups", {0, 12}}};

/// `output`: what the program has printed as its version. One that names no number is accepted.
std::optional<Problem> check_program(const std::string& host, const RequiredProgram& program,
                                     std::string_view output);

}  // namespace dockherd::agent
