#include "agent/api/route_service.hpp"

#include "agent/store/agent_steps.hpp"
#include "base/host_names.hpp"
#include "base/json_fields.hpp"
#include "base/text.hpp"

namespace dockherd::agent {

namespace {

constexpr std::size_t most_credential_bytes = 32u << 10;
constexpr const char* maintenance_step = "maintenance";

const char* state_of_certificate(const Certificate& certificate, std::int64_t now) {
  if (!certificate.sealed.is_null()) return now < certificate.not_after ? "valid" : "expired";
  return certificate.error.empty() ? "pending" : "failed";
}

}  // namespace

bool RouteService::serves(const WorkloadAction& action) {
  const std::string step = find_text(action.fields, "step");
  return action.operation == "list-routes" || action.operation == "renew-certificate" ||
         action.operation == "set-acme-credentials" ||
         (action.operation == "work" && (step == challenge_step || step == maintenance_step));
}

json RouteService::certificate_row(const std::string& host, bool is_of_api) const {
  const std::int64_t now = wall_seconds(herd_);
  if (const FileCertificate* const file = is_of_api ? nullptr : book_.files().find(host))
    return {{"name", file->facts.names.contains(host) ? host : wildcard_of(host)},
            {"source", "file"},
            {"state", now < file->facts.not_after ? "valid" : "expired"},
            {"issued", file->facts.not_before},
            {"expires", file->facts.not_after}};
  const std::string name = book_.plan().name_for(host);
  if (name.empty()) {
    const auto& refused = book_.plan().refused;
    const auto why = refused.find(refused.contains(host) ? host : wildcard_of(host));
    return {{"name", host}, {"state", "none"}, {"reason", why == refused.end() ? "" : why->second}};
  }
  const Certificate& certificate = book_.find(name);
  return {{"name", name},
          {"source", "acme"},
          {"state", state_of_certificate(certificate, now)},
          {"issued", certificate.not_before},
          {"expires", certificate.not_after},
          {"error", certificate.error},
          {"reason", certificate.name.empty() ? book_.obstacle() : ""},
          {"next_attempt", certificate.next_attempt}};
}

json RouteService::route_row(const std::string& route, const RouteView& view) const {
  json containers = json::array();
  for (const RouteView::Container& each : view.containers) {
    const auto names = herd_.directory.names_of(each.node, each.id);
    containers.push_back({{"id", each.id},
                          {"name", names.empty() ? each.id.substr(0, 12) : names.front()},
                          {"host", each.hostname},
                          {"state", each.state}});
  }
  const IngressPlan& plan = ingress_.plan();
  const auto options = plan.options.find(route);
  return {{"route", route.substr(0, route.size() - 1)},
          {"owner", view.owner},
          {"containers", std::move(containers)},
          {"maintenance", plan.maintenance.contains(route)},
          {"private", plan.private_web.contains(route)},
          {"labels", options == plan.options.end() ? model::ContainerLabels()
                                                   : model::labels_for(options->second)},
          {"certificate", model::host_of_route(route).empty()
                              ? json()
                              : certificate_row(model::host_of_route(route), false)}};
}

json RouteService::list(const trust::Principal& caller) const {
  const bool sees_all = caller.role != trust::Role::operator_;
  json answer{{"routes", json::array()}, {"acme", !herd_.settings.acme.email.empty()}};
  for (const auto& [route, view] : ingress_.routes()) {
    if (sees_all || view.owner == caller.name) answer["routes"].push_back(route_row(route, view));
  }
  const HostPort& api = herd_.settings.api_name;
  if (api.host.empty()) return answer;
  answer["api"] = {{"url", "https://" + api.text()},
                   {"certificate", certificate_row(api.host, true)}};
  if (caller.name.empty() && (herd_.users == nullptr || !herd_.users->in_use()))
    answer["api"]["error"] = "it is not served, because the herd has no users";
  return answer;
}

/// Also asks each host that serves routes whether it shows a route's maintenance page.
asio::awaitable<Result<json>> RouteService::list_with_maintenance(json fields,
                                                                  trust::Principal caller) {
  const auto route = model::web_name(find_text(fields, "maintenance"));
  if (!route)
    co_return bad_field("maintenance", "maintenance must be a route such as example.org/shop");
  std::set<std::string> hosts;
  for (const auto& [node, status] : herd_.nodes.nodes()) hosts.insert(status.hostname);
  const StepAnswers answers =
      co_await ask_hosts(herd_, hosts, maintenance_step, json(*route), herd_.settings.task_timeout);
  json answer = list(caller);
  json& shown = answer["maintenance"] = json::object();
  for (const auto& [host, said] : answers) {
    if (said && !said->is_null()) shown[host] = *said;
    // An agent of an earlier release refuses the step, and has no maintenance pages.
    if (!said) shown[host] = said.error().code == errc::bad_request ? json("") : json();
  }
  co_return answer;
}

asio::awaitable<Result<json>> RouteService::renew(json fields) {
  const JsonReader reader(fields);
  const std::string host = lower_case(reader.required("name", "a host name"));
  if (!reader.ok()) co_return reader.error();
  const std::string name = book_.plan().name_for(host);
  if (name.empty()) {
    const std::string why = find_text(certificate_row(host, true), "reason");
    co_return Error(errc::not_found, "the herd orders no certificate for " + shortened(host, 100) +
                                         ": " + (why.empty() ? "no route needs one" : why));
  }
  if (auto asked = co_await controller_.ask_for(name); !asked) co_return asked.error();
  const json answer{{"name", name}};
  co_return answer;
}

asio::awaitable<Result<json>> RouteService::set_credentials(json fields) {
  const json& variables = member_at(fields, {"variables"});
  const auto texts = labels_in(variables);
  const auto is_variable = [](const auto& each) {
    return !each.first.empty() && is_alphanumeric(each.first, "_") && !each.second.contains('\0');
  };
  // The values are not shown, as they are secrets.
  if (!variables.is_object() || texts.size() != variables.size() ||
      !std::ranges::all_of(texts, is_variable) ||
      dump_json(variables).size() > most_credential_bytes)
    co_return bad_field(
        "variables",
        R"(variables must be an object as {"CF_DNS_API_TOKEN": "TEXT"}, of up to 32 KiB)");
  if (!herd_.settings.encrypts_links)
    co_return Error(errc::bad_request,
                    "credentials are encrypted with the herd's key, and this herd has none");
  if (auto written = co_await controller_.write_account(variables); !written)
    co_return written.error();
  const json answer{{"variables", texts.size()}};
  co_return answer;
}

asio::awaitable<Result<json>> RouteService::serve(WorkloadAction action, trust::Principal caller) {
  if (action.operation == "list-routes" && action.fields.contains("maintenance"))
    co_return co_await list_with_maintenance(std::move(action.fields), caller);
  if (action.operation == "list-routes") co_return list(caller);
  if (!caller.is_admin()) co_return trust::forbidden("the herd's certificates are for admins");
  if (action.operation == "work" && find_text(action.fields, "step") == maintenance_step) {
    if (!ingress_.has_ingress()) co_return json();
    const auto page = ingress_.maintenance_page(find_text(action.fields, "body"));
    if (!page) co_return Error(errc::busy, "the ingress is not up to date");
    co_return json(*page);
  }
  if (action.operation == "work")
    co_return json(ingress_.is_ready_for_challenge(text_at(action.fields, {"body", "name"})));
  co_await herd_.clock.sleep_until(herd_.started + records_known_after);
  if (action.operation == "renew-certificate") co_return co_await renew(std::move(action.fields));
  co_return co_await set_credentials(std::move(action.fields));
}

}  // namespace dockherd::agent
