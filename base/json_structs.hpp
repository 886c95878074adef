// Structs as JSON, for what is stored and for what programs tell each other. Pure.
#pragma once

#include <string>
#include <string_view>

#include "base/json_path.hpp"

namespace dockherd {

/// The names of these members are a stored format. One that is missing has its default, and one
/// that is unknown is ignored, so that other releases can add members.
#define DOCKHERD_JSON_STRUCT NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE_WITH_DEFAULT

/// For a member whose stored name is not its name in the code. A missing one keeps its default.
template <typename Member>
void read_member(const json& object, const char* stored_name, Member& member) {
  if (const auto found = object.find(stored_name); found != object.end()) found->get_to(member);
}

inline Error malformed_struct(std::string_view what, const std::string& why) {
  return {errc::internal, std::string(what) + " is malformed: " + why};
}

/// Fails when the JSON is no object, or a member has the wrong type. The error calls it `what`.
template <typename Body>
Result<Body> struct_from(const json& value, std::string_view what) {
  if (!value.is_object())
    return malformed_struct(what, "expected an object, got " + describe_type(value));
  try {
    return value.get<Body>();
  } catch (const json::exception& error) {
    return malformed_struct(what, error.what());
  }
}

}  // namespace dockherd
