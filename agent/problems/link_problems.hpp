// Finds pairs of hosts that are both up, but do not reach each other. Pure.
#pragma once

#include "agent/problems/host_problems.hpp"

namespace dockherd::agent {

/// The subject of a problem between two hosts, whichever of them has found it.
std::string pair_of_hosts(const std::string& one, const std::string& other);

/// The id of that problem; empty if the survey has none.
std::string broken_link_between(const std::string& one, const std::string& other,
                                const Survey& survey);

/// Also fills the survey's `hidden_hosts`.
void check_links(const HealthByHost& reports, const AbsentHosts& absent, Survey& survey);

}  // namespace dockherd::agent
