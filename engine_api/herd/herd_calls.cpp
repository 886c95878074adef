#include "engine_api/herd/herd_calls.hpp"

#include <boost/beast/core/string.hpp>
#include <memory>

#include "base/limits.hpp"
#include "base/parallel.hpp"
#include "engine_api/herd/docker_error.hpp"
#include "engine_api/herd/volume_removals.hpp"
#include "http_api/responses.hpp"

namespace dockherd::engine_api {

namespace {

constexpr std::chrono::seconds max_removal_delay{15};

HostAnswer failed_answer(const std::string& hostname, const Error& error) {
  HostAnswer answer;
  answer.hostname = hostname;
  answer.status = http_api::http_status(error);
  answer.body = docker_message(hostname + ": " + error.message);
  return answer;
}

asio::awaitable<Result<http::WholeResponse>> send_to_node(ApiContext& context, HerdNode node,
                                                          NodeCall call, TimePoint deadline) {
  if (call.body_on) call.body = call.body_on(node);
  if (context.caller != nullptr)
    co_return co_await context.caller->call(std::move(node), std::move(call), deadline);
  http::UpstreamCall upstream(context.upstreams, upstream_of(context, node));
  http::RequestHead head(std::move(call.method), std::move(call.target));
  head.headers = std::move(call.headers);
  add_node_header(node, call.in_name_of, head.headers);
  if (!call.body.empty()) head.headers.emplace_back("Content-Type", call.content_type);
  if (!call.body.empty() || head.method == "POST") {
    head.headers.emplace_back("Content-Length", std::to_string(call.body.size()));
  }
  auto sent = co_await upstream.send(std::move(head), call.body, deadline);
  if (!sent) co_return sent.error();
  auto headed = co_await upstream.read_final_head(deadline);
  if (!headed) co_return headed.error();
  co_return co_await upstream.read_whole(limits::upstream_response_bytes, deadline);
}

bool is_watched_removal(const ApiContext& context, const HerdNode& node, std::string_view method,
                        std::string_view target) {
  return node.self && context.before_volume_removal && may_remove_volumes(method, target);
}

asio::awaitable<VolumeRemoved> announce_removal(const ApiContext& context, std::string_view method,
                                                std::string_view target) {
  return context.before_volume_removal(find_docker_route(method, target).name,
                                       context.clock.now() + max_removal_delay);
}

}  // namespace

std::string upstream_of(const ApiContext& context, const HerdNode& node) {
  return node.self ? context.settings.daemon : node.called_at;
}

void add_node_header(const HerdNode& node, http::HeaderList& headers) {
  if (node.self) return;
  // This agent has already checked the browser's Origin against its own Host. The other agent has
  // another Host, and would refuse the request.
  std::erase_if(headers,
                [](const auto& field) { return boost::beast::iequals(field.first, "Origin"); });
  headers.emplace_back(std::string(node_header), node.view.id);
}

void add_node_header(const HerdNode& node, const trust::Principal& caller,
                     http::HeaderList& headers) {
  add_node_header(node, headers);
  if (node.self || caller.name.empty()) return;
  headers.emplace_back(std::string(http_api::user_header), caller.name);
  headers.emplace_back(std::string(http_api::role_header), std::string(to_string(caller.role)));
}

http::RequestHead passed_head(const http_api::Exchange& exchange, std::string target,
                              bool may_upgrade) {
  http::RequestHead head(std::string(exchange.method()), std::move(target));
  const bool upgrade = may_upgrade && http::wants_upgrade(exchange.headers());
  head.headers = http::passed_on(exchange.headers(), upgrade);
  return head;
}

asio::awaitable<void> relay_to(ApiContext& context, http_api::Exchange& exchange, HerdNode node,
                               std::string target) {
  http_api::RelayOrder order(upstream_of(context, node), passed_head(exchange, target));
  add_node_header(node, exchange.caller().principal, order.head.headers);
  if (is_watched_removal(context, node, exchange.method(), target)) {
    const VolumeRemoved removed = co_await announce_removal(context, exchange.method(), target);
    order.on_status = [&exchange, &target, removed](unsigned status) {
      for (const std::string& name :
           volumes_removed_by(exchange.method(), target, static_cast<int>(status), ""))
        removed(name);
    };
  }
  const auto passed = co_await exchange.relay(std::move(order));
  if (passed || !exchange.unanswered()) co_return;
  co_await answer_error(context, exchange, passed.error(), node.view.name);
}

asio::awaitable<Result<http::WholeResponse>> call_node(ApiContext& context, HerdNode node,
                                                       NodeCall call, TimePoint deadline) {
  if (!is_watched_removal(context, node, call.method, call.target))
    co_return co_await send_to_node(context, std::move(node), std::move(call), deadline);
  const VolumeRemoved removed = co_await announce_removal(context, call.method, call.target);
  auto response = co_await send_to_node(context, std::move(node), call, deadline);
  if (!response) co_return response;
  for (const std::string& name :
       volumes_removed_by(call.method, call.target, response->status, response->body))
    removed(name);
  co_return response;
}

asio::awaitable<std::vector<HostAnswer>> call_nodes(ApiContext& context,
                                                    std::vector<HerdNode> nodes, NodeCall call,
                                                    TimePoint deadline) {
  struct Run {
    Run(std::vector<HerdNode> asked, NodeCall question)
        : nodes(std::move(asked)), call(std::move(question)), answers(nodes.size()) {}
    std::vector<HerdNode> nodes;
    NodeCall call;
    std::vector<HostAnswer> answers;
  };
  const auto run = std::make_shared<Run>(std::move(nodes), std::move(call));
  IndexedTask each = [&context, run, deadline](std::size_t index) -> asio::awaitable<void> {
    const HerdNode& node = run->nodes[index];
    auto response = co_await call_node(context, node, run->call, deadline);
    HostAnswer& answer = run->answers[index];
    if (!response) {
      answer = failed_answer(node.view.name, response.error());
      co_return;
    }
    answer.hostname = node.view.name;
    answer.status = response->status;
    answer.body = std::move(response->body);
  };
  co_await for_each_index(context.tasks, "call to all hosts", run->nodes.size(),
                          limits::hosts_at_once, std::move(each));
  co_return std::move(run->answers);
}

asio::awaitable<HostAnswer> call_host(ApiContext& context, HerdNode node, NodeCall call,
                                      TimePoint deadline) {
  std::vector<HerdNode> nodes;
  nodes.push_back(std::move(node));
  auto answers = co_await call_nodes(context, std::move(nodes), std::move(call), deadline);
  co_return std::move(answers.front());
}

asio::awaitable<std::vector<HostAnswer>> call_all(ApiContext& context, NodeCall call,
                                                  TimePoint deadline) {
  return call_nodes(context, context.herd.nodes(), std::move(call), deadline);
}

std::vector<HerdNode> schedulable_hosts(const ApiContext& context) {
  std::vector<HerdNode> nodes = context.herd.nodes();
  std::erase_if(nodes, [](const HerdNode& node) { return !node.schedulable || !node.daemon_up; });
  return nodes;
}

std::vector<std::string> missing_hosts(const ApiContext& context,
                                       std::vector<std::string> left_out) {
  for (const LostHost& host : context.herd.lost_hosts()) left_out.push_back(host.text());
  return left_out;
}

asio::awaitable<void> answer_empty(const ApiContext& context, http_api::Exchange& exchange,
                                   int status, std::vector<std::string> left_out) {
  http::HeaderList headers = own_headers(context.herd, "");
  std::erase_if(headers, [](const auto& field) { return field.second.empty(); });
  add_warning(headers, left_out);
  co_await exchange.respond(status, std::move(headers), "");
}

asio::awaitable<void> answer_as(const ApiContext& context, http_api::Exchange& exchange,
                                HostAnswer answer) {
  if (answer.body.empty()) {
    co_await answer_empty(context, exchange, answer.status);
  } else {
    co_await answer_json(context, exchange, answer.status, std::move(answer.body));
  }
}

asio::awaitable<void> answer_merged(const ApiContext& context, http_api::Exchange& exchange,
                                    Merged merged) {
  // An error already comes from the hosts that failed, so do not name them as missing. A 404 is
  // different: the hosts that failed may have what the others lack.
  if (merged.status >= 400 && merged.status != 404) merged.left_out.clear();
  std::vector<std::string> missing = missing_hosts(context, std::move(merged.left_out));
  co_await answer_json(context, exchange, merged.status, std::move(merged.body),
                       std::move(missing));
}

std::vector<std::string> names_of(const std::vector<HerdNode>& nodes) {
  std::vector<std::string> names;
  names.reserve(nodes.size());
  for (const HerdNode& node : nodes) names.push_back(node.view.name);
  return names;
}

}  // namespace dockherd::engine_api
