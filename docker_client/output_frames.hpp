// Reads the output of a container without a terminal. Its daemon sends it in frames, each with a
// header that says which stream it belongs to. Pure.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace dockherd::docker_client {

enum class Output : std::uint8_t {
  input,   ///< stdin, where it is echoed.
  output,  ///< stdout
  error,   ///< stderr
  daemon,  ///< Messages of the daemon itself.
};

/// The output of an exec ends with its connection, so a client cannot tell whether it got all. With
/// this header the container's agent sends end_mark before the output, and again after all of it.
inline constexpr std::string_view end_marks_header = "X-Dockherd-End-Marks";
/// An empty frame of the input, which no daemon sends.
inline constexpr std::string_view end_mark{"\0\0\0\0\0\0\0\0", 8};

/// Splits the frames as they arrive, in any pieces, without buffering their contents.
class OutputFrames {
 public:
  struct Piece {
    Output of = Output::output;
    std::string_view bytes;  ///< A part of what next() was given; never empty.
  };

  /// Takes the next piece from the beginning of `arrived`. Nothing when more must arrive, or when
  /// broken().
  std::optional<Piece> next(std::string_view& arrived);

  /// What has arrived is not in frames.
  bool broken() const { return broken_; }
  /// At the end of the connection: whether output is missing, as far as can be known.
  bool was_cut() const { return open() || marks_ == 1; }
  /// In the middle of a frame.
  bool open() const { return left_ > 0 || head_size_ > 0; }

 private:
  std::array<unsigned char, 8> head_{};  // The output, three zeros, the length in big-endian order.
  std::size_t head_size_ = 0;            // How many bytes of it have come.
  std::size_t left_ = 0;                 // Bytes of the frame still to come.
  std::size_t marks_ = 0;
  bool broken_ = false;
};

/// Takes the end marks out of a terminal's output, which has no frames.
class TerminalOutput {
 public:
  /// What is to be shown. Zeros at its end are held back; a terminal ignores them anyway.
  std::string take(std::string_view arrived);
  bool was_cut() const { return is_marked_ && held_ < end_mark.size(); }

 private:
  std::size_t held_ = 0;
  bool has_begun_ = false;
  bool is_marked_ = false;
};

}  // namespace dockherd::docker_client
