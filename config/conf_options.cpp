#include "config/conf_options.hpp"

#include <cmath>
#include <optional>

#include "base/quantity.hpp"
#include "base/text.hpp"

namespace dockherd::config {

namespace {

using std::chrono::milliseconds;

constexpr std::int64_t one_hour = 3'600'000;
constexpr std::int64_t one_day = 24 * one_hour;

struct TimeOption {
  std::string_view key;
  std::int64_t low_ms;
  std::int64_t high_ms;
  milliseconds NodeOptions::*option;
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
    {"drainOnStop", 0, one_day, &NodeOptions::drain_on_stop, ""},
    {"lostTaskAfter", 1'000, one_day, &NodeOptions::lost_task_after, ""},
    {"clusterIdle", 0, 366 * one_day, &NodeOptions::cluster_idle, ""},
    {"clusterExpire", 0, 366 * one_day, &NodeOptions::cluster_expire, ""},
};

Result<void> read_checked(const JsonReader& conf, std::string_view key, std::string& into,
                          std::string_view expected, bool (*fits)(std::string_view)) {
  auto text = conf.string(key);
  if (!text) return text.error();
  if (*text && !fits(**text)) return conf.wrong(key, expected);
  into = text->value_or(into);
  return {};
}

Result<void> read_overcommit(const JsonReader& conf, std::string_view key, NodeOptions& options) {
  const auto percent = conf.integer(key, 0, 1'000);
  if (!percent) return percent.error();
  if (*percent) options.overcommit = static_cast<double>(**percent) / 100;
  return {};
}

Result<void> read_superseded(const JsonReader& conf, std::string_view key, NodeOptions& options) {
  const auto what = conf.string(key);
  if (!what) return what.error();
  if (!*what) return {};
  if (**what != "stop" && **what != "remove") {
    return Error(errc::bad_config,
                 std::string(key) + " must be \"stop\" or \"remove\", got " + quote_json(**what))
        .at_field(std::string(key));
  }
  options.remove_superseded = **what == "remove";
  return {};
}

Result<void> read_name_style(const JsonReader& conf, std::string_view key, NodeOptions& options) {
  const auto plain = conf.boolean(key);
  if (!plain) return plain.error();
  const auto style =
      key == "plainNames" ? engine_api::NameStyle::plain : engine_api::NameStyle::prefixed_only;
  if (*plain == false && options.name_style == style)
    options.name_style = engine_api::NameStyle::node_prefixed;
  if (!plain->value_or(false)) return {};
  if (options.name_style != engine_api::NameStyle::node_prefixed)
    return conf.wrong(key, "false, as only one of plainNames and prefixedNames can be true");
  options.name_style = style;
  return {};
}

Result<void> read_network_port(const JsonReader& conf, std::string_view key, NodeOptions& options) {
  // The next port is for what is in the tunnel.
  const auto port = conf.integer(key, 1'024, 65'534);
  if (!port) return port.error();
  if (*port) options.network_port = static_cast<std::uint16_t>(**port);
  return {};
}

Result<void> read_network_socket(const JsonReader& conf, std::string_view key,
                                 NodeOptions& options) {
  const auto path = conf.string(key);
  if (!path) return path.error();
  if (*path && !(*path)->starts_with('/')) return conf.wrong(key, "an absolute path");
  if (*path) options.network_socket = **path;
  return {};
}

Result<void> read_proxy_socket(const JsonReader& conf, std::string_view key, NodeOptions& options) {
  return read_checked(conf, key, options.proxy_socket, "an absolute path",
                      [](std::string_view text) { return text.starts_with('/'); });
}

Result<void> read_expose(const JsonReader& conf, std::string_view key, NodeOptions& options) {
  const auto word = conf.string(key);
  if (!word) return word.error();
  if (*word && **word != "public" && **word != "private")
    return conf.wrong(key, R"("public" or "private")");
  if (*word) options.has_private_ports = **word == "private";
  return {};
}

Result<void> read_ingress_port(const JsonReader& conf, std::string_view key, NodeOptions& options) {
  constexpr std::int64_t first_free_port = 1'024;
  const auto port = conf.integer(key, 0, 65'532);
  if (!port) return port.error();
  if (*port && **port != 0 && **port < first_free_port) {
    return conf.wrong(key, "0 or a port from 1024 to 65532");
  }
  if (*port) options.ingress_port = static_cast<std::uint16_t>(**port);
  return {};
}

Result<void> read_web_certificates(const JsonReader& conf, std::string_view key,
                                   NodeOptions& options) {
  const auto path = conf.string(key);
  if (!path) return path.error();
  if (*path && !(*path)->starts_with('/')) return conf.wrong(key, "an absolute path");
  if (*path) options.web_certificates = **path;
  return {};
}

Result<void> read_unhealthy(const JsonReader& conf, std::string_view key, NodeOptions& options) {
  const auto word = conf.string(key);
  if (!word) return word.error();
  if (!*word) return {};
  const auto remedy = placement::remedy_of(**word);
  if (!remedy) return conf.wrong(key, placement::remedy_words);
  options.unhealthy = *remedy;
  return {};
}

Result<void> read_offered_size(const JsonReader& offer, std::string_view key, std::int64_t& bytes) {
  const json* given = offer.any(key);
  if (given == nullptr || given->is_null()) return {};
  bytes = bytes_of(given->is_string() ? given->get<std::string>() : dump_json(*given)).value_or(0);
  if (bytes == 0) return offer.wrong(key, R"(a size as "8g")");
  return {};
}

Result<void> read_offer(const JsonReader& conf, std::string_view key, NodeOptions& options) {
  const auto given = conf.object(key);
  if (!given) return given.error();
  if (*given == nullptr) return {};
  const auto offer = JsonReader::of(**given, "offer.");
  if (auto known = offer->only({"cpus", "memory", "disk", "owner", "hours"}); !known) return known;
  if (const json* cpus = offer->any("cpus"); cpus != nullptr && !cpus->is_null()) {
    if (!cpus->is_number() || *cpus < 0.01 || *cpus > 10'000)
      return offer->wrong("cpus", "a number from 0.01 to 10000");
    options.offer.nano_cpus = std::llround(cpus->get<double>() * 1e9);
  }
  const auto owner = offer->string("owner");
  if (!owner) return owner.error();
  options.host_owner = owner->value_or("");
  auto when = offer->string("hours");
  if (!when) return when.error();
  const auto hours = *when ? placement::Hours::of(**when) : placement::Hours();
  if (!hours) return offer->wrong("hours", R"(days and times as "Mon-Fri 18:00-08:00, Sat-Sun")");
  options.hours = *hours;
  if (auto read = read_offered_size(*offer, "memory", options.offer.memory_bytes); !read)
    return read;
  return read_offered_size(*offer, "disk", options.offer.disk_bytes);
}

Result<void> read_rebalance(const JsonReader& conf, std::string_view key, NodeOptions& options) {
  const auto given = conf.object(key);
  if (!given) return given.error();
  if (*given == nullptr) return {};
  const auto reader = JsonReader::of(**given, "rebalance.");
  if (auto known = reader->only({"interval", "moves", "tolerance", "interrupt"}); !known)
    return known;
  const auto interval = reader->integer("interval", 1'000, one_day);
  if (!interval) return interval.error();
  options.rebalance_interval = milliseconds(interval->value_or(one_hour / 6));
  return read_rebalancing(*reader, options.rebalance);
}

Result<void> read_task_slots(const JsonReader& conf, std::string_view key, NodeOptions& options) {
  auto slots = conf.integer(key, 0, 1'000);
  if (!slots) return slots.error();
  if (*slots) options.task_slots = *slots;
  return {};
}

Result<void> read_shared_files(const JsonReader& conf, std::string_view key, NodeOptions& options) {
  return read_checked(
      conf, key, options.shared_files, R"(an NFS export as "nas:/herd", or an absolute path)",
      [](std::string_view text) {
        return text.starts_with('/') ||
               (text.find(":/") != text.npos && text.find("://") == text.npos && text[0] != ':');
      });
}

Result<void> read_workspace_domain(const JsonReader& conf, std::string_view key,
                                   NodeOptions& options) {
  return read_checked(
      conf, key, options.workspace_domain, R"(a domain in lower case, as "labs.example.org")",
      [](std::string_view text) {
        return !text.empty() && text[0] != '.' &&
               text.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789.-") == text.npos;
      });
}

Result<void> read_webhook(const JsonReader& conf, std::string_view key, NodeOptions& options) {
  return read_checked(conf, key, options.webhook, "a URL with http:// or https://",
                      [](std::string_view text) {
                        return text.starts_with("http://") || text.starts_with("https://");
                      });
}

struct OtherOption {
  std::string_view key;
  Result<void> (*read)(const JsonReader& conf, std::string_view key, NodeOptions& options);
};

constexpr OtherOption other_options[] = {
    {"overcommitPercent", read_overcommit},
    {"superseded", read_superseded},
    {"networkPort", read_network_port},
    {"networkSocket", read_network_socket},
    {"proxySocket", read_proxy_socket},
    {"expose", read_expose},
    {"entryPort", read_ingress_port},
    {"httpCertificates", read_web_certificates},
    {"plainNames", read_name_style},
    {"prefixedNames", read_name_style},
    {"offer", read_offer},
    {"rebalance", read_rebalance},
    {"unhealthy", read_unhealthy},
    {"taskSlots", read_task_slots},
    {"sharedFiles", read_shared_files},
    {"workspaceDomain", read_workspace_domain},
    {"webhook", read_webhook},
};

}  // namespace

std::vector<std::string_view> node_option_keys() {
  std::vector<std::string_view> keys;
  for (const TimeOption& option : time_options) keys.push_back(option.key);
  for (const OtherOption& option : other_options) keys.push_back(option.key);
  return keys;
}

Result<void> read_node_options(const JsonReader& conf, NodeOptions& options) {
  for (const TimeOption& option : time_options) {
    const auto time = conf.integer(option.key, option.low_ms, option.high_ms);
    if (!time) return time.error();
    if (*time) options.*option.option = milliseconds(**time);
  }
  for (const OtherOption& option : other_options) {
    if (auto read = option.read(conf, option.key, options); !read) return read;
  }
  return {};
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
