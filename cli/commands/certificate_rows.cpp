#include "cli/commands/certificate_rows.hpp"

#include "cli/output/json_access.hpp"
#include "cli/output/time_text.hpp"

namespace dockherd::cli {

namespace {

std::int64_t seconds_member(const json& certificate, std::string_view key) {
  return static_cast<std::int64_t>(number_member(certificate, key));
}

std::string minute_text(std::int64_t seconds) {
  return local_time_text(seconds * 1'000'000'000).substr(0, 16).replace(10, 1, " ");
}

}  // namespace

std::map<std::string, json> certificates_in(const json& routes) {
  std::map<std::string, json> all;
  const auto add = [&all](const json& holder) {
    const json& certificate = member(holder, "certificate");
    if (certificate.is_object()) all.emplace(text_member(certificate, "name"), certificate);
  };
  add(member(routes, "api"));
  for (const json& route : list_member(routes, "routes")) add(route);
  return all;
}

std::string certificate_text(const json& certificate) {
  std::string state = text_member(certificate, "state");
  if (state != "valid") return state;
  return "until " + minute_text(seconds_member(certificate, "expires")).substr(0, 10) +
         (text_member(certificate, "error").empty() ? "" : ", not renewed");
}

}  // namespace dockherd::cli
