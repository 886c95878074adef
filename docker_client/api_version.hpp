// Which version of the Engine API to speak. Pure.
#pragma once

#include <compare>
#include <optional>
#include <string>
#include <string_view>

namespace dockherd::docker_client {

struct ApiVersion {
  int major_number = 0;
  int minor_number = 0;

  /// "1.41"; nothing for anything else.
  static std::optional<ApiVersion> parse(std::string_view text);
  std::string text() const;
  auto operator<=>(const ApiVersion&) const = default;
};

/// The API versions that both a daemon and this program speak.
struct ApiRange {
  ApiVersion oldest;
  ApiVersion newest;

  /// `wanted`, or the version in the range that is nearest to it.
  ApiVersion nearest(ApiVersion wanted) const;
};

/// Changes the version in "/v1.24/info?x=1" to the nearest in the range. "/info" stays as it is.
std::string target_within(const ApiRange& range, std::string_view target);
/// The same, but "/info" gets the newest known version. Paths that never have a version ("/_ping",
/// "/grpc", "/session") stay as they are.
std::string versioned_target(const ApiRange& range, std::string_view target);

/// The older one of two versions as text; where one is no version, the other.
std::string older_version(const std::string& left, const std::string& right);

/// The newest version in which this program writes calls of its own, and passes on those without a
/// version. The next one drops members that it reads.
ApiVersion newest_known_api_version();

/// The newest version that clients may ask for.
ApiVersion newest_served_api_version();

/// What a daemon without an Api-Version header speaks (before Docker 1.13).
ApiVersion oldest_api_version();

/// The daemon's own version or the newest we know, whichever is older, but never below the
/// daemon's minimum: Docker 29 refuses everything below 1.44.
ApiVersion choose_api_version(ApiVersion daemon, std::optional<ApiVersion> daemon_minimum);

/// "Docker/20.10.24 (linux)", a Server header -> "20.10.24"; empty when it is something else.
std::string engine_version_of(std::string_view server_header);

}  // namespace dockherd::docker_client
