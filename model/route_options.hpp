// What the labels "dockherd.http.*" of a container ask of its HTTP routes. Pure.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "base/error.hpp"

namespace dockherd::model {

using ContainerLabels = std::map<std::string, std::string>;

struct RouteOptions {
  bool is_http2 = false;       ///< `protocol`: the container speaks HTTP/2 without TLS.
  bool strips_prefix = false;  ///< `strip-prefix`
  bool is_sticky = false;      ///< `sticky`
  /// `retry`: a GET that a container leaves without an answer goes to another.
  bool retries = true;
  std::string redirect;              ///< "true", "false", or empty: when there is a certificate.
  std::string certificate;           ///< "http", "dns", "none", or empty: the herd chooses.
  std::vector<std::string> allowed;  ///< `allow`: subnets; empty: everybody.
  std::string auth = {};         ///< The secret with users and passwords; empty: none are needed.
  std::string redirect_to = {};  ///< `redirect-to`: where its other host names are redirected.
  std::map<std::string, std::uint16_t> ports = {};  ///< `port`: the routes that have their own.

  bool limits_clients() const { return !allowed.empty() || !auth.empty(); }
  bool operator==(const RouteOptions&) const = default;
};

/// Fails for a value that is not understood, and for a label that seems to be mistyped.
Result<RouteOptions> read_route_options(const ContainerLabels& labels);

/// The labels that give these options.
ContainerLabels labels_for(const RouteOptions& options);

/// "the label LABEL must be EXPECTED, got GOT".
Error wrong_label(std::string_view label, const std::string& expected, const std::string& got);

/// Empty unless an option has no effect.
std::string unused_option_warning(const ContainerLabels& labels);

}  // namespace dockherd::model
