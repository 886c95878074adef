#include "agent/runtime/replace/move_record.hpp"

#include <algorithm>

#include "base/hex.hpp"
#include "base/json_path.hpp"
#include "base/move_names.hpp"

namespace dockherd::agent {
namespace {

json fields_of(const MoveRecord& record) {
  json fields{{"token", record.token},
              {"id", record.id},
              {"name", record.name},
              {"owner", record.owner},
              {"to", record.to},
              {"home", record.home},
              {"volumes", record.volumes},
              {"restart_policy", record.restart_policy},
              {"ran", record.ran},
              {"stays", record.stays},
              {"starts_first", record.starts_first},
              {"may_lose_files", record.may_lose_files},
              {"was_handed_over", record.was_handed_over},
              {"is_taken_back", record.is_rolled_back}};
  if (record.may_complete) fields["may_complete"] = true;
  return fields;
}

MoveRecord record_of(const json& fields) {
  MoveRecord record;
  record.token = find_text(fields, "token");
  record.id = find_text(fields, "id");
  record.name = find_text(fields, "name");
  record.owner = find_text(fields, "owner");
  record.to = find_text(fields, "to");
  record.home = find_text(fields, "home");
  record.volumes = strings_in(member_at(fields, {"volumes"}));
  record.restart_policy = member_at(fields, {"restart_policy"});
  record.stays = member_at(fields, {"stays"}) == true;
  record.ran = member_at(fields, {"ran"}) == true;
  record.starts_first = member_at(fields, {"starts_first"}) == true;
  record.may_lose_files = member_at(fields, {"may_lose_files"}) == true;
  record.may_complete = member_at(fields, {"may_complete"}) == true;
  record.was_handed_over = member_at(fields, {"was_handed_over"}) == true;
  record.is_rolled_back = member_at(fields, {"is_taken_back"}) == true;
  return record;
}

}  // namespace

json stored_form_of(const MoveRecord& record) {
  json fields = fields_of(record);
  for (const MoveRecord& companion : record.companions)
    fields["companions"].push_back(fields_of(companion));
  return fields;
}

std::optional<MoveRecord> record_in(const LocalEntry& entry) {
  const auto fields = parse_json(entry.text);
  if (!fields) return std::nullopt;
  MoveRecord record = record_of(*fields);
  for (const json& companion : member_at(*fields, {"companions"})) {
    const MoveRecord& other = record.companions.emplace_back(record_of(companion));
    if (!is_hex(other.token) || !is_hex(other.id)) return std::nullopt;
  }
  const bool has_subject = record.id.empty() ? !record.volumes.empty() : is_hex(record.id);
  const bool is_whole = is_hex(record.token) && has_subject && !record.home.empty();
  if (!is_whole || entry.name != record.volume_name()) return std::nullopt;
  return record;
}

SeenContainer seen_in(const json& inspection) {
  const json& state = member_at(inspection, {"State"});
  SeenContainer seen;
  seen.id = find_text(inspection, "Id");
  seen.name = find_text(inspection, "Name").erase(0, 1);
  seen.runs = find_text(state, "Status") == "running";
  seen.has_run = !seen.id.empty() && find_text(state, "Status") != "created";
  seen.has_completed =
      find_text(state, "Status") == "exited" && member_at(state, {"ExitCode"}) == 0;
  seen.health = text_at(state, {"Health", "Status"});
  return seen;
}

MoveEnding ending_of(const MoveRecord& record, const SeenContainer& old,
                     const std::optional<SeenContainer>& successor, bool has_failed) {
  using enum MoveEnding;
  if (record.is_rolled_back) return roll_back;
  const bool has_the_name = successor && successor->name == record.name;
  if (old.id.empty() && !successor) return wait;
  if (old.id.empty()) return has_the_name ? finish : roll_back;
  if (!is_leaving(old.name, old.id)) return roll_back;
  if (record.starts_first) return has_the_name && successor->is_ready() ? finish : roll_back;
  if (old.runs) return roll_back;  // Somebody has started it.
  // From here on the new one may run and write, so the old one must not.
  if (!successor) return wait;
  if (!has_the_name) return roll_back;
  const bool has_succeeded =
      successor->is_ready() || (record.may_complete && successor->has_completed);
  if (!record.ran || (has_succeeded && !has_failed)) return finish;
  // On one host both have the same volumes, so nothing is lost with the new one.
  if (record.stays && (!successor->runs || successor->health == "unhealthy")) return roll_back;
  return has_failed || !successor->has_run ? roll_back : wait;
}

MoveEnding ending_of_group(const std::vector<MoveEnding>& members, bool is_finishing) {
  using enum MoveEnding;
  if (is_finishing) return finish;
  if (std::ranges::contains(members, roll_back)) return roll_back;
  return std::ranges::contains(members, wait) ? wait : finish;
}

bool may_discard(const MoveRecord& record, const SeenContainer& old, const SeenContainer& successor,
                 bool has_failed) {
  if (has_failed || successor.name == record.arriving_name()) return true;
  if (!successor.id.empty()) return !successor.has_run;
  // Somebody may have removed a new container that had run, and still want its volumes.
  return !record.was_handed_over && (record.is_rolled_back || !old.id.empty());
}

}  // namespace dockherd::agent
