// Port: how a move reaches daemons, its own and other hosts'.
#pragma once

#include <cstdint>
#include <memory>
#include <string>

#include "engine_api/herd/herd_calls.hpp"
#include "engine_api/images/tar_filter.hpp"

namespace dockherd::agent {

class MovePort {
 public:
  using HerdNode = engine_api::HerdNode;

  virtual ~MovePort() = default;

  virtual asio::awaitable<Result<http::WholeResponse>> call(HerdNode host,
                                                            engine_api::NodeCall request,
                                                            TimePoint deadline) = 0;
  virtual asio::awaitable<Result<void>> copy_image(HerdNode from, HerdNode to,
                                                   std::string image) = 0;
  /// Copies files from one container into the other, and counts them in `bytes`. Fails unless all
  /// have arrived.
  virtual asio::awaitable<Result<void>> copy_files(engine_api::FoundContainer from,
                                                   engine_api::FoundContainer to,
                                                   engine_api::TarFilter::Keeps keeps,
                                                   std::uint64_t& bytes) = 0;
  /// Makes an image of all files of a container, on another host, and counts them in `bytes`.
  virtual asio::awaitable<Result<void>> copy_as_image(engine_api::FoundContainer from, HerdNode to,
                                                      std::string image, std::uint64_t& bytes) = 0;
  /// The call's connection has the container's standard streams.
  virtual asio::awaitable<Result<std::shared_ptr<http::UpstreamCall>>> attach(
      HerdNode host, std::string container) = 0;
};

}  // namespace dockherd::agent
