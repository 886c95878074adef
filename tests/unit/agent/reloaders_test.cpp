#include "agent/reloaders.hpp"

#include <gmock/gmock.h>
#include <spdlog/sinks/ostream_sink.h>

#include <sstream>

namespace dockherd::agent {
namespace {

using testing::AllOf;
using testing::HasSubstr;
using testing::Not;

TEST(ReloadersTest, each_is_tried_and_told_of) {
  std::ostringstream lines;
  Reloaders reloaders(std::make_shared<spdlog::logger>(
      "reload", std::make_shared<spdlog::sinks::ostream_sink_mt>(lines)));
  reloaders.run();
  EXPECT_THAT(lines.str(), HasSubstr("nothing to reload"));
  reloaders.add("this", [] { return Result<void>(Error(errc::bad_config, "x.pem is broken")); });
  reloaders.add("that", [] { return Result<void>(); });
  reloaders.run();
  EXPECT_THAT(lines.str(),
              AllOf(HasSubstr("this not reloaded, the old one stays"), HasSubstr("x.pem is broken"),
                    HasSubstr("reloaded that"), Not(HasSubstr("reloaded this"))));
}

}  // namespace
}  // namespace dockherd::agent
