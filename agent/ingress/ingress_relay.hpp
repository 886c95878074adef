// Port: what takes clients' connections on this host and passes them on to containers.
#pragma once

#include <boost/asio/awaitable.hpp>

#include "agent/ingress/ingress_plan.hpp"
#include "base/error.hpp"
#include "base/task_group.hpp"

namespace dockherd::agent {

class IngressRelay {
 public:
  virtual ~IngressRelay() = default;

  /// From now on this host's ingress leads where the plan says. May be repeated: it also looks
  /// after what this host itself has changed since. A failure names what does not work; the rest
  /// does.
  virtual asio::awaitable<Result<void>> serve(IngressPlan plan) = 0;

  /// One that outlives the agent keeps a text for the next agent, which it is given with the next
  /// plan.
  virtual bool outlives_agent() const { return false; }
  virtual void remember(const std::string& /*memory*/) {}
  virtual asio::awaitable<std::string> recall() { co_return std::string(); }

  /// Whether the programs for it are installed.
  virtual bool is_there() const = 0;

  /// Where other hosts' entries take what is for the web.
  virtual std::uint16_t own_port() const = 0;
};

}  // namespace dockherd::agent
