// Something that is wrong with the herd, as the action list-problems reports it. Pure.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "base/json_structs.hpp"

namespace dockherd::model {

enum class Severity {
  hint,  ///< Good to know. Nobody is notified.
  warning,
  error,
};
NLOHMANN_JSON_SERIALIZE_ENUM(Severity, {{Severity::warning, "warning"},
                                        {Severity::hint, "hint"},
                                        {Severity::error, "error"}})

struct Problem {
  std::string kind;     ///< "host-lost"
  std::string subject;  ///< "host2"
  Severity severity = Severity::warning;
  std::string cause, remedy;
  std::vector<std::string> commands;  ///< They complete the remedy.
  std::string area;                   ///< The check under which `doctor` lists it: "hosts".
  std::string host, project, owner;   ///< Each is empty if it does not apply.
  /// The id of the problem that has caused this one, and whose notification includes it.
  std::string caused_by;
  std::int64_t started = 0, resolved = 0;  ///< Seconds since 1970; 0: not yet.

  std::string id() const { return kind + " " + subject; }
  /// The remedy and its commands on one line.
  std::string full_remedy() const {
    std::string text = remedy;
    for (std::size_t i = 0; i < commands.size(); ++i) text += (i == 0 ? " " : " && ") + commands[i];
    return text;
  }
};
DOCKHERD_JSON_STRUCT(Problem, kind, subject, severity, cause, remedy, commands, area, host, project,
                     owner, caused_by, started, resolved)

struct PassedCheck {
  std::string area, text;
};
DOCKHERD_JSON_STRUCT(PassedCheck, area, text)

struct ProblemList {
  std::vector<Problem> problems;    ///< The most severe first.
  std::vector<PassedCheck> passed;  ///< Only after a check.
};
DOCKHERD_JSON_STRUCT(ProblemList, problems, passed)

}  // namespace dockherd::model
