#include "base/single_file_archive.hpp"

#include <gtest/gtest.h>

#include "base/tar_writer.hpp"

namespace dockherd {
namespace {

TEST(SingleFileArchive, gives_the_contents_in_pieces_of_any_size) {
  const std::string contents(1'300, 'x'), archive = archive_of({{"file", contents}});
  for (const std::size_t size : {1u, 511u, 512u, 700u, 10'000u}) {
    SingleFileArchive reader;
    std::string read;
    for (std::size_t at = 0; at < archive.size(); at += size) {
      read += reader.feed(std::string_view(archive).substr(at, size));
      EXPECT_EQ(reader.is_complete(), read == contents);
    }
    EXPECT_EQ(read, contents);
  }
}

TEST(SingleFileArchive, a_link_is_never_complete) {
  ArchivedFile link{"file", "target"};
  link.kind = ArchivedFile::Kind::link;
  SingleFileArchive reader;
  EXPECT_TRUE(reader.feed(archive_with({link})).empty());
  EXPECT_FALSE(reader.is_complete());
}

}  // namespace
}  // namespace dockherd
