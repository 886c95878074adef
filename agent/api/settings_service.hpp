// The actions list-settings and change-settings. A change of users also reports what they own.
#pragma once

#include "agent/actions/actions.hpp"
#include "agent/state/host_daemon.hpp"
#include "agent/state/settings_exchange.hpp"
#include "agent/store/store.hpp"

namespace dockherd::agent {

class SettingsService {
 public:
  SettingsService(Herd& herd, const Store& store, const Daemons& daemons,
                  SettingsExchange& settings)
      : herd_(herd), store_(store), daemons_(daemons), settings_(settings) {}

  asio::awaitable<Result<json>> serve(WorkloadAction action, trust::Principal caller);

 private:
  asio::awaitable<std::set<std::string>> objects_of(std::string user, TimePoint deadline) const;

  Herd& herd_;
  const Store& store_;
  const Daemons& daemons_;
  SettingsExchange& settings_;
};

}  // namespace dockherd::agent
