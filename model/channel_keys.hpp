// The keys of the records of notification channels.
#pragma once

#include <string>

namespace dockherd::model {

inline const std::string channels_prefix = "channel/";

}  // namespace dockherd::model
