// Reaches daemons by HTTP, other hosts' through their agents.
#pragma once

#include "agent/runtime/replace/move_port.hpp"

namespace dockherd::agent {

class HttpMovePort final : public MovePort {
 public:
  explicit HttpMovePort(engine_api::ApiContext& context) : context_(context) {}

  asio::awaitable<Result<http::WholeResponse>> call(HerdNode host, engine_api::NodeCall request,
                                                    TimePoint deadline) override {
    return engine_api::call_node(context_, std::move(host), std::move(request), deadline);
  }
  asio::awaitable<Result<void>> copy_image(HerdNode from, HerdNode to, std::string image) override;
  asio::awaitable<Result<void>> copy_files(engine_api::FoundContainer from,
                                           engine_api::FoundContainer to,
                                           engine_api::TarFilter::Keeps keeps,
                                           std::uint64_t& bytes) override;
  asio::awaitable<Result<void>> copy_as_image(engine_api::FoundContainer from, HerdNode to,
                                              std::string image, std::uint64_t& bytes) override;
  asio::awaitable<Result<std::shared_ptr<http::UpstreamCall>>> attach(
      HerdNode host, std::string container) override;

  /// Unpacks what GET /containers/FROM/WHAT gives into that folder of the other container.
  asio::awaitable<Result<void>> pass_archive(engine_api::FoundContainer from, std::string what,
                                             engine_api::FoundContainer to, std::string folder,
                                             engine_api::TarFilter::Keeps keeps,
                                             std::uint64_t& bytes);

 private:
  asio::awaitable<Result<void>> pass_on(engine_api::FoundContainer from, std::string what,
                                        HerdNode to, http::RequestHead head,
                                        engine_api::TarFilter::Keeps keeps, std::uint64_t& bytes);

  engine_api::ApiContext& context_;
};

}  // namespace dockherd::agent
