#include "cli/health/diagnosis.hpp"

#include <gmock/gmock.h>

namespace dockherd::cli {
namespace {

TEST(Diagnosis, many_lost_hosts_fit_one_screen) {
  model::ProblemList list;
  list.problems.resize(150);
  for (model::Problem& problem : list.problems) {
    problem.kind = "host-lost";
    problem.area = "hosts";
    problem.severity = model::Severity::error;
  }
  const Findings found = findings_of(list);
  ASSERT_EQ(found.size(), 6u);
  EXPECT_EQ(found.back().verdict, Verdict::problem);
  EXPECT_THAT(found.back().text, testing::StartsWith("and 145 more"));
}

}  // namespace
}  // namespace dockherd::cli
