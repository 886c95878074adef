// Connections to upstreams: to this host's daemon and to other agents.
#pragma once

#include <boost/asio/any_io_executor.hpp>
#include <boost/asio/awaitable.hpp>
#include <functional>
#include <list>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "base/clock.hpp"
#include "base/error.hpp"
#include "base/socket_file.hpp"
#include "base/task_group.hpp"
#include "http/upstream_dialer.hpp"

namespace dockherd::http {

/// Has connections opened, keeps a few idle ones for the next call, and ends those whose
/// deadline has passed or whose upstream is lost.
/// An address is a daemon's, "unix:///PATH" or "tcp://HOST:PORT", or another agent's, "HOST:PORT".
/// Lifecycle: outlives every Lease; its sweep ends with the task group.
class UpstreamPool {
 public:
  /// Changes a request's target before it goes to an upstream, because each upstream accepts other
  /// versions of Docker's API.
  using Reword = std::function<std::string(const std::string& address, std::string target)>;

  UpstreamPool(asio::any_io_executor executor, Clock& clock, TaskGroup& tasks, UpstreamTls tls = {},
               Reword reword = {});
  UpstreamPool(const UpstreamPool&) = delete;
  UpstreamPool& operator=(const UpstreamPool&) = delete;

  /// A connection in use. Closed at its end unless keep() was called.
  class Lease {
   public:
    Lease(UpstreamPool& pool, std::string address, std::shared_ptr<Connection> connection,
          std::optional<SocketFile> socket, bool reused);
    ~Lease();
    Lease(const Lease&) = delete;
    Lease& operator=(const Lease&) = delete;

    Connection& operator*() const { return *connection_; }
    Connection* operator->() const { return connection_.get(); }
    const std::shared_ptr<Connection>& shared() const { return connection_; }
    /// Has carried a call before: the upstream may have closed it meanwhile.
    bool reused() const { return reused_; }
    /// The next call may use it.
    void keep() { keep_ = true; }
    /// Its stream has begun, so break_off() leaves it alone: the loss may heal.
    void outlive_loss() { outlives_loss_ = true; }

   private:
    UpstreamPool& pool_;
    std::string address_;
    std::shared_ptr<Connection> connection_;
    std::optional<SocketFile> socket_;  // A local upstream's, when the connection was made.
    std::list<Lease*>::iterator at_;
    bool reused_;
    bool keep_ = false;
    bool outlives_loss_ = false;

    friend class UpstreamPool;
  };

  /// An idle connection that the other side has not closed, or null.
  std::unique_ptr<Lease> idle(const std::string& address);
  /// A new one. Fails with not_sent: nothing has been sent.
  asio::awaitable<Result<std::unique_ptr<Lease>>> connect(std::string address, TimePoint deadline);

  /// The upstream is lost: ends calls that wait for its answer, and closes idle connections.
  /// Streams are left to TCP, which knows whether the other end is still there.
  void break_off(const std::string& address);

  /// A unix socket of this host.
  static bool is_local(const std::string& address) { return UpstreamDialer::is_local(address); }
  /// A daemon, here or elsewhere, and not another agent.
  static bool is_daemon(const std::string& address) { return UpstreamDialer::is_daemon(address); }

  std::string target_for(const std::string& address, std::string target) const {
    return reword_ ? reword_(address, std::move(target)) : std::move(target);
  }

  TimePoint now() const { return clock_.now(); }
  std::size_t in_use() const { return leases_.size(); }

 private:
  struct Idle {
    std::shared_ptr<Connection> connection;
    std::optional<SocketFile> socket;
    TimePoint since;
  };

  void give_back(Lease& lease);
  asio::awaitable<void> sweep();
  void begin_sweeping();

  UpstreamDialer dialer_;
  Clock& clock_;
  TaskGroup& tasks_;
  std::map<std::string, std::vector<Idle>> idle_;
  std::list<Lease*> leases_;
  bool sweeping_ = false;
  Reword reword_;
};

}  // namespace dockherd::http
