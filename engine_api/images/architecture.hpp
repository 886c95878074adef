// Architectures as hosts, images and platforms name them. Pure.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "base/json_reader.hpp"
#include "engine_api/herd/herd_port.hpp"

namespace dockherd::engine_api {

/// A host's architecture, which is the kernel's word ("x86_64"), as images name it ("amd64").
std::string image_architecture(std::string_view of_host);
/// "arm64" of "linux/arm64/v8" or "aarch64"; empty when it names none.
std::string architecture_in_platform(std::string_view platform);
/// "linux/arm64/v8" of an image's inspection.
std::string platform_of(const json& image);

bool has_several_architectures(const std::vector<HerdNode>& hosts);

/// Whether the host runs the image without emulation, or one of the two does not say. `image`: an
/// inspection, with the manifests where the daemon gives them.
bool runs_natively(const json& image, const HerdNode& host);

}  // namespace dockherd::engine_api
