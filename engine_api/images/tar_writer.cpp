#include "engine_api/images/tar_writer.hpp"

#include <fmt/format.h>
#include <algorithm>
#include <charconv>
#include <numeric>

namespace dockherd::engine_api {

namespace {

constexpr std::size_t block = 512;

/// A file of a POSIX archive (ustar), header and contents.
std::string archived(const std::string& name, const std::string& contents) {
  std::string header(block, '\0');
  const auto put = [&header](std::size_t at, const std::string& text) {
    std::copy(text.begin(), text.end(), header.begin() + static_cast<std::ptrdiff_t>(at));
  };
  put(0, name);
  put(100, "0000755");
  put(108, "0000000");
  put(116, "0000000");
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

std::string archive_of(const std::map<std::string, std::string>& files) {
  std::string archive;
  for (const auto& [name, contents] : files) archive += archived(name, contents);
  return archive + std::string(2 * block, '\0');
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
