#include "agent/runtime/creator.hpp"

#include <algorithm>
#include <map>
#include <set>

#include "agent/actions/action_audit.hpp"
#include "agent/claims/user_rules.hpp"
#include "base/json_path.hpp"
#include "base/limits.hpp"
#include "base/object_text.hpp"
#include "base/text.hpp"
#include "docker_client/create_body.hpp"
#include "http_api/responses.hpp"
#include "placement/create_rules.hpp"
#include "trust/create_policy.hpp"

namespace dockherd::agent {

namespace {

/// The answer to a create without `instances` is the container's envelope alone.
ActionReply reply_to_single(CreateReply created) {
  ActionReply reply(created.status, std::move(created.envelope), created.code);
  reply.record.container = std::move(created.id);
  reply.record.node = std::move(created.host);
  return reply;
}

std::string envelopes_of(const std::vector<CreateReply>& replies) {
  std::vector<std::string> envelopes;
  envelopes.reserve(replies.size());
  for (const CreateReply& reply : replies) envelopes.push_back(reply.envelope);
  return array_text(envelopes);
}

/// For the audit log: each host once.
std::string hosts_of(const std::vector<CreateReply>& replies) {
  std::set<std::string> hosts;
  for (const CreateReply& reply : replies) hosts.insert(reply.host);
  hosts.erase("");
  return names_for_record({hosts.begin(), hosts.end()});
}

}  // namespace

/// Checks whether the caller may create this, before anything is created. Admins always may.
Result<void> Creator::check_plan(const BulkPlan& plan, const json& body) const {
  if (plan.caller.is_admin()) return {};
  if (auto headers = only_registry_headers(plan.headers); !headers) return headers.error();
  const trust::User* user = users_of(herd_).find(plan.caller.name);
  const auto checked =
      trust::check_create(body, user == nullptr ? trust::Allowance() : user->allow);
  if (!checked) return checked.error();
  return {};
}

Result<BulkPlan> Creator::plan(CreateAction action, trust::Principal caller) {
  BulkPlan plan;
  plan.caller = std::move(caller);
  if (!action.template_name.empty()) {
    auto body = templates_.load(action.template_name);
    if (!body) return body.error();
    const auto remarks = docker_client::check_create_body(*body);
    for (const std::string& remark : *remarks) {
      herd_.log->warn("a part of a template has no effect template={} reason={}",
                      action.template_name, remark);
    }
    plan.body = std::move(*body);
    plan.expand_body = true;
  } else if (action.body) {
    plan.body = std::move(*action.body);
  } else {
    plan.body = json::object();  // The overrides give the image, Docker the other defaults.
  }
  plan.instances = action.instances.value_or(1);
  if (plan.instances > 1 && !action.overrides.name.empty() && !uses_number(action.overrides.name)) {
    return bad_field(
        "name", "name must contain {n} when there are several instances, as in \"web-{n}\"; got " +
                    quote_json(action.overrides.name));
  }
  plan.overrides = std::move(action.overrides);
  plan.variables.template_name = action.template_name;
  plan.variables.bulk = random_token(herd_.random);
  plan.start = action.start;
  plan.headers = std::move(action.headers);
  // An error in the first container would be in all of them: report it once, before any is created.
  TemplateVariables first = plan.variables;
  first.n = 1;
  first.hostname = herd_.settings.hostname;
  auto body = plan.render(first);
  if (body) {
    if (auto checked = check_plan(plan, *body); !checked) return checked.error();
  } else {
    if (action.template_name.empty()) return body.error();
    Error error = body.error();
    error.message =
        "template " + templates_.file_of(action.template_name).string() + ": " + error.message;
    return error;
  }
  if (auto name = render_name(plan.overrides, first); !name) return name.error();
  return plan;
}

/// Chooses hosts by placement rules, by the containers that the new one depends on, and by
/// networks. A single container also goes to the host of the volumes that the request itself names.
/// `plan` outlives the call.
asio::awaitable<Result<void>> Creator::choose_hosts(BulkPlan& plan, json body) {
  const RunOptions& run = plan.overrides.run;
  if (!run.host.empty() && run.host.find('*') == run.host.npos) {
    if (auto host = peers_.node_named(run.host); !host) {
      Error unknown = host.error();
      unknown.field = "host";
      co_return unknown;
    }
  }
  auto rules = placement::read_create_rules(body);
  if (!rules) co_return rules.error();
  // Also those of a template or a body.
  const bool has_data = plan.instances == 1 && (!rules->volumes.empty() || !rules->folders.empty());
  const bool asks = rules->has_own_rules() || !rules->dependencies.empty() ||
                    !rules->soft_dependencies.empty() || !rules->networks.empty() ||
                    !run.volumes.empty() || has_data ||
                    std::ranges::any_of(herd_.nodes.nodes(),
                                        [](const auto& each) { return each.second.is_disk_full; });
  if (!asks) co_return Result<void>();
  const bool is_drawn =
      has_data || (plan.instances == 1 && (!run.volumes.empty() || !run.network.empty()));
  const auto ties = is_drawn ? engine_api::Ties::volumes_and_networks : engine_api::Ties::none;
  std::string only_of;
  if (plan.caller.role == trust::Role::operator_) only_of = plan.caller.name;
  co_return co_await hosts_.choose(plan, *std::move(rules), std::move(body), std::move(only_of),
                                   ties);
}

asio::awaitable<ActionReply> Creator::create(CreateAction action, trust::Principal caller,
                                             std::string request) {
  const bool single = !action.instances.has_value();
  const bool dry_run = action.dry_run;
  std::string key = std::move(action.key);
  co_await executor_.wait_until_asked(peers_.task_deadline());
  auto planned = plan(std::move(action), std::move(caller));
  if (!planned) co_return http_api::error_reply(planned.error());
  const std::string bulk = planned->variables.bulk;
  TemplateVariables first = planned->variables;
  first.n = 1;
  first.hostname = herd_.settings.hostname;
  // Placeholders are replaced in strings only, so all containers of the bulk need the same memory
  // and CPUs. Only their ports may differ.
  const json body = planned->render(first).value();
  if (auto chosen = co_await choose_hosts(*planned, body); !chosen) {
    co_return http_api::error_reply(chosen.error());
  }
  if (dry_run) co_return co_await preview_.show(std::move(*planned), body);
  std::uint32_t made = 0;
  if (!key.empty()) {
    auto use = co_await keys_.begin(std::move(key), std::move(request), planned->caller);
    if (!use) co_return http_api::error_reply(use.error());
    made = static_cast<std::uint32_t>((*use)->made.size());
    planned->use = std::move(*use);
  }
  const std::uint32_t more = planned->instances - std::min(made, planned->instances);
  auto grant = co_await quotas_.claim(planned->caller, body, more);
  if (!grant) co_return http_api::error_reply(grant.error());
  const auto choice = planned->choice;
  planned->grant = std::move(*grant);
  std::vector<BulkItem> items = co_await create_containers(herd_, claims_, std::move(*planned));
  std::vector<CreateReply> replies;
  Summary summary{.asked = static_cast<std::uint32_t>(items.size())};
  int first_failure = 0;
  for (BulkItem& item : items) {
    using enum BulkItem::State;
    ++(item.state == created  ? summary.created
       : item.state == failed ? summary.failed
                              : summary.unknown);
    if (item.state != created && first_failure == 0) first_failure = item.reply.status;
    replies.push_back(std::move(item.reply));
  }
  if (replies.size() == 1) co_await hosts_.settle(choice, replies.front());
  if (summary.failed > 0) co_await name_hosts_with_image(replies);
  if (single) co_return reply_to_single(std::move(replies.front()));
  ActionReply reply(summary_status(summary, first_failure),
                    "{\"bulk\":" + quote_json(bulk) + ",\"containers\":" + envelopes_of(replies) +
                        ",\"summary\":" + encode_summary(summary, "created") + "}");
  reply.record.container = "bulk:" + bulk;
  reply.record.node = hosts_of(replies);
  co_return reply;
}

/// Where an image was missing, says which hosts do have it: the error alone would leave the user to
/// look for it.
asio::awaitable<void> Creator::name_hosts_with_image(std::vector<CreateReply>& replies) {
  std::map<std::string, std::string> sentences;  // Image -> what to add.
  for (CreateReply& reply : replies) {
    if (reply.missing_image.empty()) continue;
    if (!sentences.contains(reply.missing_image)) {
      HasImageAction question;
      question.image = reply.missing_image;
      std::vector<std::string> hosts;
      const auto answers = co_await peers_.ask_all(encode_action(question), peers_.task_deadline());
      for (const NodeAnswer& answer : answers) {
        if (answer.reply && member_at(json_or_null(answer.reply->body), {"has_image"}) == true)
          hosts.push_back(answer.hostname);
      }
      sentences[reply.missing_image] =
          hosts.empty() ? "; no host has it" : "; hosts that have it: " + join(hosts);
    }
    reply.envelope = with_error(reply.envelope, reply.error + sentences[reply.missing_image]);
  }
}

}  // namespace dockherd::agent
