#include "engine_api/images/tar_filter.hpp"

#include <charconv>
#include <optional>

namespace dockherd::engine_api {

namespace {

// A ustar header (POSIX, pax).
constexpr std::size_t block_bytes = 512;
constexpr std::size_t name_bytes = 100;
constexpr std::size_t size_at = 124, size_bytes = 12;
constexpr std::size_t type_at = 156;
constexpr std::size_t folder_at = 345, folder_bytes = 155;
constexpr std::string_view entry_types = "0123456";
constexpr char extended_type = 'x';
constexpr std::size_t longest_extension = 1u << 20;

std::string_view header_field(std::string_view header, std::size_t at, std::size_t bytes) {
  const std::string_view text = header.substr(at, bytes);
  return text.substr(0, text.find('\0'));
}

std::optional<std::uint64_t> leading_number(std::string_view text, int base) {
  std::uint64_t number = 0;
  const auto read = std::from_chars(text.data(), text.data() + text.size(), number, base);
  return read.ec == std::errc() ? std::optional(number) : std::nullopt;
}

std::uint64_t in_whole_blocks(std::uint64_t bytes) {
  return (bytes + block_bytes - 1) / block_bytes * block_bytes;
}

/// Each record is "LENGTH KEY=VALUE\n". `key` has the "=".
std::optional<std::string_view> extended_value(std::string_view records, std::string_view key) {
  for (;;) {
    const std::uint64_t length = leading_number(records, 10).value_or(0);
    if (length == 0 || length > records.size()) return std::nullopt;
    std::string_view record = records.substr(0, length - 1);
    record.remove_prefix(record.find(' ') + 1);
    if (record.starts_with(key)) return record.substr(key.size());
    records.remove_prefix(length);
  }
}

}  // namespace

std::string TarFilter::feed(std::string_view bytes) {
  std::string given;
  while (keeps_ && !bytes.empty() && (at_ == At::headers || at_ == At::content)) {
    const std::string_view piece = bytes.substr(0, rest_);
    bytes.remove_prefix(piece.size());
    rest_ -= piece.size();
    if (at_ == At::headers) {
      headers_ += piece;
      if (rest_ == 0) read_headers();
      if (at_ == At::headers) continue;
      if (!drops_) given += headers_;
      headers_.clear();
    } else if (!drops_) {
      given += piece;
    }
    if (at_ == At::content && rest_ == 0) {
      at_ = At::headers;
      rest_ = block_bytes;
    }
  }
  given += bytes;
  return given;
}

void TarFilter::read_headers() {
  const std::string_view all = headers_;
  const std::string_view header = all.substr(all.size() - block_bytes);
  const bool is_extended = all.size() > block_bytes;
  const std::string_view records =
      is_extended ? all.substr(block_bytes, all.size() - 2 * block_bytes) : "";
  auto size = leading_number(header_field(header, size_at, size_bytes), 8);
  if (const auto larger = extended_value(records, "size=")) size = leading_number(*larger, 10);
  drops_ = false;
  if (size && header[type_at] == extended_type && !is_extended && *size <= longest_extension) {
    rest_ = in_whole_blocks(*size) + block_bytes;
    return;
  }
  if (!size || entry_types.find(header[type_at]) == entry_types.npos) {
    at_ = all.find_first_not_of('\0') == all.npos ? At::end : At::garbage;
    return;
  }
  std::string name(header_field(header, folder_at, folder_bytes));
  if (!name.empty()) name += '/';
  name += header_field(header, 0, name_bytes);
  if (const auto longer = extended_value(records, "path=")) name = *longer;
  if (name.ends_with('/')) name.pop_back();
  drops_ = !keeps_(name);
  at_ = At::content;
  rest_ = in_whole_blocks(*size);
}

}  // namespace dockherd::engine_api
