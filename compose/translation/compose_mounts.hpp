// The volumes, local files, secrets and configs of a Compose service. Pure.
#pragma once

#include "compose/translation/local_mounts.hpp"
#include "compose/translation/service_draft.hpp"

namespace dockherd::compose {

/// On a container: the fingerprint of the local files in its volumes, so that a change rolls it.
inline constexpr const char* files_fingerprint_label = "dockherd.project.files";

/// What the herd calls the model's volume. One that a cluster of the same name has left is used on.
std::string volume_name(const ProjectNames& names, const ProjectFacts& facts,
                        const std::string& key, const json& volume);

/// `bundles` gets the configs that its local files travel in, by name.
Result<void> draft_mounts(ServiceDraft& draft, const LocalMounts& local,
                          std::map<std::string, std::string>& bundles);

}  // namespace dockherd::compose
