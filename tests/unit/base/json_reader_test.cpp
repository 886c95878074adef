#include "base/json_reader.hpp"

#include <gmock/gmock.h>

#include <sstream>

#include "base/limits.hpp"

namespace dockherd {

using ::testing::HasSubstr;

namespace {

std::string nested(std::size_t depth) {
  return std::string(depth, '[') + std::string(depth, ']');
}

}  // namespace

TEST(ParseJson, says_where_a_document_breaks) {
  for (const char* text : {"", "{", "{\"a\":}", "{\"a\":1,}", "[1 2]", "nul", "{'a':1}", "\"\xff\"",
                           "1e999", "{}x", "// c\n{}", "\"a\nb\"", "[\"\\ud800\"]", "01", "+1"}) {
    const auto document = parse_json(text);
    ASSERT_FALSE(document.has_value()) << text;
    EXPECT_EQ(errc::bad_request, document.error().code);
    EXPECT_THAT(document.error().message, HasSubstr("invalid JSON"));
  }
}

TEST(ParseJson, comments_are_refused) {
  EXPECT_FALSE(parse_json("{ // why\n \"a\": 1 }").has_value());
  EXPECT_FALSE(parse_json("{ \"a\": /* what */ 1 }").has_value());
}

TEST(ParseJson, the_last_of_a_key_given_twice_counts) {
  EXPECT_EQ(json({{"a", 2}}), parse_json("{\"a\":1,\"a\":2}").value());
}

TEST(FindMember, a_member_is_found_in_any_case_of_its_letters) {
  const json body{{"image", "a"}, {"HostConfig", {{"Image", "no"}}}};
  ASSERT_NE(find_member(body, "Image"), nullptr);
  EXPECT_EQ(*find_member(body, "Image"), "a");
  EXPECT_EQ(find_member(body, "Cmd"), nullptr);
  EXPECT_EQ(find_member(json::array({"Image"}), "Image"), nullptr);
}

TEST(ParseJsonStrictly, a_key_given_twice_is_named) {
  const struct {
    const char* text;
    const char* field;
  } cases[] = {{"{\"a\":1,\"b\":2,\"a\":1}", "a"},
               {"{\"a\":1,\"\\u0061\":2}", "a"},
               {"{\"labels\":{\"x\":1,\"x\":2}}", "labels.x"},
               {"{\"list\":[{\"x\":1},[{\"y\":1,\"y\":1}]]}", "list.y"},
               {"{\"body\":{},\"body\":{}}", "body"},
               {"{\"body\":{},\"x\":{\"y\":1,\"y\":2}}", "x.y"}};
  for (const auto& [text, field] : cases) {
    const auto document = parse_json_strictly(text, "body");
    ASSERT_FALSE(document.has_value()) << text;
    EXPECT_EQ(errc::bad_request, document.error().code);
    EXPECT_EQ(field, document.error().field) << text;
    EXPECT_EQ("the key \"" + std::string(field) + "\" is given twice", document.error().message);
  }
}

TEST(ParseJsonStrictly, equal_keys_of_different_objects_are_well) {
  const std::string text = "{\"a\":{\"a\":[{\"a\":1},{\"a\":2}]},\"b\":{\"a\":{}}}";
  EXPECT_EQ(parse_json(text).value(), parse_json_strictly(text).value());
}

TEST(ParseJsonStrictly, what_is_passed_on_is_not_looked_at) {
  const std::string text = "{\"body\":{\"x\":1,\"x\":[{\"y\":1,\"y\":2}]},\"a\":1}";
  EXPECT_EQ(parse_json(text).value(), parse_json_strictly(text, "body").value());
  EXPECT_FALSE(parse_json_strictly(text).has_value());
}

TEST(ParseJsonStrictly, is_as_strict_about_the_rest) {
  for (const std::string& text : {std::string("{\"a\":1,\"a\":1"), nested(limits::json_depth + 1),
                                  std::string(limits::json_bytes + 1, ' ')}) {
    EXPECT_EQ(parse_json(text).error().message, parse_json_strictly(text).error().message);
  }
}

TEST(ParseJson, nesting_is_bounded_before_it_is_parsed) {
  EXPECT_TRUE(parse_json(nested(limits::json_depth)).has_value());
  const auto deeper = parse_json(nested(limits::json_depth + 1));
  ASSERT_FALSE(deeper.has_value());
  EXPECT_THAT(deeper.error().message, HasSubstr("nested deeper than 64 levels"));
  EXPECT_FALSE(parse_json(std::string(1'000'000, '[')).has_value());
  std::string objects;
  for (int i = 0; i < 100'000; ++i) objects += "{\"a\":";
  EXPECT_FALSE(parse_json(objects).has_value());
}

TEST(ParseJson, brackets_in_strings_do_not_nest) {
  const std::string text = "[\"" + std::string(1000, '[') + "\\\"{{{\"]";
  EXPECT_TRUE(parse_json(text).has_value());
  EXPECT_TRUE(check_json_depth("[][][][]", 1).has_value());
  EXPECT_FALSE(check_json_depth("[[", 1).has_value());
}

TEST(ParseJson, size_is_bounded) {
  const auto document = parse_json(std::string(limits::json_bytes + 1, ' '));
  ASSERT_FALSE(document.has_value());
  EXPECT_EQ(errc::too_large, document.error().code);
}

TEST(ParseJson, a_message_does_not_repeat_a_large_document) {
  const auto broken = parse_json("{\"a\":\"" + std::string(1'000'000, 'x'));
  ASSERT_FALSE(broken.has_value());
  EXPECT_GT(600u, broken.error().message.size());
}

TEST(DumpJson, replaces_what_is_not_utf8) {
  EXPECT_EQ("\"a\xEF\xBF\xBD\"", dump_json(json("a\xff")));
  EXPECT_EQ("\"\\\"\\n\"", quote_json("\"\n"));
}

TEST(QuoteJson, is_the_same_as_a_document_of_one_string) {
  for (int byte = 0; byte < 256; ++byte) {
    const std::string text = "a" + std::string(1, static_cast<char>(byte)) + "z";
    EXPECT_EQ(dump_json(json(text)), quote_json(text)) << byte;
  }
  EXPECT_EQ("\"\"", quote_json(""));
}

TEST(SliceJsonObject, gives_members_as_they_are_written) {
  const auto members =
      slice_json_object(" { \"a\" : [1, {\"x\":\"}\"}] ,\"b\\\"\":\"c,\\\"d\" , \"n\":-1.5e3 } ");
  ASSERT_TRUE(members.has_value()) << members.error().message;
  ASSERT_EQ(3u, members->size());
  EXPECT_EQ("a", (*members)[0].key);
  EXPECT_EQ("[1, {\"x\":\"}\"}]", (*members)[0].value);
  EXPECT_EQ("b\\\"", (*members)[1].key);
  EXPECT_EQ("\"c,\\\"d\"", (*members)[1].value);
  EXPECT_EQ("-1.5e3", (*members)[2].value);
  EXPECT_TRUE(slice_json_object("{}").value().empty());
  EXPECT_TRUE(slice_json_object("{ }\n").value().empty());
}

TEST(SliceJsonObject, refuses_what_is_no_object) {
  for (const char* text : {"",
                           " ",
                           "[]",
                           "{",
                           "{\"",
                           "{\"a",
                           "{\"a\"",
                           "{\"a\":",
                           "{\"a\":1",
                           "{\"a\":1,",
                           "{\"a\":1,}",
                           "{\"a\":}",
                           "{a:1}",
                           "{\"a\":[}",
                           "{\"a\":\"}",
                           "{\"a\":1}x",
                           "{\"a\" 1}",
                           "{,}",
                           "{\"a\":\"x\"y}",
                           "{\"a\":1]}",
                           "{\"a\":\"\\",
                           "}"}) {
    EXPECT_FALSE(slice_json_object(text).has_value()) << text;
  }
}

TEST(SliceJsonObject, deep_values_take_no_stack) {
  const std::string text = "{\"a\":" + nested(1'000'000) + "}";
  EXPECT_EQ(2'000'000u, slice_json_object(text).value()[0].value.size());
}

/// Two parsers check what others write: they are to agree.
TEST(IsJson, agrees_with_the_parser) {
  std::istringstream lines(R"({}
 {"a" : [1, 2.5e3, -0, true, false, null, "x"]}
""
-1
"\u00e9\ud83d\ude00"
18446744073709551616
1e308
{"a":1,"a":2}

{
[1,]
{"a":}
{a:1}
'a'
01
1.
.5
+1
1e
1e999
NaN
nulll
[] []
"a
"\x"
"\ud800"
[1 2]
// a)");
  for (std::string text; std::getline(lines, text);) {
    EXPECT_EQ(is_json(text), parse_json(text).has_value()) << text;
  }
  for (const std::string text : {"\"\xc3\xa9\"", "\"\xff\"", "\"\xc0\x80\"", "\"\n\"", "// a\n1"}) {
    EXPECT_EQ(is_json(text), parse_json(text).has_value()) << text;
  }
}

TEST(IsJson, has_the_limit_of_depth) {
  EXPECT_TRUE(is_json(nested(limits::json_depth)));
  EXPECT_FALSE(is_json(nested(limits::json_depth + 1)));
  EXPECT_FALSE(is_json(std::string(1'000'000, '[')));
}

}  // namespace dockherd
