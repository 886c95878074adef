// The calls that a move makes to one host's daemon. Errors name the host.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <cstdint>
#include <string>
#include "agent/runtime/replace/move_parts.hpp"

namespace dockherd::agent {

inline NodeId id_of(const engine_api::HerdNode& node) {
  return NodeId::from_hex(node.view.id).value();
}

Error of_host(const std::string& host, Error error);
Error refusal_by(const std::string& host, http::WholeResponse response);

using VolumeSizes = std::map<std::string, std::uint64_t>;

/// Cheap to copy; must outlive its calls. One thread only.
class HostDaemon {
 public:
  HostDaemon(const MoveParts& parts, engine_api::HerdNode node)
      : parts_(&parts), node_(std::move(node)) {}
  /// This host's.
  explicit HostDaemon(const MoveParts& parts) : HostDaemon(parts, parts.hosts.self()) {}

  const MoveParts& parts() const { return *parts_; }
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
  /// What is not there counts as removed.
  asio::awaitable<Result<void>> remove(std::string target) const;
  /// With its anonymous volumes, and also when it runs.
  asio::awaitable<Result<void>> discard(const std::string& container) const {
    return remove("/containers/" + container + "?force=1&v=1");
  }

  asio::awaitable<Result<json>> inspect_image(const std::string& image) const;
  asio::awaitable<Result<std::vector<json>>> volumes_where(std::string filter,
                                                           std::string value) const;
  asio::awaitable<Result<std::vector<json>>> volumes_with(std::string label) const {
    return volumes_where("label", std::move(label));
  }
  /// The daemon walks all volumes for it, and before Docker 23 all containers, too.
  asio::awaitable<Result<VolumeSizes>> volume_sizes() const;

 private:
  asio::awaitable<Result<std::string>> call(std::string method, std::string target,
                                            json body) const;

  const MoveParts* parts_;
  engine_api::HerdNode node_;
};

}  // namespace dockherd::agent
