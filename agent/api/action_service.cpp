#include "agent/api/action_service.hpp"

#include <algorithm>
#include <map>
#include <set>

#include "agent/actions/action_audit.hpp"
#include "agent/actions/own_answers.hpp"
#include "agent/claims/user_rules.hpp"
#include "base/limits.hpp"
#include "base/parallel.hpp"
#include "base/text.hpp"
#include "docker_client/create_body.hpp"
#include "http_api/responses.hpp"
#include "placement/create_rules.hpp"
#include "trust/create_policy.hpp"

namespace dockherd::agent {

namespace {

constexpr std::size_t nodes_at_once = 256;

/// Reads the answer to HasImageVerb.
bool says_it_has(const std::string& body) {
  const auto document = parse_json(body);
  if (!document) return false;
  const auto answer = JsonReader::of(*document);
  if (!answer) return false;
  const auto has = answer->boolean("has_image");
  return has && has->value_or(false);
}

bool sees_all(const ListVerb& verb) {
  return !verb.user || verb.user->role != trust::Role::operator_;
}

/// The answer to a create without `instances` is the container's envelope alone.
VerbReply reply_to_single(CreateReply created) {
  VerbReply reply(created.status, std::move(created.envelope), created.code);
  reply.record.container = std::move(created.id);
  reply.record.node = std::move(created.host);
  return reply;
}

std::string envelopes_of(const std::vector<CreateReply>& replies) {
  std::vector<std::string> envelopes;
  envelopes.reserve(replies.size());
  for (const CreateReply& reply : replies) envelopes.push_back(reply.envelope);
  return json_array(envelopes);
}

/// For the audit log: each host once.
std::string hosts_of(const std::vector<CreateReply>& replies) {
  std::set<std::string> hosts;
  for (const CreateReply& reply : replies) hosts.insert(reply.host);
  hosts.erase("");
  return names_for_record({hosts.begin(), hosts.end()});
}

}  // namespace

asio::awaitable<VerbReply> ClusterService::execute(std::string request, trust::Principal caller,
                                                   std::string key) {
  auto verb = decode_verb(request, VerbOrigin::client);
  if (!verb) co_return http_api::error_reply(verb.error());
  http_api::AuditEntry record = record_of(*verb);
  VerbReply reply =
      co_await carry_out(std::move(*verb), std::move(request), std::move(caller), std::move(key));
  reply.record = completed(std::move(record), reply);
  co_return reply;
}

asio::awaitable<VerbReply> ClusterService::carry_out(Verb verb, std::string request,
                                                     trust::Principal caller, std::string key) {
  if (auto may = may_ask(caller, verb); !may) co_return http_api::error_reply(may.error());
  if (auto* act = std::get_if<ContainerVerb>(&verb)) {
    if (!caller.name.empty()) act->user = caller;
    co_return co_await containers_.act(std::move(*act));
  }
  if (auto* bulk = std::get_if<CreateVerb>(&verb)) {
    if (bulk->key.empty() && !key.empty()) {
      if (auto checked = check_key(key, "Idempotency-Key"); !checked) {
        co_return http_api::error_reply(checked.error());
      }
      bulk->key = std::move(key);
    }
    co_return co_await create(std::move(*bulk), std::move(caller), std::move(request));
  }
  if (auto* lists = std::get_if<ListVerb>(&verb)) {
    if (!caller.name.empty()) lists->user = caller;
    co_return co_await list(std::move(*lists));
  }
  if (auto* pool = std::get_if<PoolVerb>(&verb)) co_return co_await set_pool(std::move(*pool));
  if (auto* move = std::get_if<MoveVerb>(&verb)) {
    if (!caller.name.empty()) move->user = caller;
    co_return co_await moves_.pass_on(std::move(*move));
  }
  if (auto* work = std::get_if<WorkVerb>(&verb))
    co_return co_await serve_work(std::move(*work), std::move(caller));
  if (const auto* lost = std::get_if<ForgetVerb>(&verb)) co_return forget(*lost);
  if (std::holds_alternative<WhoamiVerb>(verb)) co_return whoami(caller);
  if (std::holds_alternative<ListTemplatesVerb>(verb)) co_return list_templates();
  co_return co_await list_nodes(std::move(caller));
}

asio::awaitable<VerbReply> ClusterService::serve_work(WorkVerb verb, trust::Principal caller) {
  Result<json> answer = Error(errc::declined, "this agent keeps no jobs and clusters");
  if (work_) answer = co_await work_(std::move(verb), std::move(caller));
  if (!answer) co_return http_api::error_reply(answer.error());
  co_return VerbReply(200, dump_json(*answer));
}

VerbReply ClusterService::whoami(const trust::Principal& caller) const {
  return {200, encode_whoami(caller, users_of(herd_).in_use(), herd_.settings.hostname)};
}

VerbReply ClusterService::list_templates() const {
  return {200, encode_templates(templates_)};
}

// --- creating ----------------------------------------------------------------------------------

/// Checks whether the caller may create this, before anything is created. Admins always may.
Result<void> ClusterService::judge_plan(const BulkPlan& plan, const json& body) const {
  if (plan.caller.is_admin()) return {};
  if (auto headers = only_registry_headers(plan.headers); !headers) return headers.error();
  const trust::User* user = users_of(herd_).find(plan.caller.name);
  const auto judged = trust::judge_create(body, user == nullptr ? trust::Allowance() : user->allow);
  if (!judged) return judged.error();
  return {};
}

Result<BulkPlan> ClusterService::plan(CreateVerb verb, trust::Principal caller) {
  BulkPlan plan;
  plan.caller = std::move(caller);
  if (!verb.template_name.empty()) {
    auto body = templates_.load(verb.template_name);
    if (!body) return body.error();
    const auto remarks = docker_client::check_create_body(*body);
    for (const std::string& remark : *remarks) {
      herd_.log->warn("a part of a template has no effect template={} reason={}",
                      verb.template_name, remark);
    }
    plan.body = std::move(*body);
    plan.expand_body = true;
  } else if (verb.body) {
    plan.body = std::move(*verb.body);
  } else {
    plan.body = json::object();  // The overrides give the image, Docker the other defaults.
  }
  plan.instances = verb.instances.value_or(1);
  if (plan.instances > 1 && !verb.overrides.name.empty() && !uses_number(verb.overrides.name)) {
    return Error(errc::bad_request,
                 "name must contain {n} when there are several instances, as in \"web-{n}\"; got " +
                     quote_json(verb.overrides.name))
        .at_field("name");
  }
  plan.overrides = std::move(verb.overrides);
  plan.variables.template_name = verb.template_name;
  plan.variables.bulk = random_token(herd_.random);
  plan.start = verb.start;
  plan.headers = std::move(verb.headers);
  // An error in the first container would be in all of them: report it once, before any is created.
  TemplateVariables first = plan.variables;
  first.n = 1;
  first.hostname = herd_.settings.hostname;
  auto body = plan.render(first);
  if (body) {
    if (auto judged = judge_plan(plan, *body); !judged) return judged.error();
  } else {
    if (verb.template_name.empty()) return body.error();
    Error error = body.error();
    error.message =
        "template " + templates_.file_of(verb.template_name).string() + ": " + error.message;
    return error;
  }
  if (auto name = render_name(plan.overrides, first); !name) return name.error();
  return plan;
}

/// Chooses hosts by placement rules, by the containers that the new one depends on, and by
/// networks. A single container also goes to the host of the volumes that the request itself names.
/// `plan` outlives the call.
asio::awaitable<Result<void>> ClusterService::choose_hosts(BulkPlan& plan, json body) {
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
                    !run.volumes.empty() || has_data;
  if (!asks) co_return Result<void>();
  const bool is_drawn =
      has_data || (plan.instances == 1 && (!run.volumes.empty() || !run.network.empty()));
  const auto ties = is_drawn ? engine_api::Ties::volumes_and_networks : engine_api::Ties::none;
  std::string only_of;
  if (plan.caller.role == trust::Role::operator_) only_of = plan.caller.name;
  co_return co_await hosts_.choose(plan, *std::move(rules), std::move(body), std::move(only_of),
                                   ties);
}

asio::awaitable<VerbReply> ClusterService::create(CreateVerb verb, trust::Principal caller,
                                                  std::string request) {
  const bool single = !verb.instances.has_value();
  const bool dry_run = verb.dry_run;
  std::string key = std::move(verb.key);
  co_await executor_.wait_until_asked(peers_.task_deadline());
  auto planned = plan(std::move(verb), std::move(caller));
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
  const auto run =
      std::make_shared<BulkCreate>(herd_, claims_, std::move(*planned), std::move(*grant));
  co_await run->run();
  std::vector<CreateReply> replies;
  for (const BulkItem& item : run->items()) replies.push_back(item.reply);
  if (replies.size() == 1) co_await hosts_.settle(choice, replies.front());
  const Summary summary = run->summary();
  if (summary.failed > 0) co_await name_hosts_with_image(replies);
  if (single) co_return reply_to_single(std::move(replies.front()));
  VerbReply reply(summary_status(summary, run->first_failure()),
                  "{\"bulk\":" + quote_json(bulk) + ",\"containers\":" + envelopes_of(replies) +
                      ",\"summary\":" + encode_summary(summary, "created") + "}");
  reply.record.container = "bulk:" + bulk;
  reply.record.node = hosts_of(replies);
  co_return reply;
}

/// Where an image was missing, says which hosts do have it: the error alone would leave the user to
/// look for it.
asio::awaitable<void> ClusterService::name_hosts_with_image(std::vector<CreateReply>& replies) {
  std::map<std::string, std::string> sentences;  // Image -> what to add.
  for (CreateReply& reply : replies) {
    if (reply.missing_image.empty()) continue;
    if (!sentences.contains(reply.missing_image)) {
      HasImageVerb question;
      question.image = reply.missing_image;
      std::vector<std::string> hosts;
      const auto answers = co_await peers_.ask_all(encode_verb(question), peers_.task_deadline());
      for (const NodeAnswer& answer : answers) {
        if (answer.reply && says_it_has(answer.reply->body)) hosts.push_back(answer.hostname);
      }
      sentences[reply.missing_image] =
          hosts.empty() ? "; no host has it" : "; hosts that have it: " + join(hosts);
    }
    reply.envelope = with_error(reply.envelope, reply.error + sentences[reply.missing_image]);
  }
}

// --- lists and the pool ------------------------------------------------------------------------

asio::awaitable<VerbReply> ClusterService::list(ListVerb verb) {
  const TimePoint deadline = peers_.task_deadline();
  if (!verb.all && !verb.hostname) co_return co_await executor_.list(std::move(verb), deadline);
  if (verb.hostname) {
    const auto node = peers_.node_named(*verb.hostname);
    if (!node) co_return http_api::error_reply(node.error());
    const auto answer = co_await peers_.ask(*node, encode_verb(verb), deadline);
    co_return to_reply(answer, *verb.hostname);
  }
  // For callers who see all containers, nodes send their list only if it has changed since the last
  // request. Other lists are made for each request.
  const bool is_plain = !verb.images && verb.filters.empty() && sees_all(verb);
  if (is_plain) {
    const std::vector<NodeAnswer> answers = co_await whole_lists(deadline);
    const TimePoint now = herd_.clock.now();
    co_return lists_.merge(answers, herd_.nodes.lost(now), verb, herd_.settings.hostname, now);
  }
  const std::vector<NodeAnswer> answers = co_await peers_.ask_all(encode_verb(verb), deadline);
  const TimePoint now = herd_.clock.now();
  co_return merge_lists(answers, herd_.nodes.lost(now), verb, herd_.settings.hostname, now);
}

/// The containers of every node, by hostname. A node sends its list only if it has changed since
/// the last request.
asio::awaitable<std::vector<NodeAnswer>> ClusterService::whole_lists(TimePoint deadline) {
  struct Run {
    std::vector<NodeId> nodes;
    std::vector<NodeAnswer> answers;
  };
  const auto run = std::make_shared<Run>();
  for (const auto& [node, status] : herd_.nodes.nodes()) run->nodes.push_back(node);
  lists_.forget_others_than(run->nodes);
  IndexedTask each = [this, run, deadline](std::size_t index) -> asio::awaitable<void> {
    const NodeId node = run->nodes[index];
    const ListMemory::Known known = lists_.of(node);
    ListVerb question;
    question.known = known.tag;
    NodeAnswer answer(node, herd_.hostname_of(node), Error(errc::timeout, ""));
    answer.reply = co_await peers_.ask(node, encode_verb(question), deadline);
    lists_.complete(answer, known);
    run->answers.push_back(std::move(answer));
  };
  co_await for_each_index(herd_.tasks, "list", run->nodes.size(), nodes_at_once, std::move(each));
  std::stable_sort(run->answers.begin(), run->answers.end(),
                   [](const auto& a, const auto& b) { return a.hostname < b.hostname; });
  co_return std::move(run->answers);
}

/// Operators get only the number of such names, because the names would reveal other users'
/// containers.
SharedNames ClusterService::shared_names(const trust::Principal& caller) const {
  const auto& standing = herd_.name_collisions.standing();
  const bool sees_all = caller.role != trust::Role::operator_;
  SharedNames names;
  for (const auto& [name, containers] : standing) {
    if (!sees_all || names.shown.size() == limits::name_collisions_shown) break;
    SharedName& shared = names.shown.emplace_back();
    shared.name = name;
    shared.more = containers.more;
    for (const ContainerLocation& each : containers.candidates) {
      shared.containers.emplace_back(herd_.hostname_of(each.node), each.id);
    }
  }
  names.not_shown = standing.size() - names.shown.size();
  return names;
}

asio::awaitable<VerbReply> ClusterService::list_nodes(trust::Principal caller) {
  struct Run {
    std::vector<NodeId> nodes;
    std::vector<NodeAnswer> answers;
  };
  const auto run = std::make_shared<Run>();
  for (const auto& [node, status] : herd_.nodes.nodes()) run->nodes.push_back(node);
  const TimePoint deadline = peers_.task_deadline();
  IndexedTask each = [this, run, deadline](std::size_t index) -> asio::awaitable<void> {
    const NodeId node = run->nodes[index];
    const std::string hostname = herd_.hostname_of(node);
    const TimePoint asked = herd_.clock.now();
    auto reply =
        co_await peers_.ask(node, encode_verb(NodeInfoVerb()), deadline, bus::Lane::control);
    if (reply) {
      const std::chrono::duration<double, std::milli> took = herd_.clock.now() - asked;
      reply->body = with_round_trip(reply->body, took.count());
    }
    run->answers.emplace_back(node, hostname, std::move(reply));
  };
  co_await for_each_index(herd_.tasks, "list nodes", run->nodes.size(), nodes_at_once,
                          std::move(each));
  const TimePoint now = herd_.clock.now();
  co_return merge_nodes(run->answers, herd_.nodes.missing(herd_.listed_hosts, now),
                        shared_names(caller), herd_.settings.hostname, now);
}

asio::awaitable<VerbReply> ClusterService::set_pool(PoolVerb verb) {
  const TimePoint deadline = peers_.task_deadline();
  if (!verb.hostname) co_return co_await set_own_pool(verb.in_pool, deadline);
  const auto node = peers_.node_named(*verb.hostname);
  if (!node) co_return http_api::error_reply(node.error());
  const auto answer = co_await peers_.ask(*node, encode_verb(verb), deadline);
  co_return to_reply(answer, *verb.hostname);
}

/// An agent that does not know of the loss may have been started after it, so it tells the other
/// agents all the same.
VerbReply ClusterService::forget(const ForgetVerb& verb) {
  if (!herd_.nodes.named(verb.hostname).empty()) {
    return http_api::error_reply(
        Error(errc::not_found, verb.hostname + " is here, and not lost").at_field("hostname"));
  }
  const bool is_awaited = herd_.on_forgotten && herd_.on_forgotten(verb.hostname);
  const bool is_known = herd_.nodes.forget(verb.hostname) || is_awaited;
  const bool saw_every_loss = herd_.clock.now() - herd_.started >= NodeTable::lost_for;
  if (!is_known && (saw_every_loss || herd_.nodes.nodes().size() == 1)) {
    const std::vector<std::string> lost = peers_.lost_hosts();
    return http_api::error_reply(
        Error(errc::not_found, "no host " + quote_json(verb.hostname) + " is lost" +
                                   (lost.empty() ? "" : ", expected " + join(lost)))
            .at_field("hostname"));
  }
  const json body{{"hostname", verb.hostname}, {"state", "forgotten"}, {"known_here", is_known}};
  herd_.bus.notify_all(std::string(topic_forgotten), dump_json(body));
  herd_.log->info("lost host forgotten host={}", loggable(verb.hostname));
  return {200, body_envelope(herd_.settings.hostname, dump_json(body))};
}

asio::awaitable<VerbReply> ClusterService::set_own_pool(bool in_pool, TimePoint deadline) {
  const bool was_out = !std::exchange(herd_.own_status().in_pool, in_pool);
  if (in_pool) co_await moves_.entered_pool(was_out);
  herd_.log->info("this host {} the pool", in_pool ? "enters" : "leaves");
  StatusVerb notice;
  notice.status = encode_status(herd_.own_status());
  std::vector<std::string> missing;
  const auto answers = co_await peers_.ask_all(encode_verb(notice), deadline, bus::Lane::control);
  for (const NodeAnswer& answer : answers) {
    if (!answer.reply || answer.reply->status != 200) missing.push_back(answer.hostname);
  }
  const json body{{"hostname", herd_.settings.hostname},
                  {"in_pool", in_pool},
                  {"state", herd_.own_status().state()},
                  {"not_confirmed_by", missing}};
  VerbReply reply(200, body_envelope(herd_.settings.hostname, dump_json(body)));
  reply.record.node = herd_.settings.hostname;
  co_return reply;
}

}  // namespace dockherd::agent
