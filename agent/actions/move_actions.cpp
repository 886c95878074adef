// Reads and writes a MoveVerb.
#include <algorithm>

#include "agent/actions/action_decoders.hpp"
#include "agent/actions/action_user.hpp"

namespace dockherd::agent {

namespace {

constexpr std::int64_t most_parallel_moves = 32;
constexpr std::int64_t moves_by_hand = 100;
constexpr std::string_view move_actions[] = {"list-moves",       "move-container", "drain",
                                             "update-container", "rebalance",      "switch-off",
                                             "switch-on",        "list-warnings"};
constexpr std::string_view order_words[] = {"", "start-first", "stop-first"};
constexpr std::string_view guests_words[] = {"keep", "stop", "move"};

template <typename Choice>
bool read_choice(std::span<const std::string_view> words, std::string_view word, Choice& choice) {
  const auto found = std::find(words.begin(), words.end(), word);
  if (found != words.end()) choice = static_cast<Choice>(found - words.begin());
  return found != words.end();
}

std::vector<std::string_view> move_fields(const MoveVerb& verb) {
  using enum MoveAction;
  if (verb.action == rebalance)
    return {"action", "hostname", "moves", "tolerance", "interrupt", "dry_run"};
  std::vector<std::string_view> fields{"action", verb.is_about_a_container() ? "id" : "hostname"};
  if (verb.action == switch_off) fields.emplace_back("guests");
  if (verb.action == move) fields.emplace_back("together");
  if (verb.action == update) fields.emplace_back("image");
  if (verb.is_about_a_container() || verb.action == drain)
    fields.insert(fields.end(),
                  {"to", "order", "force", "parallel", "interrupt", "precopy", "dry_run"});
  return fields;
}

Result<void> read_move_options(const JsonReader& request, MoveOptions& options) {
  DOCKHERD_READ(to, request.string("to"));
  DOCKHERD_READ(order, request.string("order"));
  DOCKHERD_READ(force, request.boolean("force"));
  DOCKHERD_READ(parallel, request.integer("parallel", 1, most_parallel_moves));
  DOCKHERD_READ(interrupts, request.boolean("interrupt"));
  DOCKHERD_READ(together, request.boolean("together"));
  DOCKHERD_READ(precopies, request.boolean("precopy"));
  if (!read_choice(order_words, order.value_or(""), options.order))
    return request.wrong("order", R"("start-first" or "stop-first")");
  options.to = to.value_or("");
  options.force = force.value_or(false);
  options.parallel = parallel.value_or(options.parallel);
  options.interrupts = interrupts.value_or(true);
  options.together = together.value_or(false);
  options.precopies = precopies.value_or(true);
  return {};
}

}  // namespace

std::string_view action_name(MoveAction action) {
  return move_actions[static_cast<std::size_t>(action)];
}

Result<Verb> decode_move(const JsonReader& request, std::string_view action) {
  MoveVerb verb;
  read_choice(move_actions, action, verb.action);
  if (auto known = request.only(move_fields(verb)); !known) return known.error();
  const char* field = verb.is_about_a_container() ? "id" : "hostname";
  DOCKHERD_READ(subject, request.string(field));
  DOCKHERD_READ(image, request.string("image"));
  DOCKHERD_READ(guests, request.string("guests"));
  DOCKHERD_READ(dry_run, request.boolean("dry_run"));
  verb.subject = subject.value_or("");
  if (verb.subject.empty() && !verb.lists() && verb.action != MoveAction::rebalance) {
    return missing_field(
        field, verb.is_about_a_container() ? "a container's name or id" : "a host's name");
  }
  if (auto read = read_move_options(request, verb.options); !read) return read.error();
  verb.bounds.moves = moves_by_hand;
  if (auto read = config::read_rebalancing(request, verb.bounds); !read) return read.error();
  if (!read_choice(guests_words, guests.value_or("keep"), verb.guests))
    return request.wrong("guests", R"("keep", "stop" or "move")");
  if (verb.action == MoveAction::drain) verb.guests = Guests::move;
  if (verb.action == MoveAction::update) verb.options.image = image.value_or("");
  verb.dry_run = dry_run.value_or(false);
  if (verb.action == MoveAction::rebalance && !verb.subject.empty() && !verb.dry_run)
    return request.wrong("hostname", "left out, unless it is a dry run");
  if (verb.action == MoveAction::rebalance) verb.options.interrupts = verb.bounds.interrupts;
  return Verb(std::move(verb));
}

std::string encode_verb(const MoveVerb& verb) {
  const MoveOptions& options = verb.options;
  const json all{{"action", action_name(verb.action)},
                 {"id", verb.subject},
                 {"hostname", verb.subject},
                 {"to", options.to},
                 {"order", order_words[static_cast<std::size_t>(options.order)]},
                 {"force", options.force},
                 {"parallel", options.parallel},
                 {"interrupt", verb.action == MoveAction::rebalance ? verb.bounds.interrupts
                                                                    : options.interrupts},
                 {"precopy", options.precopies},
                 {"together", options.together},
                 {"image", options.image.value_or("")},
                 {"moves", verb.bounds.moves},
                 {"tolerance", verb.bounds.tolerance},
                 {"guests", guests_words[static_cast<std::size_t>(verb.guests)]},
                 {"dry_run", verb.dry_run}};
  json text;
  for (const std::string_view field : move_fields(verb)) text[field] = all.at(field);
  if (!options.together) text.erase("together");  // Older agents do not know it.
  put_user(text, verb.user);
  return dump_json(text);
}

}  // namespace dockherd::agent
