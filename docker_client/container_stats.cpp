#include "docker_client/container_stats.hpp"

#include <algorithm>
#include <initializer_list>

#include "base/json_path.hpp"
#include "base/json_reader.hpp"
#include "docker_client/docker_status.hpp"

namespace dockherd::docker_client {

namespace {

/// In the first version of cgroups, "total_inactive_file" also counts the container's inner groups.
std::uint64_t droppable_bytes(const json& document) {
  const std::uint64_t first = amount_at(document, {"memory_stats", "stats", "total_inactive_file"});
  return first > 0 ? first : amount_at(document, {"memory_stats", "stats", "inactive_file"});
}

void read_devices(const json& document, ContainerStats& stats) {
  const json& entries = member_at(document, {"blkio_stats", "io_service_bytes_recursive"});
  if (!entries.is_array()) return;
  for (const json& entry : entries) {
    const std::string operation = text_at(entry, {"op"});
    const std::uint64_t bytes = amount_at(entry, {"value"});
    if (operation == "Read" || operation == "read") stats.read_bytes += bytes;
    if (operation == "Write" || operation == "write") stats.written_bytes += bytes;
  }
}

void read_networks(const json& document, ContainerStats& stats) {
  const json& networks = member_at(document, {"networks"});
  if (!networks.is_object()) return;
  for (const auto& [interface, counts] : networks.items()) {
    ContainerStats::Network network;
    network.interface = interface;
    network.received_bytes = amount_at(counts, {"rx_bytes"});
    network.transmitted_bytes = amount_at(counts, {"tx_bytes"});
    stats.networks.push_back(std::move(network));
  }
}

Result<json> parse_object(std::string_view body, const char* what) {
  auto document = parse_json(body);
  if (document && document->is_object()) return document;
  return Error(errc::daemon_lost,
               std::string("the Docker daemon's ") + what +
                   " are not understood: " + (document ? "no object" : document.error().message));
}

}  // namespace

Result<ContainerStats> decode_container_stats(std::string_view body) {
  const auto document = parse_object(body, "statistics");
  if (!document) return document.error();
  ContainerStats stats;
  stats.name = text_at(*document, {"name"});
  if (stats.name.starts_with('/')) stats.name.erase(0, 1);
  stats.read = parse_docker_time(text_at(*document, {"read"}));
  stats.cpu_nanoseconds = amount_at(*document, {"cpu_stats", "cpu_usage", "total_usage"});
  stats.memory_bytes = amount_at(*document, {"memory_stats", "usage"});
  stats.working_set_bytes =
      stats.memory_bytes - std::min(stats.memory_bytes, droppable_bytes(*document));
  read_devices(*document, stats);
  read_networks(*document, stats);
  return stats;
}

Result<ContainerBounds> decode_container_bounds(std::string_view inspection) {
  const auto document = parse_object(inspection, "words about a container");
  if (!document) return document.error();
  ContainerBounds bounds;
  bounds.started = parse_docker_time(text_at(*document, {"State", "StartedAt"}));
  bounds.memory_bytes = amount_at(*document, {"HostConfig", "Memory"});
  return bounds;
}

}  // namespace dockherd::docker_client
