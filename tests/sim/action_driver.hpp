// Sends JSON actions to hosts of the simulated herd and keeps what came of each. Must not decide.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "tests/sim/random_source.hpp"
#include "tests/sim/sim_host.hpp"

namespace dockherd::sim {

/// What became of one action.
struct ActionRecord {
  int number = 0;  ///< From 1; label sim.action of what it creates.
  std::string operation;
  std::string request;
  fakes::Host host = 0;
  int incarnation = 0;  ///< Which start of the agent was asked.
  int asked = 0;        ///< Containers to create; 0 for other actions.
  int repeats = 0;      ///< For a create under a key: the number of the first one, or its own.
  TimePoint issued;
  TimePoint due;  ///< Answers are to be there by then; pushed back while the host is frozen.
  int answers = 0;
  TimePoint answered;
  int status = 0;
  std::string body;
  std::string exception;    ///< What it threw, which no action may.
  bool node_ended = false;  ///< The agent was ended before it answered: no answer is owed.
};

class ActionDriver {
 public:
  using Hosts = std::vector<std::unique_ptr<SimHost>>;

  ActionDriver(fakes::VirtualTime& time, fakes::MemoryNetwork& network, Hosts& hosts)
      : time_(time), network_(network), hosts_(hosts) {}

  /// Sends one now; answered later. Returns its record's number. `allowed` is the action's own
  /// deadline.
  int send(SimHost& host, const std::string& operation, std::string request, Duration allowed,
           int asked = 0);
  /// {"action":"create-container","image":…} with the label sim.action. `instances` 0: without the
  /// field.
  int send_create(SimHost& host, int instances, bool start, bool raw = false);
  /// Any action with any fields, to a random host that is alive. Nothing when none is.
  void send_random(RandomSource& random);

  /// A create under a key of its own, or one that was sent before once more, to any host.
  void send_under_key(RandomSource& random);
  /// Each create under a key once more, to that host. Returns the records' numbers.
  std::vector<int> repeat_all(SimHost& host);

  const std::map<int, std::unique_ptr<ActionRecord>>& records() const { return records_; }
  const ActionRecord& record(int number) const { return *records_.at(number); }
  /// Whether all that owe an answer have answered.
  bool all_answered() const;
  /// The agent of that host ends now.
  void note_end(const SimHost& host);
  /// The agent of that host is stopped for so long.
  void note_freeze(const SimHost& host, Duration duration);
  /// Deadlines leave so much for the way of the answer.
  static constexpr Duration slack = std::chrono::milliseconds(500);

 private:
  SimHost* random_alive(RandomSource& random);
  std::string random_container(RandomSource& random) const;
  std::vector<std::string> host_names() const;
  asio::awaitable<void> execute(agent::Node& node, std::string request, ActionRecord& record);
  void finish(ActionRecord& record);
  int repeat(SimHost& host, const ActionRecord& first);

  fakes::VirtualTime& time_;
  fakes::MemoryNetwork& network_;
  Hosts& hosts_;
  std::map<int, std::unique_ptr<ActionRecord>> records_;
  int next_number_ = 1;
};

}  // namespace dockherd::sim
