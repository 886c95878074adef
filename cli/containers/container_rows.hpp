// Docker's entries of containers as rows of `dockherd ps`. Pure.
#pragma once

#include <chrono>
#include <map>
#include <string>
#include <vector>

#include "base/json_reader.hpp"
#include "cli/output/listing.hpp"
#include "model/exposed_ports.hpp"

namespace dockherd::cli {

/// The fields as `docker ps --format` names them, with Name and Host added.
extern const std::vector<Column> container_columns;

using model::HostAddresses;

/// `entry` as in GET /containers/json, with `dockerInstance`. `whole`: nothing is shortened.
json container_row(const json& entry, bool whole, std::chrono::seconds now,
                   const HostAddresses& hosts = {});

/// "10.0.0.1:8080->80/tcp, 443/tcp", as the herd's docker ps shows them. A port that is published
/// on all addresses is shown with its host's address, if that is known.
std::string ports_text(const json& ports, const std::string& host_address = "");

/// "12 KiB (virtual 4.2 MiB)" for an entry that was listed with sizes: what the container itself
/// has written, and the same with its image.
std::string sizes_text(const json& entry);

/// Whether docker ps shows it without -a.
bool runs(const json& entry);

}  // namespace dockherd::cli
