// Reads one service of a Compose file. Pure.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "agent/controllers/workloads/cluster.hpp"
#include "agent/controllers/workloads/fields.hpp"

namespace dockherd::agent {

/// The keys of `object` that are not among the words of `known`, and are no extensions (x-…).
void note_unsupported(const json& object, std::string_view known, const std::string& where,
                      std::vector<std::string>& unsupported);

/// As a shell splits them, without expanding anything. Nothing when a quote is open.
std::optional<std::vector<std::string>> shell_words(std::string_view text);

/// `volumes`: the names in the file, and what the hosts call them.
Result<ClusterService> read_service(const json& service, const std::string& where,
                                    const std::map<std::string, std::string>& volumes,
                                    std::vector<std::string>& unsupported);

}  // namespace dockherd::agent
