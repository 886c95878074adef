#include "agent/store/replicas.hpp"

#include <algorithm>
#include <utility>

#include "agent/store/agent_steps.hpp"
#include "base/hex.hpp"

namespace dockherd::agent {

namespace {

constexpr LocalKind stored_replicas{"dockherd.card", "dockherd-card-", true};

/// The name of each volume of that record, without its random suffix.
std::string volume_stem(std::string key) {
  std::replace(key.begin(), key.end(), '/', '-');
  return stored_replicas.prefix + key + "-";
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

Replicas::Replicas(Herd& herd, const Daemons& daemons)
    : herd_(herd), local_(daemons, stored_replicas) {}

asio::awaitable<void> Replicas::load() {
  auto entries = co_await local_.load();
  for (auto& [name, text] : *entries) {
    auto copy = copy_in_label(text, "the volume " + name);
    if (!copy) {
      herd_.log->error("a record cannot be read error={}", loggable(copy.error().message, 256));
      unreadable_[name.substr(0, name.rfind('-') + 1)] = copy.error().message;
      continue;
    }
    auto& held = held_[copy->key];
    if (!held) held = std::make_shared<Held>();
    held->changed = herd_.clock.now();
    if (copy->promised > held->copy.promised) {
      held->copy = std::move(*copy);
      held->volume.swap(name);
    }
    if (!name.empty()) held->outdated.push_back(name);
  }
  is_loaded_ = true;
}

std::vector<const Record*> Replicas::records(Duration unchanged) const {
  std::vector<const Record*> all;
  for (const auto& [key, held] : held_) {
    if (!held->copy.record.key.empty() && herd_.clock.now() - held->changed >= unchanged)
      all.push_back(&held->copy.record);
  }
  return all;
}

asio::awaitable<Result<json>> Replicas::vote(bool takes, Record record) {
  if (record.key.empty()) co_return Error(errc::bad_request, "a record needs a key");
  if (!is_loaded_ || !herd_.own_status().daemon_up)
    co_return Error(errc::daemon_down, "its daemon does not answer");
  if (const auto damage = unreadable_.find(volume_stem(record.key)); damage != unreadable_.end())
    co_return Error(errc::internal, damage->second + " (bring the record's other hosts back)");
  if (!held_.contains(record.key)) {
    held_[record.key] = std::make_shared<Held>();
    // A new record of an old name must come after any copy of the old one that a host brings back.
    if (!takes) held_[record.key]->copy.promised = highest_erased_;
  }
  const auto held = held_[record.key];
  held->copy.key = record.key;
  const bool yes = takes ? held->copy.take(std::move(record)) : held->copy.promise(record.stamp);
  json answer{{"yes", yes}, {"promised", held->copy.promised}};
  if (!yes) co_return answer;
  if (!takes) answer["card"] = held->copy.record;
  held->is_dropped = false;
  held->changed = herd_.clock.now();
  if (auto done = co_await save(held); !done) co_return done.error();
  co_return answer;
}

/// Changes that arrive during a write are saved together by the next write.
asio::awaitable<Result<void>> Replicas::save(std::shared_ptr<Held> held) {
  for (const std::int64_t wanted = ++held->changes; held->saved < wanted;) {
    if (!held->writing) {
      held->writing = std::make_shared<SharedEnd>(herd_.tasks.executor());
      herd_.tasks.spawn("replica", write(held));
    }
    co_await SharedEnd::wait(held->writing);
    if (!held->written) co_return held->written;
  }
  co_return Result<void>();
}

asio::awaitable<void> Replicas::write(std::shared_ptr<Held> held) {
  const std::int64_t changes = held->changes;
  std::string name = volume_stem(held->copy.key) + hex_of(herd_.random());
  held->written = co_await local_.write(name, held->copy);
  if (held->written) held->saved = changes;
  if (held->written && !held->is_dropped) held->volume.swap(name);
  if (!name.empty()) held->outdated.push_back(name);
  std::exchange(held->writing, nullptr)->come();
  co_await remove_outdated(held);
}

asio::awaitable<void> Replicas::remove_outdated(std::shared_ptr<Held> held) {
  const std::vector<std::string> names = std::exchange(held->outdated, {});
  for (const std::string& name : names) {
    if (auto removed = co_await local_.remove(name); !removed) held->outdated.push_back(name);
  }
}

void Replicas::drop(const Record& record) {
  const auto found = held_.find(record.key);
  if (found == held_.end() || found->second->copy.record.stamp > record.stamp) return;
  Held& held = *found->second;
  held.copy.record = Record();
  held.is_dropped = true;
  if (!held.volume.empty()) held.outdated.push_back(std::exchange(held.volume, ""));
  herd_.tasks.spawn("replica", remove_outdated(found->second));
}

asio::awaitable<void> Replicas::tidy() {
  const auto all = held_;
  for (const auto& [key, held] : all) {
    if (!held->outdated.empty()) co_await remove_outdated(held);
    if (!held->copy.record.body.is_null() ||
        held->copy.record.is_lasting_removal(wall_seconds(herd_)) ||
        herd_.clock.now() - held->changed < 2 * record_memory)
      continue;
    if (held->is_dropped && held->outdated.empty()) {
      highest_erased_ = std::max(highest_erased_, held->copy.promised);
      held_.erase(key);
    }
    Record removal = held->copy.record;
    removal.key = key;
    drop(removal);
  }
  co_await restore();
}

/// Checking one volume is enough, as a prune removes all of them.
asio::awaitable<void> Replicas::restore() {
  auto all = held_;
  std::erase_if(all, [](const auto& each) { return each.second->is_dropped; });
  if (all.empty()) co_return;
  auto next = all.upper_bound(probed_);
  if (next == all.end()) next = all.begin();
  probed_ = next->first;
  if (!next->second->volume.empty()) {
    const bool is_missing = co_await local_.is_missing(next->second->volume);
    if (!is_missing) co_return;
  }
  const auto entries = co_await local_.list();
  if (!entries) co_return;
  std::set<std::string> names;
  for (const LocalEntry& entry : *entries) names.insert(entry.name);
  for (const auto& [key, held] : all) {
    if (!held->is_dropped && !names.contains(held->volume)) co_await save(held);
  }
}

}  // namespace dockherd::agent
