// Looks up what a service's specification refers to, and checks it by its owner's rights.
#pragma once

#include <string>
#include <vector>

#include "agent/claims/quota_arbiter.hpp"
#include "agent/controllers/routes/route_records.hpp"
#include "agent/controllers/services/service_book.hpp"
#include "agent/network/network_service.hpp"
#include "agent/state/host_daemon.hpp"
#include "engine_api/networks/herd_networks.hpp"
#include "trust/foreign_objects.hpp"

namespace dockherd::agent {

/// What a release brings along with a service.
struct PlannedObjects {
  std::map<std::string, std::int64_t>
      files;                       ///< The versions to use, by key. They need not exist yet.
  std::set<std::string> networks;  ///< Those that do not exist yet.
  /// The project's services, which may hand their ports and container names over to each other.
  std::set<std::string> services;
};

struct BuiltRevision {
  json spec;  ///< With the ids of its networks, secrets and configs.
  TaskRevision revision;
  std::vector<std::string> warnings;
  std::vector<trust::OwnedObject> networks;
  bool predates_owner_checks = false;  ///< See SwarmCall.
  PlannedObjects planned;
};

class RevisionBuilder {
 public:
  RevisionBuilder(Herd& herd, Store& store, const Daemons& daemons, QuotaArbiter& quotas,
                  ServiceBook& book, const NetworkService& networks, const RouteRecords& routes)
      : herd_(herd),
        store_(store),
        daemons_(daemons),
        quotas_(quotas),
        book_(book),
        networks_(networks),
        routes_(routes) {}

  /// `service` is as it was before; a new one has its id, name and owner. `spec` has passed
  /// read_service_spec(). Also creates the network that its published ports may need.
  asio::awaitable<Result<BuiltRevision>> build(Service service, json spec,
                                               bool predates_owner_checks = false,
                                               const PlannedObjects* planned = nullptr);

 private:
  asio::awaitable<Result<void>> find_networks(const Service& service, BuiltRevision& built);
  void choose_address(const Service& service, const engine_api::NetworkSearch& network,
                      BuiltRevision& built) const;
  void fill_file_ids(const std::string& owner, json& container) const;
  Result<void> check_container_name(const Service& service, const BuiltRevision& built);
  asio::awaitable<void> find_shared_volumes(TaskRevision& revision);
  void add_warnings(const Service& service, BuiltRevision& built) const;
  Result<void> find_files(const Service& service, BuiltRevision& built) const;
  Result<std::vector<model::PortConfig>> choose_ports(const Service& service,
                                                      const model::ServiceSpec& spec,
                                                      const PlannedObjects& planned) const;
  asio::awaitable<Result<void>> check_foreign_objects(const Service& service, BuiltRevision& built,
                                                      json body);
  asio::awaitable<Result<void>> check_rights(Service service, BuiltRevision& built);

  Herd& herd_;
  Store& store_;
  const Daemons& daemons_;
  QuotaArbiter& quotas_;
  ServiceBook& book_;
  const NetworkService& networks_;
  const RouteRecords& routes_;
};

}  // namespace dockherd::agent
