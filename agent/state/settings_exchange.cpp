#include "agent/state/settings_exchange.hpp"

#include "base/json_path.hpp"
#include "base/split.hpp"
#include "trust/users_file.hpp"

namespace dockherd::agent {

namespace {

/// A token that moves to a renamed user keeps its limits, also if the client does not know them.
void keep_token_limits(const trust::Users& users, json& changes) {
  for (const auto& [name, user] : users) {
    for (const trust::StoredToken& token : user.tokens) {
      if (!token.is_limited()) continue;
      for (const auto& [key, value] : changes.items()) {
        if (key.starts_with("token/") && key.ends_with("/" + token.sha256) && value.is_object())
          value.update(trust::limits_of(token));
      }
    }
  }
}

/// The limits of tokens are listed apart, because earlier clients refuse users with unknown
/// members.
void add_listed_users(trust::Users users, json& answer) {
  for (auto& [name, user] : users) {
    for (trust::StoredToken& token : user.tokens) {
      if (token.is_limited()) answer["token_limits"][name][token.id] = trust::limits_of(token);
      token.expires = token.project = "";
    }
  }
  const json file = json_or_null(trust::render_users(users));
  answer["users"] = member_at(file, {"users"});
}

}  // namespace

SettingsExchange::SettingsExchange(Herd& herd, config::SettingsStore* store)
    : herd_(herd), store_(store) {
  herd.events.peer_needs_state.connect(std::bind_front(&SettingsExchange::tell_sum, this));
  herd.events.checksums_due.connect(std::bind_front(&SettingsExchange::tell_sum, this));
  herd.events.on_notice(topic_settings, std::bind_front(&SettingsExchange::take, this));
  show_to_herd();
}

void SettingsExchange::show_to_herd() {
  config::TunnelHosts hosts = herd_.settings.hosts_in_file;
  if (store_ != nullptr) {
    herd_.settings_sum = store_->settings().sum();
    hosts = store_->settings().applied_to(std::move(hosts));
  }
  herd_.listed_hosts.clear();
  for (const auto& [name, address] : hosts) herd_.listed_hosts.push_back(name);
  listed_hosts_ = std::move(hosts);
}

void SettingsExchange::tell_sum(const NodeId& to) {
  if (store_ != nullptr)
    herd_.bus.notify(to, std::string(topic_settings), dump_json(json{{"sum", herd_.settings_sum}}));
}

Result<void> SettingsExchange::merge(const config::HerdSettings& other) {
  const auto merged = store_->merge(other);
  const std::string failure = merged ? "" : merged.error().message;
  if (std::exchange(write_failure_, failure) != failure && !merged)
    herd_.log->error("the herd's settings cannot be applied error={}", failure);
  if (!merged) return merged.error();
  if (*merged) show_to_herd();
  return {};
}

/// A notice has the sender's "sum", and may have "entries". One that is "last" gets no answer, so
/// that two agents do not answer each other for ever.
Result<void> SettingsExchange::take(const NodeId& from, const std::string& notice) {
  if (store_ == nullptr) return {};
  if (herd_.nodes.find(from) == nullptr)
    return Error(errc::bad_request, "settings of a node that is not a peer");
  const auto told = parse_json(notice);
  if (!told) return told.error();
  const json& entries = member_at(*told, {"entries"});
  if (auto merged = merge(config::HerdSettings::from_json(entries)); !merged) return merged;
  if (find_text(*told, "sum") == herd_.settings_sum || member_at(*told, {"last"}) == true)
    return {};
  const json all{{"sum", herd_.settings_sum},
                 {"entries", store_->settings().to_json()},
                 {"whole", true},
                 {"last", member_at(*told, {"whole"}) == true}};
  herd_.bus.notify(from, std::string(topic_settings), dump_json(all));
  return {};
}

Result<void> SettingsExchange::change(json values) {
  // A user who is new must not have the tokens of an earlier one of that name.
  const json asked = values, tokens = store_->settings().values_of("token");
  for (const auto& [key, value] : asked.items()) {
    const std::string name(halves_of(key, '/').second);
    const trust::User* user = herd_.users == nullptr ? nullptr : herd_.users->find(name);
    if (!key.starts_with("user/") || herd_.users == nullptr || !herd_.users->in_use() ||
        (user != nullptr && !value.is_null()))
      continue;
    if (user != nullptr) {
      for (const trust::StoredToken& token : user->tokens)
        values["token/" + name + "/" + token.sha256] = nullptr;
    }
    for (const auto& [token, stored] : tokens.items()) {
      if (token.starts_with(name + "/")) values.emplace("token/" + token, nullptr);
    }
  }
  if (herd_.users != nullptr) keep_token_limits(herd_.users->users(), values);
  const auto now = std::chrono::floor<std::chrono::milliseconds>(herd_.clock.wall_now());
  const auto changes = store_->settings().changes(values, now.time_since_epoch().count());
  if (!changes) return changes.error();
  config::HerdSettings after = store_->settings();
  after.merge(*changes);
  if (auto checked = config::check_tunnel_hosts(after.applied_to(config::TunnelHosts())); !checked)
    return checked;
  if (auto merged = merge(*changes); !merged) return merged;
  herd_.bus.notify_all(
      std::string(topic_settings),
      dump_json(json{{"sum", herd_.settings_sum}, {"entries", changes->to_json()}}));
  return {};
}

Result<json> SettingsExchange::serve(const std::string& operation, const json& fields,
                                     const trust::Principal& caller) {
  if (!caller.is_admin()) return trust::forbidden("the herd's users and settings are for admins");
  if (store_ == nullptr)
    return Error(errc::bad_request,
                 herd_.settings.hostname +
                     " keeps no settings of the herd: its conf.json has no stateDirectory");
  if (operation == "change-settings") {
    if (auto changed = change(member_at(fields, {"changes"})); !changed) return changed.error();
  }
  json answer{{"settings", store_->settings().values_of("setting")},
              {"hosts", store_->settings().values_of("host")},
              {"sum", herd_.settings_sum}};
  if (herd_.users != nullptr && herd_.users->in_use())
    add_listed_users(herd_.users->users(), answer);
  return answer;
}

}  // namespace dockherd::agent
