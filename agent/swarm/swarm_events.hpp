// Turns the changes of the records of services, secrets and configs into Docker's events. Each
// agent does so for its own clients.
#pragma once

#include <map>
#include <string>

#include "agent/store/store.hpp"
#include "engine_api/events/event_streams.hpp"

namespace dockherd::agent {

class SwarmEvents {
 public:
  SwarmEvents(Herd& herd, Store& store, engine_api::EventStreams& streams);

 private:
  void compare();
  void tell(const std::string& key, const json& before, const json& after);

  Herd& herd_;
  Store& store_;
  engine_api::EventStreams& streams_;
  std::map<std::string, Store::Version> known_;  // By key.
};

}  // namespace dockherd::agent
