// Structs as JSON, for what is stored and for what programs tell each other. Pure.
#pragma once

#include <string>
#include <string_view>

#include "base/json_path.hpp"

namespace dockherd::agent {

/// The names of these members are a stored format. One that is missing has its default, and one
/// that is unknown is ignored, so that other releases can add members.
#define DOCKHERD_RECORD NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE_WITH_DEFAULT

inline Error malformed_record(std::string_view what, const std::string& why) {
  return {errc::internal, std::string(what) + " is malformed: " + why};
}

/// Fails when the JSON is no object, or a member has the wrong type. The error calls it `what`.
template <typename Record>
Result<Record> record_from(const json& value, std::string_view what) {
  if (!value.is_object())
    return malformed_record(what, "expected an object, got " + describe_type(value));
  try {
    return value.get<Record>();
  } catch (const json::exception& error) {
    return malformed_record(what, error.what());
  }
}

}  // namespace dockherd::agent
