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

  /// Makes this host's ingress forward as the plan says. A repeat also corrects what has changed on
  /// this host since. A failure names what does not work; the rest does.
  virtual asio::awaitable<Result<void>> serve(IngressPlan plan) = 0;

  /// A relay that outlives the agent stores a text for the next agent, which comes with each plan.
  virtual bool outlives_agent() const { return false; }
  virtual void remember(const std::string& /*memory*/) {}
  virtual asio::awaitable<std::string> recall() { co_return std::string(); }

  /// Whether the programs for it are installed.
  virtual bool is_there() const = 0;

  /// Where other hosts' ingresses take HTTP requests.
  virtual std::uint16_t own_port() const = 0;
};

}  // namespace dockherd::agent
