// A host as Docker's clients see it in the herd's answers. Pure.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>

namespace dockherd::engine_api {

/// The label that every container carries in lists, with its host's name.
inline constexpr std::string_view node_label = "dockherd.node";

struct NodeView {
  std::string id;       ///< Our own id of the agent, never the engine's: cloned hosts share that.
  std::string name;     ///< The hostname that the agent announces.
  std::string ip;       ///< Where ports published on 0.0.0.0 are reached; empty: unknown.
  std::string address;  ///< "10.0.0.1:8080": its agent.
  std::int64_t cpus = 0;
  std::int64_t memory_bytes = 0;
  std::map<std::string, std::string> labels = {};  ///< The engine's.
};

/// Whether lists show "/web" and "/h1/web", only the first, or only the second.
enum class NameStyle { node_prefixed, plain, prefixed_only };

/// As a JSON object: {"k":"v"}.
std::string labels_text(const std::map<std::string, std::string>& labels);

/// The object "Node" that Classic Swarm has in inspections: ID, IP, Addr, Name, Cpus, Memory,
/// Labels.
std::string node_object(const NodeView& node);

/// A name in another agent's list without its host: "/h1/web" and "/web" are "web".
inline std::string_view own_name_in(std::string_view listed) {
  return listed.substr(listed.rfind('/') + 1);
}

}  // namespace dockherd::engine_api
