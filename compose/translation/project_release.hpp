// The request that deploys a translated project. Pure.
#pragma once

#include "compose/translation/project_specs.hpp"
#include "model/release.hpp"

namespace dockherd::compose {

/// Networks and bundles of local files are only named in it. The client creates them beforehand.
model::ReleaseRequest release_of(const ProjectSpecs& specs, const ProjectNames& names,
                                 const ProjectFacts& facts);

}  // namespace dockherd::compose
