#include "agent/runtime/replace/lost_container.hpp"

#include "base/json_path.hpp"
#include "placement/create_rules.hpp"
#include "trust/ownership.hpp"

namespace dockherd::agent {

asio::awaitable<LostReplacement> replace_lost(Herd& herd, NameClaims& claims, HostChooser& hosts,
                                              Specification old, std::string lost_host) {
  const auto declined = [](std::string why) {
    return LostReplacement{Error(errc::declined, std::move(why))};
  };
  BulkPlan plan;
  plan.reasons.push_back(lost_host + ": lost while the container ran there");
  json body = plan.exact_body.emplace(json_or_null(old.body));
  if (!body.is_object()) co_return declined("its saved specification is invalid");
  // It is created in its owner's name, so the new host checks it by its own users file.
  if (const auto owner = trust::owner_in(body)) plan.caller.name = owner->value_or("");
  auto rules = placement::read_create_rules(body);
  if (!rules) co_return declined(rules.error().message);
  // Ties::none, because its volumes and its project's other containers may be on the lost host.
  const auto chosen =
      co_await hosts.choose(plan, *std::move(rules), std::move(body), "", engine_api::Ties::none);
  if (!chosen) co_return declined(chosen.error().message);

  const auto ticket = co_await claims.claim(old.name, NameClaims::LostHosts::give_names);
  LostReplacement outcome{std::string()};
  if (!ticket) {
    outcome.host = ticket.error();
    co_return outcome;
  }
  plan.exact_name = old.name;
  plan.start = plan.keep_marks = true;
  const auto items = co_await create_containers(herd, claims, std::move(plan));
  const BulkItem& item = items.front();
  const std::string why = item.refusals.empty() ? "it was not created" : item.refusals.back().first;
  if (item.state == BulkItem::State::failed) co_return declined(why);
  if (item.state == BulkItem::State::created) {
    if (*ticket) (*ticket)->used();
    outcome.host = item.reply.host;
  } else {
    outcome.host = Error(errc::timeout, why);
    outcome.ticket = *ticket;
  }
  co_return outcome;
}

asio::awaitable<Result<std::string>> resume_replacing_lost(Herd& herd, Specification old) {
  const auto candidates = herd.directory.named(old.name).candidates;
  for (const ContainerLocation& found : candidates) {
    ContainerAction action;  // An inspection.
    action.ids = {found.id};
    auto answer = co_await herd.bus.request(found.node, encode_action(action),
                                            herd.clock.now() + herd.settings.task_timeout);
    if (answer && answer->status == 404) continue;
    if (answer && answer->status == 200) {
      const json inspection = docker_body_in(answer->body);
      const auto ids = superseded_ids(text_at(inspection, {"Config", "Labels", supersedes_label}));
      if (ids.empty() || ids.back() != old.id) continue;
      if (text_at(inspection, {"State", "Status"}) != "created")
        co_return herd.hostname_of(found.node);
      action.operation = ContainerOperation::start;
      answer = co_await herd.bus.request(found.node, encode_action(action),
                                         herd.clock.now() + herd.settings.new_container_timeout);
    }
    if (!answer) co_return answer.error();
    if (answer->status != 200) co_return Error(errc::timeout, error_in(answer->body));
    co_return herd.hostname_of(found.node);
  }
  co_return std::string();
}

}  // namespace dockherd::agent
