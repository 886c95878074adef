// Reads and writes a MoveAction.
#include <algorithm>

#include "agent/actions/action_decoders.hpp"
#include "agent/actions/action_user.hpp"
#include "base/limits.hpp"

namespace dockherd::agent {

namespace {

constexpr std::int64_t most_parallel_moves = 32;
constexpr std::int64_t moves_by_hand = 100;
constexpr std::string_view move_actions[] = {
    "list-moves",        "move-container", "drain",         "update-container",
    "rebalance",         "switch-off",     "switch-on",     "list-warnings",
    "update-containers", "list-updates",   "cancel-updates"};
constexpr std::string_view order_words[] = {"", "start-first", "stop-first"};
constexpr std::string_view eviction_words[] = {"keep", "stop", "move"};

template <typename Choice>
bool read_choice(std::span<const std::string_view> words, std::string_view word, Choice& choice) {
  const auto found = std::find(words.begin(), words.end(), word);
  if (found != words.end()) choice = static_cast<Choice>(found - words.begin());
  return found != words.end();
}

std::vector<std::string_view> move_fields(const MoveAction& action) {
  using enum MoveOperation;
  if (action.operation == rebalance)
    return {"action", "hostname", "moves", "tolerance", "interrupt", "dry_run"};
  if (action.operation == roll)
    return {"action", "ids", "image", "to", "order", "force", "interrupt", "precopy"};
  if (action.is_about_rolling_updates()) return {"action", "hostname", "update"};
  std::vector<std::string_view> fields{"action", action.is_about_a_container() ? "id" : "hostname"};
  if (action.operation == switch_off) fields.emplace_back("guests");
  if (action.operation == move) fields.emplace_back("together");
  if (action.operation == update) fields.emplace_back("image");
  if (action.is_about_a_container() || action.operation == drain)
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

std::string_view action_name(MoveOperation operation) {
  return move_actions[static_cast<std::size_t>(operation)];
}

Result<Action> decode_move(const JsonReader& request, std::string_view operation) {
  MoveAction action;
  read_choice(move_actions, operation, action.operation);
  if (auto known = request.only(move_fields(action)); !known) return known.error();
  const char* field = action.is_about_a_container() ? "id" : "hostname";
  DOCKHERD_READ(subject, request.string(field));
  DOCKHERD_READ(image, request.string("image"));
  DOCKHERD_READ(eviction, request.string("guests"));
  DOCKHERD_READ(dry_run, request.boolean("dry_run"));
  DOCKHERD_READ(ids, request.strings("ids", limits::ids_per_request));
  DOCKHERD_READ(update, request.string("update"));
  action.subject = subject.value_or("");
  action.ids = ids.value_or(std::vector<std::string>());
  action.update = update.value_or("");
  if (action.operation == MoveOperation::roll && action.ids.empty())
    return missing_field("ids", "the names or ids of containers");
  if (action.subject.empty() && !action.lists() && !action.is_about_rolling_updates() &&
      action.operation != MoveOperation::rebalance) {
    return missing_field(
        field, action.is_about_a_container() ? "a container's name or id" : "a host's name");
  }
  if (auto read = read_move_options(request, action.options); !read) return read.error();
  action.bounds.moves = moves_by_hand;
  if (auto read = config::read_rebalancing(request, action.bounds); !read) return read.error();
  if (!read_choice(eviction_words, eviction.value_or("keep"), action.eviction))
    return request.wrong("guests", R"("keep", "stop" or "move")");
  if (action.operation == MoveOperation::drain) action.eviction = Eviction::move;
  if (action.operation == MoveOperation::update || action.operation == MoveOperation::roll)
    action.options.image = image.value_or("");
  action.dry_run = dry_run.value_or(false);
  if (action.operation == MoveOperation::rebalance && !action.subject.empty() && !action.dry_run)
    return request.wrong("hostname", "left out, unless it is a dry run");
  if (action.operation == MoveOperation::rebalance)
    action.options.interrupts = action.bounds.interrupts;
  return Action(std::move(action));
}

std::string encode_action(const MoveAction& action) {
  const MoveOptions& options = action.options;
  const json all{
      {"action", action_name(action.operation)},
      {"id", action.subject},
      {"hostname", action.subject},
      {"ids", action.ids},
      {"update", action.update},
      {"to", options.to},
      {"order", order_words[static_cast<std::size_t>(options.order)]},
      {"force", options.force},
      {"parallel", options.parallel},
      {"interrupt", action.operation == MoveOperation::rebalance ? action.bounds.interrupts
                                                                 : options.interrupts},
      {"precopy", options.precopies},
      {"together", options.together},
      {"image", options.image.value_or("")},
      {"moves", action.bounds.moves},
      {"tolerance", action.bounds.tolerance},
      {"guests", eviction_words[static_cast<std::size_t>(action.eviction)]},
      {"dry_run", action.dry_run}};
  json text;
  for (const std::string_view field : move_fields(action)) text[field] = all.at(field);
  if (!options.together) text.erase("together");  // Older agents do not know it.
  put_user(text, action.user);
  return dump_json(text);
}

}  // namespace dockherd::agent
