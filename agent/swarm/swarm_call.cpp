#include "agent/swarm/swarm_call.hpp"

#include "base/split.hpp"
#include "model/service_extensions.hpp"

namespace dockherd::agent {

SwarmCall::SwarmCall(engine_api::SwarmRequest request) : SwarmRequest(std::move(request)) {
  const auto [first, rest] = halves_of(std::string_view(path).substr(path.empty() ? 0 : 1), '/');
  kind = first;
  if (kind == "swarm" || (method == "POST" && rest == "create")) {
    action = rest;
    return;
  }
  name = engine_api::percent_decode(halves_of(rest, '/').first);
  action = halves_of(rest, '/').second;
}

Result<void> SwarmCall::check_version(std::int64_t index) const {
  const std::string given = engine_api::query_value(query, "version").value_or("");
  if (digits_of(given) < 0)
    return bad_field("version", "version must be the object's Version.Index, got " +
                                    quote_json(shortened(given, 40)));
  // Clients that try again look for these words.
  if (digits_of(given) != index)
    return swarm_refusal(500, "rpc error: code = Unknown desc = update out of sequence");
  return {};
}

void drop_variables(json& view) {
  if (!view.is_structured()) return;
  // Hooks have variables, too.
  if (view.is_object())
    for (const char* member : {"Env", model::hooks_extension}) view.erase(member);
  for (json& member : view) drop_variables(member);
}

Error swarm_refusal(int status, std::string message) {
  Error error(errc::docker_refused, std::move(message));
  error.docker_status = status;
  return error;
}

}  // namespace dockherd::agent
