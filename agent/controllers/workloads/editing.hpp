// Typed edits of the record of a job or a cluster.
#pragma once

#include "agent/controllers/workloads/workload.hpp"
#include "agent/store/store.hpp"
#include "base/json_path.hpp"

namespace dockherd::agent {

/// Changes a job or a cluster, unless it is gone.
template <typename Body>
RecordEdit editing(const Body& record,
                   std::type_identity_t<std::function<Result<void>(Body&)>> edit) {
  return [id = record.id, name = record.short_name(), edit](json& body) -> Result<void> {
    if (find_text(body, "id") != id || amount_at(body, {"deleted"}) != 0)
      return Error(errc::not_found, name + " has been deleted");
    auto now = struct_from<Body>(body, name);
    if (!now) return now.error();
    if (auto done = edit(*now); !done) return done.error();
    body.update(*now);  // Members that later versions have added are kept.
    return {};
  };
}

}  // namespace dockherd::agent
