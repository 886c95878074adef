// What an operator may put into the body of POST /containers/create. Pure: takes a body and what
// its sender is allowed, and returns a refusal or what only the host can check.
//
// What is not listed here as harmless is refused: a later Docker may add members that give away the
// host, and those are then refused until somebody has looked at them.
#pragma once

#include <map>
#include <set>
#include <string>

#include "base/error.hpp"
#include "base/json_reader.hpp"
#include "trust/users.hpp"

namespace dockherd::trust {

/// What a body refers to and may belong to other users: the host's daemon knows the owners.
struct References {
  std::set<std::string> containers;  ///< Whose namespaces, volumes or ports it shares.
  std::set<std::string> volumes;     ///< By name. Those that do not exist yet are created.
  std::set<std::string> networks;    ///< Besides bridge and none.

  bool operator==(const References&) const = default;
};

/// Fails (403) with the field and what would permit it.
Result<References> check_create(const json& body, const Allowance& allow);

/// Replaces the names of containers that a body refers to by their full ids, so that it refers to
/// the same containers that were checked, also when the new container starts again later.
void name_by_id(json& body, const std::map<std::string, std::string>& full_ids);

}  // namespace dockherd::trust
