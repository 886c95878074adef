// An answer of an upstream that comes as lines and may never end.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <optional>
#include <string>

#include "http/upstream_call.hpp"

namespace dockherd::engine_api {

/// Reads such an answer line by line, and returns each line as soon as it is complete.
/// The call must outlive it, and its head must have been read.
class CallLines {
 public:
  /// Reading ends when one line, or one read, has more than `most_bytes`.
  CallLines(http::UpstreamCall& call, std::size_t most_bytes) : call_(call) {
    call_.decode_into(&text_, most_bytes);
  }
  ~CallLines() { call_.decode_into(nullptr, 0); }
  CallLines(const CallLines&) = delete;
  CallLines& operator=(const CallLines&) = delete;

  /// The next line, without its line end; nothing when the answer has ended or broken off.
  asio::awaitable<std::optional<std::string>> next();

 private:
  http::UpstreamCall& call_;
  std::string text_;
  std::size_t done_ = 0;  // How much of the text has been returned.
  bool open_ = true;
};

}  // namespace dockherd::engine_api
