// Streams between daemons: images, archives, logs, and a container's standard streams.
#pragma once

#include <functional>

#include "agent/state/host_daemon.hpp"
#include "engine_api/images/tar_filter.hpp"
#include "http/upstream_call.hpp"

namespace dockherd::agent {

asio::awaitable<Result<void>> transfer_image(engine_api::ApiContext& api, engine_api::HerdNode from,
                                             std::vector<engine_api::HerdNode> to,
                                             std::string image);

/// Unpacks what GET /containers/FROM/WHAT gives into that folder of the other container, and counts
/// it in `bytes`. Fails unless all files have arrived.
asio::awaitable<Result<void>> transfer_archive(engine_api::ApiContext& api,
                                               engine_api::FoundContainer from, std::string what,
                                               engine_api::FoundContainer to, std::string folder,
                                               engine_api::TarFilter::Keeps keeps,
                                               std::uint64_t& bytes);

/// Creates an image of all files of a container on another host, and counts them in `bytes`.
asio::awaitable<Result<void>> transfer_as_image(engine_api::ApiContext& api,
                                                engine_api::FoundContainer from,
                                                engine_api::HerdNode to, std::string image,
                                                std::uint64_t& bytes);

/// The call's connection carries the container's standard streams.
asio::awaitable<Result<std::shared_ptr<http::UpstreamCall>>> attach_to(engine_api::ApiContext& api,
                                                                       engine_api::HerdNode host,
                                                                       std::string container);

/// The archive of a file in any host's container. Fails beyond 1 MiB.
asio::awaitable<Result<std::string>> read_small_file(engine_api::ApiContext& api,
                                                     std::string container, std::string path);

/// Hands the log of one of this host's containers to `sink`, piece by piece, until that fails.
using OutputSink = std::function<asio::awaitable<Result<void>>(std::string_view piece)>;
asio::awaitable<Result<void>> read_output(engine_api::ApiContext& api, std::string container,
                                          OutputSink sink);
/// The same for the archive of a path in that container.
asio::awaitable<Result<void>> read_archive(engine_api::ApiContext& api, std::string container,
                                           std::string path, OutputSink sink);

}  // namespace dockherd::agent
