// Makes a call to several hosts at once and merges the progress that they stream into one stream.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <boost/asio/experimental/channel.hpp>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "engine_api/herd/api_context.hpp"
#include "engine_api/herd/host_failures.hpp"
#include "engine_api/images/progress_lines.hpp"
#include "http/upstream_call.hpp"

namespace dockherd::engine_api {

/// Calls all hosts and reads their responses. It reads only a few pieces ahead of the
/// caller, so that fast hosts have to wait.
/// Lifecycle: open(), follow(), next() until it returns nothing; then results() and failures() are
/// complete. Shared with the coroutines that read, which end once close() has been called.
class HostStreams {
 public:
  HostStreams(ApiContext& context, std::vector<HerdNode> nodes);
  HostStreams(const HostStreams&) = delete;
  HostStreams& operator=(const HostStreams&) = delete;

  /// Adds hosts after the others have ended; open() and follow() go on with these.
  void add(std::vector<HerdNode> nodes);
  /// Adds a host that was asked in another way, with its whole answer.
  void add_ended(HerdNode node, const HostAnswer& answer);

  /// Connects to every host and sends the head. The caller sends the body.
  static asio::awaitable<void> open(std::shared_ptr<HostStreams> streams, http::RequestHead head);
  /// The connections to the hosts that were reached.
  std::vector<std::shared_ptr<http::Connection>> connections() const;
  /// Begins to read what they answer.
  static void follow(const std::shared_ptr<HostStreams>& streams);

  /// Waits for the next lines; returns nothing when every host has ended. It also returns, perhaps
  /// with an empty text, as soon as a host has accepted the call.
  asio::awaitable<std::optional<std::string>> next();

  /// Closes the connections, so that the hosts stop their work.
  void close();
  /// The same for a caller that will not call next() again.
  void abandon();

  /// The Content-Type of the first host that accepted the call.
  const std::string& content_type() const { return content_type_; }
  /// The lines that name what the hosts have made, each once.
  std::string results() const;
  std::vector<HerdNode> succeeded() const;
  std::vector<HostFailure> failures() const;
  /// The line of error that ends the stream; empty when no host has failed.
  std::string failure_line() const;

 private:
  struct Host {
    Host(ApiContext& context, HerdNode asked);

    HerdNode node;
    http::UpstreamCall call;
    ProgressRelabel lines;
    std::optional<HostFailure> failure;  ///< Only what its lines do not report.
    bool ended = false;
  };
  struct Piece {
    Piece() = default;
    Piece(std::string lines, bool is_last) : text(std::move(lines)), last(is_last) {}

    std::string text;
    bool last = false;
  };

  static asio::awaitable<void> follow_one(std::shared_ptr<HostStreams> streams, std::size_t index);
  asio::awaitable<Result<void>> pass_lines(Host& host);
  asio::awaitable<void> send(Piece piece);
  void note_failure(Host& host, const Error& error);

  ApiContext& context_;
  std::vector<std::unique_ptr<Host>> hosts_;
  asio::experimental::channel<void(boost::system::error_code, Piece)> pieces_;
  std::size_t running_ = 0;
  bool accepted_ = false;  ///< By any host.
  std::string content_type_ = "application/json";
};

}  // namespace dockherd::engine_api
