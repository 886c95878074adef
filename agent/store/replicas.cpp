#include "agent/store/replicas.hpp"

#include <malloc.h>

#include <algorithm>
#include <utility>

#include "agent/store/agent_steps.hpp"
#include "base/hex.hpp"

namespace dockherd::agent {

namespace {

/// No writer waits this long between its two steps.
constexpr std::chrono::minutes unused_promise_lifetime{20};
/// Linux writes changes to disk within 35 s by default.
constexpr std::chrono::seconds fallback_lifetime{45}, fallback_interval{5};
constexpr std::size_t min_replicas_to_trim = 100;
constexpr const char* unknown_generation = "unknown";

/// The stored name of a replica, without its random suffix.
std::string volume_stem(std::string key) {
  std::replace(key.begin(), key.end(), '/', '-');
  return stored_replicas.prefix + key + "-";
}

/// `doctor` prints it in a shell command.
std::string conflict_file_name(const Record& record) {
  constexpr std::size_t max_key_length = 200;
  std::string name = record.key.substr(0, max_key_length);
  const auto is_unsafe = [](unsigned char c) {
    return std::isalnum(c) == 0 && c != '_' && c != '.';
  };
  std::ranges::replace_if(name, is_unsafe, '-');
  return name + "-" + std::to_string(record.stamp.term) + ".json";
}

Result<Replica> copy_in_label(const std::string& label, const std::string& what) {
  const auto value = parse_json(label);
  if (!value) return malformed_struct(what, value.error().message);
  if (auto record = record_from(member_at(*value, {"card"}), what); !record) return record.error();
  auto copy = struct_from<Replica>(*value, what);
  if (copy && copy->key.empty()) return malformed_struct(what, "it has no key");
  return copy;
}

}  // namespace

void Replicas::Held::pack() {
  body = json::to_cbor(std::exchange(copy.record.body, json()));
  body.shrink_to_fit();
}

Replica Replicas::Held::unpacked() const {
  Replica whole = copy;
  if (!body.empty()) whole.record.body = json::from_cbor(body);
  return whole;
}

void Replicas::Held::note_conflict(const Record& winner) {
  if (!copy.record.conflicts_with(winner)) return;
  Record loser = unpacked().record;
  if (!loser.body.is_null() && loser.body != winner.body) displaced.push_back(std::move(loser));
}

asio::awaitable<void> Replicas::load() {
  auto entries = co_await local_.load(stored_replicas);
  std::set<std::string> unreadable;
  for (auto& [name, text] : *entries) {
    auto copy = copy_in_label(std::exchange(text, std::string()), name);
    if (!copy) {
      herd_.log->error("a record cannot be read error={}", loggable(copy.error().message, 256));
      unreadable.insert(name.substr(0, name.rfind('-') + 1));
      continue;
    }
    Held& held = *hold(copy->key);
    if (held.name.empty() || std::tie(copy->promised, copy->record.stamp) >
                                 std::tie(held.copy.promised, held.copy.record.stamp)) {
      held.copy = std::move(*copy);
      held.pack();
      held.name.swap(name);
    }
    if (!name.empty()) held.outdated[name] = herd_.clock.now() + fallback_lifetime;
  }
  for (const auto& [key, held] : held_) {
    if (unreadable.contains(volume_stem(key))) distrust(key);
  }
  // The database's thread has allocated the texts, so this thread could not reuse their memory.
  if (entries->size() >= min_replicas_to_trim) ::malloc_trim(0);
  is_loaded_ = true;
}

std::shared_ptr<Replicas::Held> Replicas::hold(const std::string& key) {
  std::shared_ptr<Held>& held = held_[key];
  if (!held) {
    held = std::make_shared<Held>();
    held->copy.key = key;
    held->changed = held->version_changed = herd_.clock.now();
  }
  return held;
}

std::vector<const Record*> Replicas::records(Duration unchanged) const {
  std::vector<const Record*> all;
  for (const auto& [key, held] : held_) {
    if (!held->copy.record.key.empty() && herd_.clock.now() - held->changed >= unchanged)
      all.push_back(&held->copy.record);
  }
  return all;
}

std::vector<const Record*> Replicas::versions_older_than(Duration age) const {
  std::vector<const Record*> all;
  for (const auto& [key, held] : held_) {
    if (!held->copy.record.key.empty() && herd_.clock.now() - held->version_changed >= age)
      all.push_back(&held->copy.record);
  }
  return all;
}

const Record* Replicas::find(const std::string& key) const {
  const auto found = held_.find(key);
  if (found == held_.end() || found->second->copy.record.key.empty()) return nullptr;
  return &found->second->copy.record;
}

bool Replicas::is_reliable(const std::string& key) const {
  const Record* const record = find(key);
  if (record == nullptr) return false;
  const Held& held = *held_.at(key);
  if (held.copy.generation != disk_.generation()) return false;
  if (held.was_taken) return true;
  // The first of two hosts is a quorum by itself, but it may have been forgotten while it was down.
  return std::max(record->hosts.size(), record->former.size()) >= replicas_of_a_record &&
         std::ranges::any_of(record->hosts, std::bind_front(&DiskWatcher::is_checked_by, &disk_));
}

void Replicas::distrust(const std::string& key) {
  if (held_.contains(key)) held_[key]->copy.generation = unknown_generation;
}

asio::awaitable<Result<json>> Replicas::vote(bool takes, Record record) {
  if (record.key.empty()) co_return Error(errc::bad_request, "a record needs a key");
  if (!can_vote() && herd_.own_status().daemon_up)
    co_return Error(errc::busy, "its agent is still reading its records");
  if (!can_vote()) co_return Error(errc::daemon_down, "its daemon does not answer");
  const auto held = hold(record.key);
  Replica& copy = held->copy;
  json answer;
  if (const Record* const tombstone = tombstones_.find(copy.key)) {
    copy.promised = std::max(copy.promised, tombstone->stamp);
    answer["tombstone"] = *tombstone;
  }
  if (takes && record.stamp >= copy.promised) held->note_conflict(record);
  const bool yes = takes ? copy.take(std::move(record)) : copy.promise(record.stamp);
  answer["yes"] = yes;
  answer["promised"] = copy.promised;
  if (!yes) co_return answer;
  if (takes) {
    held->pack();
    copy.generation = disk_.generation();
    held->was_taken = true;
    held->version_changed = herd_.clock.now();
    disk_.note_write(copy.record.hosts);
  } else {
    answer["card"] = held->unpacked().record;
    answer["reliable"] = is_reliable(copy.key);
  }
  held->is_dropped = false;
  held->changed = herd_.clock.now();
  if (auto done = co_await save(held); !done) co_return done.error();
  co_return answer;
}

void Replicas::catch_up(const Record& record) {
  if (!can_vote()) return;
  const auto held = hold(record.key);
  Replica& copy = held->copy;
  if (copy.record.stamp >= record.stamp) return;
  // This host may have accepted a later version on a disk that it no longer has.
  if (copy.record.key.empty() || copy.record.may_be_unrelated_to(record)) distrust(record.key);
  copy.promised = std::max(copy.promised, record.stamp);
  held->note_conflict(record);
  copy.record = record;
  copy.record.is_sure = false;  // It may be outdated by the time that it is loaded.
  held->pack();
  held->is_dropped = false;
  held->changed = held->version_changed = herd_.clock.now();
  ++held->changes;
  begin_write(held);
}

void Replicas::begin_write(const std::shared_ptr<Held>& held) {
  if (held->writing) return;
  held->writing = std::make_shared<SharedEnd>(herd_.tasks.executor());
  herd_.tasks.spawn("replica", write(held));
}

/// Changes that arrive during a write are saved together by the next write.
asio::awaitable<Result<void>> Replicas::save(std::shared_ptr<Held> held) {
  for (const std::int64_t wanted = ++held->changes; held->saved < wanted;) {
    begin_write(held);
    if (held->writing) co_await SharedEnd::wait(held->writing);
    if (!held->written) co_return held->written;
  }
  co_return Result<void>();
}

asio::awaitable<Result<void>> Replicas::save_displaced(std::shared_ptr<Held> held) {
  while (!held->displaced.empty()) {
    const Record loser = held->displaced.back();
    const std::string name = conflict_file_name(loser);
    if (auto saved = co_await local_.write_conflict(name, loser); !saved) co_return saved;
    herd_.log->warn("a record was replaced by another one of the same name key={}", loser.key);
    std::erase_if(held->displaced, [&](const Record& each) { return each.stamp == loser.stamp; });
  }
  co_return Result<void>();
}

asio::awaitable<void> Replicas::write(std::shared_ptr<Held> held) {
  const std::int64_t changes = held->changes, drops = held->drops;
  const bool overwrites = local_.has_database() && !held->name.empty();
  const std::string name =
      overwrites ? held->name : volume_stem(held->copy.key) + hex_of(herd_.random());
  json stored = held->unpacked();
  Result<void> written = co_await save_displaced(held);
  if (written) written = co_await local_.write(stored_replicas, name, std::move(stored));
  held->written = std::move(written);
  if (held->written) held->saved = changes;
  if (held->is_dropped || held->drops != drops || (!held->written && !overwrites)) {
    held->outdated[name] = herd_.clock.now();
  } else if (!overwrites) {
    retire_label(*held, std::exchange(held->name, name));
  }
  std::exchange(held->writing, nullptr)->come();
  co_await remove_outdated(held);
}

/// Docker syncs the removal of a label, but not a new volume. So some earlier versions stay until
/// their successors must be on disk, and a power cut cannot take all versions of a record.
void Replicas::retire_label(Held& held, const std::string& name) {
  if (name.empty()) return;
  const TimePoint now = herd_.clock.now();
  const bool stays = now >= held.next_fallback;
  if (stays) held.next_fallback = now + fallback_interval;
  held.outdated[name] = stays ? now + fallback_lifetime : now;
}

asio::awaitable<void> Replicas::remove_outdated(std::shared_ptr<Held> held) {
  if (auto saved = co_await save_displaced(held); !saved) co_return;
  const auto all = held->outdated;
  for (const auto& [name, due] : all) {
    if (due > herd_.clock.now() || held->outdated.erase(name) == 0) continue;
    if (auto removed = co_await local_.remove(stored_replicas, name); !removed)
      held->outdated[name] = due;
  }
}

void Replicas::drop(const Record& record) {
  const auto found = held_.find(record.key);
  if (found == held_.end() || found->second->copy.record.supersedes(record)) return;
  Held& held = *found->second;
  held.note_conflict(record);
  held.copy.record = Record();
  held.pack();
  held.is_dropped = true;
  ++held.drops;
  herd_.tasks.spawn("replica", erase(found->second, std::exchange(held.name, "")));
}

/// The last version goes last. An earlier one that was left alone would undo a removal.
asio::awaitable<void> Replicas::erase(std::shared_ptr<Held> held, std::string name) {
  for (auto& [earlier, due] : held->outdated) due = herd_.clock.now();
  co_await remove_outdated(held);
  if (!name.empty()) held->outdated[name] = herd_.clock.now();
  if (held->outdated.size() == 1) co_await remove_outdated(held);
}

asio::awaitable<void> Replicas::tidy() {
  if (!can_vote()) co_return;
  const auto all = held_;
  for (const auto& [key, held] : all) {
    if (!held->outdated.empty()) co_await remove_outdated(held);
    if (held->saved < held->changes && !held->is_dropped) begin_write(held);
    if (find(key) != nullptr || herd_.clock.now() - held->changed < unused_promise_lifetime)
      continue;
    if (held->is_dropped && held->outdated.empty()) held_.erase(key);
    Record nothing;
    nothing.key = key;
    drop(nothing);
  }
  if (!local_.has_database()) co_await restore_pruned();
}

/// Checking one volume is enough, as a prune removes all of them.
asio::awaitable<void> Replicas::restore_pruned() {
  auto all = held_;
  std::erase_if(all, [](const auto& each) { return each.second->name.empty(); });
  if (all.empty()) co_return;
  auto next = all.upper_bound(probed_);
  if (next == all.end()) next = all.begin();
  probed_ = next->first;
  const bool was_pruned = co_await local_.was_pruned(stored_replicas, next->second->name);
  if (!was_pruned) co_return;
  const auto entries = co_await local_.load(stored_replicas, 1);
  if (!entries) co_return;
  std::set<std::string> names;
  for (const LocalEntry& entry : *entries) names.insert(entry.name);
  for (const auto& [key, held] : all) {
    if (!held->is_dropped && !names.contains(held->name)) co_await save(held);
  }
}

}  // namespace dockherd::agent
