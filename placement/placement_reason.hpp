// Why a container is on its host, for people who ask later. Pure.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "placement/create_rules.hpp"

namespace dockherd::placement {

/// A container's label with the reason. It is absent when any host could have had the container.
inline constexpr const char* reason_label = "dockherd.placed";

/// Why places_of_neighbours() prefers some hosts: "near the rest of the project shop".
std::string preference_of(const CreateRules& rules);

/// "PREFERENCE; not host1, host3: constraint node==host2 not met". `refusals` are "HOST: why";
/// those of `host` itself are left out. The text stays short in a large herd.
std::string placement_reason(std::string_view host, std::string preference,
                             const std::vector<std::string>& refusals);

/// Sets the label in a create's body. An empty reason removes one that a client has sent back.
void put_reason(json& body, const std::string& reason);

}  // namespace dockherd::placement
