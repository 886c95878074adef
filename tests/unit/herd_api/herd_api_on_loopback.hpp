// dockherd's own paths behind a real server on loopback, a herd that a test writes and a daemon
// that is not real. The test is a client that blocks.
#pragma once

#include <gtest/gtest.h>

#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "engine_api/docker_service.hpp"
#include "herd_api/herd_service.hpp"
#include "tests/fakes/fake_docker.hpp"
#include "tests/unit/engine_api/fake_herd.hpp"
#include "tests/unit/http_api/loopback.hpp"

namespace dockherd::herd_api {

class FakeFigures final : public FiguresPort {
 public:
  NodeFigures figures() const override { return given; }

  NodeFigures given;
};

class HerdApiOnLoopback : public http_api::Loopback {
 protected:
  HerdApiOnLoopback() {
    herd.all = {engine_api::fake_node("h1", "127.0.0.1:1", true)};
    docker.handler = [this](http_api::Exchange& exchange) { return service->serve(exchange); };
    docker_api.handler = [](http_api::Exchange& exchange) -> asio::awaitable<void> {
      co_await exchange.respond(200, {}, "docker's");
    };
  }

  void start() {  // NOLINT(bugprone-derived-method-shadowing-base-method): it extends that one.
    engine_api::ApiSettings settings_of_api;
    settings_of_api.daemon = dockerd_address;
    engine.emplace(
        api_context.emplace(herd, pool, clock, upstream_tasks(), settings_of_api, null_logger()));
    service.emplace(HerdApiContext{herd, docker_api, daemon, clock, tasks, figures, requests,
                                   engine->context(), engine->event_streams(), web_files});
    Loopback::start();
  }

  /// The whole response to a request without a body.
  std::string get(std::string_view target, std::string_view method = "GET",
                  std::string_view headers = "") {
    http_api::Client client = connect();
    const std::string request = std::string(method) + " " + std::string(target) +
                                " HTTP/1.1\r\nHost: a\r\n" + std::string(headers) + "\r\n";
    if (method != "HEAD") return client.ask(request);
    client.send(request);
    return client.response(false);
  }

  engine_api::FakeHerd herd;        ///< Once started, to be changed by run() only.
  http_api::FakeDocker docker_api;  ///< What is not ours.
  fakes::DaemonModel model;
  fakes::FakeDocker daemon{clock, executor(), model};
  TaskGroup tasks{executor(), null_logger()};
  FakeFigures figures;
  std::span<const WebFile> web_files;  ///< For start().
  std::string dockerd_address =
      "tcp://127.0.0.1:1";  ///< The daemon of h1, for what Docker's API is asked.
  http::UpstreamPool pool{executor(), clock, upstream_tasks()};
  std::optional<engine_api::ApiContext> api_context;
  std::optional<engine_api::DockerService> engine;
  std::optional<HerdService> service;
};

}  // namespace dockherd::herd_api
