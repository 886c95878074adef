// Replaces a container whose host is lost. There is nothing to stop, copy or roll back to, so the
// successor is created and started at once. Its label supersedes_label retires the old one later.
#pragma once

#include "agent/runtime/host_chooser.hpp"
#include "agent/state/reschedule_rules.hpp"

namespace dockherd::agent {

struct LostReplacement {
  Result<std::string> host;  ///< Where the successor runs.
  /// When the outcome is unknown: the claim on the name, which keeps other agents from trying too.
  std::shared_ptr<NameClaims::Ticket> ticket = nullptr;
};

asio::awaitable<LostReplacement> replace_lost(Herd& herd, NameClaims& claims, HostChooser& hosts,
                                              Specification old, std::string lost_host);

/// After an unknown outcome: starts the successor if it was only created. Returns its host, or an
/// empty text when another container has the name.
asio::awaitable<Result<std::string>> resume_replacing_lost(Herd& herd, Specification old);

}  // namespace dockherd::agent
