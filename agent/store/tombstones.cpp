#include "agent/store/tombstones.hpp"

#include "base/split.hpp"

namespace dockherd::agent {

namespace {

std::string kind_of_key(const std::string& key) {
  return std::string(halves_of(key, '/').first);
}

}  // namespace

asio::awaitable<void> Tombstones::load() {
  const auto entries = co_await local_.load(stored_tombstones);
  for (const LocalEntry& entry : *entries) {
    if (const auto removal = record_from(json_or_null(entry.text), entry.name))
      by_kind_[kind_of_key(removal->key)].emplace(removal->key, *removal);
  }
}

const Record* Tombstones::find(const std::string& key) const {
  const auto kind = by_kind_.find(kind_of_key(key));
  if (kind == by_kind_.end()) return nullptr;
  const auto found = kind->second.find(key);
  return found == kind->second.end() ? nullptr : &found->second;
}

void Tombstones::put(Record removal) {
  const std::string key = removal.key;
  auto& of_kind = by_kind_[kind_of_key(key)];
  if (of_kind.size() >= max_tombstones_per_kind && !of_kind.contains(key)) {
    const auto written = [](const auto& each) { return each.second.written; };
    const std::string oldest = std::ranges::min_element(of_kind, {}, written)->first;
    erase(oldest);
  }
  of_kind[key] = std::move(removal);
  herd_.tasks.spawn("tombstone", save(key));
}

void Tombstones::erase(const std::string& key) {
  if (by_kind_[kind_of_key(key)].erase(key) > 0) herd_.tasks.spawn("tombstone", save(key));
}

asio::awaitable<void> Tombstones::save(std::string key) {
  if (const Record* const removal = find(key)) {
    co_await local_.write(stored_tombstones, stored_tombstones.prefix + key, *removal);
  } else {
    co_await local_.remove(stored_tombstones, stored_tombstones.prefix + key);
  }
}

}  // namespace dockherd::agent
