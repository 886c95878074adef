// Whether the client of a request is still there while it is being answered.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <functional>
#include <memory>

#include "base/task_group.hpp"
#include "http/connection.hpp"

namespace dockherd::http_api {

/// Reads ahead on the client's connection, which shows at once when the client has ended
/// it.
class ClientWatch {
 public:
  ClientWatch(std::shared_ptr<http::Connection> client, TaskGroup& tasks);
  ~ClientWatch();
  ClientWatch(const ClientWatch&) = delete;
  ClientWatch& operator=(const ClientWatch&) = delete;

  /// Begins to read, unless it does so already or has seen the end. Nobody else may read meanwhile.
  void begin();
  /// Ends the reading. Await this before others read the connection. begin() does nothing
  /// afterwards.
  asio::awaitable<void> stop();

  /// Called when the client is found to be gone, and by each tell() from then on.
  void on_gone(std::function<void()> told) { state_->on_gone = std::move(told); }
  void tell() const;
  /// The client has ended its side, or set_gone() was called.
  bool gone() const { return state_->gone; }
  void set_gone() { state_->gone = true; }

 private:
  struct State {
    std::function<void()> on_gone;
    bool active = false;
    bool ending = false;
    bool gone = false;
  };
  static asio::awaitable<void> read_ahead(std::shared_ptr<http::Connection> client,
                                          std::shared_ptr<State> state);

  std::shared_ptr<http::Connection> client_;
  TaskGroup& tasks_;
  std::shared_ptr<State> state_ = std::make_shared<State>();  // The reader may live longer.
};

}  // namespace dockherd::http_api
