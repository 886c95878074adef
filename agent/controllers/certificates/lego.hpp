// Orders certificates with the program lego (ADR 17). No key stays on this host.
#pragma once

#include "agent/controllers/certificates/lego_commands.hpp"
#include "agent/controllers/certificates/lego_source.hpp"

namespace dockherd::agent {

class Lego {
 public:
  Lego(Herd& herd, LegoSource& source)
      : clock_(herd.clock), source_(source), registering_(herd.tasks.executor()) {}

  /// Returns the chain and its key. Fails with not_sent when the authority has not heard of the
  /// order.
  asio::awaitable<Result<std::string>> order(LegoOrder order);

 private:
  Clock& clock_;
  LegoSource& source_;
  KeyedMutex registering_;
};

}  // namespace dockherd::agent
