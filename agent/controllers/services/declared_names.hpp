// The names that a service has in its networks, even while it has no tasks. Pure.
#pragma once

#include "agent/controllers/services/service.hpp"
#include "agent/network/name_lookup.hpp"

namespace dockherd::agent {

/// Empty for a service that belongs to no project.
DeclaredNames declared_names_of(const Service& service);

}  // namespace dockherd::agent
