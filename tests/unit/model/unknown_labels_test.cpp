#include "model/unknown_labels.hpp"

#include <gmock/gmock.h>

namespace dockherd::model {
namespace {

TEST(UnknownLabels, known_and_foreign_labels_get_no_warning) {
  EXPECT_THAT(unknown_label_warnings({{"dockherd.http.port", "80"},
                                      {"dockherd.placed", ""},
                                      {"dockherd", ""},
                                      {"shedule", ""}}),
              testing::IsEmpty());
}

TEST(UnknownLabels, a_typo_gets_a_suggestion_and_a_guess_gets_the_reference) {
  EXPECT_THAT(unknown_label_warnings({{"dockherd.cron", ""}, {"dockherd.unhealty", ""}}),
              testing::ElementsAre(testing::HasSubstr("labels.md"),
                                   testing::EndsWith("did you mean dockherd.unhealthy?")));
}

TEST(UnknownLabels, the_number_of_warnings_is_limited) {
  std::map<std::string, std::string> labels;
  for (int i = 0; i < 100; ++i) labels["dockherd." + std::to_string(i)] = "";
  EXPECT_EQ(unknown_label_warnings(labels).size(), 5U);
}

}  // namespace
}  // namespace dockherd::model
