#include "cli/hosts/release_site.hpp"

#include <gmock/gmock.h>

namespace dockherd::cli {
namespace {

TEST(ReleaseSite, reads_checksums_in_both_modes_of_sha256sum) {
  const std::string one(64, '1'), two(64, '2');
  const ReleaseSite site =
      release_site_of("https://a.org/r/\r", one + "  a.deb\r\n<html> text\n" + two + " *b.deb");
  EXPECT_EQ(site.url, "https://a.org/r");
  EXPECT_EQ(site.checksums, (std::map<std::string, std::string>{{"a.deb", one}, {"b.deb", two}}));
}

TEST(ReleaseSite, checksums_are_not_fetched_without_encryption) {
  for (const char* url : {"http://a.invalid", "a.invalid", "http://localhost.invalid",
                          "http://localhost:80@a.invalid/"})
    EXPECT_THAT(fetch_release(url).error().message,
                testing::HasSubstr("must be a URL with https://"))
        << url;
}

TEST(ReleaseSite, a_download_must_match_its_checksum) {
  EXPECT_TRUE(download_checked("file:///dev/null",
                               "e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855"));
  EXPECT_THAT(download_checked("file:///dev/null", std::string(64, '0')).error().message,
              testing::HasSubstr("does not match"));
}

}  // namespace
}  // namespace dockherd::cli
