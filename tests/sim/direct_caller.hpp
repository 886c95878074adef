// In place of HTTP between agents and daemons: answers at once from the model of the daemon.
#pragma once

#include "engine_api/herd/herd_calls.hpp"
#include "tests/fakes/daemon_model.hpp"
#include "tests/fakes/memory_network.hpp"

namespace dockherd::sim {

/// Streams are sent here, and fail at once without leaving this machine.
inline constexpr const char* nowhere = "unix:///nonexistent/dockherd-simulation.sock";

class DirectCaller final : public engine_api::NodeCaller {
 public:
  DirectCaller(fakes::MemoryNetwork& network, fakes::Host own, Clock& clock)
      : network_(network), own_(own), clock_(clock) {}

  asio::awaitable<Result<http::WholeResponse>> call(engine_api::HerdNode node,
                                                    engine_api::NodeCall request,
                                                    TimePoint) override {
    // Headers are for the other agent itself, whose HTTP server is not simulated. The bus is used
    // then.
    if (!request.headers.empty()) co_return Error(errc::not_sent, "no connection");
    const auto found = network_.daemons.find(node.view.name);
    if (found == network_.daemons.end() || !node.daemon_up ||
        (!node.self && network_.is_cut(own_, found->second.first)))
      co_return Error(errc::not_sent, "no connection");
    const auto answer = found->second.second->handle(request.method, request.target, request.body,
                                                     clock_.wall_now());
    http::WholeResponse response{answer.status, {}, answer.body};
    co_return response;
  }

 private:
  fakes::MemoryNetwork& network_;
  fakes::Host own_;
  Clock& clock_;
};

}  // namespace dockherd::sim
