// What a new primary does after a failover: it puts its copy into the volumes, and starts the
// containers.
#pragma once

#include <map>
#include <string>
#include "agent/claims/name_claims.hpp"
#include "agent/controllers/standby/copy_holder.hpp"
#include "agent/controllers/standby/primary_guard.hpp"

namespace dockherd::agent {

class Takeover {
 public:
  Takeover(Herd& herd, Store& store, VolumeBook& book, const Daemons& daemons,
           ActionExecutor& executor, const OwnContainers& containers, NameClaims& claims,
           const PrimaryGuard& guard, CopyHolder& copies, ControlLoop& loop);

  /// Why it has not got further; else empty.
  std::string problem(const VolumeGroup& group) const;

 private:
  std::optional<Duration> reconcile();
  asio::awaitable<Result<void>> noting(std::string key, asio::awaitable<Result<void>> step);
  asio::awaitable<Result<void>> promote(GroupVersion group);
  asio::awaitable<Result<void>> start_containers(GroupVersion group);
  asio::awaitable<Result<std::string>> create(GroupVersion group, GroupContainer container);
  asio::awaitable<Result<void>> announce(GroupVersion group);

  Herd& herd_;
  Store& store_;
  VolumeBook& book_;
  const Daemons& daemons_;
  ActionExecutor& executor_;
  const OwnContainers& containers_;
  NameClaims& claims_;
  const PrimaryGuard& guard_;
  CopyHolder& copies_;
  ControlLoop& loop_;
  std::map<std::string, std::string> problems_;  // By the key of the operation.
};

}  // namespace dockherd::agent
