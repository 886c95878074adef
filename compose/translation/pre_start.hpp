// Turns the `pre_start` steps of a service into services that run to completion before it. Pure.
#pragma once

#include "base/json_reader.hpp"

namespace dockherd::compose {

/// Members of a step's service: the key of the service that it precedes, and of the one whose image
/// it has.
inline constexpr const char *precedes_mark = "x-precedes", *image_source_mark = "x-image-of";
/// On a step's containers: it changes when the service's containers do, so the step runs again.
inline constexpr const char* precedes_label = "dockherd.project.precedes";

/// The steps of "web" are called "web-pre-start", "web-pre-start2" and so on.
inline constexpr const char* step_suffix = "-pre-start";
Result<void> expand_pre_start(json& model);

}  // namespace dockherd::compose
