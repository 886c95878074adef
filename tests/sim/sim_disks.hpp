// The files of a simulated herd's volumes, and a dockherd-carrier that works on them. Each of its
// orders may fail before or after it has had its effect.
#pragma once

#include <map>
#include <set>
#include <string>

#include "agent/controllers/standby/volume_tool.hpp"
#include "tests/sim/wired_herd.hpp"

namespace dockherd::sim {

/// A folder is the writes that it has, by their numbers.
using Writes = std::set<int>;

struct SimCopy {
  std::int64_t epoch = 0, moment = 0;
  TimePoint taken{};
  std::string volumes;
  bool is_closed = false;
};

struct SimDisk {
  std::map<std::string, Writes> folders;  ///< By their paths below the folder of volumes.
  std::map<std::string, std::string> marks;
  /// By volume and by name: the mark under which it was written, and the moment.
  std::map<std::string, std::map<std::string, std::pair<std::string, std::string>>> stamps;
  std::map<std::string, SimCopy> copies;  ///< By the path of each one's folder.
};

/// For a herd whose groups have one volume each. Make it before the hosts.
class SimDisks {
 public:
  explicit SimDisks(WiredHerd& world);

  /// Removes the helpers that have ended, as Docker does.
  void remove_ended_helpers();

  std::map<std::string, SimDisk> of;  ///< By hostname.
  double failure = 0;
  std::set<std::string> failing_hosts;  ///< No helper works on these.
  std::function<void(const std::string& host, const Writes& copy)> on_commit, on_close;
  std::function<void(const std::string& order)> before_order;  ///< May be empty.

 private:
  class Port;
  class SimTool;

  struct Started {
    SimHost* host;
    std::string id;
    std::weak_ptr<void> tool;
  };

  WiredHerd& world_;
  std::map<std::string, std::shared_ptr<agent::VolumeToolPort>> ports_;
  std::vector<Started> started_;
};

}  // namespace dockherd::sim
