// Creates the container of an attempt on this host.
#pragma once

#include "agent/claims/quota_arbiter.hpp"
#include "agent/controllers/jobs/job.hpp"
#include "agent/runtime/action_executor.hpp"
#include "agent/runtime/host_chooser.hpp"
#include "agent/state/host_daemon.hpp"

namespace dockherd::agent {

class TaskCreator {
 public:
  TaskCreator(Herd& herd, const Daemons& daemons, ActionExecutor& executor, HostChooser& chooser,
              QuotaArbiter& quotas)
      : herd_(herd), daemons_(daemons), executor_(executor), chooser_(chooser), quotas_(quotas) {}

  /// Fails when the attempt would get an empty volume here in place of one on another host. Only a
  /// hard rule that excludes that host takes a task elsewhere.
  asio::awaitable<Result<void>> check_volumes(const Job& job, const Attempt& attempt) const;

  /// Counts the container against its owner's quota while the grant lives.
  asio::awaitable<Result<std::shared_ptr<QuotaArbiter::Grant>>> claim_quota(
      const trust::Principal& owner, const json& body) const {
    return quotas_.claim(owner, body, 1);
  }
  /// Returns the container's id.
  asio::awaitable<Result<std::string>> create(CreateOneAction action) const {
    return executor_.create_here(std::move(action));
  }

  /// See ImagePuller::failure_of().
  std::optional<Error> pull_failure(const std::string& image) const {
    return executor_.puller().failure_of(image);
  }

 private:
  Herd& herd_;
  const Daemons& daemons_;
  ActionExecutor& executor_;
  HostChooser& chooser_;
  QuotaArbiter& quotas_;
};

}  // namespace dockherd::agent
