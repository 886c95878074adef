#include "engine_api/system/node_rows.hpp"

#include <array>

#include <map>
#include <vector>

#include "base/json_reader.hpp"
#include "base/object_text.hpp"
#include "base/size_text.hpp"
#include "base/text.hpp"

namespace dockherd::engine_api {

namespace {

const char* status_word(NodeInfo::Status status) {
  switch (status) {
    case NodeInfo::Status::healthy:
      return "Healthy";
    case NodeInfo::Status::unhealthy:
      return "Unhealthy";
    case NodeInfo::Status::pending:
      break;
  }
  return "Pending";
}

std::int64_t number(const ObjectText& info, std::string_view key) {
  return integer_of(info.find(key)).value_or(0);
}

std::string containers_text(const ObjectText& info) {
  const auto count = [&info](std::string_view key) { return std::to_string(number(info, key)); };
  return count("Containers") + " (" + count("ContainersRunning") + " Running, " +
         count("ContainersPaused") + " Paused, " + count("ContainersStopped") + " Stopped)";
}

/// All labels that constraints can name: the daemon's own, and those that Classic Swarm gave each
/// daemon.
std::string labels_row(const NodeInfo& node, const ObjectText& info) {
  constexpr std::array<std::pair<std::string_view, std::string_view>, 5> system = {
      {{"architecture", "Architecture"},
       {"kernelversion", "KernelVersion"},
       {"operatingsystem", "OperatingSystem"},
       {"ostype", "OSType"},
       {"storagedriver", "Driver"}}};
  std::map<std::string, std::string> labels = node.node.labels;
  for (const auto& [label, key] : system) {
    if (auto value = string_of(info.find(key)); value && !value->empty()) {
      labels.emplace(label, *std::move(value));
    }
  }
  std::vector<std::string> words;
  words.reserve(labels.size());
  for (const auto& [key, value] : labels)
    words.push_back(std::string(key).append("=").append(value));
  return join(words);
}

std::int64_t total(std::int64_t announced, const ObjectText& info, std::string_view key) {
  return announced > 0 ? announced : number(info, key);
}

class Rows {
 public:
  void add(std::string_view name, std::string_view value) {
    rows_.push_back("[" + quote_json(name) + "," + quote_json(value) + "]");
  }
  void add_below(std::string_view name, std::string_view value) {
    add("  └ " + std::string(name), value);
  }
  std::string text() const { return array_text(rows_); }

 private:
  std::vector<std::string> rows_;
};

void add_node(Rows& rows, const NodeInfo& node) {
  const ObjectText info = ObjectText::parsed(node.info).value_or(ObjectText());
  rows.add(" " + node.node.name, node.node.address);
  rows.add_below("ID", node.node.id);
  rows.add_below("Status", status_word(node.status));
  if (!node.error.empty()) rows.add_below("Error", node.error);
  rows.add_below("Containers", containers_text(info));
  rows.add_below("Reserved CPUs", cpus_text(node.reserved.nano_cpus) + " / " +
                                      std::to_string(total(node.node.cpus, info, "NCPU")));
  rows.add_below("Reserved Memory", size_text(node.reserved.memory_bytes) + " / " +
                                        size_text(total(node.node.memory_bytes, info, "MemTotal")));
  rows.add_below("Labels", labels_row(node, info));
  rows.add_below("ServerVersion", string_of(info.find("ServerVersion")).value_or(""));
}

}  // namespace

std::string node_rows(std::span<const NodeInfo> nodes) {
  Rows rows;
  rows.add("Nodes", std::to_string(nodes.size()));
  for (const NodeInfo& node : nodes) add_node(rows, node);
  return rows.text();
}

}  // namespace dockherd::engine_api
