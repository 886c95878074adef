// The record that says which task of a singleton service may run, and when another one may take
// over. Pure.
#pragma once

#include "agent/controllers/services/service.hpp"
#include "base/service_names.hpp"
#include "model/service_extensions.hpp"

namespace dockherd::agent {

/// Followed by the service's name.
inline const std::string singletons_prefix = "singleton/";

struct SingletonRecord {
  std::string task, host;  ///< Empty: no task has run yet.
  std::int64_t renewals = 0;
  /// In seconds. 0: never, as with fewer than three hosts a split cannot be told from a loss.
  std::int64_t expires_after = 0;

  bool has_expired(Duration unchanged_for) const {
    return expires_after > 0 && unchanged_for >= std::chrono::seconds(expires_after);
  }
  bool operator==(const SingletonRecord&) const = default;
};
DOCKHERD_JSON_STRUCT(SingletonRecord, task, host, renewals, expires_after)

inline bool is_singleton(const TaskRevision& revision) {
  return model::extension_text(revision.service_labels, singleton_label) == "true" &&
         !revision.service_labels.contains(model::one_off_extension);
}

/// Null once the task's host has removed its container, or has been forgotten.
inline const ServiceTask* find_remaining_task(const Service& service, const std::string& id) {
  const auto task = std::ranges::find(service.tasks, id, &ServiceTask::id);
  return task == service.tasks.end() || task->gone != 0 ? nullptr : &*task;
}

/// `abandoned`: a version whose task is known to have stopped.
inline bool may_hold(const SingletonRecord& record, const std::string& task,
                     const SingletonRecord& abandoned) {
  return record.task.empty() || record.task == task || record == abandoned;
}

}  // namespace dockherd::agent
