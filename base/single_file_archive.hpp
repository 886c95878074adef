// Reads the first file of a tar archive that arrives in pieces. Pure.
#pragma once

#include <charconv>
#include <cstdint>
#include <string>
#include <string_view>

namespace dockherd {

class SingleFileArchive {
 public:
  /// Returns the part of `piece` that belongs to the file's contents.
  std::string_view feed(std::string_view piece) {
    if (header_.size() < header_bytes) {
      const std::string_view more = piece.substr(0, header_bytes - header_.size());
      header_ += more;
      piece.remove_prefix(more.size());
      if (is_regular_file())
        std::from_chars(&header_[size_offset], &header_[size_offset + size_digits], missing_, 8);
    }
    piece = piece.substr(0, missing_);
    missing_ -= piece.size();
    return piece;
  }

  bool is_complete() const { return is_regular_file() && missing_ == 0; }

 private:
  static constexpr std::size_t header_bytes = 512, size_offset = 124, size_digits = 12,
                               type_offset = 156;

  bool is_regular_file() const {
    return header_.size() == header_bytes && header_[type_offset] == '0';
  }

  std::string header_;
  std::uint64_t missing_ = 0;
};

}  // namespace dockherd
