// How the parts of a project refer to each other. All take a model with its defaults. Pure.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "base/json_reader.hpp"

namespace dockherd::compose {

/// Takes out the services that have profiles but no active one, and returns their names. "*" is
/// all profiles.
std::set<std::string> disable_by_profiles(json& model, const std::set<std::string>& profiles);

/// Refuses what Compose refuses: a service without an image, a reference that leads nowhere or into
/// a circle, two keys that contradict each other.
Result<void> check_project(const json& model, const std::set<std::string>& disabled);

/// Takes out the networks, volumes, secrets and configs that no service has.
void drop_unused(json& model);

/// Each after those that it depends on. Services in a circle are left out.
std::vector<std::string> services_in_order(const json& model);

/// The secret that the service's label dockherd.http.auth names; empty: none. It need not be one of
/// the project's.
std::string auth_secret_of(const json& service);

/// These services, and all that they depend on. All services if `keys` is empty.
std::set<std::string> with_dependencies(const json& model, const std::set<std::string>& keys);

}  // namespace dockherd::compose
