#include "base/log_output.hpp"

#include <fcntl.h>
#include <poll.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <climits>
#include <thread>
#include <utility>

namespace dockherd {

LogOutput::LogOutput(int descriptor, SayMissing say_missing, std::size_t most_held)
    : descriptor_(descriptor), say_missing_(std::move(say_missing)), most_held_(most_held) {}

LogOutput::~LogOutput() {
  forget_opened();
}

void LogOutput::write(std::string_view line) {
  held_.push_back({std::string(line)});
  held_bytes_ += line.size();
  write_held();
  while (held_bytes_ > most_held_ && held_.size() > 1) drop_oldest();
}

/// A line that is partly written stays, so that the log has no half lines.
void LogOutput::drop_oldest() {
  const auto oldest = held_.begin() + (begun_ > 0 ? 1 : 0);
  held_bytes_ -= oldest->text.size();
  missing_ += oldest->stands_for;
  held_.erase(oldest);
}

/// Joined to the next line: alone it might fit again and again where the next line does not.
void LogOutput::say_what_is_missing() {
  Line& next = held_.front();
  const std::string said = say_missing_(missing_);
  next.text.insert(0, said);
  next.stands_for += std::exchange(missing_, 0);
  held_bytes_ += said.size();
}

void LogOutput::write_held() {
  look_at_descriptor();
  while (!held_.empty()) {
    if (begun_ == 0 && missing_ > 0) say_what_is_missing();
    const std::string& line = held_.front().text;
    const ssize_t written = write_some(std::string_view(line).substr(begun_));
    if (written < 0) return;
    begun_ += static_cast<std::size_t>(written);
    if (begun_ < line.size()) continue;
    held_bytes_ -= line.size();
    held_.pop_front();
    begun_ = 0;
  }
}

void LogOutput::finish(std::chrono::milliseconds longest) {
  const auto end = std::chrono::steady_clock::now() + longest;
  write_held();
  while (!held_.empty() && std::chrono::steady_clock::now() < end) {
    std::this_thread::sleep_for(std::chrono::milliseconds(10));
    write_held();
  }
}

/// The stream may be shared with other programs, such as a shell. It is opened again, because
/// making it non-blocking would do so for them, too.
void LogOutput::look_at_descriptor() {
  struct stat found{};
  if (::fstat(descriptor_, &found) != 0) return;
  if (found.st_dev == device_ && found.st_ino == inode_) return;
  forget_opened();
  device_ = found.st_dev;
  inode_ = found.st_ino;
  kind_ = S_ISSOCK(found.st_mode)                             ? Kind::socket
          : S_ISFIFO(found.st_mode) || S_ISCHR(found.st_mode) ? Kind::stream
                                                              : Kind::file;
  if (kind_ != Kind::stream) return;
  const std::string path = "/proc/self/fd/" + std::to_string(descriptor_);
  opened_ = ::open(path.c_str(), O_WRONLY | O_NONBLOCK | O_NOCTTY | O_CLOEXEC);
}

void LogOutput::forget_opened() {
  if (opened_ >= 0) ::close(std::exchange(opened_, -1));
}

/// How many bytes were written; -1 when there is no room.
ssize_t LogOutput::write_some(std::string_view text) const {
  if (kind_ == Kind::file) return ::write(descriptor_, text.data(), text.size());
  if (kind_ == Kind::socket) {
    return ::send(descriptor_, text.data(), text.size(), MSG_DONTWAIT | MSG_NOSIGNAL);
  }
  if (opened_ >= 0) return ::write(opened_, text.data(), text.size());
  // The stream could not be opened again, as it belongs to another user. If poll() reports room,
  // there is room for PIPE_BUF bytes.
  pollfd look{descriptor_, POLLOUT, 0};
  if (::poll(&look, 1, 0) <= 0 || (look.revents & POLLOUT) == 0) return -1;
  return ::write(descriptor_, text.data(), std::min<std::size_t>(text.size(), PIPE_BUF));
}

}  // namespace dockherd
