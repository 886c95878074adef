#include "cli/herd/herd_target.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <sys/stat.h>
#include <unistd.h>

#include <filesystem>
#include <fstream>

#include "cli/herd/kept_comments.hpp"

using namespace dockherd;
using namespace dockherd::cli;
using testing::HasSubstr;

namespace {

Contexts two_contexts() {
  Contexts contexts;
  contexts.current = "lab";
  contexts.known["lab"].herd = {"lab-1", "lab-2:9000"};
  contexts.known["lab"].token = "lab-token";
  contexts.known["prod"].herd = {"https://prod"};
  contexts.known["prod"].token = "prod-token";
  contexts.known["prod"].tls.authority = "/prod.pem";
  return contexts;
}

std::string first_of(const HerdFlags& flags, const HerdEnvironment& environment) {
  const auto target = resolve_target(flags, environment, two_contexts());
  return target ? target->addresses.front().text() + " " + target->token : target.error().message;
}

HerdFlags with_herd(const std::string& herd) {
  HerdFlags flags;
  flags.herd = herd;
  return flags;
}

HerdFlags with_context(const std::string& name) {
  HerdFlags flags;
  flags.context = name;
  return flags;
}

TEST(HerdTarget, flags_go_before_the_environment_and_that_before_the_contexts) {
  EXPECT_EQ(first_of(with_herd("flag"), {"host", "mine", "prod"}), "http://flag:8080 mine");
  EXPECT_EQ(first_of(with_context("prod"), {"host", "mine", "lab"}),
            "https://prod:8080 prod-token");
  EXPECT_EQ(first_of({}, {"host", "", "prod"}), "http://host:8080 ");
  EXPECT_EQ(first_of({}, {"", "", "prod"}), "https://prod:8080 prod-token");
  EXPECT_EQ(first_of({}, {"", "mine", ""}), "http://lab-1:8080 mine");
  EXPECT_EQ(first_of({}, {}), "http://lab-1:8080 lab-token");
  EXPECT_EQ(resolve_target({}, {}, {})->addresses.front().text(), "http://127.0.0.1:8080");
}

TEST(HerdTarget, a_token_in_the_environment_may_have_a_line_ending) {
  EXPECT_EQ(first_of({}, {"web-1", "secret\r\n", ""}), "http://web-1:8080 secret");
  EXPECT_EQ(first_of({}, {"web-1", "a\nb", ""}), "$DOCKHERD_TOKEN contains more than a token");
}

TEST(HerdTarget, a_token_of_a_context_goes_to_no_other_address) {
  EXPECT_EQ(first_of(with_herd("stranger"), {}), "http://stranger:8080 ");
  EXPECT_EQ(first_of({}, {"stranger", "", ""}), "http://stranger:8080 ");
}

TEST(HerdTarget, what_does_not_fit_is_said) {
  HerdFlags both = with_herd("a");
  both.context = "lab";
  EXPECT_THAT(first_of(both, {}), HasSubstr("--herd and --context"));
  EXPECT_THAT(first_of(with_context("prd"), {}), HasSubstr("did you mean \"prod\"?"));
  EXPECT_THAT(first_of(with_herd("a,,b"), {}), HasSubstr("\"\" is not understood"));
  HerdFlags token;
  token.token_file = "/nonexistent";
  EXPECT_THAT(first_of(token, {}), HasSubstr("--token-file"));
}

TEST(HerdAddress, has_many_spellings) {
  const struct {
    std::string text;
    bool tls;
    std::string url;
  } cases[] = {
      {"a", false, "http://a:8080"},
      {"a", true, "https://a:8080"},
      {"a:81", false, "http://a:81"},
      {"http://a:81/", true, "http://a:81"},
      {"https://a", false, "https://a:8080"},
      {"tcp://10.0.0.5:8080", false, "http://10.0.0.5:8080"},
      {"[::1]:81", false, "http://[::1]:81"},
      {"unix:///run/dockherd.sock", false, "unix:///run/dockherd.sock"},
  };
  for (const auto& [text, tls, url] : cases) {
    const auto address = parse_herd_address(text, tls);
    ASSERT_TRUE(address) << text;
    EXPECT_EQ(address->text(), url);
  }
  for (const char* text : {"", "a:b", "ftp://a", "http://a/path", "a b", "unix://x", "a:0"}) {
    EXPECT_FALSE(parse_herd_address(text, false)) << text;
  }
}

TEST(ContextFile, is_read_as_it_was_written_and_is_its_owners_alone) {
  const auto folder = std::filesystem::temp_directory_path() /
                      ("dockherd-context-test-" + std::to_string(::getpid()));
  std::filesystem::remove_all(folder);
  const auto file = folder / "dockherd" / "contexts.json";
  EXPECT_TRUE(read_contexts(file)->known.empty());
  ASSERT_TRUE(write_contexts(file, two_contexts()));
  struct stat found{};
  ASSERT_EQ(::stat(file.c_str(), &found), 0);
  EXPECT_EQ(found.st_mode & 0777, 0600U);
  const auto read = read_contexts(file);
  ASSERT_TRUE(read) << read.error().message;
  EXPECT_EQ(render_contexts(*read), render_contexts(two_contexts()));
  EXPECT_EQ(read->current, "lab");
  EXPECT_EQ(read->known.at("prod").tls.authority, "/prod.pem");
  std::filesystem::remove_all(folder);
}

TEST(ContextFile, comments_are_kept_when_it_is_written_again) {
  const auto file = std::filesystem::temp_directory_path() /
                    ("dockherd-comments-test-" + std::to_string(::getpid()) + ".json");
  const std::string commented = "{\"current\": None} // none yet";
  std::ofstream(file) << commented;
  ::chmod(file.c_str(), 0600);
  ASSERT_TRUE(read_contexts(file)) << read_contexts(file).error().message;
  ASSERT_TRUE(keep_comments(file));
  ASSERT_TRUE(write_contexts(file, two_contexts()));
  ASSERT_TRUE(keep_comments(file)) << "has none any more, and leaves what is kept";
  const std::string old = file.string() + ".old";
  std::string kept;
  std::getline(std::ifstream(old), kept);
  EXPECT_EQ(kept, commented);
  struct stat found{};
  ASSERT_EQ(::stat(old.c_str(), &found), 0);
  EXPECT_EQ(found.st_mode & 0777, 0600U);
  std::filesystem::remove(file);
  std::filesystem::remove(old);
}

TEST(ContextFile, a_wrong_one_names_the_key) {
  const struct {
    std::string text;
    std::string expected;
  } cases[] = {
      {"{\"contexts\":{\"a\":{}}}", "contexts.a.herd"},
      {"{\"contexts\":{\"a\":{\"herd\":\"x\"}}}", "contexts.a.herd"},
      {"{\"contexts\":{\"a\":{\"herd\":[\"x\"],\"tokn\":\"x\"}}}", "tokn"},
      {"{\"curent\":\"a\"}", "curent"},
      {"[", "JSON"},
  };
  for (const auto& [text, expected] : cases) {
    const auto contexts = parse_contexts(text);
    ASSERT_FALSE(contexts) << text;
    EXPECT_THAT(contexts.error().message, HasSubstr(expected));
  }
}

}  // namespace
