#include "engine_api/images/architecture.hpp"

#include <algorithm>

#include "base/json_path.hpp"

namespace dockherd::engine_api {

std::string image_architecture(std::string_view of_host) {
  if (of_host == "x86_64") return "amd64";
  if (of_host == "aarch64") return "arm64";
  if (of_host == "i386" || of_host == "i686") return "386";
  if (of_host == "loongarch64") return "loong64";
  return of_host.starts_with("armv") ? "arm" : std::string(of_host);
}

std::string architecture_in_platform(std::string_view platform) {
  if (platform == "linux") return "";
  platform.remove_prefix(platform.find('/') + 1);
  return image_architecture(platform.substr(0, platform.find('/')));
}

std::string platform_of(const json& image) {
  const std::string variant = find_text(image, "Variant");
  return "linux/" + find_text(image, "Architecture") + (variant.empty() ? "" : "/" + variant);
}

bool has_several_architectures(const std::vector<HerdNode>& hosts) {
  const auto known = std::ranges::find_if(
      hosts, [](const HerdNode& each) { return !each.facts.architecture.empty(); });
  return std::any_of(known, hosts.end(), [&known](const HerdNode& each) {
    return !each.facts.architecture.empty() && each.facts.architecture != known->facts.architecture;
  });
}

bool runs_natively(const json& image, const HerdNode& host) {
  const std::string own = image_architecture(host.facts.architecture);
  const auto fits = [&own](const std::string& other) {
    return other == own || (own == "amd64" && other == "386");
  };
  const std::string first = find_text(image, "Architecture");
  const json& manifests = member_at(image, {"Manifests"});
  return own.empty() || first.empty() || fits(first) ||
         std::ranges::any_of(manifests, [&fits](const json& each) {
           return member_at(each, {"Available"}) == true &&
                  fits(text_at(each, {"ImageData", "Platform", "architecture"}));
         });
}

}  // namespace dockherd::engine_api
