// Finds the problems of herd-wide networks, published ports and firewalls. Pure.
#pragma once

#include "agent/problems/host_health.hpp"
#include "agent/problems/survey.hpp"

namespace dockherd::agent {

void check_networks(const HealthByHost& reports, Survey& survey);
void check_firewalls(const HealthByHost& reports, Survey& survey);
/// Databases whose port is published on a public address.
void check_exposure(const HealthByHost& reports, Survey& survey);

}  // namespace dockherd::agent
