#include "herd_api/herd_routes.hpp"

#include "http_api/routes.hpp"

namespace dockherd::herd_api {

namespace {

constexpr HerdRoute table[] = {
    {"GET", "/livez", HerdCall::live},         {"GET", "/readyz", HerdCall::ready},
    {"GET", "/ui", HerdCall::web_root},        {"GET", "/ui/", HerdCall::web},
    {"GET", "/metrics", HerdCall::metrics},    {"GET", "/openapi.json", HerdCall::openapi},
    {"GET", "/herd/events", HerdCall::events}, {"GET", "/herd/exec", HerdCall::console},
    {"GET", "/herd/port", HerdCall::port},
};

bool is_at(const HerdRoute& entry, std::string_view path) {
  return entry.path.ends_with('/') ? path.starts_with(entry.path) : path == entry.path;
}

}  // namespace

std::span<const HerdRoute> herd_routes() {
  return table;
}

HerdCall find_herd_route(std::string_view method, std::string_view target) {
  const std::string_view path = http_api::path_of(target);
  const std::string_view as = method == "HEAD" ? std::string_view("GET") : method;
  HerdCall found = HerdCall::none;
  for (const HerdRoute& entry : table) {
    if (!is_at(entry, path)) continue;
    if (entry.method == as) return entry.call;
    found = HerdCall::wrong_method;
  }
  return found;
}

std::string allowed_methods(std::string_view target) {
  std::string methods;
  for (const HerdRoute& entry : table) {
    if (!is_at(entry, http_api::path_of(target))) continue;
    if (!methods.empty()) methods += ", ";
    methods += entry.method;
    if (entry.method == "GET") methods += ", HEAD";
  }
  return methods;
}

}  // namespace dockherd::herd_api
