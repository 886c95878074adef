// Any text as a cluster file: an error or a value, and what is accepted keeps its rules.
#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <string_view>

#include "config/resolve_config.hpp"
#include "tests/fuzz/fuzz_target.hpp"

namespace cluster_file_fuzz {

void run_input(const std::uint8_t* data, std::size_t size) {
  using namespace dockherd;
  using namespace dockherd::config;
  const std::string_view text(reinterpret_cast<const char*>(data), size);
  const auto cluster = parse_cluster_file(text, "cluster.yaml");
  if (!cluster) {
    if (cluster.error().message.rfind("cluster.yaml", 0) != 0) std::abort();
    return;
  }
  if (cluster->liveness.evasive >= cluster->liveness.expired) std::abort();
  if (!cluster->beacon && !cluster->gossip) std::abort();
  const auto config = merge_config({}, {}, *cluster, {"", "host"});
  if (config && !is_loopback(config->bus.bind_address)) std::abort();
}

const dockherd::fuzz::Target target("cluster_file", run_input);

}  // namespace cluster_file_fuzz
