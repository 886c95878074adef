// The parts of a node that jobs and clusters work with.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <string_view>

#include "agent/controllers/workloads/work_port.hpp"
#include "agent/controllers/workloads/workload.hpp"
#include "agent/store/record_writer.hpp"
#include "docker_client/container_health.hpp"

namespace dockherd::agent {

/// A container of this host that has the label of a job or a cluster.
struct WorkContainer {
  std::string name, state;
  std::string status;  ///< "Up 2 minutes (healthy)".
  std::int64_t created = 0;
  std::map<std::string, std::string> labels;
  docker_client::Health health = docker_client::Health::none;

  std::string label(std::string_view key) const {
    const auto found = labels.find(std::string(key));
    return found == labels.end() ? "" : found->second;
  }
};

template <typename Record>
Result<Record> body_of(const Card& card) {
  return record_from<Record>(card.body, card.key);
}

/// Owned by WorkService.
struct WorkParts : MoveParts {
  Reservations& reservations;
  NetworkService& networks;
  WorkPort& outside;
  CardTable& cards;
  CardWriter& writer;
  /// Carries out a client's verb.
  std::function<asio::awaitable<VerbReply>(std::string, trust::Principal)> execute;
  std::map<std::string, WorkContainer> containers = {};  ///< By id.

  std::int64_t now() const { return wall_seconds(herd); }
  /// The body of a card; an empty record when there is none.
  template <typename Record>
  Result<Record> read(const std::string& key) const {
    const auto card = cards.find(key);
    return card ? body_of<Record>(*card) : Record();
  }
};

/// Changes a job or a cluster, unless it is gone.
template <typename Record>
CardEdit editing(const Record& record,
                 std::type_identity_t<std::function<Result<void>(Record&)>> edit) {
  return [id = record.id, name = record.short_name(), edit](json& body) -> Result<void> {
    if (find_text(body, "id") != id || amount_at(body, {"deleted"}) != 0)
      return Error(errc::not_found, name + " has been deleted");
    auto now = record_from<Record>(body, name);
    if (!now) return now.error();
    if (auto done = edit(*now); !done) return done.error();
    body.update(*now);  // Members of later versions stay.
    return {};
  };
}

}  // namespace dockherd::agent
