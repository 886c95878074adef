// What a client sends while it is being answered, passed on to one upstream or several.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <memory>
#include <optional>
#include <vector>

#include "base/task_group.hpp"
#include "http/connection.hpp"
#include "http_api/request_body.hpp"

namespace dockherd::http_api {

/// Copies the client's bytes to the upstreams in a task of its own. The slowest upstream
/// sets the pace; one that is gone drops out.
class Upload {
 public:
  using Connections = std::vector<std::shared_ptr<http::Connection>>;

  Upload(std::shared_ptr<http::Connection> client, TaskGroup& tasks);
  Upload(const Upload&) = delete;
  Upload& operator=(const Upload&) = delete;

  /// Passes on the request's body, as it came (chunk lines included). An upstream that takes
  /// nothing for `patience`, if given, is dropped. If the client goes away in the middle, all are
  /// closed, so that none takes a part for the whole.
  void pass_body(std::shared_ptr<RequestBody> body, Connections upstreams,
                 std::optional<Duration> patience);
  /// Passes on all that comes on the client's connection, until the client ends its side.
  void pass_input(std::shared_ptr<http::Connection> upstream);

  bool active() const { return state_->active; }
  /// The upstreams that have not been dropped.
  const Connections& upstreams() const { return state_->upstreams; }
  /// Closes the upstreams, and returns when nothing reads from the client any more.
  asio::awaitable<void> end();

 private:
  struct State {
    bool active = false;
    Connections upstreams;
    std::optional<Duration> patience;
  };
  static asio::awaitable<void> copy_body(std::shared_ptr<RequestBody> body,
                                         std::shared_ptr<State> state);
  static asio::awaitable<void> copy_piece(std::string_view piece, std::shared_ptr<State> state);
  static asio::awaitable<void> copy_input(std::shared_ptr<http::Connection> client,
                                          std::shared_ptr<http::Connection> upstream,
                                          std::shared_ptr<State> state);

  std::shared_ptr<http::Connection> client_;
  TaskGroup& tasks_;
  std::shared_ptr<State> state_ = std::make_shared<State>();  // The task may live longer.
};

}  // namespace dockherd::http_api
