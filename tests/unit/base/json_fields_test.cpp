#include "base/json_fields.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <chrono>
#include <functional>

namespace dockherd {

namespace {

/// "FIELD: MESSAGE" of the first error; empty without one.
std::string error_of_reading(const std::string& text,
                             const std::function<void(const JsonReader&)>& read) {
  const JsonReader reader(parse_json(text));
  read(reader);
  return reader.ok() ? "" : reader.error().field + ": " + reader.error().message;
}

}  // namespace

TEST(JsonReader, needs_an_object) {
  const json list = json::array({1});
  const JsonReader reader(list, "docker.");
  ASSERT_FALSE(reader.ok());
  EXPECT_EQ("docker must be an object, got a list", reader.error().message);
  EXPECT_EQ("docker", reader.error().field);
  EXPECT_TRUE(reader.whole().empty());
  EXPECT_TRUE(JsonReader(parse_json("[1]")).whole().empty());
  EXPECT_EQ(JsonReader(parse_json("{")).error().message, parse_json("{").error().message);
}

TEST(JsonReader, absent_and_null_fields_give_nothing) {
  const JsonReader reader(parse_json(R"({"n":null})"));
  for (const char* key : {"n", "absent"}) {
    EXPECT_FALSE(reader.string(key));
    EXPECT_FALSE(reader.boolean(key));
    EXPECT_FALSE(reader.integer(key));
    EXPECT_FALSE(reader.size(key, "a size"));
    EXPECT_TRUE(reader.strings(key, 1).empty());
    EXPECT_FALSE(reader.object(key).string("inner"));
    int kept = 7;
    reader.read(key, kept, 0, 1);
    EXPECT_EQ(kept, 7);
    reader.check(false, key, "anything");
  }
  EXPECT_TRUE(reader.ok());
}

TEST(JsonReader, types_are_exact) {
  const std::string text = R"({"s":"1","b":true,"i":1,"f":4.0,"l":[],"o":{}})";
  for (const char key : std::string("sbiflo")) {
    const std::string name(1, key);
    const auto takes = [&](const auto& read) { return error_of_reading(text, read).empty(); };
    EXPECT_EQ(key == 's', takes([&](auto& reader) { reader.string(name); })) << name;
    EXPECT_EQ(key == 'b', takes([&](auto& reader) { reader.boolean(name); })) << name;
    EXPECT_EQ(key == 'i', takes([&](auto& reader) { reader.integer(name); })) << name;
    EXPECT_EQ(key == 'l', takes([&](auto& reader) { reader.strings(name, 1); })) << name;
    EXPECT_EQ(key == 'o', takes([&](auto& reader) { reader.object(name); })) << name;
  }
}

TEST(JsonReader, numbers_are_whole_and_in_range) {
  const std::string text =
      R"({"low":-9223372036854775808,"high":9223372036854775807,"over":9223372036854775808,)"
      R"("most":18446744073709551615,"more":18446744073709551616,"f":4.7,"minus":-1})";
  const JsonReader reader(parse_json(text));
  EXPECT_EQ(std::numeric_limits<std::int64_t>::min(), reader.integer("low"));
  EXPECT_EQ(std::numeric_limits<std::int64_t>::max(), reader.integer("high"));
  std::optional<std::chrono::milliseconds> time;
  reader.read("minus", time, -1, -1);
  EXPECT_EQ(time, std::chrono::milliseconds(-1));
  EXPECT_TRUE(reader.ok());
  for (const char* key : {"over", "most", "more", "f"})
    EXPECT_NE("", error_of_reading(text, [key](auto& each) { each.integer(key); })) << key;
  EXPECT_EQ("minus: minus must be a whole number from 0 to 10, got the number -1",
            error_of_reading(text, [](auto& each) { each.integer("minus", 0, 10); }));
}

TEST(JsonReader, lists_are_bounded_and_hold_strings_only) {
  const std::string text = R"({"l":["a","b"],"m":["a",1]})";
  EXPECT_THAT(JsonReader(parse_json(text)).strings("l", 2), testing::ElementsAre("a", "b"));
  EXPECT_EQ("l: l must have at most 1 items, got 2",
            error_of_reading(text, [](auto& reader) { reader.strings("l", 1); }));
  EXPECT_THAT(error_of_reading(text, [](auto& reader) { reader.strings("m", 2); }),
              testing::HasSubstr("item 2 is the number 1"));
}

TEST(JsonReader, an_unknown_key_is_named_with_the_nearest_known_one) {
  const std::string text = R"({"docker":{"instnces":1}})";
  const std::string error = error_of_reading(
      text, [](auto& reader) { reader.object("docker").only({"image", "instances"}); });
  EXPECT_THAT(error, testing::StartsWith("docker.instnces: "));
  EXPECT_THAT(error, testing::HasSubstr("did you mean \"instances\"?"));
  const json document = *parse_json(text);
  const JsonReader lenient(document, "", UnknownKeys::ignored);
  lenient.object("docker").only({"image"});
  EXPECT_TRUE(lenient.ok());
  const std::string huge = "{\"" + std::string(1'000'000, 'x') + "\":1}";
  EXPECT_THAT(error_of_reading(huge, [](auto& reader) { reader.only({"a"}); }),
              testing::SizeIs(testing::AllOf(testing::Gt(0u), testing::Lt(600u))));
}

TEST(JsonReader, the_first_error_counts_also_that_of_an_inner_object) {
  const JsonReader reader(parse_json(R"({"list":[{"word":"maybe"}],"number":"1"})"));
  reader.element(reader.list("list").at(0), "list[0]").expect(false, "word", "yes or no");
  reader.integer("number");
  const Result<int> result = reader.result(1);
  ASSERT_FALSE(result);
  EXPECT_EQ(result.error().field, "list[0].word");
  EXPECT_EQ(result.error().message, R"(list[0].word must be yes or no, got "maybe")");
}

}  // namespace dockherd
