// The work port of a real agent.
#pragma once

#include <cstdint>
#include <string>

#include "agent/controllers/workloads/work_port.hpp"
#include "docker_client/curl_loop.hpp"
#include "engine_api/herd/api_context.hpp"

namespace dockherd::agent {

class HttpWorkPort final : public WorkPort {
 public:
  explicit HttpWorkPort(engine_api::ApiContext& context)
      : context_(context), curl_(context.tasks.executor(), 1) {}

  asio::awaitable<Result<void>> provide_network(std::string name, std::string owner) override;
  asio::awaitable<bool> is_unknown_network(std::string name) override;
  asio::awaitable<Result<void>> copy_folder(std::string from, std::string folder, std::string to,
                                            std::string into) override;
  asio::awaitable<Result<std::string>> read_small(std::string container, std::string path) override;
  asio::awaitable<Result<void>> read_output(std::string container, OutputSink sink) override;
  asio::awaitable<Result<void>> judge_image(std::string user, std::string image,
                                            std::int64_t bytes) override;
  asio::awaitable<Result<void>> spread_image(std::string host, std::string image) override;
  asio::awaitable<Result<void>> post(std::string url, std::string json_text) override;

 private:
  engine_api::ApiContext& context_;
  docker_client::CurlLoop curl_;
};

}  // namespace dockherd::agent
