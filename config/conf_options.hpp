// Settings of conf.json that an agent's services take as they are. Each is one entry of a table,
// with its key, its check and its text for --check; its default is in node_options.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "base/json_fields.hpp"
#include "config/node_options.hpp"

namespace dockherd::config {

std::vector<std::string_view> node_option_keys();

/// Sets what the file has; the rest keeps its default.
void read_node_options(const JsonReader& conf, NodeOptions& options);

/// For --check: "full list every 10000 ms, request to a peer 2500 ms, …".
std::string times_text(const NodeOptions& options);

}  // namespace dockherd::config
