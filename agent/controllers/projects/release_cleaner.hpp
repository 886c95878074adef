// Removes the records that no release needs any more.
#pragma once

#include "agent/controllers/projects/project_book.hpp"

namespace dockherd::agent {

class ReleaseCleaner {
 public:
  ReleaseCleaner(Herd& herd, Store& store, ControlLoop& loop, ProjectBook& book);

 private:
  bool knows_all_records() const;
  std::set<std::string> unused_records() const;
  asio::awaitable<Result<void>> remove_unused_records();

  Herd& herd_;
  Store& store_;
  ProjectBook& book_;
  std::set<std::string> unused_before_;  // A record goes only if two rounds find it unused.
};

}  // namespace dockherd::agent
