#include "config/conf_options.hpp"

#include <cmath>

#include "base/host_names.hpp"
#include "base/quantity.hpp"
#include "base/split.hpp"
#include "base/subnet.hpp"
#include "base/text.hpp"
#include "base/words.hpp"

namespace dockherd::config {

namespace {

using std::chrono::milliseconds;

constexpr std::int64_t one_hour = 3'600'000;
constexpr std::int64_t one_day = 24 * one_hour;

struct TimeOption {
  std::string_view key;
  std::int64_t low_ms;
  std::int64_t high_ms;
  milliseconds NodeOptions::* option;
  std::string_view said;  ///< Text before its value in times_text(); empty: it has its own line.
};

// With less than the lowest values no time would be left after the margins for answers.
constexpr TimeOption time_options[] = {
    {"trackingServiceInterval", 100, one_day, &NodeOptions::relist_interval, "full list every"},
    {"taskTimeout", 100, one_hour, &NodeOptions::task_timeout, "request to a peer"},
    {"newContainerTimeout", 1'000, one_hour, &NodeOptions::new_container_timeout, "create"},
    {"pullTimeout", 1'000, one_hour, &NodeOptions::pull_timeout, "pull of an image"},
    {"rescheduleAfter", 0, one_hour, &NodeOptions::reschedule_after, ""},
    {"diskInterval", 100, one_day, &NodeOptions::disk_interval, ""},
    {"historyInterval", 1'000, 60'000, &NodeOptions::history_interval, ""},
    {"drainOnStop", 0, one_day, &NodeOptions::drain_on_stop, ""},
    {"lostTaskAfter", 1'000, one_day, &NodeOptions::lost_task_after, ""},
    {"clusterIdle", 0, 366 * one_day, &NodeOptions::cluster_idle, ""},
    {"clusterExpire", 0, 366 * one_day, &NodeOptions::cluster_expire, ""},
};

void read_overcommit(const JsonReader& conf, std::string_view key, NodeOptions& options) {
  if (const auto percent = conf.integer(key, 0, 1'000))
    options.overcommit = static_cast<double>(*percent) / 100;
}

void read_superseded(const JsonReader& conf, std::string_view key, NodeOptions& options) {
  const auto word = conf.string(key);
  conf.check(word == "stop" || word == "remove", key, R"("stop" or "remove")");
  options.remove_superseded = word == "remove";
}

void read_name_style(const JsonReader& conf, std::string_view key, NodeOptions& options) {
  using enum engine_api::NameStyle;
  const auto style = key == "plainNames" ? plain : prefixed_only;
  if (conf.boolean(key) == true) {
    conf.expect(options.name_style == node_prefixed, key,
                "false, as only one of plainNames and prefixedNames can be true");
    options.name_style = style;
  } else if (options.name_style == style) {
    options.name_style = node_prefixed;
  }
}

void read_network_port(const JsonReader& conf, std::string_view key, NodeOptions& options) {
  conf.read(key, options.network_port, 1'024, 65'534);  // The tunnel has the next port.
}

template <auto Option>
void read_absolute_path(const JsonReader& conf, std::string_view key, NodeOptions& options) {
  const std::string path = conf.string(key).value_or("");
  conf.check(path.starts_with('/'), key, "an absolute path");
  options.*Option = path;
}

void read_expose(const JsonReader& conf, std::string_view key, NodeOptions& options) {
  const auto word = conf.string(key);
  conf.check(word == "public" || word == "private", key, R"("public" or "private")");
  options.has_private_ports = word == "private";
}

void read_ingress_port(const JsonReader& conf, std::string_view key, NodeOptions& options) {
  conf.read(key, options.ingress_port, 0, 65'532);
  conf.check(options.ingress_port == 0 || options.ingress_port >= 1'024, key,
             "0 or a port from 1024 to 65532");
}

void read_unhealthy(const JsonReader& conf, std::string_view key, NodeOptions& options) {
  const auto remedy = placement::remedy_of(conf.string(key).value_or(""));
  conf.check(remedy.has_value(), key, placement::remedy_words);
  options.unhealthy = remedy.value_or(options.unhealthy);
}

void read_offer(const JsonReader& conf, std::string_view, NodeOptions& options) {
  const JsonReader offer = conf.object("offer");
  offer.only({"cpus", "memory", "disk", "owner", "hours"});
  const json* cpus = offer.any("cpus");
  const bool fits = cpus != nullptr && cpus->is_number() && *cpus >= 0.01 && *cpus <= 10'000;
  offer.check(fits, "cpus", "a number from 0.01 to 10000");
  if (fits) options.offer.nano_cpus = std::llround(cpus->get<double>() * 1e9);
  offer.read("owner", options.host_owner);
  const auto when = offer.string("hours");
  const auto hours = when ? placement::Hours::of(*when) : placement::Hours();
  offer.check(hours.has_value(), "hours", R"(days and times as "Mon-Fri 18:00-08:00, Sat-Sun")");
  if (hours) options.hours = *hours;
  for (const auto& [key, bytes] : {std::pair("memory", &options.offer.memory_bytes),
                                   std::pair("disk", &options.offer.disk_bytes)}) {
    const json* given = offer.any(key);
    if (given == nullptr) continue;
    *bytes =
        bytes_of(given->is_string() ? given->get<std::string>() : dump_json(*given)).value_or(0);
    offer.expect(*bytes > 0, key, R"(a size as "8g")");
  }
}

void read_rebalance(const JsonReader& conf, std::string_view, NodeOptions& options) {
  const JsonReader rebalance = conf.object("rebalance");
  rebalance.only({"interval", "moves", "tolerance", "interrupt"});
  options.rebalance_interval = std::chrono::minutes(10);
  rebalance.read("interval", options.rebalance_interval, 1'000, one_day);
  read_rebalancing(rebalance, options.rebalance);
}

void read_task_slots(const JsonReader& conf, std::string_view key, NodeOptions& options) {
  conf.read(key, options.task_slots, 0, 1'000);
}

void read_shared_files(const JsonReader& conf, std::string_view key, NodeOptions& options) {
  conf.read(key, options.shared_files);
  const std::string& text = options.shared_files;
  const bool is_export =
      text.find(":/") != text.npos && text.find("://") == text.npos && text[0] != ':';
  // The value is not shown, because a URL that is given by mistake may have a password.
  if (!is_export && !text.starts_with('/'))
    conf.refuse(key, R"(must be an NFS export as "nas:/herd", or an absolute path)");
}

void read_workspace_domain(const JsonReader& conf, std::string_view key, NodeOptions& options) {
  conf.read(key, options.workspace_domain);
  const std::string& text = options.workspace_domain;
  conf.check(
      !text.empty() && text[0] != '.' && is_alphanumeric(text, ".-") && text == lower_case(text),
      key, R"(a domain in lower case, as "labs.example.org")");
}

void read_webhook(const JsonReader& conf, std::string_view key, NodeOptions& options) {
  conf.read(key, options.webhook);
  // The value is not shown, because such URLs often have a secret.
  if (!options.webhook.starts_with("http://") && !options.webhook.starts_with("https://"))
    conf.refuse(key, "must be a URL with http:// or https://");
}

void read_trusted_proxies(const JsonReader& conf, std::string_view key, NodeOptions& options) {
  const json* given = conf.any(key);
  const std::vector<std::string> texts = given != nullptr && given->is_string()
                                             ? std::vector{given->get<std::string>()}
                                             : conf.strings(key, 1'000);
  auto& subnets = options.trusted_proxies.emplace();
  for (const std::string& text : texts) {
    for (const std::string_view word : split_at(text, ", ")) {
      const auto subnet = canonical_subnet(word);
      conf.check(subnet.has_value(), key, R"(addresses or subnets, as ["10.0.0.0/8"])");
      if (subnet) subnets.push_back(*subnet);
    }
  }
}

void read_public_addresses(const JsonReader& conf, std::string_view key, NodeOptions& options) {
  options.public_addresses.clear();
  for (const std::string& text : conf.strings(key, max_public_addresses)) {
    const auto address = parse_ip(text, IpVersion::any);
    conf.check(address && address != "0.0.0.0" && address != "::", key,
               R"(IP addresses, as ["203.0.113.7", "2001:db8::7"])");
    if (address) options.public_addresses.push_back(*address);
  }
}

void read_access_log(const JsonReader& conf, std::string_view key, NodeOptions& options) {
  conf.read(key, options.has_access_log);
}

void read_strict_deploys(const JsonReader& conf, std::string_view key, NodeOptions& options) {
  conf.read(key, options.has_strict_deploys);
}

void read_acme_email(const JsonReader& conf, std::string_view key, NodeOptions& options) {
  conf.read(key, options.acme.email);
  const auto [user, domain] = halves_of(options.acme.email, '@');
  conf.check(!user.empty() && user.size() <= 64 && is_alphanumeric(user, "._+-=") &&
                 is_host_pattern(lower_case(domain)) && !is_wildcard(domain),
             key, R"(an address as "admin@example.org")");
}

void read_acme_directory(const JsonReader& conf, std::string_view key, NodeOptions& options) {
  conf.read(key, options.acme.directory);
  const std::string& url = options.acme.directory;
  conf.check(url.starts_with("https://") && url.size() > 8 && is_alphanumeric(url, ":/.-_[]~%"),
             key, "a URL with https://");
}

void read_acme_authority(const JsonReader& conf, std::string_view key, NodeOptions& options) {
  options.acme.authority = conf.string(key).value_or("");
  conf.check(options.acme.authority.is_absolute(), key, "an absolute path");
}

void read_acme_dns(const JsonReader& conf, std::string_view key, NodeOptions& options) {
  conf.read(key, options.acme.dns_provider);
  conf.check(is_plain_name(options.acme.dns_provider) && options.acme.dns_provider != "manual", key,
             R"(a provider that "lego dnshelp" lists, such as "cloudflare")");
}

void read_acme_resolver(const JsonReader& conf, std::string_view key, NodeOptions& options) {
  const auto server = parse_host_port(conf.string(key).value_or(""), 53);
  conf.check(server.has_value(), key, R"(a name server, as "192.0.2.53" or "192.0.2.53:5353")");
  if (server) options.acme.dns_resolver = server->text();
}

void read_acme_check(const JsonReader& conf, std::string_view key, NodeOptions& options) {
  conf.read(key, options.acme.checks_dns);
}

void read_lego_image(const JsonReader& conf, std::string_view key, NodeOptions& options) {
  std::string& image = options.acme.lego_image;
  conf.read(key, image);
  conf.check(!image.empty() && image.size() <= 512 && is_alphanumeric(image, "./:@_-"), key,
             R"(the name of an image, such as "goacme/lego")");
}

void read_api_name(const JsonReader& conf, std::string_view key, NodeOptions& options) {
  const auto name = parse_host_port(lower_case(conf.string(key).value_or("")), 8443);
  conf.check(name && is_host_pattern(name->host) && name->port >= 1'024, key,
             R"(a host name, with a port from 1024 unless it is 8443, as "herd.example.org")");
  if (name) options.api_name = *name;
}

struct OtherOption {
  std::string_view key;
  /// Called only when the file has the key.
  void (*read)(const JsonReader& conf, std::string_view key, NodeOptions& options);
};

constexpr OtherOption other_options[] = {
    {"overcommitPercent", read_overcommit},
    {"superseded", read_superseded},
    {"networkPort", read_network_port},
    {"networkSocket", read_absolute_path<&NodeOptions::network_socket>},
    {"proxySocket", read_absolute_path<&NodeOptions::proxy_socket>},
    {"expose", read_expose},
    {"entryPort", read_ingress_port},
    {"httpCertificates", read_absolute_path<&NodeOptions::web_certificates>},
    {"trustedProxies", read_trusted_proxies},
    {"httpAccessLog", read_access_log},
    {"addressHook", read_absolute_path<&NodeOptions::address_hook>},
    {"publicAddresses", read_public_addresses},
    {"acmeEmail", read_acme_email},
    {"acmeDirectory", read_acme_directory},
    {"acmeCa", read_acme_authority},
    {"acmeDns", read_acme_dns},
    {"acmeDnsResolver", read_acme_resolver},
    {"acmeDnsCheck", read_acme_check},
    {"legoImage", read_lego_image},
    {"apiName", read_api_name},
    {"plainNames", read_name_style},
    {"prefixedNames", read_name_style},
    {"offer", read_offer},
    {"rebalance", read_rebalance},
    {"unhealthy", read_unhealthy},
    {"taskSlots", read_task_slots},
    {"sharedFiles", read_shared_files},
    {"workspaceDomain", read_workspace_domain},
    {"webhook", read_webhook},
    {"strictDeploys", read_strict_deploys},
};

}  // namespace

std::vector<std::string_view> node_option_keys() {
  std::vector<std::string_view> keys;
  for (const TimeOption& option : time_options) keys.push_back(option.key);
  for (const OtherOption& option : other_options) keys.push_back(option.key);
  return keys;
}

void read_node_options(const JsonReader& conf, NodeOptions& options) {
  for (const TimeOption& option : time_options)
    conf.read(option.key, options.*option.option, option.low_ms, option.high_ms);
  for (const OtherOption& option : other_options) {
    if (conf.has(option.key)) option.read(conf, option.key, options);
  }
}

std::string times_text(const NodeOptions& options) {
  std::vector<std::string> texts;
  for (const TimeOption& option : time_options) {
    if (option.said.empty()) continue;
    texts.push_back(std::string(option.said) + " " +
                    std::to_string((options.*option.option).count()) + " ms");
  }
  return join(texts);
}

}  // namespace dockherd::config
