// What `doctor` prints: the herd's problems, and how this machine differs from the herd. Pure.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "base/error.hpp"
#include "base/json_reader.hpp"
#include "cli/health/host_metrics.hpp"
#include "model/problem.hpp"

namespace dockherd::cli {

enum class Verdict {
  ok,
  remark,  ///< Good to know; nothing has to be done.
  warning,
  problem,
};
std::string_view to_string(Verdict verdict);

struct Finding {
  std::string check;  ///< "clocks"
  Verdict verdict = Verdict::ok;
  std::string text;    ///< What was found.
  std::string advice;  ///< What to do, a sentence; empty when all is well.
  std::vector<std::string> commands =
      {};  ///< The commands to run, one after the other, on the host at fault.
};

using Findings = std::vector<Finding>;

/// What one host's agent says in GET /metrics.
struct HostView {
  double clock_ahead_seconds = 0;    ///< Ahead of this machine's clock.
  std::optional<std::string> key;    ///< Id of the herd's key it serves with; "": none. Agents of
                                     ///< 0.1 do not tell.
  std::optional<std::string> users;  ///< The same of all its users.
  std::string users_file;            ///< The same of its file alone; "": it does not tell.
};

/// The commands that give a host the herd's key, which lies in the working directory.
std::vector<std::string> put_key_in_place();

HostView read_host_view(const MetricsAnswer& metrics);

using HostViews = std::map<std::string, Result<HostView>>;

/// What concerns only this machine, this program or its user. `nodes` are the rows of list-nodes.
Findings check_this_client(const json& nodes, const HostViews& views);

/// Long runs of lost hosts, of their consequences or of hints are cut short.
Findings findings_of(const model::ProblemList& list);

}  // namespace dockherd::cli
