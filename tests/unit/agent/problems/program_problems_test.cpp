#include "agent/problems/program_problems.hpp"

#include <gtest/gtest.h>

namespace dockherd::agent {
namespace {

std::string fault_of_version(std::size_t program, std::string_view output) {
  const auto problem = check_program("h1", required_programs[program], output);
  return problem ? problem->cause : "";
}

TEST(ProgramProblems, supported_and_unknown_versions_are_accepted) {
  EXPECT_EQ(fault_of_version(0, "HAProxy version 2.4.24-0ubuntu0.22.04.1 2023/10/31"), "");
  EXPECT_EQ(fault_of_version(0, "HAProxy version 3.0-dev1"), "");
  EXPECT_EQ(fault_of_version(1, "lego version dev linux/amd64"), "");
  EXPECT_EQ(fault_of_version(1, "lego version v5.3.1+dev-release linux/amd64"), "");
  EXPECT_EQ(fault_of_version(2, "restic 0.12.1 compiled with go1.18.1"), "");
  EXPECT_EQ(fault_of_version(2, ""), "");
}

TEST(ProgramProblems, other_versions_are_named_with_what_is_needed) {
  EXPECT_EQ(fault_of_version(0, "HA-Proxy version 2.2.9-2"),
            "h1 has haproxy 2.2, but published ports and HTTP routes need version 2.4 or later");
  EXPECT_EQ(fault_of_version(1, "lego version v6.0.0 linux/amd64"),
            "h1 has lego 6.0, but certificates need version 4.1 to 5.x");
  EXPECT_EQ(fault_of_version(2, "restic 0.9.6 compiled with go1.12"),
            "h1 has restic 0.9, but backups need version 0.12 or later");
}

}  // namespace
}  // namespace dockherd::agent
