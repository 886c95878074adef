// Calls to the daemons of one or all hosts, each through that host's agent.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <functional>
#include <string>
#include <utility>
#include <vector>

#include "engine_api/herd/api_context.hpp"
#include "engine_api/herd/host_answer.hpp"
#include "http/upstream_call.hpp"

namespace dockherd::engine_api {

/// A small call, whose answer is read whole.
struct NodeCall {
  NodeCall(std::string http_method, std::string path_and_query)
      : method(std::move(http_method)), target(std::move(path_and_query)) {}

  std::string method;
  std::string target;  ///< With the API version, if any.
  http::HeaderList headers;
  std::string body;  ///< Or empty.
  /// When set, each host gets a body of its own instead.
  std::function<std::string(const HerdNode& host)> body_on;
  std::string content_type = "application/json";  ///< The body's.
  trust::Principal in_name_of;                    ///< For this caller; no name: for the agent.
};

/// Port: carries small calls to daemons in place of HTTP. The simulation has one.
class NodeCaller {
 public:
  virtual ~NodeCaller() = default;

  virtual asio::awaitable<Result<http::WholeResponse>> call(HerdNode node, NodeCall request,
                                                            TimePoint deadline) = 0;
};

/// The address at which this agent reaches a host's daemon, and the header that a request there
/// needs.
std::string upstream_of(const ApiContext& context, const HerdNode& node);
void add_node_header(const HerdNode& node, http::HeaderList& headers);
/// The same, with headers that name the `caller`: that host checks their rights.
void add_node_header(const HerdNode& node, const trust::Principal& caller,
                     http::HeaderList& headers);

/// The request's head as it is passed on: without the headers for the client's own connection, and
/// without those that only agents may send. With `may_upgrade` the connection may be taken over.
http::RequestHead passed_head(const http_api::Exchange& exchange, std::string target,
                              bool may_upgrade = false);

/// Passes the request on to one agent's daemon, with body and answer unchanged. A failure before
/// the answer has begun is answered with an error that names the host.
asio::awaitable<void> relay_to(ApiContext& context, http_api::Exchange& exchange, HerdNode node,
                               std::string target);

/// One host's answer. An HTTP status that says an error is an answer, too.
asio::awaitable<Result<http::WholeResponse>> call_node(ApiContext& context, HerdNode node,
                                                       NodeCall call, TimePoint deadline);

/// The answers of several agents, in the order of `nodes`. A call that fails also gives an answer:
/// the status that clients get for such a failure, and a {"message"} that names the host.
asio::awaitable<std::vector<HostAnswer>> call_nodes(ApiContext& context,
                                                    std::vector<HerdNode> nodes, NodeCall call,
                                                    TimePoint deadline);

/// The same for one host.
asio::awaitable<HostAnswer> call_host(ApiContext& context, HerdNode node, NodeCall call,
                                      TimePoint deadline);

/// The same for every agent of the herd, sorted by hostname.
asio::awaitable<std::vector<HostAnswer>> call_all(ApiContext& context, NodeCall call,
                                                  TimePoint deadline);

/// The agents on which new things may be created, sorted by hostname.
std::vector<HerdNode> schedulable_hosts(const ApiContext& context);

std::vector<std::string> names_of(const std::vector<HerdNode>& nodes);

/// The error when there are none.
inline constexpr std::string_view no_schedulable_host =
    "no host is available: none is schedulable and has a daemon that is up";

/// The hosts that a merged answer must name as missing: those left out and those lost.
std::vector<std::string> missing_hosts(const ApiContext& context,
                                       std::vector<std::string> left_out);

/// Answers with what one host said.
asio::awaitable<void> answer_as(const ApiContext& context, http_api::Exchange& exchange,
                                HostAnswer answer);
/// Answers without a body: 204, or the 200 of calls that return nothing. `left_out` as in
/// answer_json().
asio::awaitable<void> answer_empty(const ApiContext& context, http_api::Exchange& exchange,
                                   int status, std::vector<std::string> left_out = {});

/// Answers with what was merged.
asio::awaitable<void> answer_merged(const ApiContext& context, http_api::Exchange& exchange,
                                    Merged merged);

}  // namespace dockherd::engine_api
