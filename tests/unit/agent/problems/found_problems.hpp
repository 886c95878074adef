// What the tests of the rules compare.
#pragma once

#include "agent/problems/survey.hpp"

namespace dockherd::agent {

/// "error host-lost h2: h2: lost (silence)", with " <- ID" for a consequence.
inline std::vector<std::string> lines_of(const Survey& survey) {
  std::vector<std::string> lines;
  for (const auto& [id, problem] : survey.problems())
    lines.push_back(json(problem.severity).get<std::string>() + " " + id + ": " + problem.cause +
                    (problem.caused_by.empty() ? "" : " <- " + problem.caused_by));
  return lines;
}

}  // namespace dockherd::agent
