// The limits that an operator's containers get if they name none.
#pragma once

#include "base/json_reader.hpp"
#include "trust/users.hpp"

namespace dockherd::model {

/// The part of a HostConfig for containers without the limits that the quota needs, so that `count`
/// of them fit.
json default_limits(const trust::Quota& quota, std::int64_t count);

}  // namespace dockherd::model
