// Structs as JSON, for cards and for what agents tell each other about them. Pure.
#pragma once

#include "base/json_path.hpp"

namespace dockherd::agent {

/// The names of these members are a stored format. One that is missing has its default.
#define DOCKHERD_RECORD NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE_WITH_DEFAULT

/// An empty record when the JSON does not fit.
template <typename Record>
Record record_from(const json& value) {
  try {
    return value.is_object() ? value.get<Record>() : Record();
  } catch (const json::exception&) {
    return Record();
  }
}

}  // namespace dockherd::agent
