#include "agent/actions/herd_lists.hpp"

#include <algorithm>
#include <cmath>

#include "agent/state/container_directory.hpp"
#include "base/json_reader.hpp"
#include "base/object_text.hpp"
#include "http_api/responses.hpp"

namespace dockherd::agent {

namespace {

std::string missing_entry(const std::string& hostname, const std::string& error) {
  return "{\"dockerInstance\":" + quote_json(hostname) + ",\"error\":" + quote_json(error) + "}";
}

/// What a lost host had, as entries of a list.
std::string containers_of(const LostNode& lost) {
  std::vector<std::string> entries;
  if (!lost.containers) return "[]";
  for (const auto& [id, node] : lost.containers->owners()) {
    std::vector<std::string> names;
    for (const std::string& name : lost.containers->names_of(node, id)) names.push_back("/" + name);
    entries.push_back(dump_json(json{{"dockerInstance", lost.hostname},
                                     {"Id", id},
                                     {"Names", names},
                                     {"Image", ""},
                                     {"Command", ""},
                                     {"Created", 0},
                                     {"State", "dead"},
                                     {"Status", "Host Down"}}));
  }
  return array_text(entries);
}

std::string lost_text(const LostNode& lost, TimePoint now) {
  if (lost.since == TimePoint::min()) return lost.reason;
  const auto seconds = std::chrono::duration_cast<std::chrono::seconds>(now - lost.since).count();
  return "lost " + std::to_string(seconds) + " s ago: " + lost.reason;
}

/// Why this host's answer cannot be used; empty when it can.
std::string failure_of(const NodeAnswer& answer) {
  if (!answer.reply) return answer.reply.error().message;
  if (answer.reply->status != 200) return error_in(answer.reply->body);
  return {};
}

ActionReply reply_of(const NodeAnswer& answer) {
  if (answer.reply) return {answer.reply->status, answer.body(), code_of(answer.body())};
  return http_api::error_reply(answer.reply.error().at_node(answer.hostname));
}

void append_envelope(std::string& out, const NodeAnswer& answer) {
  if (has_list(answer)) {
    out += answer.body();
  } else {
    out += with_envelope(reply_of(answer), answer.hostname);
  }
}

/// `error` and `code` for when no host has a list, as the first host gives them.
std::string failure_members(const NodeAnswer& first) {
  const auto code = reply_of(first).code;
  std::string members = "\"error\":" + quote_json("no host returned a list; " + first.hostname +
                                                  ": " + failure_of(first));
  if (code) members += ",\"code\":" + quote_json(to_string(*code));
  return members;
}

/// `name_collisions`, and how many are not in it.
std::string collision_members(const SharedNames& names) {
  std::vector<std::string> collisions;
  for (const SharedName& shared : names.shown) {
    std::vector<std::string> containers;
    containers.reserve(shared.containers.size());
    for (const auto& [hostname, id] : shared.containers) {
      containers.push_back("{\"dockerInstance\":" + quote_json(hostname) +
                           ",\"id\":" + quote_json(id) + "}");
    }
    collisions.push_back("{\"name\":" + quote_json(shared.name) + ",\"containers\":" +
                         array_text(containers) + (shared.more ? ",\"more\":true}" : "}"));
  }
  std::string members = ",\"name_collisions\":" + array_text(collisions);
  if (names.not_shown > 0) {
    members += ",\"name_collisions_not_shown\":" + std::to_string(names.not_shown);
  }
  return members;
}

/// Every entry of every host, as one list.
void append_entries(std::string& out, const std::vector<NodeAnswer>& answers) {
  bool first = true;
  for (const NodeAnswer& answer : answers) {
    if (!has_list(answer)) continue;
    const std::string_view list = list_in(answer.body());
    if (list.size() <= 2) continue;
    if (!first) out += ',';
    out += list.substr(1, list.size() - 2);  // Without its brackets.
    first = false;
  }
}

}  // namespace

bool has_list(const NodeAnswer& answer) {
  return answer.reply && answer.reply->status == 200;
}

std::string_view list_in(std::string_view envelope) {
  // Nearly always body_envelope() wrote it. Then megabytes need not be parsed.
  constexpr std::string_view before =
      "\"Response\":{\"Content-Type\":\"application/json\",\"Body\":";
  constexpr std::string_view after = "}}";
  const std::size_t response = envelope.find("\"Response\":");
  if (envelope.substr(std::min(response, envelope.size())).starts_with(before) &&
      envelope.ends_with(after)) {
    envelope.remove_prefix(response + before.size());
    envelope.remove_suffix(after.size());
    return envelope.starts_with('[') ? envelope : std::string_view();
  }
  const auto find = [](std::string_view object, std::string_view key) {
    const auto members = slice_json_object(object);
    if (!members) return std::string_view();
    const auto it =
        std::ranges::find_if(*members, [&](const JsonMember& member) { return member.key == key; });
    return it == members->end() ? std::string_view() : it->value;
  };
  const std::string_view list = find(find(envelope, "Response"), "Body");
  return list.starts_with('[') ? list : std::string_view();
}

std::optional<ActionReply> nobody_lists(const std::vector<NodeAnswer>& answers) {
  if (answers.empty() || std::ranges::any_of(answers, has_list)) return std::nullopt;
  const NodeAnswer& first = answers.front();
  return ActionReply(reply_of(first).status, "{" + failure_members(first) + "}");
}

std::vector<std::string> missing_hosts(const std::vector<NodeAnswer>& answers,
                                       const std::vector<LostNode>& lost, TimePoint now,
                                       bool with_containers) {
  std::vector<std::string> missing;
  for (const NodeAnswer& answer : answers) {
    const std::string why = failure_of(answer);
    if (!why.empty()) missing.push_back(missing_entry(answer.hostname, why));
  }
  for (const LostNode& node : lost) {
    std::string entry = missing_entry(node.hostname, lost_text(node, now));
    if (with_containers) entry = with_members(entry, "\"containers\":" + containers_of(node));
    missing.push_back(std::move(entry));
  }
  return missing;
}

ActionReply merge_lists(const std::vector<NodeAnswer>& answers, const std::vector<LostNode>& lost,
                        const ListAction& action, std::string_view hostname, TimePoint now) {
  std::size_t size = 1024;
  for (const NodeAnswer& answer : answers)
    if (answer.reply) size += 2 * answer.body().size();
  const bool failed = !answers.empty() && std::ranges::none_of(answers, has_list);
  const int status = failed ? reply_of(answers.front()).status : 200;
  std::string out;
  out.reserve(size);
  out +=
      "{\"statusCode\":" + std::to_string(status) + ",\"dockerInstance\":" + quote_json(hostname);
  if (failed) out += "," + failure_members(answers.front());
  if (action.shape != ListShape::nodes) {
    out += ",\"Response\":{\"Content-Type\":\"application/json\",\"Body\":[";
    append_entries(out, answers);
    out += "]}";
  }
  if (action.shape != ListShape::flat) {
    out += action.images ? ",\"images\":[" : ",\"containers\":[";
    for (std::size_t i = 0; i < answers.size(); ++i) {
      if (i > 0) out += ',';
      append_envelope(out, answers[i]);
    }
    out += ']';
  }
  // Of a lost host's containers we know neither the owners nor what else could be filtered by. So
  // they are listed only without filters, and only for callers who see all containers.
  const bool sees_all = !action.user || action.user->role != trust::Role::operator_;
  const bool with_containers = !action.images && action.filters.empty() && sees_all;
  out += ",\"missing\":" + array_text(missing_hosts(answers, lost, now, with_containers)) + "}";
  return {status, std::move(out)};
}

std::string with_round_trip(std::string_view row, double round_trip_ms) {
  std::string out(row.substr(0, row.rfind('}')));
  return out + ",\"round_trip_ms\":" + dump_json(json(std::round(round_trip_ms * 1000) / 1000)) +
         "}";
}

ActionReply merge_nodes(const std::vector<NodeAnswer>& answers, const std::vector<LostNode>& lost,
                        const SharedNames& names, std::string_view hostname, TimePoint now) {
  std::vector<std::pair<std::string, std::string>> rows;  // By hostname.
  std::vector<std::string> missing;
  for (const NodeAnswer& answer : answers) {
    const std::string why = failure_of(answer);
    if (!why.empty()) {
      // It may have been lost while it was being asked.
      if (std::ranges::contains(lost, answer.hostname, &LostNode::hostname)) continue;
      rows.emplace_back(answer.hostname, dump_json(json{{"hostname", answer.hostname},
                                                        {"id", answer.node.hex()},
                                                        {"state", "not answering"},
                                                        {"error", why}}));
      missing.push_back(missing_entry(answer.hostname, why));
      continue;
    }
    rows.emplace_back(answer.hostname, answer.reply->body);
  }
  for (const LostNode& node : lost) {
    const std::string why = lost_text(node, now);
    rows.emplace_back(
        node.hostname,
        dump_json(json{{"hostname", node.hostname}, {"state", "lost"}, {"error", why}}));
    missing.push_back(missing_entry(node.hostname, why));
  }
  std::ranges::stable_sort(rows, [](const auto& a, const auto& b) { return a.first < b.first; });
  std::vector<std::string> texts;
  texts.reserve(rows.size());
  for (auto& [name, row] : rows) texts.push_back(std::move(row));
  return {200, "{\"statusCode\":200,\"dockerInstance\":" + quote_json(hostname) +
                   ",\"nodes\":" + array_text(texts) + ",\"missing\":" + array_text(missing) +
                   collision_members(names) + "}"};
}

}  // namespace dockherd::agent
