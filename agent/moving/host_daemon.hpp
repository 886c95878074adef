// The calls that a move makes to one host's daemon. Errors name the host.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <cstdint>
#include <string>
#include "engine_api/herd/api_context.hpp"
#include "engine_api/images/tar_filter.hpp"

namespace dockherd::agent {

/// Cheap to copy; must outlive its calls. One thread only.
class HostDaemon {
 public:
  HostDaemon(engine_api::ApiContext& context, engine_api::HerdNode node)
      : context_(&context), node_(std::move(node)) {}

  engine_api::ApiContext& context() const { return *context_; }
  const engine_api::HerdNode& node() const { return node_; }
  const std::string& name() const { return node_.view.name; }

  /// The answer's body. A status from 400 on is docker_refused.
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

  /// Unpacks the archive at `source` of this daemon into the root of a container of `to`. Counts
  /// what it sends in `bytes`. Fails unless the whole archive has arrived.
  asio::awaitable<Result<void>> copy_archive(std::string source, const HostDaemon& to,
                                             std::string container,
                                             engine_api::TarFilter::Keeps keeps,
                                             std::uint64_t& bytes) const;

 private:
  asio::awaitable<Result<std::string>> call(std::string method, std::string target,
                                            json body) const;
  Error named(Error error) const;

  engine_api::ApiContext* context_;
  engine_api::HerdNode node_;
};

}  // namespace dockherd::agent
