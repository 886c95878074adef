#include "agent/controllers/services/secret_controller.hpp"

#include "agent/controllers/services/secret.hpp"
#include "model/channel_keys.hpp"

namespace dockherd::agent {

namespace {

constexpr std::chrono::seconds key_check_interval{1};
/// For so long after its start any agent adds its keys.
constexpr std::chrono::minutes adds_keys_for{1};
/// Agents restart at each step of a change of the key. This must be longer than adds_keys_for.
constexpr std::chrono::minutes drops_keys_after{10};
constexpr std::size_t most_resealed_at_once = 64;

}  // namespace

SecretController::SecretController(Herd& herd, Store& store, Leader& leader, ControlLoop& loop,
                                   SwarmHosts& hosts, const trust::HerdKeys& keys)
    : herd_(herd),
      store_(store),
      leader_(leader),
      loop_(loop),
      hosts_(hosts),
      keys_(keys),
      last_join_(herd.clock.now()) {
  ControlLoop::Controller& controller =
      loop.add("secrets", [this] { return reconcile(); }).woken_by(store.changed());
  herd.events.peer_joined.connect([this, &controller](const NodeId&) {
    last_join_ = herd_.clock.now();
    controller.wake();
  });
}

std::optional<Duration> SecretController::reconcile() {
  const TimePoint now = herd_.clock.now();
  const bool leads = hosts_.leads();
  // An agent that has not met the others yet would make its own replica the newest.
  const bool is_new = now - herd_.started < adds_keys_for && herd_.nodes.nodes().size() > 1;
  const auto others = leads && now - last_join_ > drops_keys_after ? trust::OtherKeys::dropped
                                                                   : trust::OtherKeys::kept;
  bool has_any = false;
  for (const std::string& prefix :
       {swarm_key, secrets_prefix, configs_prefix, services_prefix, certificates_prefix,
        releases_prefix, file_versions_prefix, model::channels_prefix}) {
    for (const Store::Version& record : store_.all(prefix)) {
      has_any = true;
      if (!leads && !is_new) return key_check_interval;
      reseal(*record, others);
      if (leads) leader_.is_sure_of(*record);
    }
  }
  return has_any ? std::optional<Duration>(key_check_interval) : std::nullopt;
}

void SecretController::reseal(const Record& record, trust::OtherKeys others) {
  const json& sealed = member_at(record.body, {"sealed"});
  if (sealed.is_null()) return;
  if (record.is_sure && checked_.insert(record.key).second && !trust::unseal(sealed, keys_))
    herd_.log->error(
        "a record cannot be decrypted: list the herd's previous key again, after the new one "
        "key={}",
        record.key);
  if (!loop_.is_free(record.key) || loop_.running() >= most_resealed_at_once ||
      !trust::resealed(sealed, keys_, others))
    return;
  const RecordEdit edit = [this, others](json& body) {
    if (auto changed = trust::resealed(member_at(body, {"sealed"}), keys_, others))
      body["sealed"] = *std::move(changed);
    return Result<void>();
  };
  loop_.begin(record.key, store_.try_change(record.key, edit, true));
}

}  // namespace dockherd::agent
