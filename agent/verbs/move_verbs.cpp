// Reads and writes move-container, drain and list-moves.
#include "agent/verbs/verb_decoders.hpp"

namespace dockherd::agent {

namespace {

constexpr std::int64_t most_parallel_moves = 32;

const char* subject_field(MoveAction action) {
  return action == MoveAction::move ? "id" : "hostname";
}

}  // namespace

std::string_view action_name(MoveAction action) {
  constexpr std::string_view names[] = {"list-moves", "move-container", "drain"};
  return names[static_cast<std::size_t>(action)];
}

Result<Verb> decode_move(const JsonReader& request, std::string_view action) {
  MoveVerb verb;
  for (const MoveAction each : {MoveAction::move, MoveAction::drain}) {
    if (action == action_name(each)) verb.action = each;
  }
  const bool lists = verb.action == MoveAction::list;
  const char* field = subject_field(verb.action);
  const auto known =
      lists ? request.only({"action", field})
            : request.only({"action", field, "to", "order", "force", "parallel", "dry_run"});
  if (!known) return known.error();
  DOCKHERD_READ(subject, request.string(field));
  DOCKHERD_READ(to, request.string("to"));
  DOCKHERD_READ(order, request.string("order"));
  DOCKHERD_READ(force, request.boolean("force"));
  DOCKHERD_READ(parallel, request.integer("parallel", 1, most_parallel_moves));
  DOCKHERD_READ(dry_run, request.boolean("dry_run"));
  verb.subject = subject.value_or("");
  if (!lists && verb.subject.empty()) {
    return missing_field(field, verb.action == MoveAction::move ? "a container's name or id"
                                                                : "the host to be emptied");
  }
  if (order == "start-first") verb.options.order = MoveOrder::start_first;
  if (order == "stop-first") verb.options.order = MoveOrder::stop_first;
  if (order && verb.options.order == MoveOrder::unsaid)
    return request.wrong("order", R"("start-first" or "stop-first")");
  verb.options.to = to.value_or("");
  verb.options.force = force.value_or(false);
  verb.options.parallel = parallel.value_or(verb.options.parallel);
  verb.dry_run = dry_run.value_or(false);
  return Verb(std::move(verb));
}

std::string encode_verb(const MoveVerb& verb) {
  json text{{"action", action_name(verb.action)}, {subject_field(verb.action), verb.subject}};
  if (verb.action == MoveAction::list) return dump_json(text);
  const MoveOptions& options = verb.options;
  text.update({{"to", options.to},
               {"force", options.force},
               {"parallel", options.parallel},
               {"dry_run", verb.dry_run}});
  if (options.order != MoveOrder::unsaid)
    text["order"] = options.order == MoveOrder::start_first ? "start-first" : "stop-first";
  return dump_json(text);
}

}  // namespace dockherd::agent
