// What a user asked for where a container's daemon is told something else, as the herd does part of
// the daemon's work. It is kept in a label of the container, and clients are shown that. Pure.
#pragma once

#include <string>
#include <string_view>

#include "base/json_path.hpp"
#include "base/port_labels.hpp"

namespace dockherd::engine_api {

/// Notes a value in a create's body before it is changed.
void remember_asked(json& body, std::string_view key, json value);

/// What the label says; an object, empty where there is none.
json asked_in(const json* labels);

/// Changes a create's body back. Others stay as they are.
void restore_asked(json& body);

/// What an inspection does not tell later: the MAC addresses in a create's body, which look like
/// those that a daemon makes up, and the platform of its query. Call it after all other changes.
void remember_for_successors(json& body, const std::string& platform);
/// Both are for a body that was made of such a container's inspection.
void restore_mac_addresses(json& body);
std::string platform_asked(const json& body);

/// Changes a container's inspection, as its daemon gives it, to what was asked for.
std::string inspection_as_asked(std::string_view inspection);

/// The same for its entry in the daemon's list.
std::string list_entry_as_asked(std::string entry);

/// The member of that name, if it is an object; else null. `outer` may be null.
json* object_in(json* outer, std::string_view key);
const json* object_in(const json* outer, std::string_view key);
/// The same for objects that users name, such as networks: their names are case-sensitive.
json* named_in(json* outer, const std::string& name);
/// The EndpointSettings in a create's body, by network; null where there are none.
json* endpoints_of(json& body);

}  // namespace dockherd::engine_api
