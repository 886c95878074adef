// The tags that keep the images of releases. Pure.
#pragma once

namespace dockherd {

inline constexpr const char* pinned_image_prefix = "dockherd-release:";
/// Services refer to a build by this tag and the image's fingerprint, so that a rollback finds it.
inline constexpr const char* build_tag_prefix = "build-";
/// On a pull or a tag by `dockherd up`, so that the herd can clean up after it. For a tag, the
/// value is the build's duration in milliseconds.
inline constexpr const char* release_image_header = "X-Dockherd-Release-Image";

}  // namespace dockherd
