#include "config/conf_file.hpp"

#include <algorithm>
#include <utility>

#include "base/commented_json.hpp"
#include "base/json_path.hpp"
#include "base/text.hpp"
#include "base/text_file.hpp"
#include "base/words.hpp"
#include "config/conf_options.hpp"

namespace dockherd::config {

namespace {

constexpr std::size_t conf_bytes = 1u << 20;

// DockerMod's own defaults, for a file that gives only one of the two.
constexpr std::string_view dockermod_host = "localhost";
constexpr std::uint16_t dockermod_port = 5555;

constexpr std::int64_t hour_ms = 3'600'000;

const std::vector<std::string_view> log_levels = {"trace",   "debug", "info", "warn",
                                                  "warning", "error", "off"};

std::optional<std::string> read_word(const JsonReader& reader, std::string_view key) {
  auto word = reader.string(key);
  reader.check(word && is_group_word(*word), key, group_word_rule);
  return word;
}

std::optional<std::string> read_path(const JsonReader& reader, std::string_view key) {
  auto path = reader.string(key);
  reader.check(path && !path->empty() && path->find('\0') == path->npos, key, "a path");
  return path;
}

/// Whether it is a name or address without scheme and port, so that the default port applies.
bool is_bare_host(const std::string& text) {
  const auto one = parse_host_port(text, 1);
  const auto two = parse_host_port(text, 2);
  return !text.contains("://") && one && one->port == 1 && two && two->port == 2;
}

std::optional<std::string> read_docker(const JsonReader& reader) {
  auto docker = reader.string("docker");
  const auto host = reader.string("dockerHost");
  const auto port = reader.integer("dockerPort", 1, 65'535);
  if (docker && (host || port))
    reader.refuse(
        "docker",
        "already sets the daemon's address; remove either it, or dockerHost and dockerPort");
  reader.check(docker && parse_docker_address(*docker), "docker",
               R"("unix:///PATH" or "tcp://HOST:PORT")");
  if (!host && !port) return docker;
  const std::string name = host.value_or(std::string(dockermod_host));
  const auto parsed =
      parse_host_port(name, static_cast<std::uint16_t>(port.value_or(dockermod_port)));
  reader.expect(parsed && is_bare_host(name), "dockerHost", "the name or address of a host");
  return parsed ? "tcp://" + parsed->text() : "";
}

void read_http(const JsonReader& reader, ConfFile& conf) {
  if (const auto http = reader.string("http"))
    conf.http = parse_listen_address(*http, IpVersion::any);
  reader.check(conf.http.has_value(), "http",
               R"("ADDRESS:PORT", "ADDRESS" or ":PORT" with an IP address)");
  const auto port = reader.integer("restServicePort", 1, 65'535);
  if (!port) return;
  if (!conf.http) conf.http.emplace();
  if (conf.http->port && *conf.http->port != *port) {
    reader.refuse("restServicePort", "must be " + std::to_string(*conf.http->port) +
                                         " as in http, or only one of them may name a port; got " +
                                         std::to_string(*port));
  }
  conf.http->port = static_cast<std::uint16_t>(*port);
}

/// The object `key` with "cert", "key" and `authority`, if it is there. Paths are as written.
std::optional<trust::CertificateFiles> read_certificate_files(const JsonReader& reader,
                                                              std::string_view key,
                                                              std::string_view authority) {
  if (!reader.has(key)) return std::nullopt;
  const JsonReader given = reader.object(key);
  given.only(std::array<std::string_view, 3>{"cert", "key", authority});
  trust::CertificateFiles files;
  files.certificate = read_path(given, "cert").value_or("");
  files.key = read_path(given, "key").value_or("");
  files.authority = read_path(given, authority).value_or("");
  return files;
}

/// 0 means no limit.
void read_limits(const JsonReader& reader, http_api::LimitSettings& limits) {
  constexpr std::int64_t most = 1'000'000;
  const JsonReader given = reader.object("limits");
  given.only(
      {"connectionsPerClient", "requests", "requestsPerCaller", "requestsPerSecond", "burst"});
  given.read("connectionsPerClient", limits.connections_per_client, 0, most);
  given.read("requests", limits.requests, 0, most);
  given.read("requestsPerCaller", limits.requests_per_caller, 0, most);
  given.read("requestsPerSecond", limits.requests_per_second, 0, most);
  given.read("burst", limits.burst, 1, most);
}

void read_level(const JsonReader& reader, std::string_view key, ConfFile& conf) {
  conf.log_level = reader.string(key);
  if (conf.log_level && !is_log_level(*conf.log_level)) {
    reader.refuse(key, "must be a level, got " + quote_json(*conf.log_level) + "; " +
                           suggest(*conf.log_level, log_levels));
  }
}

void read_log(const JsonReader& reader, ConfFile& conf) {
  const json* given = reader.any("log");
  if (given == nullptr || given->is_string()) return read_level(reader, "log", conf);
  reader.expect(given->is_object(), "log", R"(a level or an object with "level" and "format")");
  const JsonReader log = reader.object("log");
  log.only({"level", "format"});
  read_level(log, "level", conf);
  const auto format = log.string("format");
  log.check(format == "text" || format == "json", "format", R"("text" or "json")");
  if (format) conf.log_format = format == "json" ? LogFormat::json : LogFormat::text;
}

/// One path, or several while the herd changes its key.
void read_keys(const JsonReader& reader, ConfFile& conf) {
  constexpr std::size_t most = 4;
  const json* given = reader.any("key");
  if (given == nullptr) return;
  const json list = given->is_array() ? *given : json::array({*given});
  conf.keys = strings_in(list);
  const auto is_path = [](const std::string& path) {
    return !path.empty() && path.find('\0') == path.npos;
  };
  reader.expect(!list.empty() && list.size() <= most && conf.keys.size() == list.size() &&
                    std::ranges::all_of(conf.keys, is_path),
                "key", "the path of a key file, or a list of one to four");
}

/// The keys of conf.json besides those of node_option_keys().
constexpr std::string_view other_keys[] = {"main",
                                           "services",
                                           "clusterAddress",
                                           "hostname",
                                           "dockerHost",
                                           "dockerPort",
                                           "announceInterval",
                                           "restServicePort",
                                           "docker",
                                           "dockerTls",
                                           "http",
                                           "tls",
                                           "agentsPort",
                                           "templates",
                                           "cluster",
                                           "log",
                                           "insecure",
                                           "key",
                                           "users",
                                           "socket",
                                           "stateDirectory",
                                           "limits"};

void note_ignored(const JsonReader& reader, ConfFile& conf) {
  std::vector<std::string> ignored;
  for (const char* key : {"main", "services"}) {
    if (reader.any(key) != nullptr) ignored.emplace_back(key);
  }
  if (ignored.empty()) return;
  conf.notes.push_back(conf.file + ": " + join(ignored, " and ") +
                       " selected DockerMod's modules, and has no effect here");
}

Result<ConfFile> read_document(const json& document, const std::string& file) {
  if (!document.is_object()) {
    return Error(errc::bad_config, "must be an object, got " + describe_type(document));
  }
  const JsonReader reader(document);
  std::vector<std::string_view> keys(std::begin(other_keys), std::end(other_keys));
  for (const std::string_view key : node_option_keys()) keys.push_back(key);
  reader.only(keys);

  ConfFile conf;
  conf.file = file;
  note_ignored(reader, conf);
  conf.cluster_address = read_word(reader, "clusterAddress");
  conf.hostname = read_word(reader, "hostname");
  read_node_options(reader, conf.options);
  reader.read("announceInterval", conf.announce_interval, 50, hour_ms);
  conf.docker = read_docker(reader);
  read_http(reader, conf);
  conf.tls = read_certificate_files(reader, "tls", "client_ca");
  conf.docker_tls = read_certificate_files(reader, "dockerTls", "ca");
  reader.read("agentsPort", conf.agents_port, 1, 65'535);
  conf.templates = read_path(reader, "templates");
  conf.cluster = read_path(reader, "cluster");
  conf.users = read_path(reader, "users");
  conf.socket = read_path(reader, "socket");
  conf.state_directory = read_path(reader, "stateDirectory");
  read_limits(reader, conf.limits);
  read_log(reader, conf);
  read_keys(reader, conf);
  conf.insecure = reader.boolean("insecure");
  return reader.result(std::move(conf));
}

}  // namespace

Result<ConfFile> parse_conf_file(std::string_view text, const std::string& file) {
  auto document = parse_commented_json(text);
  if (!document) return Error(errc::bad_config, file + ": " + document.error().message);
  auto conf = read_document(*document, file);
  if (!conf) {
    const Error error = conf.error();
    return Error(errc::bad_config, file + ": " + error.message).at_field(error.field);
  }
  return conf;
}

Result<ConfFile> read_conf_file(const std::filesystem::path& file) {
  auto text = read_text_file(file, conf_bytes);
  if (!text) return Error(errc::bad_config, text.error().message);
  return parse_conf_file(*text, file.string());
}

bool is_log_level(std::string_view text) {
  return std::ranges::contains(log_levels, text);
}

}  // namespace dockherd::config
