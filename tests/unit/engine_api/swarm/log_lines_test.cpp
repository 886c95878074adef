#include "engine_api/swarm/log_lines.hpp"

#include <gtest/gtest.h>

namespace dockherd::engine_api {
namespace {

TEST(LogLines, put_the_task_s_ids_before_each_message_in_whatever_pieces_it_arrives) {
  using docker_client::Output;
  const std::string sent =
      output_frame(Output::output, "T1 one two\n") + output_frame(Output::error, "T2 three\n");
  LogLines lines("id=7", false);
  std::string passed;
  for (const char& byte : sent) passed += lines.take({&byte, 1});
  EXPECT_EQ(passed, output_frame(Output::output, "id=7 one two\n") +
                        output_frame(Output::error, "id=7 three\n"));
  EXPECT_EQ(lines.last_time(), "T2");
  EXPECT_EQ(LogLines("", true).take(sent), sent);
  EXPECT_EQ(LogLines("id=7", true).take(output_frame(Output::output, "T1 \n")),
            output_frame(Output::output, "T1 id=7 \n"));
}

}  // namespace
}  // namespace dockherd::engine_api
