#include "agent/moving/move_service.hpp"

#include "agent/moving/mover.hpp"
#include "http_api/responses.hpp"

namespace dockherd::agent {

namespace {

/// A dry run looks at each container, and has the daemon measure its volumes.
constexpr std::chrono::seconds longest_preview{55};

VerbReply reply_with(json moves, json missing = json::array()) {
  return {200, dump_json(json{{"moves", std::move(moves)}, {"missing", std::move(missing)}})};
}

VerbReply cannot_move(const std::string& hostname) {
  return http_api::error_reply(
      Error(errc::declined, "the agent of " + hostname + " moves no containers: upgrade it"));
}

}  // namespace

MoveService::MoveService(Herd& herd) : herd_(herd), peers_(herd) {}

MoveService::~MoveService() = default;

void MoveService::move_by(engine_api::ApiContext& context, engine_api::HostFinder& hosts) {
  port_ = &context.herd;
  mover_ = std::make_unique<Mover>(herd_, context, hosts);
  mover_->start();
}

void MoveService::entered_pool() {
  if (mover_) mover_->cancel_waiting();
}

/// Puts the container's full id into the verb.
asio::awaitable<Result<NodeId>> MoveService::host_concerned(MoveVerb& verb) {
  if (!verb.options.to.empty()) {
    if (const auto to = peers_.node_named(verb.options.to); !to)
      co_return Error(to.error()).at_field("to");
  }
  if (verb.action != MoveAction::move) co_return peers_.node_named(verb.subject);
  const auto found = co_await port_->find(verb.subject);
  if (!found) co_return found.error();
  verb.subject = found->id;
  co_return NodeId::from_hex(found->node.view.id).value();
}

asio::awaitable<VerbReply> MoveService::pass_on(MoveVerb verb) {
  if (!mover_) co_return cannot_move(herd_.settings.hostname);
  if (verb.subject.empty()) co_return co_await list_all();
  const auto node = co_await host_concerned(verb);
  if (!node) co_return http_api::error_reply(node.error());
  const std::string hostname = herd_.hostname_of(*node);
  const NodeStatus* status = herd_.nodes.find(*node);
  if (status != nullptr && !status->is_after_0_1) co_return cannot_move(hostname);
  if (verb.action == MoveAction::drain && !verb.dry_run) {
    PoolVerb leave;
    leave.in_pool = false;
    const auto left = co_await peers_.ask(*node, encode_verb(leave), peers_.task_deadline());
    if (!left || left->status != 200) co_return to_reply(left, hostname);
  }
  const TimePoint deadline =
      verb.dry_run ? herd_.clock.now() + longest_preview : peers_.task_deadline();
  const auto answer = co_await peers_.ask(*node, encode_verb(verb), deadline);
  co_return to_reply(answer, hostname);
}

asio::awaitable<VerbReply> MoveService::list_all() {
  const MoveVerb question;
  const auto answers = co_await peers_.ask_all(encode_verb(question), peers_.task_deadline());
  json moves = json::array(), missing = json::array();
  for (const NodeAnswer& answer : answers) {
    const Result<json> told = answer.reply ? parse_json(answer.reply->body) : answer.reply.error();
    if (told) {
      for (const json& move : member_at(*told, {"moves"})) moves.push_back(move);
    } else {
      missing.push_back({{"dockerInstance", answer.hostname}, {"error", told.error().message}});
    }
  }
  co_return reply_with(std::move(moves), std::move(missing));
}

asio::awaitable<VerbReply> MoveService::serve_here(MoveVerb verb) {
  const std::string& hostname = herd_.settings.hostname;
  if (!mover_) co_return cannot_move(hostname);
  if (verb.action == MoveAction::list) co_return reply_with(mover_->list());
  if (!herd_.own_status().daemon_up) {
    co_return http_api::error_reply(
        Error(errc::daemon_down, "the Docker daemon of " + hostname + " cannot be reached"));
  }
  const bool drains = verb.action == MoveAction::drain;
  if (drains ? verb.subject != hostname : !herd_.directory.has(herd_.self(), verb.subject)) {
    co_return http_api::error_reply(
        Error(errc::not_found, quote_json(verb.subject) + " is not here"));
  }
  std::vector<std::string> containers;
  if (drains) {
    for (const auto& [id, owner] : herd_.directory.owners()) {
      if (owner == herd_.self()) containers.push_back(id);
    }
  } else {
    containers.push_back(verb.subject);
  }
  if (!verb.dry_run) co_return reply_with(mover_->begin(containers, verb.options));
  json rows = co_await mover_->preview(std::move(containers), verb.options);
  co_return reply_with(std::move(rows));
}

}  // namespace dockherd::agent
