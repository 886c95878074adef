// The calls below /secrets and /configs.
#pragma once

#include "agent/controllers/routes/route_records.hpp"
#include "agent/controllers/services/secret.hpp"
#include "agent/controllers/services/service_book.hpp"
#include "agent/swarm/swarm_call.hpp"
#include "trust/herd_key.hpp"

namespace dockherd::agent {

class SecretCalls {
 public:
  SecretCalls(Herd& herd, Store& store, ServiceBook& book, const RouteRecords& routes,
              const trust::HerdKeys& keys)
      : herd_(herd), store_(store), book_(book), routes_(routes), keys_(keys) {}

  asio::awaitable<Result<SwarmAnswer>> serve(SwarmCall call);
  /// Checks a create, except for whether its name is taken. `also_new` others count as existing.
  Result<void> check_create(const SwarmCall& call, std::size_t also_new = 0) const;

 private:
  json view_of(const SwarmCall& call, const json& body) const;
  Result<SwarmAnswer> list(const SwarmCall& call) const;
  asio::awaitable<Result<SwarmAnswer>> create(SwarmCall call);
  asio::awaitable<Result<SwarmAnswer>> update(SwarmCall call, Store::Version record);
  asio::awaitable<Result<SwarmAnswer>> remove(SwarmCall call, Store::Version record);

  Herd& herd_;
  Store& store_;
  ServiceBook& book_;
  const RouteRecords& routes_;
  const trust::HerdKeys& keys_;
};

}  // namespace dockherd::agent
