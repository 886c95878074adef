// The part of container filters that is about hosts, which no daemon knows. Pure.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "base/json_reader.hpp"
#include "engine_api/herd/node_view.hpp"

namespace dockherd::engine_api {

/// Which hosts a list or a stream of events is about. Filters can say it in three ways: by `node`
/// (any of several hosts), by the label dockherd.node (all of several, as with other labels), and
/// by names as lists show them, "host3/web". Names without a host may be given beside these.
class NodeFilters {
 public:
  NodeFilters() = default;
  /// Takes these out of `filters`. `key` is the filter with the names. A value "HOST/NAME" in it,
  /// also with '/' or '^' before it, is about a host when `is_node` knows HOST. That host's daemon
  /// gets NAME with `name_prefix` before it.
  NodeFilters(json& filters, std::string key, std::string name_prefix,
              const std::function<bool(const std::string&)>& is_node);

  bool wants(const NodeView& node) const;
  /// Whether there are names with a host, so that each daemon gets other filters.
  bool has_names() const { return !names_.empty(); }
  /// Whether nothing was taken out.
  bool empty() const { return any_of_.empty() && !labelled_ && names_.empty(); }
  /// Puts the names on this host back into the filters, as its daemon knows them.
  void add_names(json& filters, const NodeView& node) const;

 private:
  struct PlacedName {
    std::string node;
    std::string name;
  };

  void take_labels(json& filters);
  void take_names(json& filters, const std::function<bool(const std::string&)>& is_node);

  std::string key_;
  std::string name_prefix_;
  std::vector<std::string> any_of_;  // Hostnames or ids.
  std::vector<std::string> all_of_;
  std::vector<PlacedName> names_;
  bool labelled_ = false;
  bool other_names_ = false;  // Names without a host.
};

}  // namespace dockherd::engine_api
