// Errors that tell the caller why nothing is created.
#pragma once

#include <optional>
#include <string>

#include "agent/state/herd.hpp"
#include "base/error.hpp"
#include "trust/principal.hpp"

namespace dockherd::agent {

/// The error when a container has this name, as far as this host knows. Nothing when the name is
/// free, or empty.
std::optional<Error> name_conflict(const Herd& herd, const std::string& name);

/// The error when no host is schedulable, with the state of each.
Error nowhere_to_go(const Herd& herd);

/// The error as the caller may see it: only admins are told which container has the name.
Error shown_to(const trust::Principal& caller, Error error);

}  // namespace dockherd::agent
