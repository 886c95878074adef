// Swarm mode's API over the herd's services: who may call what, and the swarm itself.
#pragma once

#include "agent/swarm/backup_calls.hpp"
#include "agent/swarm/compose_file_calls.hpp"
#include "agent/swarm/node_calls.hpp"
#include "agent/swarm/project_calls.hpp"
#include "agent/swarm/secret_calls.hpp"
#include "agent/swarm/service_writer.hpp"

namespace dockherd::agent {

class SwarmApi final : public engine_api::SwarmPort {
 public:
  SwarmApi(Herd& herd, Store& store, ServiceBook& book, ServiceReader& reader,
           ServiceWriter& writer, SecretCalls& secrets, NodeCalls& nodes, BackupCalls& backups,
           ProjectCalls& projects, ComposeFileCalls& files, const Daemons& daemons)
      : herd_(herd),
        store_(store),
        book_(book),
        reader_(reader),
        writer_(writer),
        secrets_(secrets),
        nodes_(nodes),
        backups_(backups),
        projects_(projects),
        files_(files),
        daemons_(daemons) {}

  bool is_active() const override;
  asio::awaitable<void> wait_until_known() override;
  json info() override;
  asio::awaitable<Result<SwarmAnswer>> call(engine_api::SwarmRequest request) override;
  Result<std::vector<engine_api::TaskLog>> logs_for(
      const engine_api::SwarmRequest& request) override;
  asio::awaitable<std::vector<engine_api::TaskLog>> kept_logs_for(
      engine_api::SwarmRequest request) override;
  asio::awaitable<Result<engine_api::KeptLines>> read_kept_log(engine_api::TaskLog log,
                                                               engine_api::Query query,
                                                               std::int64_t from) override;
  bool encrypts_networks() const override { return herd_.settings.encrypts_links; }
  std::set<std::string> networks_in_use() override;
  asio::awaitable<Result<void>> release_network(std::string name) override;

 private:
  json swarm_view() const;
  asio::awaitable<Result<SwarmAnswer>> init();
  asio::awaitable<Result<SwarmAnswer>> leave(bool is_forced);

  Herd& herd_;
  Store& store_;
  ServiceBook& book_;
  ServiceReader& reader_;
  ServiceWriter& writer_;
  SecretCalls& secrets_;
  NodeCalls& nodes_;
  BackupCalls& backups_;
  ProjectCalls& projects_;
  ComposeFileCalls& files_;
  const Daemons& daemons_;
};

}  // namespace dockherd::agent
