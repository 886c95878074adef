// HAProxy's configuration for HTTP routes. It names no route: those are in web_tables. Pure.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "agent/ingress/web_tables.hpp"

namespace dockherd::agent {

inline constexpr const char* certificate_list = "certificates.list";

/// What only a new process can change.
struct WebFrontends {
  bool has_certificates = false;
  std::optional<std::vector<std::string>> trusted_proxies;
  bool has_access_log = false;
  /// The ids of the maintenance pages. They are files, as HAProxy escapes line ends in a map's
  /// values.
  std::set<std::string> pages = {};
};

/// The files are numbered, so that later pages replace earlier ones.
std::string page_file(const std::set<std::string>& pages, const std::string& id);

/// All but the backends.
std::string web_frontends(const HaproxySettings& settings, const WebFrontends& frontends);

/// The backends for the routes with the numbers up to `count`.
std::string web_backends(const WebTables& tables, std::size_t count);

}  // namespace dockherd::agent
