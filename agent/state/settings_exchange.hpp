// Spreads the herd-wide settings. A change is sent to all agents. Agents that meet compare sums,
// and send each other everything when these differ.
#pragma once

#include "agent/state/herd.hpp"
#include "config/settings_store.hpp"

namespace dockherd::agent {

/// Notice between agents; see bus/PROTOCOL.md.
inline constexpr std::string_view topic_settings = "settings";

class SettingsExchange {
 public:
  /// Without a store this host takes no part.
  SettingsExchange(Herd& herd, config::SettingsStore* store);

  /// By the cluster file, or by `dockherd host add`.
  const config::TunnelHosts& listed_hosts() const { return listed_hosts_; }

  void tell_sum(const NodeId& to);
  Result<void> take(const NodeId& from, const std::string& notice);

  /// The actions list-settings and change-settings.
  Result<json> serve(const std::string& operation, const json& fields,
                     const trust::Principal& caller);

 private:
  void show_to_herd();
  Result<void> change(json values);
  Result<void> merge(const config::HerdSettings& other);

  Herd& herd_;
  config::SettingsStore* store_;
  config::TunnelHosts listed_hosts_;
  std::string write_failure_;  // Logged once.
};

}  // namespace dockherd::agent
