#include "engine_api/images/build_calls.hpp"

#include <algorithm>
#include <boost/beast/core/string.hpp>

#include "base/json_reader.hpp"
#include "base/limits.hpp"
#include "engine_api/herd/herd_calls.hpp"
#include "engine_api/images/builder_choice.hpp"
#include "engine_api/images/host_streams.hpp"

namespace dockherd::engine_api {

namespace {

bool is_import(const ApiRequest& request) {
  return request.route.call == Call::image_create;
}

std::vector<std::string> tags_of(const Query& query) {
  std::vector<std::string> tags;
  if (const auto repository = query_value(query, "repo"); repository && !repository->empty()) {
    const std::string tag = query_value(query, "tag").value_or("");
    tags.push_back(with_tag(tag.empty() ? *repository : *repository + ":" + tag));
  }
  for (const auto& [key, value] : query) {
    if (key == "t" && !value.empty()) tags.push_back(with_tag(value));
  }
  return tags;
}

std::string loaded_line(const std::string& hostname) {
  return "{\"stream\":" + quote_json("[" + hostname + "] image loaded\n") + "}\r\n";
}

}  // namespace

asio::awaitable<void> BuildCalls::serve(ApiRequest& request) {
  std::vector<HerdNode> pool = schedulable_hosts(context_);
  if (pool.empty())
    co_return co_await answer_error(context_, request.exchange, 503,
                                    std::string(no_schedulable_host));
  const std::vector<std::string> constraints = take_constraints(request.query);
  const auto fitting = hosts_meeting(pool, constraints);
  if (!fitting) co_return co_await answer_error(context_, request.exchange, fitting.error());
  if (!constraints.empty()) request.reworded = true;
  // Prefer this host: then the build context need not go on to another one.
  auto chosen = std::ranges::find_if(*fitting, [](const HerdNode& node) { return node.self; });
  if (chosen == fitting->end()) chosen = fitting->begin();
  HerdNode builder = *chosen;
  if (query_value(request.query, "version") == "2") {
    // Docker commands up to 20.10 start BuildKit this way. The build must go to the host where
    // their session is.
    auto with_session = buildkit_.builder_for(request);
    if (!with_session)
      co_return co_await answer_error(context_, request.exchange, with_session.error());
    builder = *std::move(with_session);
    const bool fits = std::ranges::any_of(
        *fitting, [&](const HerdNode& node) { return node.view.id == builder.view.id; });
    if (!fits)
      co_return co_await answer_error(context_, request.exchange, 400,
                                      "BuildKit builds on " + builder.view.name +
                                          ", which does not meet the build's constraints: use "
                                          "DOCKER_BUILDKIT=0 to build on a host that does");
  }
  std::erase_if(pool, [&](const HerdNode& node) { return node.view.id == builder.view.id; });
  if (pool.empty()) {
    co_await relay_to(context_, request.exchange, std::move(builder), request.passed_target());
  } else {
    co_await build(request, std::move(builder), std::move(pool));
  }
}

asio::awaitable<void> BuildCalls::build(ApiRequest& request, HerdNode builder,
                                        std::vector<HerdNode> others) {
  http_api::Exchange& exchange = request.exchange;
  const auto call =
      std::make_shared<http::UpstreamCall>(context_.upstreams, upstream_of(context_, builder));
  exchange.on_client_gone([call] {
    if (call->connected()) call->connection()->close();
  });
  BuildProgress progress;
  const auto passed = co_await pass_build(request, *call, builder, progress);
  co_await exchange.end_upload();
  exchange.on_client_gone(nullptr);
  call->give_up();
  if (!passed) {
    co_await answer_error(context_, exchange, passed.error(), builder.view.name);
  } else if (*passed) {
    const bool built = !progress.failed() && !exchange.client_is_gone();
    std::string lines = progress.last_lines();
    if (built) lines = co_await spread(request, std::move(builder), std::move(others), progress);
    // Each in a chunk of its own, as dockerd sends them.
    for (std::size_t size = 0; !lines.empty(); lines.erase(0, size)) {
      size = std::min(lines.find('\n'), lines.size() - 1) + 1;
      co_await exchange.write(std::string_view(lines).substr(0, size));
    }
    co_await exchange.end();
  }
}

asio::awaitable<Result<bool>> BuildCalls::pass_build(ApiRequest& request, http::UpstreamCall& call,
                                                     const HerdNode& builder,
                                                     BuildProgress& progress) {
  http_api::Exchange& exchange = request.exchange;
  http::RequestHead head = passed_head(exchange, request.passed_target());
  std::erase_if(head.headers,
                [](const auto& field) { return boost::beast::iequals(field.first, "Expect"); });
  add_node_header(builder, head.headers);
  auto sent =
      co_await call.send(std::move(head), "", context_.clock.now() + limits::host_connect_timeout);
  if (!sent) co_return sent.error();
  co_await exchange.give_go_ahead();
  exchange.begin_upload({call.connection()});
  auto headed = co_await call.read_final_head(TimePoint::max());
  if (!headed) co_return headed.error();
  if (call.head().result_int() < 300) co_return co_await pass_progress(request, call, progress);
  auto refusal = co_await call.read_whole(limits::refusal_bytes,
                                          context_.clock.now() + limits::refusal_timeout);
  if (!refusal) co_return refusal.error();
  co_await exchange.respond(refusal->status, std::move(refusal->headers), refusal->body);
  co_return false;
}

/// True when the whole progress has been passed on. The body is decoded, as we may add lines to it.
asio::awaitable<bool> BuildCalls::pass_progress(ApiRequest& request, http::UpstreamCall& call,
                                                BuildProgress& progress) {
  namespace beast_http = boost::beast::http;
  http_api::Exchange& exchange = request.exchange;
  const auto type = call.head()[beast_http::field::content_type];
  http::HeaderList headers = own_headers(context_.herd, {type.data(), type.size()});
  bool there =
      co_await exchange.begin(static_cast<int>(call.head().result_int()), std::move(headers));
  std::string decoded;
  call.decode_into(&decoded, limits::stream_piece_bytes);
  while (there) {
    const std::string_view raw = co_await call.read_raw();
    if (raw.empty()) break;
    const std::string passed = progress.feed(decoded);
    if (!passed.empty()) there = co_await exchange.write(passed);
    decoded.clear();
  }
  call.decode_into(nullptr, 0);
  const std::string rest = progress.finish();
  if (there && !rest.empty()) there = co_await exchange.write(rest);
  if (there && call.complete()) co_return true;
  exchange.break_off();
  co_return false;
}

/// Returns the last lines of the answer.
asio::awaitable<std::string> BuildCalls::spread(ApiRequest& request, HerdNode builder,
                                                std::vector<HerdNode> others,
                                                const BuildProgress& progress) {
  http_api::Exchange& exchange = request.exchange;
  std::vector<std::string> tags = tags_of(request.query);
  if (tags.empty() && progress.image_id().empty())
    co_return progress.last_lines();  // It has made no image.
  const std::string image = tags.empty() ? progress.image_id() : tags.front();
  others = co_await hosts_for_built(context_, builder, image, std::move(others));
  const std::string built_on = builder.view.name;
  const auto copy = std::make_shared<ImageCopy>(context_, std::move(builder), std::move(others),
                                                progress.image_id(), std::move(tags));
  exchange.on_client_gone([copy] { copy->close(); });
  co_await ImageCopy::run(copy);
  exchange.on_client_gone(nullptr);
  std::string lines;
  for (const std::string& hostname : copy->loaded()) lines += loaded_line(hostname);
  // Scripts take the whole output of a quiet build or an import for the image's id.
  if (query_flag(request.query, "q") || is_import(request)) lines.clear();
  lines += progress.last_lines();
  if (!copy->failures().empty()) {
    lines += error_line("made on " + built_on +
                        ", but not all hosts got the image: " + failures_text(copy->failures()));
  }
  co_return lines;
}

}  // namespace dockherd::engine_api
