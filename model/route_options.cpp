#include "model/route_options.hpp"

#include <algorithm>

#include "base/address.hpp"
#include "base/host_names.hpp"
#include "base/json_reader.hpp"
#include "base/route_labels.hpp"
#include "base/split.hpp"
#include "base/subnet.hpp"
#include "base/text.hpp"
#include "base/words.hpp"
#include "model/served_container.hpp"

namespace dockherd::model {

namespace {

constexpr std::string_view option_prefix = "dockherd.http.";
constexpr std::size_t most_allowed_subnets = 1'000;

/// These return what was expected; nothing when the value is taken.
std::string take_word(const std::string& value, const std::vector<std::string>& words,
                      std::string& into) {
  into = value;
  return std::ranges::contains(words, value) ? "" : "one of " + join(words);
}

std::string take_switch(const std::string& value, bool& into) {
  into = value == "true";
  return into || value == "false" ? "" : "true or false";
}

std::string take_subnets(const std::string& value, std::vector<std::string>& into) {
  for (const std::string_view word : split_at(value, ", \t\r\n")) {
    const auto subnet = canonical_subnet(word);
    if (!subnet || into.size() == most_allowed_subnets) {
      into.clear();
      break;
    }
    into.push_back(*subnet);
  }
  return into.empty() ? "up to 1,000 addresses or subnets, such as 203.0.113.7,10.0.0.0/8" : "";
}

/// "9000,console.example.org=9001". A number alone is not an option, but the container's web_port.
std::string take_ports(std::string_view value, std::map<std::string, std::uint16_t>& into) {
  if (value.find('=') == value.npos) return "";
  for (const std::string_view entry : split_at(value, ",")) {
    const std::size_t equals = entry.rfind('=');
    const auto port = parse_port(trimmed(entry.substr(equals + 1)));
    const auto route = web_name(entry.substr(0, equals));
    const bool is_first = entry.data() == value.data();
    if (!port || !route || (equals == entry.npos && !is_first))
      return "a default port, followed by ROUTE=PORT entries, such as "
             "9000,console.example.org=9001";
    if (equals != entry.npos && !into.emplace(*route, *port).second)
      return "a list with each route once";
  }
  return "";
}

std::string take_option(std::string_view name, std::string_view text, RouteOptions& options) {
  const std::string value = lower_case(text);
  if (name == "port") return take_ports(text, options.ports);
  if (name == "auth") {
    options.auth = text;
    return is_plain_name(text) ? "" : "the name of a secret";
  }
  if (name == "redirect-to") {
    options.redirect_to = value;
    return is_host_pattern(value) && !is_wildcard(value) ? "" : "a host name, such as example.org";
  }
  if (name == "strip-prefix") return take_switch(value, options.strips_prefix);
  if (name == "sticky") return take_switch(value, options.is_sticky);
  if (name == "retry") return take_switch(value, options.retries);
  if (name == "allow") return take_subnets(value, options.allowed);
  if (name == "redirect") return take_word(value, {"true", "false"}, options.redirect);
  if (name == "certificate") return take_word(value, {"http", "dns", "none"}, options.certificate);
  if (name != "protocol") return "";
  std::string protocol;
  options.is_http2 = value != "http";
  return take_word(value, {"http", "h2c", "grpc"}, protocol);
}

}  // namespace

Error wrong_label(std::string_view label, const std::string& expected, const std::string& got) {
  return bad_field("labels", "the label " + std::string(label) + " must be " + expected + ", got " +
                                 quote_json(shortened(got, 80)));
}

Result<RouteOptions> read_route_options(const ContainerLabels& labels) {
  const std::vector<std::string_view> known{"port",  "protocol",   "strip-prefix", "sticky",
                                            "retry", "redirect",   "certificate",  "allow",
                                            "auth",  "redirect-to"};
  RouteOptions options;
  for (const auto& [label, value] : labels) {
    if (!label.starts_with(option_prefix) || trimmed(value).empty()) continue;
    const std::string_view name = std::string_view(label).substr(option_prefix.size());
    if (label == maintenance_label)
      return bad_field("labels",
                       "the label " + label + " is for configs: use dockherd maintenance");
    if (const auto meant =
            std::ranges::contains(known, name) ? std::nullopt : nearest_word(name, known))
      return bad_field("labels", "there is no label " + shortened(label, 80) + "; did you mean " +
                                     std::string(option_prefix).append(*meant) + "?");
    if (const std::string expected = take_option(name, trimmed(value), options); !expected.empty())
      return wrong_label(label, expected, value);
  }
  return options;
}

ContainerLabels labels_for(const RouteOptions& options) {
  ContainerLabels labels;
  const auto add = [&labels](std::string_view name, const std::string& value) {
    if (!value.empty()) labels[std::string(option_prefix).append(name)] = value;
  };
  add("protocol", options.is_http2 ? "h2c" : "");
  add("strip-prefix", options.strips_prefix ? "true" : "");
  add("sticky", options.is_sticky ? "true" : "");
  add("retry", options.retries ? "" : "false");
  add("redirect", options.redirect);
  add("certificate", options.certificate);
  add("allow", join(options.allowed, ","));
  add("auth", options.auth);
  add("redirect-to", options.redirect_to);
  std::vector<std::string> ports;
  ports.reserve(options.ports.size());
  for (const auto& [route, port] : options.ports)
    ports.push_back(route + "=" + std::to_string(port));
  add("port", join(ports, ","));
  return labels;
}

std::string unused_option_warning(const ContainerLabels& labels) {
  if (const auto auth = labels.find(auth_label);
      auth != labels.end() && trimmed(auth->second).empty())
    return "the label dockherd.http.auth is empty, so its routes need no password";
  const auto names = labels.find(std::string(web_label));
  if (names != labels.end() && !trimmed(names->second).empty()) return "";
  for (const auto& [label, value] : labels) {
    if (label.starts_with(option_prefix) && !trimmed(value).empty())
      return "the label " + shortened(label, 80) +
             " has no effect without a name in the label dockherd.http";
  }
  return "";
}

}  // namespace dockherd::model
