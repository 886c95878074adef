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
  if (action.is_about_a_container() || action.operation == drain) {
    for (const char* field :
         {"to", "order", "force", "parallel", "interrupt", "precopy", "dry_run"})
      fields.emplace_back(field);
  }
  return fields;
}

void read_move_options(const JsonReader& request, MoveOptions& options) {
  request.read("to", options.to);
  request.expect(read_choice(order_words, request.string("order").value_or(""), options.order),
                 "order", R"("start-first" or "stop-first")");
  request.read("force", options.force);
  request.read("parallel", options.parallel, 1, most_parallel_moves);
  request.read("interrupt", options.interrupts);
  request.read("together", options.together);
  request.read("precopy", options.precopies);
}

}  // namespace

std::string_view action_name(MoveOperation operation) {
  return move_actions[static_cast<std::size_t>(operation)];
}

Action decode_move(const JsonReader& request, std::string_view operation) {
  using enum MoveOperation;
  MoveAction action;
  read_choice(move_actions, operation, action.operation);
  request.only(move_fields(action));
  const char* field = action.is_about_a_container() ? "id" : "hostname";
  request.read(field, action.subject);
  if (action.operation == update || action.operation == roll)
    action.options.image = request.string("image").value_or("");
  request.read("dry_run", action.dry_run);
  action.ids = request.strings("ids", limits::ids_per_request);
  request.read("update", action.update);
  request.require(action.operation != roll || !action.ids.empty(), "ids",
                  "the names or ids of containers");
  request.require(!action.subject.empty() || action.lists() || action.is_about_rolling_updates() ||
                      action.operation == rebalance,
                  field,
                  action.is_about_a_container() ? "a container's name or id" : "a host's name");
  read_move_options(request, action.options);
  action.bounds.moves = moves_by_hand;
  config::read_rebalancing(request, action.bounds);
  request.expect(
      read_choice(eviction_words, request.string("guests").value_or("keep"), action.eviction),
      "guests", R"("keep", "stop" or "move")");
  if (action.operation == drain) action.eviction = Eviction::move;
  if (action.operation == rebalance) {
    request.expect(action.subject.empty() || action.dry_run, "hostname",
                   "left out, unless it is a dry run");
    action.options.interrupts = action.bounds.interrupts;
  }
  return action;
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
