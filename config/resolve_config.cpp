#include "config/resolve_config.hpp"

#include <pwd.h>
#include <sys/stat.h>
#include <unistd.h>

#include <array>
#include <cstdlib>
#include <filesystem>
#include <utility>

#include "base/json_reader.hpp"
#include "base/text.hpp"
#include "config/tls_conf.hpp"

namespace dockherd::config {

namespace {

constexpr std::size_t group_bytes = 255;  // A ZRE string has one byte for its length.
constexpr std::string_view loopback = "127.0.0.1";
constexpr std::string_view key_beside_conf = "herd.key";  // Used when it is there.

Error bad_flag(const std::string& flag, std::string_view expected, const std::string& got) {
  return Error(errc::bad_config,
               flag + " must be " + std::string(expected) + ", got " + quote_json(got))
      .at_field(flag);
}

/// `file` is empty for a flag.
Error beyond_loopback(const std::string& file, const std::string& key, const std::string& address) {
  return Error(errc::bad_config,
               (file.empty() ? "" : file + ": ") + key + " must be loopback, got " + address +
                   ": whoever reaches an agent may use Docker. Give the herd a key (dockherd "
                   "keygen, and \"key\" in conf.json), or, on a network where you trust everybody, "
                   "allow it with \"insecure\": true in conf.json or with --insecure")
      .at_field(key);
}

/// The same for the clients' port, which the herd's key does not protect.
Error clients_beyond_loopback(const std::string& file, const std::string& key,
                              const std::string& address) {
  return Error(errc::bad_config,
               (file.empty() ? "" : file + ": ") + key + " must be loopback, got " + address +
                   ": whoever reaches it may use Docker. Require authentication in conf.json "
                   "(\"tls\", together with \"users\" or tls.client_ca), or, on a network where "
                   "you trust everybody, allow it with \"insecure\": true in conf.json or with "
                   "--insecure")
      .at_field(key);
}

/// An address of the cluster file, if it is given, and its key.
struct KeyedAddress {
  std::string key;
  std::optional<std::string> address;
};

Result<void> resolve_docker(const AgentFlags& flags, const ConfFile& conf,
                            const Environment& environment, AgentConfig& config) {
  constexpr std::string_view expected = "\"unix:///PATH\" or \"tcp://HOST:PORT\"";
  const std::uint16_t port = config.docker_tls ? docker_tls_port : docker_port;
  if (flags.docker) {
    const auto address = parse_docker_address(*flags.docker, port);
    if (!address) return bad_flag("--docker", expected, *flags.docker);
    config.docker = *address;
  } else if (conf.docker) {
    config.docker = parse_docker_address(*conf.docker, port).value_or(*conf.docker);
  } else if (!environment.docker_host.empty()) {
    const auto address = parse_docker_address(environment.docker_host, port);
    if (!address) return bad_flag("$DOCKER_HOST", expected, environment.docker_host);
    config.docker = *address;
  }
  return {};
}

Result<void> resolve_http(const AgentFlags& flags, const ConfFile& conf, AgentConfig& config) {
  ListenAddress listen = conf.http.value_or(ListenAddress{});
  std::string file = conf.file;
  std::string key = "http";
  if (flags.http) {
    const auto given = parse_listen_address(*flags.http, IpVersion::any);
    if (!given) {
      return bad_flag("--http", "\"ADDRESS:PORT\", \"ADDRESS\" or \":PORT\" with an IP address",
                      *flags.http);
    }
    if (given->address) {
      listen.address = given->address;
      file.clear();
      key = "--http";
    }
    if (given->port) listen.port = given->port;
  }
  config.http.host = listen.address.value_or(config.insecure ? "0.0.0.0" : std::string(loopback));
  config.http.port = listen.port.value_or(default_http_port);
  const bool asks = config.tls && (!config.tls->authority.empty() || config.users_file);
  if (!config.insecure && !asks && !is_loopback(config.http.host)) {
    return clients_beyond_loopback(file, key, config.http.text());
  }
  return {};
}

Result<void> resolve_names(const AgentFlags& flags, const ConfFile& conf,
                           const ClusterFile& cluster, const Environment& environment,
                           AgentConfig& config) {
  if (flags.hostname) {
    if (!is_group_word(*flags.hostname)) {
      return bad_flag("--hostname", group_word_rule, *flags.hostname);
    }
    config.hostname = *flags.hostname;
  } else if (conf.hostname) {
    config.hostname = *conf.hostname;
  } else if (is_group_word(environment.hostname)) {
    config.hostname = environment.hostname;
  } else {
    return Error(errc::bad_config,
                 "the machine's name must be " + std::string(group_word_rule) + ", got " +
                     quote_json(environment.hostname) +
                     "; name this host with --hostname or \"hostname\" in conf.json")
        .at_field("hostname");
  }
  if (conf.cluster_address) config.cluster_address = *conf.cluster_address;
  if (cluster.herd) config.herd = *cluster.herd;
  config.strategy = cluster.strategy;
  if (config.cluster_address.size() + 1 + config.hostname.size() > group_bytes) {
    return Error(errc::bad_config,
                 (conf.file.empty() ? "" : conf.file + ": ") +
                     "clusterAddress and hostname must be at most 254 bytes together, got " +
                     std::to_string(config.cluster_address.size() + config.hostname.size()))
        .at_field("clusterAddress");
  }
  return {};
}

Result<void> resolve_templates(const AgentFlags& flags, const ConfFile& conf, AgentConfig& config) {
  if (flags.templates && flags.templates->empty()) return bad_flag("--templates", "a path", "");
  const std::filesystem::path conf_directory = std::filesystem::path(conf.file).parent_path();
  if (flags.templates) {
    config.templates = *flags.templates;
    return {};
  }
  if (conf.templates) {
    config.templates = conf_directory / *conf.templates;
    return {};
  }
  config.templates = "templates";
  const std::array<std::filesystem::path, 2> candidates = {conf_directory / "templates",
                                                           "/etc/dockherd/templates"};
  for (std::size_t i = conf.file.empty() ? 1 : 0; i < candidates.size(); ++i) {
    std::error_code error;
    if (!std::filesystem::is_directory(candidates[i], error)) continue;
    config.templates = candidates[i];
    break;
  }
  return {};
}

Result<void> resolve_log(const AgentFlags& flags, const ConfFile& conf, AgentConfig& config) {
  if (conf.log_format) config.log.format = *conf.log_format;
  if (conf.log_level) config.log.level = *conf.log_level;
  if (!flags.log_level) return {};
  if (!is_log_level(*flags.log_level)) {
    return bad_flag("--log-level", "one of trace, debug, info, warn, error, off", *flags.log_level);
  }
  config.log.level = *flags.log_level;
  return {};
}

void resolve_keys(const AgentFlags& flags, const ConfFile& conf, AgentConfig& config) {
  const std::filesystem::path conf_directory = std::filesystem::path(conf.file).parent_path();
  for (const std::string& file : conf.keys) config.key_files.push_back(conf_directory / file);
  if (!flags.keys.empty()) config.key_files.assign(flags.keys.begin(), flags.keys.end());
  if (!config.key_files.empty() || conf.file.empty()) return;
  std::error_code failure;
  const std::filesystem::path beside = conf_directory / key_beside_conf;
  if (std::filesystem::exists(beside, failure)) config.key_files.push_back(beside);
}

/// `users` needs a herd key: without one, agents could not tell each other's calls from strangers'.
Result<void> resolve_users(const ConfFile& conf, AgentConfig& config) {
  config.limits = conf.limits;
  if (!conf.users) return {};
  config.users_file = std::filesystem::path(conf.file).parent_path() / *conf.users;
  if (!config.key_files.empty()) return {};
  return Error(errc::bad_config,
               conf.file +
                   ": users needs a key: without one, anybody who reaches the bus needs no token. "
                   "Create one with \"dockherd keygen\", and set \"key\" to its path")
      .at_field("users");
}

/// Notes a foreign owner of a file, who can read and write it whatever its mode.
void note_owner(const std::filesystem::path& file, AgentConfig& config) {
  struct stat found{};
  const bool known = ::stat(file.c_str(), &found) == 0;
  if (!known || found.st_uid == 0 || found.st_uid == ::geteuid()) return;
  const passwd* const owner = ::getpwuid(found.st_uid);
  const std::string name = owner == nullptr ? "" : owner->pw_name;
  if (name == "dockherd") return;  // The package's user, when root runs this.
  config.notes.push_back(file.string() + " belongs to " +
                         (name.empty() ? "uid " + std::to_string(found.st_uid) : name) +
                         ", who may read and change it");
}

Result<void> load_keys(AgentConfig& config) {
  for (const std::filesystem::path& file : config.key_files) {
    auto key = trust::HerdKey::load(file);
    if (!key) return key.error();
    note_owner(file, config);
    config.keys.push_back(*key);
  }
  return {};
}

void resolve_bus(const ClusterFile& cluster, AgentConfig& config) {
  if (cluster.bus_bind) {
    config.bus.bind_address = *cluster.bus_bind;
  } else if (!config.networked()) {
    config.bus.bind_address = loopback;
  }
  if (cluster.first_port) config.bus.first_port = *cluster.first_port;
  if (cluster.last_port) config.bus.last_port = *cluster.last_port;
  config.bus.advertise = cluster.advertise.value_or("");
  config.liveness = cluster.liveness;
}

void resolve_discovery(const ConfFile& conf, const ClusterFile& cluster, AgentConfig& config) {
  const std::string fallback = config.networked() ? "" : std::string(loopback);
  if (cluster.beacon) {
    config.beacon.emplace();
    config.beacon->port = cluster.beacon_port.value_or(default_beacon_port);
    config.beacon->interface = cluster.beacon_interface.value_or(fallback);
    if (conf.announce_interval) config.beacon->interval = *conf.announce_interval;
  }
  if (!cluster.gossip) return;
  const ListenAddress listen = cluster.gossip_bind.value_or(ListenAddress{});
  config.gossip.emplace();
  config.gossip->bind.host = listen.address.value_or(config.networked() ? "0.0.0.0" : fallback);
  config.gossip->bind.port = listen.port.value_or(default_gossip_port);
  config.gossip->seeds = cluster.seeds;
}

/// In the tunnel the hosts know each other's addresses, and send beacons there.
Result<void> resolve_tunnel(const ConfFile& conf, const ClusterFile& cluster, AgentConfig& config) {
  config.tunnel = cluster.tunnel;
  if (!config.tunnel) return {};
  if (config.key_files.empty())
    return Error(
               errc::bad_config,
               cluster.file + ": tunnel needs the herd's key: create one with \"dockherd keygen\"")
        .at_field("tunnel");
  if (config.gossip) config.notes.push_back(cluster.file + ": gossip is not used in a tunnel");
  config.gossip.reset();
  if (!config.beacon) config.beacon.emplace();
  config.beacon->interval = conf.announce_interval.value_or(config.beacon->interval);
  return {};
}

Result<void> load_herd_settings(const ConfFile& conf, const Environment& environment,
                                AgentConfig& config) {
  std::filesystem::path directory = environment.state_directory;
  if (conf.state_directory)
    directory = std::filesystem::path(conf.file).parent_path() / *conf.state_directory;
  if (directory.empty()) return {};
  std::vector<std::string> ids;
  ids.reserve(config.keys.size());
  for (const trust::HerdKey& key : config.keys) ids.push_back(key.id());
  auto store = SettingsStore::open(directory, std::move(ids));
  if (!store) return store.error();
  for (const std::string& complaint : store->settings().apply_to(config))
    config.notes.push_back("a setting of the whole herd is not used: " + complaint);
  for (const auto& [kind, what] : {std::pair("setting", "settings"), std::pair("user", "users")}) {
    const json set = store->settings().values_of(kind);
    if (set.empty()) continue;
    std::vector<std::string> keys;
    for (const auto& [key, value] : set.items()) keys.push_back(key);
    config.notes.push_back(std::string(what) + " of the whole herd, whatever the files say: " +
                           shortened(join(keys), 400));
  }
  config.herd_settings = std::move(*store);
  return {};
}

/// Fails, and names the key, when an address of the cluster file is not loopback.
Result<void> check_loopback(const ClusterFile& cluster, const AgentConfig& config) {
  std::vector<KeyedAddress> addresses = {{"bus.bind", cluster.bus_bind},
                                         {"bus.advertise", cluster.advertise}};
  if (config.beacon) addresses.push_back({"discovery.beacon.interface", cluster.beacon_interface});
  if (config.gossip) {
    addresses.push_back({"discovery.gossip.bind", config.gossip->bind.host});
    const std::size_t first_member = cluster.seeds.size() - cluster.members;
    for (std::size_t i = 0; i < cluster.seeds.size(); ++i) {
      const std::string key = i < first_member ? "discovery.gossip.seeds" : "members";
      addresses.push_back({key, cluster.seeds[i].host});
    }
  }
  for (const auto& [key, address] : addresses) {
    if (address && !is_loopback(*address)) return beyond_loopback(cluster.file, key, *address);
  }
  return {};
}

/// Reads a file if one is named.
template <typename File, typename Read>
Result<File> read_named(const std::optional<std::string>& name, Read read) {
  if (!name) return File();
  return read(std::filesystem::path(*name));
}

/// Where the docker command looks for its certificates.
std::string docker_cert_path() {
  for (const char* name : {"DOCKER_CERT_PATH", "DOCKER_CONFIG"}) {
    const char* value = std::getenv(name);
    if (value != nullptr && *value != '\0') return value;
  }
  const char* home = std::getenv("HOME");
  return std::string(home == nullptr ? "" : home) + "/.docker";
}

}  // namespace

Environment read_environment() {
  Environment environment;
  if (const char* docker_host = std::getenv("DOCKER_HOST")) environment.docker_host = docker_host;
  const char* verify = std::getenv("DOCKER_TLS_VERIFY");
  environment.docker_tls_verify = verify != nullptr && *verify != '\0';
  environment.docker_cert_path = docker_cert_path();
  if (const char* state = std::getenv("STATE_DIRECTORY")) environment.state_directory = state;
  std::array<char, 256> name{};
  if (::gethostname(name.data(), name.size() - 1) == 0) environment.hostname = name.data();
  return environment;
}

Result<AgentConfig> merge_config(const AgentFlags& flags, const ConfFile& conf,
                                 const ClusterFile& cluster, const Environment& environment) {
  AgentConfig config;
  static_cast<NodeOptions&>(config) = conf.options;
  config.notes = conf.notes;
  config.insecure = flags.insecure || conf.insecure.value_or(false);
  resolve_keys(flags, conf, config);
  if (auto done = resolve_users(conf, config); !done) return done.error();
  if (auto done = resolve_tls(flags, conf, config); !done) return done.error();
  resolve_docker_tls(conf, environment, config);
  if (auto done = resolve_names(flags, conf, cluster, environment, config); !done) {
    return done.error();
  }
  if (auto done = resolve_docker(flags, conf, environment, config); !done) return done.error();
  if (auto done = resolve_http(flags, conf, config); !done) return done.error();
  if (auto done = resolve_templates(flags, conf, config); !done) return done.error();
  if (auto done = resolve_log(flags, conf, config); !done) return done.error();
  resolve_bus(cluster, config);
  resolve_discovery(conf, cluster, config);
  if (auto done = resolve_tunnel(conf, cluster, config); !done) return done.error();
  if (conf.socket) config.socket = std::filesystem::path(conf.file).parent_path() / *conf.socket;
  if (!config.networked()) {
    if (auto checked = check_loopback(cluster, config); !checked) return checked.error();
  }
  if (!cluster.gossip && !cluster.seeds.empty()) {
    config.notes.push_back(cluster.file +
                           ": seeds and members are not used while gossip is not enabled");
  }
  return config;
}

Result<AgentConfig> resolve_config(const AgentFlags& flags, const Environment& environment) {
  auto conf = read_named<ConfFile>(flags.conf, read_conf_file);
  if (!conf) return conf.error();
  std::optional<std::string> cluster_path = flags.cluster;
  if (!cluster_path && conf->cluster) {
    const auto conf_directory = std::filesystem::path(conf->file).parent_path();
    cluster_path = (conf_directory / *conf->cluster).string();
  }
  auto cluster = read_named<ClusterFile>(cluster_path, read_cluster_file);
  if (!cluster) return cluster.error();
  auto config = merge_config(flags, *conf, *cluster, environment);
  if (!config) return config;
  if (auto loaded = load_keys(*config); !loaded) return loaded.error();
  if (config->users_file) note_owner(*config->users_file, *config);
  if (auto loaded = load_herd_settings(*conf, environment, *config); !loaded) return loaded.error();
  return config;
}

}  // namespace dockherd::config
