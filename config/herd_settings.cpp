#include "config/herd_settings.hpp"

#include <algorithm>

#include "base/fnv1a.hpp"
#include "base/hex.hpp"
#include "base/json_path.hpp"
#include "base/split.hpp"
#include "base/text.hpp"
#include "config/conf_file.hpp"
#include "config/conf_options.hpp"
#include "trust/users_file.hpp"

namespace dockherd::config {

namespace {

/// All of it is one message on the bus.
constexpr std::size_t most_settings_bytes = 3u << 20;
constexpr std::int64_t latest_time = std::int64_t{1} << 60;

Error unusable_entry(const std::string& why) {
  return bad_field("changes", why);
}

Result<void> apply_setting(const std::string& key, const json& value, NodeOptions& options) {
  const std::vector<std::string_view> known = herd_wide_keys();
  if (!std::ranges::contains(known, key))
    return unusable_entry(quote_json(key) + " is not a herd-wide setting, expected " +
                          suggest(key, known));
  if (value.is_null()) return {};
  if (key == "strategy") {
    if (value != "spread" && value != "binpack")
      return unusable_entry(R"(strategy must be "spread" or "binpack")");
    options.strategy =
        value == "binpack" ? placement::Strategy::binpack : placement::Strategy::spread;
    return {};
  }
  const json conf{{key, value}};
  NodeOptions changed = options;
  const JsonReader reader(conf);
  read_node_options(reader, changed);
  if (!reader.ok()) return unusable_entry(reader.error().message);
  options = std::move(changed);
  return {};
}

/// By the reader of the users file, so that the same is allowed here as there.
Result<trust::User> user_from(const std::string& name, const json& user) {
  const auto users = trust::parse_users(dump_json(json{{"users", {{name, user}}}}));
  if (!users) return unusable_entry(users.error().message);
  return users->at(name);
}

Result<trust::StoredToken> token_from(std::string_view key, json token) {
  const auto [name, hash] = halves_of(key, '/');
  if (!token.is_object()) return unusable_entry("a token must be an object with id and created");
  token["sha256"] = hash;
  const auto user =
      user_from(std::string(name), {{"role", "viewer"}, {"tokens", json::array({token})}});
  if (!user) return user.error();
  return user->tokens.at(0);
}

Result<void> check_entry(const std::string& key, const json& value) {
  const auto [kind, rest] = halves_of(key, '/');
  const std::string name(rest);
  NodeOptions options;
  if (kind == "setting") return apply_setting(name, value, options);
  if (kind == "host") {
    const std::string address = find_text(value, "address");
    if (!is_group_word(name))
      return unusable_entry("a host's name must be " + std::string(group_word_rule));
    if (value.is_null() || (value.is_object() && (address.empty() || is_outside_address(address))))
      return {};
    return unusable_entry("the address of " + name +
                          " must be an IP address that other hosts can reach");
  }
  if (kind == "user") {
    if (value.contains("tokens"))
      return unusable_entry("each token has a key of its own: token/NAME/SHA256");
    const auto user = user_from(name, value.is_null() ? json{{"role", "viewer"}} : value);
    return user ? Result<void>() : user.error();
  }
  if (kind == "transfer") {
    if (trust::is_user_name(name) && (value.is_null() || value.is_boolean())) return {};
    return unusable_entry("transfer/NAME must have a user's name, and be true or false");
  }
  if (kind != "token")
    return unusable_entry(quote_json(key) +
                          " must begin with setting/, user/, token/, transfer/ or host/");
  const auto token = token_from(name, value.is_null() ? json{{"id", "t1"}} : value);
  return token ? Result<void>() : token.error();
}

}  // namespace

std::vector<std::string_view> herd_wide_keys() {
  // The others are about one host. Hosts that differ in networkPort would not hear of its next
  // change.
  constexpr std::string_view of_one_host[] = {"offer", "networkSocket", "proxySocket",
                                              "networkPort", "publicAddresses"};
  std::vector<std::string_view> keys = node_option_keys();
  std::erase_if(keys,
                [&](std::string_view key) { return std::ranges::contains(of_one_host, key); });
  keys.emplace_back("strategy");
  return keys;
}

HerdSettings HerdSettings::from_json(const json& entries) {
  HerdSettings settings;
  if (!entries.is_object()) return settings;
  for (const auto& [key, entry] : entries.items()) {
    if (entry.is_array() && entry.size() >= 2 && entry[0].is_number_integer() && entry[0] >= 0 &&
        entry[0] < latest_time)
      settings.entries_[key] = {entry[0].get<std::int64_t>(), entry[1]};
  }
  return settings;
}

json HerdSettings::to_json() const {
  json entries = json::object();
  for (const auto& [key, entry] : entries_) entries[key] = json::array({entry.time, entry.value});
  return entries;
}

std::string HerdSettings::sum() const {
  return hex_of(mixed(fnv1a(fnv1a_start, dump_json(to_json()))));
}

Result<HerdSettings> HerdSettings::changes(const json& values, std::int64_t now) const {
  if (!values.is_object())
    return unusable_entry("changes must be an object, got " + describe_type(values));
  HerdSettings changed;
  for (const auto& [key, value] : values.items()) {
    if (auto checked = check_entry(key, value); !checked) return checked.error();
    // It wins over what is known here, whatever the clock says that gave it its time.
    const auto before = entries_.find(key);
    changed.entries_[key] = {
        before == entries_.end() ? now : std::max(now, before->second.time + 1), value};
  }
  HerdSettings after = *this;
  after.merge(changed);
  if (dump_json(after.to_json()).size() > most_settings_bytes)
    return unusable_entry("the herd's settings would have more than 3 MiB");
  return changed;
}

bool HerdSettings::merge(const HerdSettings& other) {
  bool has_changed = false;
  for (const auto& [key, entry] : other.entries_) {
    const auto [own, is_new] = entries_.emplace(key, entry);
    const bool is_later = entry.time != own->second.time
                              ? entry.time > own->second.time
                              : dump_json(entry.value) < dump_json(own->second.value);
    if (is_later) own->second = entry;
    has_changed = has_changed || is_new || is_later;
  }
  return has_changed;
}

json HerdSettings::values_of(const std::string& kind) const {
  json values = json::object();
  for (const auto& [key, entry] : entries_) {
    const auto [its_kind, name] = halves_of(key, '/');
    if (its_kind == kind && !entry.value.is_null()) values[std::string(name)] = entry.value;
  }
  return values;
}

std::vector<std::string> HerdSettings::apply_to(NodeOptions& options) const {
  std::vector<std::string> complaints;
  const json settings = values_of("setting");
  for (const auto& [key, value] : settings.items()) {
    if (auto done = apply_setting(key, value, options); !done)
      complaints.push_back(done.error().message);
  }
  return complaints;
}

/// A user whom this version cannot read is left out: the file may give them more than was meant.
trust::Users HerdSettings::applied_to(trust::Users users) const {
  for (const auto& [key, entry] : entries_) {
    if (!key.starts_with("user/")) continue;
    const std::string name(halves_of(key, '/').second);
    auto user = user_from(name, entry.value);
    if (user) user->tokens = std::move(users[name].tokens);
    if (user) users[name] = std::move(*user);
    if (!user) users.erase(name);
  }
  for (const auto& [key, entry] : entries_) {
    if (!key.starts_with("token/")) continue;
    const std::string_view rest = halves_of(key, '/').second, hash = halves_of(rest, '/').second;
    const auto user = users.find(std::string(halves_of(rest, '/').first));
    if (user == users.end()) continue;
    std::erase_if(user->second.tokens, [hash](const auto& token) { return token.sha256 == hash; });
    if (auto token = token_from(rest, entry.value); token)
      user->second.tokens.push_back(std::move(*token));
  }

  return users;
}

std::set<std::string> HerdSettings::transferred() const {
  std::set<std::string> names;
  const json transfers = values_of("transfer");
  for (const auto& [name, value] : transfers.items()) {
    if (value == true) names.insert(name);
  }
  return names;
}

TunnelHosts HerdSettings::applied_to(TunnelHosts hosts) const {
  for (const auto& [key, entry] : entries_) {
    if (!key.starts_with("host/") || !check_entry(key, entry.value)) continue;
    const std::string name(halves_of(key, '/').second);
    hosts[name] = find_text(entry.value, "address");
    if (entry.value.is_null()) hosts.erase(name);
  }
  return hosts;
}

}  // namespace dockherd::config
