#include "cli/herd/api_calls.hpp"

#include "base/swarm_paths.hpp"
#include "docker_client/docker_requests.hpp"

namespace dockherd::cli {

Result<json> call_api(HerdClient& herd, const std::string& method, const std::string& target,
                      const json& body, std::vector<std::string> headers) {
  HerdRequest request{method, target, body.is_null() ? "" : dump_json(body), std::move(headers)};
  request.headers.push_back(std::string(services_header) + ": 1");
  request.repeatable = method == "GET" || target == lookup_path;
  if (method == "GET") request.time_limit = question_limit;
  const auto reply = herd.call(std::move(request));
  if (!reply) return reply.error();
  if (reply->status >= 400) return refusal_of(*reply).at_field("");
  return reply->body.empty() ? json() : answer_of(*reply);
}

std::string with_labels(const std::vector<std::string>& labels) {
  return "filters=" + docker_client::url_encode(dump_json(json{{"label", labels}}));
}

Error about(const std::string& subject, Error error) {
  error.message.insert(0, subject + ": ");
  return error;
}

}  // namespace dockherd::cli
