// Has dockherd-net forward the virtual IPs of services, and the addresses of replaced containers.
// It follows the name server's table, so that names and addresses agree.
#pragma once

#include "agent/network/forwarding_plan.hpp"
#include "agent/network/link_port.hpp"
#include "base/log.hpp"
#include "base/task_group.hpp"

namespace dockherd::agent {

class AddressForwarder {
 public:
  enum class State { forwarded, soon, failed };

  AddressForwarder(TaskGroup& tasks, Clock& clock, Logger log, LinkPort& links,
                   const NameTable& table)
      : tasks_(tasks), clock_(clock), log_(std::move(log)), links_(links), table_(table) {}

  /// After each change of the table, and at least once a second. Until the table `is_whole`, it
  /// leaves networks alone in which it knows of nothing to forward.
  void follow_table(bool is_whole);
  /// Waits a few seconds at most until dockherd-net has been told of the table as it is now.
  asio::awaitable<void> wait_until_applied() const;
  State state_of(std::uint32_t vni, const std::string& address) const;

 private:
  struct OfNetwork {
    std::string id;
    ForwardingPlan plan;
    std::uint64_t planned_changes = 0;
    std::optional<net::SetVirtualAddresses> sent;
    std::set<std::string> forwarded;
    TimePoint again_at{};
    bool has_failed = false;
  };

  asio::awaitable<void> run();
  asio::awaitable<void> follow(NamedNetwork network);

  TaskGroup& tasks_;
  Clock& clock_;
  Logger log_;
  LinkPort& links_;
  const NameTable& table_;
  std::map<std::uint32_t, OfNetwork> networks_;  // By VNI. Only run() changes it.
  bool is_whole_ = false, is_due_ = false, runs_ = false;
};

}  // namespace dockherd::agent
