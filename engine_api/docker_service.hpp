// The herd as one Docker Engine API: which handler answers which call.
#pragma once

#include <boost/asio/awaitable.hpp>

#include "engine_api/containers/container_calls.hpp"
#include "engine_api/containers/create_calls.hpp"
#include "engine_api/containers/host_finder.hpp"
#include "engine_api/containers/list_calls.hpp"
#include "engine_api/containers/owner_inspection.hpp"
#include "engine_api/events/event_calls.hpp"
#include "engine_api/herd/api_context.hpp"
#include "engine_api/images/build_calls.hpp"
#include "engine_api/images/buildkit_calls.hpp"
#include "engine_api/images/image_calls.hpp"
#include "engine_api/images/known_layers.hpp"
#include "engine_api/images/removal_gate.hpp"
#include "engine_api/networks/network_calls.hpp"
#include "engine_api/system/system_calls.hpp"
#include "engine_api/volumes/volume_calls.hpp"
#include "http_api/docker_api.hpp"

namespace dockherd::engine_api {

/// Answers every path but those of the JSON actions.
/// Lifecycle: outlives the server.
class DockerService final : public http_api::DockerApi {
 public:
  explicit DockerService(ApiContext& context);

  /// Starts to keep the daemon's events and to compare image ids, until the context's tasks end.
  /// Call it once.
  void start() {
    recorder_.start();
    image_ids_.start();
  }

  asio::awaitable<void> serve(http_api::Exchange& exchange) override;

  /// The JSON actions and the web UI use these parts, too.
  ApiContext& context() { return context_; }
  EventStreams& event_streams() { return events_.streams(); }
  HostFinder& host_finder() { return hosts_; }
  OwnerInspection& owner_inspection() { return inspections_; }

  RemovalGate& removal_gate() { return removal_gate_; }

 private:
  asio::awaitable<void> serve_unless_cancelled(http_api::Exchange& exchange);
  asio::awaitable<void> dispatch(ApiRequest& request);
  asio::awaitable<void> dispatch_as_manager(ApiRequest& request);
  asio::awaitable<void> dispatch_pull_or_tag(ApiRequest& request);
  asio::awaitable<void> dispatch_things(ApiRequest& request);
  asio::awaitable<void> dispatch_here(ApiRequest& request);
  std::optional<std::string> version_refused(const DockerRoute& route) const;

  ApiContext& context_;
  RemovalGate removal_gate_;
  ImageIds image_ids_;
  ContainerCalls containers_;
  ListCalls lists_;
  HostFinder hosts_;
  OwnerInspection inspections_;
  CreateCalls creates_;
  ImageCalls images_;
  KnownLayers layers_;
  BuildKitCalls buildkit_;
  BuildCalls builds_;
  SystemCalls system_;
  NetworkCalls networks_;
  VolumeCalls volumes_;
  EventRecorder recorder_;
  EventCalls events_;
};

}  // namespace dockherd::engine_api
