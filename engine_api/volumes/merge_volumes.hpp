// Merges what the hosts answer about their volumes into one daemon's answer. Pure.
#pragma once

#include <span>

#include "base/object_text.hpp"

#include "engine_api/herd/host_answer.hpp"
#include "placement/volume_home.hpp"

namespace dockherd::engine_api {

/// GET /volumes: volumes with the same name become one, as the first host gives it, with the label
/// dockherd.nodes and "Nodes". Warnings are those of all, each with its host's name before it.
Merged merge_volumes(std::span<const HostAnswer> answers);

/// Whether the filters of a list or of events ask for the herd's own volumes, by name or by label.
bool asks_for_own_volumes(const std::string& filters);
/// A list of volumes without the herd's own. Other text stays as it is.
std::string without_own_volumes(std::string_view list);

/// GET /volumes/{name}: the answer of the volume's home, else that of the first host, with "Home"
/// and "Nodes". Hosts without the volume are ignored. `home`: what a record says, if any.
Merged merge_volume_inspections(std::span<const HostAnswer> answers,
                                placement::VolumeHome home = {});

/// The name, as a JSON string, of a volume in the list or in an inspection.
std::string volume_name(const ObjectText& volume);

}  // namespace dockherd::engine_api
