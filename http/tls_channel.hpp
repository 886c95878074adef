// TLS of one connection as bytes in and bytes out. Must not know where they come from and go to.
#pragma once

#include <openssl/types.h>

#include <cstddef>
#include <memory>
#include <string>
#include <string_view>

#include "http/tls_buffers.hpp"
#include "trust/ssl_context.hpp"

namespace dockherd::http {

/// The only place where bytes from outside reach OpenSSL, and the only one that uses an
/// SSL object. Each side ends its own direction by a close_notify. It may read on after its own
/// end, and write on after the other side's.
/// Input is held until it has been read, so do not feed() more while holds_input(). Send the output
/// before more is written.
/// Lifecycle: handshake() until it is done, with feed() and output() in between; then read() and
/// write() in any order. After failed() only output() is of use: it tells the other side.
class TlsChannel {
 public:
  enum class Side { client, server };
  enum class Progress { done, needs_input, failed };

  /// `host`: for a client that checks certificates, the name or IP address that it expects in one.
  TlsChannel(trust::SslContext context, Side side, const std::string& host = {});
  ~TlsChannel();
  TlsChannel(const TlsChannel&) = delete;
  TlsChannel& operator=(const TlsChannel&) = delete;

  /// Bytes as they have come from the network.
  void feed(std::string_view ciphertext);
  /// What is to go to the network. Valid until the next call of anything but sent().
  std::string_view output() const { return buffers_.out.view(); }
  void sent(std::size_t count) { buffers_.out.drop(count); }

  Progress handshake();
  /// How many bytes it has put into `into`. 0: it needs more input, or heard_end(), or failed().
  std::size_t read(char* into, std::size_t room);
  /// Both pieces, one after the other. False when failed() or ended.
  bool write(std::string_view first, std::string_view second = {});
  /// Says that we send no more.
  void end();

  /// The other side has said that it sends no more.
  bool heard_end() const { return heard_end_; }
  /// Not all input has been read yet, even if it is only a part of a record.
  bool holds_input() const;
  bool failed() const { return !failure_.empty(); }
  /// Why it failed, for people; if a certificate was rejected, the reason for that.
  const std::string& failure() const { return failure_; }
  /// The other side began with plain HTTP, and has to be answered in plain HTTP.
  bool heard_plain_http() const { return first_byte_ >= 'A' && first_byte_ <= 'Z'; }
  /// The one common name (CN) of the other side's certificate, which has been verified. Else empty.
  const std::string& peer_name() const { return peer_name_; }

 private:
  struct Free {
    void operator()(SSL* ssl) const;
  };

  /// Finds out why a call into OpenSSL did not succeed.
  void check(int result);
  void learn_peer();

  TlsBuffers buffers_;
  trust::SslContext context_;
  std::unique_ptr<SSL, Free> ssl_;
  std::string pieces_;  // Joins both pieces of a small write into one record.
  std::string failure_;
  std::string peer_name_;
  char first_byte_ = 0;
  bool heard_end_ = false;
  bool ended_ = false;
};

}  // namespace dockherd::http
