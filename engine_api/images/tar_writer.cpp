#include "engine_api/images/tar_writer.hpp"

#include <fmt/format.h>
#include <algorithm>
#include <charconv>
#include <numeric>

namespace dockherd::engine_api {

namespace {

constexpr std::size_t block = 512;

/// The id of a user or a group. One that has more than seven octal digits is written in binary, as
/// GNU tar does.
std::string id_field(std::uint32_t id) {
  if (id < 1u << 21) return fmt::format("{:07o}", id);
  std::string field("\x80\0\0\0", 4);
  for (const int shift : {24, 16, 8, 0}) field += static_cast<char>(id >> shift);
  return field;
}

/// A file of a POSIX archive (ustar), header and contents.
std::string archived(const ArchivedFile& file) {
  const std::string& contents = file.contents;
  std::string header(block, '\0');
  const auto put = [&header](std::size_t at, const std::string& text) {
    std::copy(text.begin(), text.end(), header.begin() + static_cast<std::ptrdiff_t>(at));
  };
  put(0, file.name);
  put(100, fmt::format("{:07o}", file.mode & 07777));
  put(108, id_field(file.user));
  put(116, id_field(file.group));
  put(124, fmt::format("{:011o}", contents.size()));
  put(136, "00000000000");
  put(148, "        ");  // For the checksum, its own field counts as blanks.
  put(156, "0");
  put(257, "ustar");
  put(263, "00");
  const unsigned sum = std::accumulate(header.begin(), header.end(), 0u, [](unsigned all, char c) {
    return all + static_cast<unsigned char>(c);
  });
  put(148, fmt::format("{:06o}", sum) + std::string(1, '\0'));
  const std::size_t rest = (block - contents.size() % block) % block;
  return header + contents + std::string(rest, '\0');
}

}  // namespace

std::string archive_with(const std::vector<ArchivedFile>& files) {
  std::string archive;
  for (const ArchivedFile& file : files) archive += archived(file);
  return archive + std::string(2 * block, '\0');
}

std::string archive_of(const std::map<std::string, std::string>& files) {
  std::vector<ArchivedFile> all;
  all.reserve(files.size());
  for (const auto& [name, contents] : files) all.push_back({name, contents});
  return archive_with(all);
}

std::map<std::string, std::string_view> files_in(std::string_view archive) {
  std::map<std::string, std::string_view> files;
  while (archive.size() >= block && archive.front() != '\0') {
    std::uint64_t size = 0;
    std::from_chars(archive.data() + 124, archive.data() + 136, size, 8);
    const std::uint64_t whole = block + (size + block - 1) / block * block;
    if (whole > archive.size()) break;
    if (archive[156] == '0')
      files.emplace(archive.substr(0, std::min<std::size_t>(100, archive.find('\0'))),
                    archive.substr(block, size));
    archive.remove_prefix(whole);
  }
  return files;
}

}  // namespace dockherd::engine_api
