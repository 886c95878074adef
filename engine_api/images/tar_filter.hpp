// Leaves files out of a tar archive, in the stream. Reads ustar and pax, which Docker writes. Pure.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>

namespace dockherd::engine_api {

/// Takes an archive in any pieces. From its end on, or from a header that is not understood, it
/// gives everything.
class TarFilter {
 public:
  /// Gets each entry's name, without a slash at its end. Null: all bytes pass unread.
  using Keeps = std::function<bool(const std::string& name)>;

  explicit TarFilter(Keeps keeps) : keeps_(std::move(keeps)) {}

  std::string feed(std::string_view bytes);
  /// All entries were understood, and the archive's end has come.
  bool is_whole() const { return at_ == At::end; }
  bool is_garbled() const { return at_ == At::garbage; }

 private:
  enum class At { headers, content, end, garbage };

  void read_headers();

  Keeps keeps_;
  At at_ = At::headers;
  std::string headers_;       // The next entry's: perhaps an extended one, then its own.
  std::uint64_t rest_ = 512;  // Bytes until the headers, or the content, are complete.
  bool drops_ = false;
};

}  // namespace dockherd::engine_api
