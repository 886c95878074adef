// Port: what jobs and clusters need beyond calls to daemons.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <cstdint>
#include <functional>
#include <string>
#include <string_view>

#include "base/clock.hpp"
#include "base/error.hpp"

namespace dockherd::agent {

class WorkPort {
 public:
  virtual ~WorkPort() = default;

  /// Gives this host the network over all hosts; makes it if none has it. Fails when it has another
  /// owner.
  virtual asio::awaitable<Result<void>> provide_network(std::string name, std::string owner) = 0;
  /// Whether every host says that it has no such network.
  virtual asio::awaitable<bool> is_unknown_network(std::string name) = 0;
  /// Copies a folder of one of this host's containers into a folder of another.
  virtual asio::awaitable<Result<void>> copy_folder(std::string from, std::string folder,
                                                    std::string to, std::string into) = 0;
  /// The archive of a file in any host's container. Fails beyond 1 MiB.
  virtual asio::awaitable<Result<std::string>> read_small(std::string container,
                                                          std::string path) = 0;
  /// Hands the log of one of this host's containers to `sink`, piece by piece, until that fails.
  using OutputSink = std::function<asio::awaitable<Result<void>>(std::string_view piece)>;
  virtual asio::awaitable<Result<void>> read_output(std::string container, OutputSink sink) = 0;

  /// Whether an operator may have that image.
  virtual asio::awaitable<Result<void>> judge_image(std::string user, std::string image,
                                                    std::int64_t bytes) = 0;
  /// From that host to all others.
  virtual asio::awaitable<Result<void>> spread_image(std::string host, std::string image) = 0;
  /// Fails unless the answer is a 2xx.
  virtual asio::awaitable<Result<void>> post(std::string url, std::string json_text) = 0;
};

}  // namespace dockherd::agent
