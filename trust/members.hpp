// Checks the members of a JSON object. Like dockerd, finds them in upper or lower case. Unlike
// dockerd, refuses members that are given twice or not listed, so that the daemon reads exactly
// what has been checked. Pure.
#pragma once

#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "base/error.hpp"
#include "base/json_reader.hpp"

namespace dockherd::trust {

/// Checks one member: success when it is permitted, else an error that says why not. Called with
/// the place ("HostConfig.Binds") and the value, which is not null.
using Check = std::function<Result<void>(const std::string& place, const json& value)>;

struct Member {
  std::string_view name;
  Check check;  ///< Empty: harmless, whatever it is.
};

/// Checks every member of `object`; one that is null is as if it were not there. `where` is the
/// place of the object with its dot, or empty.
Result<void> check_members(const json& object, const std::string& where,
                           const std::vector<Member>& known);

/// 403, with the field.
Error refused(const std::string& place, const std::string& why);

}  // namespace dockherd::trust
