#include "agent/actions/run_options.hpp"

#include <charconv>
#include <cmath>
#include <set>
#include <string_view>

#include "base/address.hpp"
#include "base/json_path.hpp"
#include "base/split.hpp"
#include "base/text.hpp"

namespace dockherd::agent {

namespace {

constexpr std::size_t most_options = 1'000;
constexpr std::size_t most_ports = 10'000;
constexpr double most_cpus = 100'000;

Error not_understood(const std::string& field, std::string_view expected, std::string_view got) {
  constexpr std::size_t shown = 200;
  return bad_field(field, field + " must be " + std::string(expected) + ", got " +
                              quote_json(shortened(got, shown)));
}

/// The member of that name, made as an empty `kind` when there is none.
Result<json*> part(json& body, const std::string& name, json::value_t kind) {
  json& found = member_of(body, name);
  if (found.is_null()) found = json(kind);
  if (found.type() == kind) return &found;
  const std::string expected = kind == json::value_t::array ? "a list" : "an object";
  return bad_field(name,
                   name + " of the body must be " + expected + ", got " + describe_type(found));
}

// Ports.

/// A range of ports; 0 and 0 when none is named.
struct Range {
  unsigned first = 0;
  unsigned last = 0;
  std::size_t size() const { return std::size_t{1} + last - first; }
};

std::optional<Range> range_of(std::string_view text) {
  const std::size_t dash = text.find('-');
  const auto first = parse_port(text.substr(0, dash));
  const auto last = dash == text.npos ? first : parse_port(text.substr(dash + 1));
  if (!first || !last || *last < *first) return std::nullopt;
  return Range{*first, *last};
}

struct PublishedPorts {
  std::string address;
  Range host;
  Range container;
  std::string protocol = "tcp";

  /// "8080", or "8000-8010" when the daemon is to choose one of them.
  std::string host_port(unsigned index) const {
    if (host.first == 0) return "";
    if (container.size() == 1 && host.size() > 1) {
      return std::to_string(host.first) + "-" + std::to_string(host.last);
    }
    return std::to_string(host.first + index);
  }
};

/// [[ADDRESS:][HOST_PORT]:]PORT[/PROTOCOL]
std::optional<PublishedPorts> published_ports(std::string_view text) {
  PublishedPorts ports;
  if (const std::size_t slash = text.rfind('/'); slash != text.npos) {
    ports.protocol = text.substr(slash + 1);
    text = text.substr(0, slash);
  }
  if (ports.protocol != "tcp" && ports.protocol != "udp" && ports.protocol != "sctp") return {};
  const std::size_t colon = text.rfind(':');
  const auto container = range_of(colon == text.npos ? text : text.substr(colon + 1));
  if (!container) return {};
  ports.container = *container;
  if (colon == text.npos) return ports;
  text = text.substr(0, colon);
  const std::size_t before = text.rfind(':');
  const std::string_view on_host = before == text.npos ? text : text.substr(before + 1);
  if (before != text.npos) {
    std::string_view address = text.substr(0, before);
    const bool bracketed = address.starts_with('[') && address.ends_with(']');
    if (bracketed) address = address.substr(1, address.size() - 2);
    if (address.empty() || (!bracketed && address.find(':') != address.npos)) return {};
    ports.address = address;
  }
  if (on_host.empty() && ports.address.empty()) return {};
  if (on_host.empty()) return ports;
  const auto host = range_of(on_host);
  if (!host || (host->size() != container->size() && container->size() > 1)) return {};
  ports.host = *host;
  return ports;
}

Result<void> add_ports(const std::vector<std::string>& texts, json& body, json& host_config) {
  if (texts.empty()) return {};
  auto exposed = part(body, "ExposedPorts", json::value_t::object);
  if (!exposed) return exposed.error();
  auto bindings = part(host_config, "PortBindings", json::value_t::object);
  if (!bindings) return bindings.error();
  std::set<std::string> replaced;
  std::size_t count = 0;
  for (const std::string& text : texts) {
    const auto ports = published_ports(text);
    if (!ports) {
      return not_understood("ports", R"(as docker's -p, "8080:80" or "127.0.0.1:53:53/udp")", text);
    }
    count += ports->container.size();
    if (count > most_ports) {
      return not_understood("ports", "at most " + std::to_string(most_ports) + " together", text);
    }
    for (unsigned index = 0; index < ports->container.size(); ++index) {
      const std::string key =
          std::to_string(ports->container.first + index) + "/" + ports->protocol;
      (**exposed)[key] = json::object();
      json& list = (**bindings)[key];
      if (replaced.insert(key).second || !list.is_array()) list = json::array();
      list.push_back(json{{"HostIp", ports->address}, {"HostPort", ports->host_port(index)}});
    }
  }
  return {};
}

// Volumes.

/// "/var/lib" of "data:/var/lib:ro".
std::string_view path_in_container(std::string_view bind) {
  const std::size_t colon = bind.find(':');
  if (colon == bind.npos) return bind;
  const std::string_view rest = bind.substr(colon + 1);
  return rest.substr(0, rest.find(':'));
}

template <typename IsSame>
void erase_members(json& host_config, const char* name, IsSame is_same) {
  json* list = find_member(host_config, name);
  if (list == nullptr || !list->is_array()) return;
  json left = json::array();
  for (json& item : *list)
    if (!is_same(item)) left.push_back(std::move(item));
  *list = std::move(left);
}

Result<void> add_volumes(const std::vector<std::string>& volumes, json& body, json& host_config) {
  std::set<std::string, std::less<>> paths;
  for (const std::string& volume : volumes) {
    const std::string_view path = path_in_container(volume);
    const bool has_source = !volume.starts_with(':');
    if (!path.starts_with('/') || !has_source) {
      return not_understood("volumes", R"(as docker's -v, "data:/var/lib" or "/srv:/srv:ro")",
                            volume);
    }
    paths.emplace(path);
  }
  if (paths.empty()) return {};
  erase_members(host_config, "Binds", [&](const json& bind) {
    return bind.is_string() &&
           paths.contains(path_in_container(bind.get_ref<const std::string&>()));
  });
  erase_members(host_config, "Mounts",
                [&](const json& mount) { return paths.contains(find_text(mount, "Target")); });
  for (const std::string& volume : volumes) {
    const bool has_name = volume.find(':') != volume.npos;
    auto into = has_name ? part(host_config, "Binds", json::value_t::array)
                         : part(body, "Volumes", json::value_t::object);
    if (!into) return into.error();
    if (has_name) {
      (*into)->push_back(volume);
    } else {
      (**into)[volume] = json::object();
    }
  }
  return {};
}

// Other options.

constexpr std::string_view policies = "\"no\", \"always\", \"unless-stopped\" or \"on-failure:3\"";

/// "on-failure:3" to Docker's object.
std::optional<json> restart_policy(std::string_view text) {
  const std::size_t colon = text.find(':');
  const std::string_view name = text.substr(0, colon);
  if (name != "no" && name != "always" && name != "unless-stopped" && name != "on-failure")
    return {};
  const int retries = colon == text.npos ? 0 : number_of<int>(text.substr(colon + 1)).value_or(-1);
  if (retries < 0 || (colon != text.npos && name != "on-failure")) return {};
  return json{{"Name", name}, {"MaximumRetryCount", retries}};
}

std::optional<std::int64_t> read_cpus(const JsonReader& request) {
  const json* cpus = request.any("cpus");
  if (cpus == nullptr) return std::nullopt;
  double number = cpus->is_number() ? cpus->get<double>() : 0;
  if (cpus->is_string()) {
    const auto& text = cpus->get_ref<const std::string&>();
    const char* const end = text.data() + text.size();
    const auto read = std::from_chars(text.data(), end, number, std::chars_format::fixed);
    if (read.ec != std::errc() || read.ptr != end) number = 0;
  }
  const bool fits = number > 0 && number <= most_cpus;
  request.expect(fits, "cpus", "a number of CPUs above 0, as 1.5");
  return fits ? std::llround(number * 1e9) : 0;
}

}  // namespace

RunOptions read_run_options(const JsonReader& request) {
  RunOptions options;
  options.ports = request.strings("ports", most_options);
  options.volumes = request.strings("volumes", most_options);
  options.memory_bytes = request.size("memory", R"(a size, as "512m", "2g" or a number of bytes)");
  options.nano_cpus = read_cpus(request);
  request.read("restart", options.restart);
  request.check(restart_policy(options.restart).has_value(), "restart", policies);
  request.read("network", options.network);
  request.check(!options.network.empty(), "network", "the name of a network");
  request.read("host", options.host);
  request.check(!options.host.empty(), "host", "the name of a host");
  return options;
}

Result<void> apply_run_options(const RunOptions& options, json& body) {
  const bool for_host = !options.ports.empty() || !options.volumes.empty() ||
                        options.memory_bytes || options.nano_cpus || !options.restart.empty() ||
                        !options.network.empty();
  if (for_host) {
    auto found = part(body, "HostConfig", json::value_t::object);
    if (!found) return found.error();
    json& host_config = **found;
    if (auto added = add_ports(options.ports, body, host_config); !added) return added;
    if (auto added = add_volumes(options.volumes, body, host_config); !added) return added;
    if (options.memory_bytes) member_of(host_config, "Memory") = *options.memory_bytes;
    if (options.nano_cpus) member_of(host_config, "NanoCpus") = *options.nano_cpus;
    if (const auto restarts = restart_policy(options.restart)) {
      member_of(host_config, "RestartPolicy") = *restarts;
    }
    if (!options.network.empty()) {
      member_of(host_config, "NetworkMode") = options.network;
      member_of(body, "NetworkingConfig") =
          json::object();  // The body's own is for other networks.
    }
  }
  if (options.host.empty()) return {};
  auto env = part(body, "Env", json::value_t::array);
  if (!env) return env.error();
  (*env)->push_back("constraint:node==" + options.host);
  return {};
}

}  // namespace dockherd::agent
