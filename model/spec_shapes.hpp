// Reads the bodies of Swarm mode's API as dockerd does: names in any case, and unknown members left
// out. What is stored and shown has Docker's own spelling. Pure.
#pragma once

#include "base/json_reader.hpp"

namespace dockherd::model {

/// An error names the member whose type is wrong.
Result<json> shaped_service_spec(const json& body);
/// The paths of the members that this leaves out, although they ask for something.
std::vector<std::string> ignored_members(const json& body);
/// For a secret or a config.
Result<json> shaped_file_spec(const json& body);
Result<json> shaped_node_spec(const json& body);

/// For the label "dockherd.service.KIND". It must have Docker's spelling, and no other members.
Result<void> check_extension_shape(std::string_view kind, const json& value);

/// Whether it is null, 0, or an empty text, list or object. Swarm's API leaves such members out.
inline bool is_left_out(const json& value) {
  return value.is_string() ? value.get_ref<const std::string&>().empty()
                           : value.empty() || value == 0;
}

/// Without the members that are empty, zero or false: clients differ in which of these they send.
json without_defaults(const json& value);

}  // namespace dockherd::model
