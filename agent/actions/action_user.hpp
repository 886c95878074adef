// The user for whom one agent sends an action to another: the action's members "user" and "role".
// Absent: the agent asks for itself, or its version knows no users. Pure.
#pragma once

#include <optional>

#include "base/error.hpp"
#include "base/json_reader.hpp"
#include "trust/principal.hpp"

namespace dockherd::agent {

/// Removes both members from an action and returns them. Fails when they make no sense.
Result<std::optional<trust::Principal>> take_user(json& action);

/// Adds both members to an action, if there is a user.
void put_user(json& action, const std::optional<trust::Principal>& user);

}  // namespace dockherd::agent
