// What is set for the whole herd by one command: settings, users, tokens and the list of hosts.
// Every agent has all of it, and it overrules the host's own files. Pure.
//
// Each key has the value that was given last, and a removal is a value, too. So two copies can be
// merged in any order: a host that was away catches up, and so do both sides of a split.
#pragma once

#include <map>
#include <string>

#include "base/json_reader.hpp"
#include "config/hosts/tunnel_hosts.hpp"
#include "config/node_options.hpp"
#include "trust/users.hpp"

namespace dockherd::config {

/// The keys: "setting/KEY" with a value of conf.json, "user/NAME" with {"role", "quota", "allow"},
/// "token/NAME/SHA256" with {"id", "created", "expires", "project"}, and "host/NAME" with
/// {"address", "ssh"}.
class HerdSettings {
 public:
  /// Entries that are malformed are left out. Unknown keys come from newer versions, and are kept.
  static HerdSettings from_json(const json& entries);
  /// {KEY: [TIME, VALUE]}: the stored format, and that on the bus.
  json to_json() const;
  /// Equal for equal contents.
  std::string sum() const;

  /// The entries that give these keys their values, or remove them for null. Fails with bad_request
  /// when one is not usable. `now`: milliseconds since 1970.
  Result<HerdSettings> changes(const json& values, std::int64_t now) const;
  /// False when there was nothing newer.
  bool merge(const HerdSettings& other);

  /// The values whose keys begin with "KIND/", by the rest of the key.
  json values_of(const std::string& kind) const;
  /// Returns the complaints about settings that this version cannot use; these are left out.
  std::vector<std::string> apply_to(NodeOptions& options) const;
  trust::Users applied_to(trust::Users users) const;
  /// The users for whom "transfer/NAME" is true: their objects belong to the admins.
  std::set<std::string> transferred() const;
  TunnelHosts applied_to(TunnelHosts hosts) const;

 private:
  struct Entry {
    std::int64_t time = 0;
    json value;
  };

  std::map<std::string, Entry> entries_;
};

/// The keys of conf.json and the cluster file that can be set for the whole herd.
std::vector<std::string_view> herd_wide_keys();

}  // namespace dockherd::config
