#include "agent/swarm/backup_calls.hpp"

#include "agent/controllers/services/secret.hpp"
#include "agent/controllers/workloads/owners.hpp"
#include "agent/store/split_guard.hpp"
#include "agent/swarm/backup_items.hpp"
#include "model/channel_keys.hpp"
#include "trust/sealed_data.hpp"

namespace dockherd::agent {

Result<SwarmAnswer> BackupCalls::read(const SwarmCall& call) const {
  if (const auto key = engine_api::query_value(call.query, "key")) {
    const Store::Version record = store_.find(*key);
    if (!record || !belongs_in_backup(*record))
      return Error(errc::not_found, shortened(*key, 120) + " not found");
    auto item = backup_item(*record);
    if (!item) return item.error();
    return SwarmAnswer{200, *std::move(item)};
  }
  json keys = json::array();
  for (const Store::Version& record : store_.all())
    if (belongs_in_backup(*record)) keys.push_back(record->key);
  return SwarmAnswer{200, {{"keys", std::move(keys)}}};
}

/// What the herd has stays as it is, and the answer is a 409.
asio::awaitable<Result<SwarmAnswer>> BackupCalls::restore(json item) {
  const std::string key = find_text(item, "key"), owner = text_at(item, {"body", "owner"});
  if (principal_of(herd_, owner).only_reads())
    co_return swarm_refusal(403, "its owner " + shortened(owner, 80) +
                                     " is not an admin or operator here: add that user first, or "
                                     "run dockherd user transfer");
  Result<std::string> data = std::string();
  const bool is_secret = key.starts_with(secrets_prefix) || key.starts_with(certificates_prefix) ||
                         key.starts_with(model::channels_prefix),
             is_file = is_secret || key.starts_with(configs_prefix);
  if (is_file || item.contains("sealed")) data = trust::unseal(member_at(item, {"sealed"}), keys_);
  if (!data)
    co_return bad_field("sealed", "it is encrypted with another key: pass that key with --key");
  if (is_secret && keys_.empty())
    co_return swarm_refusal(501,
                            "secrets are encrypted with the herd's key, and this herd has none");
  if (key.starts_with(services_prefix)) {
    engine_api::SwarmRequest create{"POST", "/services/create"};
    create.body = member_at(item, {"body", "spec"});
    create.caller = principal_of(herd_, owner);
    create.registry_auth = *data;
    SwarmCall call(std::move(create));
    call.predates_owner_checks = member_at(item, {"checks_owners"}) != true;
    co_return co_await services_.serve(std::move(call));
  }
  std::string home = find_text(item, "host");
  if (herd_.nodes.named(home).empty()) home = herd_.settings.hostname;
  const auto body = restored_body(key, member_at(item, {"body"}), trust::seal(*data, keys_),
                                  wall_seconds(herd_), home);
  if (!body) co_return Error(errc::bad_request, body.error().message);
  if (auto may = may_create_record(herd_, store_, key); !may) co_return may.error();
  bool is_ours = false;
  const RecordEdit edit = [&](json& stored) -> Result<void> {
    is_ours = is_ours || stored.is_null();
    if (stored.is_null()) stored = *body;
    if (is_ours && find_text(stored, "id") == find_text(*body, "id")) return {};
    return swarm_refusal(409, key + " already exists");
  };
  if (auto written = co_await change_or_create(herd_, store_, key, edit); !written)
    co_return written.error();
  const json answer = json::object();
  co_return SwarmAnswer{201, answer};
}

asio::awaitable<Result<SwarmAnswer>> BackupCalls::serve(SwarmCall call) {
  if (call.method == "GET") co_return read(call);
  if (call.method != "POST") co_return no_such_page();
  co_return co_await restore(std::move(call.body));
}

}  // namespace dockherd::agent
