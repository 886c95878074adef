#include "engine_api/images/layer_filter.hpp"

#include <fmt/format.h>
#include <gmock/gmock.h>
#include "engine_api/images/tar_filter.hpp"

namespace dockherd::engine_api {
namespace {

std::string tar_member(const std::string& name, std::size_t size, char type = '0') {
  std::string text(512, '\0');
  text.replace(0, name.size(), name).replace(124, 11, fmt::format("{:011o}", size));
  text[156] = type;
  return text + std::string((size + 511) / 512 * 512, name.front());
}

std::string without_base(std::string_view archive, std::size_t piece) {
  TarFilter filter([](const std::string& name) { return name != "base"; });
  std::string given;
  for (std::size_t at = 0; at < archive.size(); at += piece)
    given += filter.feed(archive.substr(at, piece));
  return given;
}

TEST(TarFilter, leaves_out_a_file_however_the_archive_is_cut) {
  const std::string before = tar_member("folder/", 0, '5') + tar_member("baseless", 1);
  const std::string after = tar_member("top", 512) + std::string(1024, '\0');
  for (const std::size_t piece : {1u, 511u, 512u, 513u, 100'000u}) {
    EXPECT_EQ(without_base(fmt::format("{}{}{}", before, tar_member("base", 1025), after), piece),
              before + after);
  }
}

TEST(TarFilter, keeps_everything_after_a_header_that_it_does_not_understand) {
  for (const std::string& odd : {tar_member("sparse", 20, 'S'), std::string(512, 'z')}) {
    const std::string archive = odd + tar_member("base", 5);
    EXPECT_EQ(without_base(archive, 100), archive);
  }
}

TEST(TarFilter, takes_name_and_size_from_an_extended_header) {
  const std::string records = "13 path=base\n12 size=600\n";
  const std::string extended =
      tar_member("x", records.size(), 'x').replace(512, records.size(), records);
  const std::string top = tar_member("top", 1);
  EXPECT_EQ(without_base(extended + tar_member("ba", 0) + std::string(1024, 'b') + top, 7), top);
}

TEST(TarFilter, knows_an_archive_that_was_cut_off) {
  TarFilter filter([](const std::string&) { return true; });
  filter.feed(tar_member("one", 5));
  EXPECT_FALSE(filter.is_whole());
  filter.feed(std::string(1024, '\0'));
  EXPECT_TRUE(filter.is_whole());
}

TEST(LayerFiles, are_those_of_the_base_that_do_not_come_again_above_it) {
  const Layers layers{"sha256:aa", "sha256:bb", "sha256:cc", "sha256:bb"};
  EXPECT_EQ(common_base(layers, {"sha256:aa", "sha256:bb", "sha256:dd", "sha256:bb"}), 2u);
  EXPECT_THAT(layer_files(layers, 2, "1970-01-01T00:00:00Z"),
              testing::UnorderedElementsAre("blobs/sha256/aa", testing::EndsWith("/layer.tar")));
  EXPECT_THAT(layer_files(layers, 0, ""), testing::IsEmpty());
  EXPECT_EQ(layer_files(layers, 99, ""), layer_files(layers, 4, ""));
}

}  // namespace
}  // namespace dockherd::engine_api
