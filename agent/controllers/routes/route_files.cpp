#include "agent/controllers/routes/route_files.hpp"

#include "base/host_names.hpp"
#include "base/json_reader.hpp"
#include "base/route_labels.hpp"
#include "base/split.hpp"
#include "base/text_encoding.hpp"

namespace dockherd::agent {

namespace {

constexpr std::size_t max_logins = 1'000, max_maintenance_routes = 100;
/// It must fit into one of HAProxy's buffers.
constexpr std::size_t max_page_bytes = 32u << 10;

bool looks_hashed(std::string_view password) {
  constexpr std::string_view prefixes[] = {"$apr1$", "$2a$", "$2b$", "$2y$", "$5$", "$6$", "{SHA}"};
  return std::ranges::any_of(prefixes,
                             [password](auto each) { return password.starts_with(each); });
}

}  // namespace

Result<std::vector<std::string>> read_logins(const std::string& text) {
  const std::string lines = as_utf8(text);
  std::vector<std::string> logins;
  for (const std::string_view line : split_at(lines, "\r\n")) {
    const std::string_view login = trimmed(line);
    if (login.empty() || login.starts_with('#')) continue;
    const auto [user, password] = halves_of(login, ':');
    if (user.empty() || password.empty())
      return Error(errc::bad_request, "must have USER:PASSWORD on each line");
    if (looks_hashed(password))
      return Error(errc::bad_request,
                   "must have the passwords themselves, not the hashes of htpasswd");
    logins.emplace_back(login);
  }
  if (logins.empty() || logins.size() > max_logins)
    return Error(errc::bad_request, "must have 1 to 1,000 lines with USER:PASSWORD");
  return logins;
}

Result<std::vector<std::string>> read_maintenance_routes(const std::string& label,
                                                         std::string_view page) {
  if (page.size() > max_page_bytes || page.find('\0') != page.npos)
    return bad_field("Data", "a maintenance page must be UTF-8 text of up to 32 KiB");
  const auto words = split_at(label, ",");
  const auto is_route = [](std::string_view word) { return model::web_name(word).has_value(); };
  if (words.empty() || words.size() > max_maintenance_routes ||
      !std::ranges::all_of(words, is_route))
    return model::wrong_label(maintenance_label,
                              "up to 100 routes, as in shop.example.org,example.org/shop", label);
  return model::read_web_names(label);
}

bool may_show_page(const RouteViews& routes, const std::string& owner, const std::string& route) {
  if (owner.empty()) return true;
  const std::string host = model::host_of_route(route);
  if (host.empty()) return false;
  for (const std::string& name : {host, wildcard_of(host)}) {
    const auto first = routes.lower_bound(name + "/");
    if (!name.empty() && first != routes.end() && model::host_of_route(first->first) == name)
      return first->second.owner == owner;
  }
  return true;
}

}  // namespace dockherd::agent
