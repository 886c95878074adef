// The action list-problems, and the actions about notification channels.
#pragma once

#include "agent/api/herd_surveyor.hpp"
#include "agent/problems/notifier.hpp"

namespace dockherd::agent {

class ProblemService {
 public:
  ProblemService(Herd& herd, Store& store, const ProblemBook& book, HerdSurveyor& surveyor,
                 HostReporter& reporter, Notifier& notifier, const trust::HerdKeys& keys)
      : herd_(herd),
        store_(store),
        book_(book),
        surveyor_(surveyor),
        reporter_(reporter),
        notifier_(notifier),
        keys_(keys) {}

  static bool serves(const WorkloadAction& action);
  asio::awaitable<Result<json>> serve(WorkloadAction action, trust::Principal caller);

 private:
  asio::awaitable<Result<json>> list_problems(json fields, trust::Principal caller);
  asio::awaitable<model::ProblemList> check_now();
  json list_channels() const;
  asio::awaitable<Result<void>> send_test(OpenChannel to);
  asio::awaitable<Result<json>> add_channel(json fields);
  asio::awaitable<Result<json>> act_on_channel(WorkloadAction action);

  Herd& herd_;
  Store& store_;
  const ProblemBook& book_;
  HerdSurveyor& surveyor_;
  HostReporter& reporter_;
  Notifier& notifier_;
  const trust::HerdKeys& keys_;
};

}  // namespace dockherd::agent
