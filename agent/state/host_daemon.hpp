// Calls the Docker daemon of any host, another host's through its agent. Errors name the host.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <cstdint>
#include <string>
#include "agent/state/herd.hpp"
#include "engine_api/herd/api_context.hpp"
#include "engine_api/herd/herd_calls.hpp"

namespace dockherd::agent {

inline NodeId id_of(const engine_api::HerdNode& node) {
  return NodeId::from_hex(node.view.id).value();
}

Error of_host(const std::string& host, Error error);
Error refusal_by(const std::string& host, http::WholeResponse response);

using VolumeSizes = std::map<std::string, std::uint64_t>;

/// Cheap to copy; must outlive its calls.
class HostDaemon {
 public:
  HostDaemon(const NodeTable& nodes, engine_api::ApiContext& api, engine_api::HerdNode node)
      : nodes_(&nodes), api_(&api), node_(std::move(node)) {}

  /// For streams to and from this daemon.
  engine_api::ApiContext& api() const { return *api_; }
  const engine_api::HerdNode& node() const { return node_; }
  const std::string& name() const { return node_.view.name; }

  /// The answer's body. A status from 400 on is docker_refused.
  asio::awaitable<Result<std::string>> call(engine_api::NodeCall request) const;
  asio::awaitable<Result<std::string>> get(std::string target) const;
  /// The same as JSON; null when there is no such thing.
  asio::awaitable<Result<json>> find(std::string target) const;
  asio::awaitable<Result<json>> inspect(const std::string& container) const {
    return find("/containers/" + container + "/json");
  }
  asio::awaitable<Result<void>> post(std::string target, json body = json()) const;
  /// POST /containers/CONTAINER/WHAT.
  asio::awaitable<Result<void>> tell(const std::string& container, const std::string& what,
                                     json body = json()) const {
    return post("/containers/" + container + "/" + what, std::move(body));
  }
  /// For the agent's own helper containers, which no rule of the herd concerns.
  asio::awaitable<Result<void>> create_helper(const std::string& name, json body) const {
    return post("/containers/create?name=" + name, std::move(body));
  }
  /// Imports an image that has nothing but one program.
  asio::awaitable<Result<void>> import_program(std::string image, std::string file,
                                               std::string_view program) const;
  /// What is not there counts as removed.
  asio::awaitable<Result<void>> remove(std::string target) const;
  /// With its anonymous volumes, and also when it runs.
  asio::awaitable<Result<void>> discard(const std::string& container) const {
    return remove("/containers/" + container + "?force=1&v=1");
  }

  asio::awaitable<Result<json>> inspect_image(const std::string& image) const;
  asio::awaitable<Result<std::vector<json>>> volumes_where(std::string filter,
                                                           std::string value) const;
  /// The daemon walks all volumes for it, and before Docker 23 all containers, too.
  asio::awaitable<Result<VolumeSizes>> volume_sizes() const;

 private:
  asio::awaitable<Result<std::string>> call(std::string method, std::string target,
                                            json body) const;

  const NodeTable* nodes_;
  engine_api::ApiContext* api_;
  engine_api::HerdNode node_;
};

/// The daemons of the herd.
class Daemons {
 public:
  /// `api` need not be constructed yet.
  Daemons(const NodeTable& nodes, engine_api::ApiContext& api) : nodes_(nodes), api_(api) {}

  HostDaemon of(engine_api::HerdNode host) const { return {nodes_, api_, std::move(host)}; }
  HostDaemon own() const { return of(api_.herd.self()); }
  /// The hosts, and their containers.
  engine_api::HerdPort& hosts() const { return api_.herd; }
  engine_api::ApiContext& api() const { return api_; }

 private:
  const NodeTable& nodes_;
  engine_api::ApiContext& api_;
};

}  // namespace dockherd::agent
