#include "docker_client/output_frames.hpp"

#include <algorithm>

namespace dockherd::docker_client {

std::optional<OutputFrames::Piece> OutputFrames::next(std::string_view& arrived) {
  while (!arrived.empty() && !broken_) {
    if (left_ > 0) {
      Piece piece{static_cast<Output>(head_[0]), arrived.substr(0, left_)};
      left_ -= piece.bytes.size();
      arrived.remove_prefix(piece.bytes.size());
      return piece;
    }
    const std::size_t taken = std::min(head_.size() - head_size_, arrived.size());
    std::copy_n(arrived.begin(), taken, head_.begin() + static_cast<std::ptrdiff_t>(head_size_));
    arrived.remove_prefix(taken);
    head_size_ += taken;
    if (head_size_ < head_.size()) break;
    head_size_ = 0;
    broken_ = head_[0] > static_cast<unsigned char>(Output::daemon) || head_[1] != 0 ||
              head_[2] != 0 || head_[3] != 0;
    for (std::size_t i = 4; i < head_.size(); ++i) left_ = left_ << 8 | head_[i];
    marks_ += left_ == 0 && head_[0] == 0;
  }
  return std::nullopt;
}

std::string TerminalOutput::take(std::string_view arrived) {
  std::string text = std::string(held_, '\0').append(arrived);
  if (!has_begun_ && text.starts_with(end_mark)) {
    text.erase(0, end_mark.size());
    has_begun_ = is_marked_ = true;
  }
  const std::size_t zeros = text.size() - (text.find_last_not_of('\0') + 1);
  has_begun_ = has_begun_ || zeros < text.size();
  held_ = has_begun_ && !is_marked_ ? 0 : std::min(zeros, end_mark.size());
  text.resize(text.size() - held_);
  return text;
}

}  // namespace dockherd::docker_client
