// Keeps new features from hosts whose agents would silently get them wrong.
#pragma once

#include "agent/state/herd.hpp"

namespace dockherd::agent {

/// Fails while the agent of any host is from before releases. `feature` begins the error's
/// sentence.
inline Result<void> check_hosts_are_upgraded(const Herd& herd, const std::string& feature) {
  if (herd.nodes.older_hosts().empty()) return {};
  return Error(errc::bad_request,
               feature + " needs a newer agent on " + *herd.nodes.older_hosts().begin() +
                   R"(: run "dockherd host upgrade", or "dockherd forget" if that host is gone)");
}

}  // namespace dockherd::agent
