// The actions of docs/guides/jobs.md. Any agent answers them by itself.
#pragma once

#include <set>
#include <string>

#include "agent/controllers/jobs/job_book.hpp"
#include "agent/controllers/leader.hpp"
#include "agent/controllers/workloads/deletion.hpp"
#include "agent/controllers/workloads/fields.hpp"

namespace dockherd::agent {

class JobActions {
 public:
  JobActions(Herd& herd, Store& store, const Leader& leader, JobBook& book)
      : herd_(herd), store_(store), leader_(leader), book_(book) {}

  asio::awaitable<Result<json>> serve(WorkloadAction action, trust::Principal caller);

  /// Cancels the jobs of a cluster. With `deletes`, those from its Compose file are deleted
  /// instead.
  asio::awaitable<Result<void>> end_jobs_of(std::string cluster_id, bool deletes);

 private:
  json row(const Record& record, const Job& job, const trust::Principal& caller,
           const std::set<std::string>& present) const;
  json list(const trust::Principal& caller);
  Result<json> inspect(const std::string& name, const trust::Principal& caller) const;
  Result<Job> read_request(Fields& fields, const trust::Principal& caller) const;
  asio::awaitable<Result<void>> cancel(const Job& job);
  asio::awaitable<Result<void>> retry(const Job& job, bool all);
  asio::awaitable<Result<json>> remove(RecordTable::Version record);
  asio::awaitable<Result<json>> logs(Job job, Fields& fields);
  asio::awaitable<Result<json>> gather(Job job, std::string step, json question);

  Herd& herd_;
  Store& store_;
  const Leader& leader_;
  JobBook& book_;
};

}  // namespace dockherd::agent
