// A connection to a host that, after one request, carries a program's input and output.
#pragma once

#include <curl/curl.h>

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>

#include "base/error.hpp"
#include "cli/herd/herd_client.hpp"

namespace dockherd::cli {

/// What Docker calls hijacking, by TCP, TLS or a unix socket; curl makes the connection.
/// Lifecycle: open() or connect() once, then the rest.
class HijackedConnection {
 public:
  HijackedConnection();
  ~HijackedConnection();
  HijackedConnection(const HijackedConnection&) = delete;
  HijackedConnection& operator=(const HijackedConnection&) = delete;

  /// Sends the request to that host and waits until the host accepts it. Fails with the host's
  /// error when it refuses.
  Result<void> open(const HerdTarget& target, const HerdAddress& node, const HerdRequest& request);

  /// Only connects. The caller sends the request, with the token.
  Result<void> connect(const HerdTarget& target, const HerdAddress& node);

  /// For poll(2), once receive() returns nothing more.
  int descriptor() const { return descriptor_; }

  /// The bytes that have arrived; empty when there are none yet. They are valid until the next
  /// call.
  std::string_view receive();
  /// Nothing will come any more.
  bool ended() const { return ended_; }

  /// Sends as much as possible without waiting, and returns how much that was. The rest must be
  /// sent next, from the same place in memory (OpenSSL requires it).
  std::size_t send(std::string_view bytes);
  /// False once the other side has stopped reading; there may still be something to receive.
  bool takes_input() const { return takes_input_; }
  /// Tells the other side that the input has ended. It may still send.
  void end_sending();

 private:
  Result<void> send_all(std::string_view bytes);
  Result<HerdReply> read_head();

  CURL* easy_;
  char complaint_[CURL_ERROR_SIZE] = "";
  int descriptor_ = -1;
  std::string buffer_;
  std::string left_;  ///< Output that arrived together with the response's head.
  bool ended_ = false;
  bool takes_input_ = true;
};

/// Reads the head of a response at the beginning of `text`; what follows it is the body. Returns
/// nothing while the head is incomplete. Pure.
std::optional<HerdReply> read_answer_head(std::string_view text);

}  // namespace dockherd::cli
