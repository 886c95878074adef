#include "engine_api/images/image_chain.hpp"

#include <algorithm>
#include "engine_api/herd/docker_error.hpp"
#include "engine_api/herd/herd_calls.hpp"
#include "engine_api/images/progress_lines.hpp"
#include "http_api/responses.hpp"

namespace dockherd::engine_api {

namespace {

/// For the upload, and for the unpacking that begins after its last byte.
constexpr std::chrono::hours longest_load{6};

HostAnswer broken_at(const HerdNode& node, const Error& error) {
  return {node.view.name, http_api::http_status(error), docker_message(error.message)};
}

/// A link answers with {NODE_ID: {"status", "body"}}, for itself and those behind it.
HostAnswer answer_in(const json& told, const HerdNode& node) {
  const json* own = find_member(told, node.view.id);
  const json* status = own == nullptr ? nullptr : find_member(*own, "status");
  if (status == nullptr || !status->is_number_integer()) {
    return broken_at(node, Error(errc::peer_lost, "the image was not passed on to it"));
  }
  return {node.view.name, status->get<int>(), find_text(*own, "body")};
}

}  // namespace

std::optional<HostFailure> load_failure(const HostAnswer& answer) {
  if (answer.status >= 400) return failure_of(answer);
  ProgressRelabel lines(answer.hostname);
  lines.feed(answer.body);
  lines.finish();
  if (!lines.failure()) return std::nullopt;
  return HostFailure(answer.hostname, 500, lines.failure()->message);
}

ImageChain::ImageChain(ApiContext& context, std::vector<HerdNode> hosts)
    : context_(context), hosts_(std::move(hosts)) {}

asio::awaitable<void> ImageChain::open(http::HeaderList framing) {
  framing.emplace_back("Content-Type", "application/x-tar");
  for (auto first = hosts_.begin(); first != hosts_.end(); ++first) {
    Query next;
    for (auto host = first + 1; host != hosts_.end(); ++host)
      next.emplace_back("next", host->view.id);
    http::RequestHead head("POST", "/images/load?quiet=1");
    if (!next.empty()) head.target = "/images/chain?" + format_query(next);
    head.headers = framing;
    add_node_header(*first, head.headers);
    call_ = std::make_unique<http::UpstreamCall>(context_.upstreams, upstream_of(context_, *first));
    const auto sent = co_await call_->send(std::move(head), "",
                                           context_.clock.now() + limits::host_connect_timeout);
    if (sent) co_return;
    unreached_.push_back(broken_at(*first, sent.error()));
    call_.reset();
  }
}

std::shared_ptr<http::Connection> ImageChain::connection() const {
  return call_ && call_->connected() ? call_->connection() : nullptr;
}

void ImageChain::close() {
  if (const auto open = connection()) open->close();
}

asio::awaitable<HostAnswer> ImageChain::first_answer() {
  const HerdNode& first = hosts_[unreached_.size()];
  const TimePoint deadline = context_.clock.now() + longest_load;
  const auto headed = co_await call_->read_final_head(deadline);
  if (!headed) co_return broken_at(first, headed.error());
  auto whole = co_await call_->read_whole(limits::json_bytes, deadline);
  if (!whole) co_return broken_at(first, whole.error());
  HostAnswer answer{first.view.name, whole->status, std::move(whole->body)};
  co_return answer;
}

asio::awaitable<std::vector<HostAnswer>> ImageChain::answers() {
  std::vector<HostAnswer> all = unreached_;
  if (call_ == nullptr) co_return all;
  HostAnswer first = co_await first_answer();
  const bool tells_of_all = first.status == 200 && all.size() + 1 < hosts_.size();
  auto told = parse_json(first.body);
  if (!told) told = json();
  while (all.size() < hosts_.size()) {
    const HerdNode& host = hosts_[all.size()];
    first.hostname = host.view.name;
    all.push_back(tells_of_all ? answer_in(*told, host) : first);
  }
  co_return all;
}

http::HeaderList framing_of(const http_api::Exchange& exchange) {
  http::HeaderList framing;
  for (const char* name : {"Content-Length", "Transfer-Encoding"}) {
    if (!exchange.header(name).empty()) framing.emplace_back(name, exchange.header(name));
  }
  return framing;
}

std::vector<HerdNode> other_nodes(const ApiContext& context, const Query& query,
                                  std::string_view key) {
  std::vector<HerdNode> present = context.herd.nodes(), named;
  for (const auto& field : query) {
    const auto node = std::ranges::find_if(present, [&](const HerdNode& each) {
      return field.first == key && each.view.id == field.second && !each.self;
    });
    if (node == present.end()) continue;
    named.push_back(std::move(*node));
    present.erase(node);
  }
  return named;
}

asio::awaitable<void> serve_link(ApiContext& context, ApiRequest& request) {
  http_api::Exchange& exchange = request.exchange;
  const std::vector<std::shared_ptr<ImageChain>> ways{
      std::make_shared<ImageChain>(context, other_nodes(context, request.query, "next")),
      std::make_shared<ImageChain>(context, std::vector<HerdNode>(1, context.herd.self()))};
  exchange.on_client_gone([ways] {
    for (const auto& way : ways) way->close();
  });
  std::vector<std::shared_ptr<http::Connection>> connections;
  for (const auto& way : ways) {
    co_await way->open(framing_of(exchange));
    if (way->connection()) connections.push_back(way->connection());
  }
  exchange.begin_upload(std::move(connections));
  json told = json::object();
  for (const auto& way : ways) {
    const std::vector<HostAnswer> answers = co_await way->answers();
    for (std::size_t i = 0; i < answers.size(); ++i) {
      told[way->hosts()[i].view.id] = {{"status", answers[i].status}, {"body", answers[i].body}};
    }
  }
  co_await exchange.end_upload();
  exchange.on_client_gone(nullptr);
  co_await answer_json(context, exchange, 200, dump_json(told));
}

}  // namespace dockherd::engine_api
