// The two ends of an archive that goes from one daemon to another.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <memory>
#include <string>
#include "engine_api/herd/api_context.hpp"
#include "http/upstream_call.hpp"

namespace dockherd::engine_api {

/// Sends a GET by `call`, which leads to `host`, and waits until the archive begins.
asio::awaitable<Result<void>> begin_download(ApiContext& context, HerdNode host,
                                             http::UpstreamCall& call, std::string target);

/// An empty chunk ends the body. False when the other side does not take it in time.
asio::awaitable<bool> write_chunk(std::shared_ptr<http::Connection> connection, std::string bytes);

}  // namespace dockherd::engine_api
