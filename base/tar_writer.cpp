#include "base/tar_writer.hpp"

#include <fmt/format.h>
#include <algorithm>
#include <charconv>
#include <numeric>

namespace dockherd {

namespace {

constexpr std::size_t block = 512, longest_field = 100;

/// The id of a user or a group. One that has more than seven octal digits is written in binary, as
/// GNU tar does.
std::string id_field(std::uint32_t id) {
  if (id < 1u << 21) return fmt::format("{:07o}", id);
  std::string field("\x80\0\0\0", 4);
  for (const int shift : {24, 16, 8, 0}) field += static_cast<char>(id >> shift);
  return field;
}

/// An entry of a POSIX archive (ustar), header and contents. `type` is its type flag.
std::string entry_of(const ArchivedFile& file, char type, const std::string& contents) {
  std::string header(block, '\0');
  const auto put = [&header](std::size_t at, const std::string& text) {
    std::copy(text.begin(), text.end(), header.begin() + static_cast<std::ptrdiff_t>(at));
  };
  put(0, file.name.substr(0, longest_field));
  put(100, fmt::format("{:07o}", file.mode & 07777));
  put(108, id_field(file.user));
  put(116, id_field(file.group));
  put(124, fmt::format("{:011o}", contents.size()));
  put(136, fmt::format("{:011o}", std::clamp<std::int64_t>(file.modified, 0, 077777777777)));
  put(148, "        ");  // For the checksum, its own field counts as blanks.
  put(156, std::string(1, type));
  if (file.kind == ArchivedFile::Kind::link) put(157, file.contents.substr(0, longest_field));
  put(257, "ustar");
  put(263, "00");
  const unsigned sum = std::accumulate(header.begin(), header.end(), 0u, [](unsigned all, char c) {
    return all + static_cast<unsigned char>(c);
  });
  put(148, fmt::format("{:06o}", sum) + std::string(1, '\0'));
  const std::size_t rest = (block - contents.size() % block) % block;
  return header + contents + std::string(rest, '\0');
}

/// A record of a pax header, which begins with its own length.
std::string pax_record(std::string_view key, const std::string& value) {
  const std::string rest = fmt::format(" {}={}\n", key, value);
  std::size_t length = rest.size();
  while (length != rest.size() + std::to_string(length).size()) ++length;
  return std::to_string(length) + rest;
}

}  // namespace

std::string archived(const ArchivedFile& file) {
  const bool is_link = file.kind == ArchivedFile::Kind::link;
  std::string long_names;
  if (file.name.size() > longest_field) long_names += pax_record("path", file.name);
  if (is_link && file.contents.size() > longest_field)
    long_names += pax_record("linkpath", file.contents);
  static const std::string nothing;
  return (long_names.empty() ? "" : entry_of({"pax", ""}, 'x', long_names)) +
         entry_of(file, static_cast<char>(file.kind), is_link ? nothing : file.contents);
}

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

}  // namespace dockherd
