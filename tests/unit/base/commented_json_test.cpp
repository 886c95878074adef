#include "base/commented_json.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

using namespace dockherd;
using testing::HasSubstr;

namespace {

std::string read(std::string_view text) {
  const auto document = parse_commented_json(text);
  return document ? dump_json(*document) : "error";
}

TEST(CommentedJson, the_last_item_may_have_a_comma) {
  EXPECT_EQ(read("{\"a\": [1, 2, ], // two\n \"b\": \",}\", /* c */ }"), R"({"a":[1,2],"b":",}"})");
  for (const char* wrong : {"[1,,]", "[,]", "{\"a\":1,,}", "[1,2", "{,\"a\":1}"}) {
    EXPECT_EQ(read(wrong), "error") << wrong;
  }
}

TEST(CommentedJson, a_comment_ends_with_its_line_however_lines_end) {
  EXPECT_EQ(read("// a\r\n[1]"), "[1]");
  EXPECT_EQ(read("// a\r[1]\r"), "[1]");
  EXPECT_TRUE(has_comments("[1] // one"));
  EXPECT_FALSE(has_comments(R"(["http://x"])"));
}

TEST(CommentedJson, words_are_taken_as_python_prints_them) {
  EXPECT_EQ(read(R"({"a": True, "b": [False, None,TRUE], "c": "True"})"),
            R"({"a":true,"b":[false,null,true],"c":"True"})");
  for (const char* wrong : {"[Truely]", "[NotTrue]", "[tRUE]", "[True1]"}) {
    EXPECT_EQ(read(wrong), "error") << wrong;
  }
}

TEST(CommentedJson, a_no_break_space_is_a_space) {
  EXPECT_EQ(read("{\u00A0\"a\":\u00A0\"b\u00A0c\"}"), "{\"a\":\"b\u00A0c\"}");
}

TEST(CommentedJson, an_empty_text_is_said_to_be_so) {
  for (const char* text : {"", " \r\n"}) {
    EXPECT_THAT(parse_commented_json(text).error().message, HasSubstr("it is empty"));
  }
}

TEST(CommentedJson, what_cannot_be_meant_otherwise_is_said_with_its_line) {
  const std::pair<const char*, const char*> cases[] = {
      {"{\n 'a': 1}", "not '"},
      {"{\"a\": 1,\n \u201Cb\u201D: 1}", "not \u201C"},
  };
  for (const auto& [text, hint] : cases) {
    const auto document = parse_commented_json(text);
    ASSERT_FALSE(document) << text;
    EXPECT_THAT(document.error().message, HasSubstr("line 2"));
    EXPECT_THAT(document.error().message, HasSubstr(hint));
  }
}

}  // namespace
