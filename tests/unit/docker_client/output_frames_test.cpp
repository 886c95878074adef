#include "docker_client/output_frames.hpp"

#include <gtest/gtest.h>

#include <string>

namespace dockherd::docker_client {
namespace {

using namespace std::string_literals;

const std::string frames =
    "\1\0\0\0\0\0\0\5hello"s + "\2\0\0\0\0\0\0\0"s + "\2\0\0\0\0\0\0\3bad"s + "\1\0\0\0\0\0\0\1!"s;

std::string text_of(OutputFrames& reader, std::string_view arrived) {
  std::string text;
  while (const auto piece = reader.next(arrived)) {
    text += piece->of == Output::error ? "E" : "O";
    text += piece->bytes;
  }
  EXPECT_TRUE(arrived.empty() || reader.broken());
  return text;
}

TEST(OutputFrames, are_taken_apart_by_output) {
  OutputFrames reader;
  EXPECT_EQ(text_of(reader, frames), "OhelloEbadO!");
  EXPECT_FALSE(reader.open());
}

TEST(OutputFrames, may_be_cut_anywhere) {
  for (std::size_t cut = 1; cut < frames.size(); ++cut) {
    OutputFrames reader;
    std::string text = text_of(reader, std::string_view(frames).substr(0, cut));
    text += text_of(reader, std::string_view(frames).substr(cut));
    std::erase_if(text, [](char c) { return c == 'O' || c == 'E'; });
    EXPECT_EQ(text, "hellobad!") << cut;
  }
  OutputFrames reader;
  EXPECT_EQ(text_of(reader, std::string_view(frames).substr(0, 10)), "Ohe");
  EXPECT_TRUE(reader.open());
}

TEST(OutputFrames, what_is_none_is_said) {
  for (const std::string& text : {"HTTP/1.1 200 OK"s, "\1\0\1\0\0\0\0\5hello"s}) {
    OutputFrames reader;
    EXPECT_EQ(text_of(reader, text), "");
    EXPECT_TRUE(reader.broken());
  }
}

TEST(EndMarks, tell_a_cut_output_from_a_whole_one_and_from_one_without_marks) {
  const std::string mark(end_mark), zeros = std::string("\1\0\0\0\0\0\0\10", 8) + mark;
  const auto is_cut = [](std::string_view arrived) {
    OutputFrames frames;
    while (frames.next(arrived)) continue;
    return frames.was_cut();
  };
  EXPECT_FALSE(is_cut(mark + zeros + mark));
  EXPECT_FALSE(is_cut(zeros));
  EXPECT_TRUE(is_cut(mark + zeros));
}

TEST(EndMarks, are_taken_out_of_a_terminals_output_in_any_pieces) {
  const std::string mark(end_mark);
  TerminalOutput output;
  std::string shown;
  for (const char byte : mark + "text") shown += output.take({&byte, 1});
  EXPECT_TRUE(output.was_cut());
  shown += output.take(mark);
  EXPECT_EQ(shown, "text");
  EXPECT_FALSE(output.was_cut());
}

}  // namespace
}  // namespace dockherd::docker_client
