#include "docker_client/api_version.hpp"

#include <algorithm>
#include "base/split.hpp"

namespace dockherd::docker_client {

std::optional<ApiVersion> ApiVersion::parse(std::string_view text) {
  const auto [major_part, minor_part] = halves_of(text, '.');
  ApiVersion version;
  version.major_number = number_of<int>(major_part).value_or(-1);
  version.minor_number = number_of<int>(minor_part).value_or(-1);
  if (version.major_number < 0 || version.minor_number < 0) return std::nullopt;
  return version;
}

std::string ApiVersion::text() const {
  return std::to_string(major_number) + "." + std::to_string(minor_number);
}

ApiVersion ApiRange::nearest(ApiVersion wanted) const {
  return std::clamp(wanted, std::min(oldest, newest), newest);
}

namespace {

struct VersionedTarget {
  std::optional<ApiVersion> version;
  std::string_view rest;
};

VersionedTarget parts_of(std::string_view target) {
  if (!target.starts_with("/v")) return {std::nullopt, target};
  const std::size_t end = std::min(target.find_first_of("/?", 2), target.size());
  const auto version = ApiVersion::parse(target.substr(2, end - 2));
  return {version, version ? target.substr(end) : target};
}

}  // namespace

std::string target_within(const ApiRange& range, std::string_view target) {
  const VersionedTarget parts = parts_of(target);
  if (!parts.version) return std::string(target);
  return "/v" + range.nearest(*parts.version).text() + std::string(parts.rest);
}

std::string versioned_target(const ApiRange& range, std::string_view target) {
  const VersionedTarget parts = parts_of(target);
  const std::string_view path = parts.rest.substr(0, parts.rest.find('?'));
  if (path == "/_ping" || path == "/grpc" || path == "/session") return std::string(target);
  if (parts.version) return target_within(range, target);
  return "/v" + range.nearest(newest_known_api_version()).text() + std::string(target);
}

std::string older_version(const std::string& left, const std::string& right) {
  const auto first = ApiVersion::parse(left);
  const auto second = ApiVersion::parse(right);
  if (!first || !second) return first ? left : right;
  return *first < *second ? left : right;
}

ApiVersion newest_known_api_version() {
  return {1, 51};
}

ApiVersion newest_served_api_version() {
  return {1, 55};
}

ApiVersion oldest_api_version() {
  return {1, 24};
}

ApiVersion choose_api_version(ApiVersion daemon, std::optional<ApiVersion> daemon_minimum) {
  const ApiVersion common = std::min(daemon, newest_known_api_version());
  return daemon_minimum ? std::max(common, *daemon_minimum) : common;
}

std::string engine_version_of(std::string_view server_header) {
  constexpr std::string_view product = "Docker/";
  if (!server_header.starts_with(product)) return {};
  server_header.remove_prefix(product.size());
  return std::string(server_header.substr(0, server_header.find(' ')));
}

}  // namespace dockherd::docker_client
