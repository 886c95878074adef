// The jobs of the herd's records, each version read once.
#pragma once

#include <map>
#include <memory>
#include <string>

#include "agent/controllers/jobs/job.hpp"
#include "agent/store/store.hpp"

namespace dockherd::agent {

class JobBook {
 public:
  struct Entry {
    RecordTable::Version record;
    std::shared_ptr<const Job> job;
  };

  explicit JobBook(const Store& store) : store_(store) {}

  /// By full name, without those that cannot be read. Valid until the next call.
  const std::map<std::string, Entry>& read() {
    std::map<std::string, Entry> now;
    for (const auto& record : store_.all(jobs_prefix)) {
      const std::string name = record->key.substr(jobs_prefix.size());
      if (Entry& known = entries_[name]; known.record == record) {
        now[name] = std::move(known);
      } else if (auto job = body_of<Job>(*record); job) {
        now[name] = {record, std::make_shared<const Job>(std::move(*job))};
      }
    }
    return entries_ = std::move(now);
  }

 private:
  const Store& store_;
  std::map<std::string, Entry> entries_;
};

}  // namespace dockherd::agent
