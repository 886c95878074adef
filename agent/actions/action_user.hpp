// The user for whom one agent sends a verb to another: the verb's members "user" and "role".
// Absent: the agent asks for itself, or its version knows no users. Pure.
#pragma once

#include <optional>

#include "base/error.hpp"
#include "base/json_reader.hpp"
#include "trust/principal.hpp"

namespace dockherd::agent {

/// Removes both members from a verb and returns them. Fails when they make no sense.
Result<std::optional<trust::Principal>> take_user(json& verb);

/// Adds both members to a verb, if there is a user.
void put_user(json& verb, const std::optional<trust::Principal>& user);

}  // namespace dockherd::agent
