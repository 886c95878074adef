// Runs the program of `addressHook` with the PublicAddresses whenever they change. Every agent
// keeps the list, and the first host by name that has the program runs it.
#pragma once

#include "agent/controllers/traffic/host_availability.hpp"
#include "agent/controllers/traffic/public_addresses.hpp"
#include "agent/state/settings_exchange.hpp"

namespace dockherd::agent {

/// An admin's secret with the hook's environment variables.
inline constexpr const char* address_hook_secret = "dockherd-address-hook";
inline constexpr std::chrono::seconds max_withdrawal_time{15};

class AddressHook {
 public:
  AddressHook(Herd& herd, const Store& store, const HostAvailability& availability,
              const SettingsExchange& settings, ControlLoop& loop, const trust::HerdKeys& keys);

  /// For a host that is becoming unavailable: waits until the hook has run without its addresses,
  /// for max_withdrawal_time at most.
  asio::awaitable<void> wait_until_withdrawn();
  /// Whether the hook has yet to run without this host's addresses.
  bool is_withdrawal_pending() const;
  /// Why this host cannot run the hook, or why its last run here has failed; or empty.
  std::string failure() const;

 private:
  using Addresses = std::set<std::string>;

  Duration reconcile();
  void look_for_program();
  void retry_if_secret_changed();
  Result<std::map<std::string, std::string>> variables() const;
  asio::awaitable<Result<void>> publish(Addresses addresses);
  asio::awaitable<Result<void>> run_program(Addresses addresses);

  Herd& herd_;
  const Store& store_;
  const HostAvailability& availability_;
  const SettingsExchange& settings_;
  ControlLoop& loop_;
  const trust::HerdKeys& keys_;
  PublicAddresses addresses_;
  Addresses published_;  // By any host. Empty: not known.
  Addresses attempted_;
  json secret_;  // As it was last seen.
  bool is_due_ = true;
  TimePoint last_without_turn_{};
  int failures_ = 0;          // In a row.
  TimePoint yields_until_{};  // So long another host runs the hook, if there is one.
  std::string failure_;
};

}  // namespace dockherd::agent
