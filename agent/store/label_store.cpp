#include "agent/store/label_store.hpp"

#include "base/backoff.hpp"
#include "base/json_path.hpp"
#include "base/own_volumes.hpp"
#include "trust/ownership.hpp"

namespace dockherd::agent {

json volume_for(const LocalKind& kind, const LocalEntry& entry) {
  json volume{{"Name", entry.name}, {"Labels", {{kind.label, entry.text}}}};
  if (kind.has_owner) trust::set_owner(volume, herd_as_owner);
  return volume;
}

std::optional<LocalEntry> entry_in(const LocalKind& kind, const json& volume) {
  const json& labels = member_at(volume, {"Labels"});
  LocalEntry entry{find_text(volume, "Name"), find_text(labels, kind.label)};
  const bool is_ours = kind.has_owner ? find_text(labels, trust::owner_label) == herd_as_owner
                                      : labels.size() == 1 && labels.contains(kind.label);
  if (!is_ours || !entry.name.starts_with(kind.prefix)) return std::nullopt;
  return entry;
}

asio::awaitable<Result<std::vector<LocalEntry>>> LabelStore::list() const {
  const HostDaemon own = daemons_.own();
  const auto volumes = co_await own.volumes_where("label", kind_.label);
  if (!volumes) co_return volumes.error();
  std::vector<LocalEntry> entries;
  for (const json& volume : *volumes) {
    if (auto entry = entry_in(kind_, volume)) entries.push_back(*std::move(entry));
  }
  co_return entries;
}

asio::awaitable<Result<std::vector<LocalEntry>>> LabelStore::load(int most_tries) const {
  Backoff backoff(std::chrono::milliseconds(10), std::chrono::milliseconds(500));
  for (int tries = 0;;) {
    co_await daemons_.api().clock.sleep_for(backoff.next());
    if (!daemons_.hosts().self().daemon_up) continue;
    auto entries = co_await list();
    if (entries || (most_tries > 0 && ++tries == most_tries)) co_return entries;
  }
}

asio::awaitable<Result<void>> LabelStore::write(std::string name, json value) const {
  const HostDaemon own = daemons_.own();
  json volume = volume_for(kind_, {std::move(name), dump_json(value)});
  co_return co_await own.post("/volumes/create", std::move(volume));
}

asio::awaitable<Result<void>> LabelStore::remove(std::string name) const {
  const HostDaemon own = daemons_.own();
  co_return co_await own.remove("/volumes/" + name);
}

asio::awaitable<bool> LabelStore::is_missing(std::string name) const {
  const HostDaemon own = daemons_.own();
  const auto volume = co_await own.find("/volumes/" + name);
  co_return volume && volume->is_null();
}

}  // namespace dockherd::agent
