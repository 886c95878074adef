// The tags that keep the images of releases. Pure.
#pragma once

namespace dockherd {

inline constexpr const char* pinned_image_prefix = "dockherd-release:";

}  // namespace dockherd
