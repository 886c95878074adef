// The calls that create, update and remove services. They return when the record is written; the
// leader and the hosts do the rest.
#pragma once

#include "agent/swarm/revision_builder.hpp"
#include "agent/swarm/service_reader.hpp"
#include "trust/herd_key.hpp"

namespace dockherd::agent {

class ServiceWriter {
 public:
  using Change = std::function<Result<void>(Service& service)>;

  ServiceWriter(Herd& herd, Store& store, ServiceBook& book, ServiceReader& reader,
                RevisionBuilder& builder, const trust::HerdKeys& keys)
      : herd_(herd), store_(store), book_(book), reader_(reader), builder_(builder), keys_(keys) {}

  asio::awaitable<Result<SwarmAnswer>> serve(SwarmCall call);
  asio::awaitable<Result<void>> remove(std::string name, std::string id);
  /// `change` gets an empty service when there is no record.
  asio::awaitable<Result<void>> write(std::string name, Change change);
  Result<void> check_count(const trust::Principal& caller, std::size_t also_new = 0) const;

 private:
  asio::awaitable<Result<SwarmAnswer>> create(SwarmCall call);
  asio::awaitable<Result<SwarmAnswer>> update(SwarmCall call, Service before);
  Result<void> check_scaling(const SwarmCall& call, const Service& before,
                             BuiltRevision& built) const;
  json sealed_credentials(const SwarmCall& call, std::vector<std::string>& warnings) const;

  Herd& herd_;
  Store& store_;
  ServiceBook& book_;
  ServiceReader& reader_;
  RevisionBuilder& builder_;
  const trust::HerdKeys& keys_;
};

}  // namespace dockherd::agent
