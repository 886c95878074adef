// Port: what a host counts of the herd and of its own work, for metrics.
#pragma once

#include <array>
#include <boost/asio/awaitable.hpp>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "base/clock.hpp"

namespace dockherd::herd_api {

/// Volumes that are copied together, on their primary.
struct VolumeFigures {
  struct Standby {
    std::string host;
    double age = -1, frozen = 0;  ///< Seconds; an age of -1 is not known.
    std::uint64_t sent = 0;
    bool is_current = false;
  };

  std::string name, owner;
  std::int64_t wanted_standbys = 0;
  std::vector<Standby> standbys;
  bool has_backups = false, has_backup_failed = false, is_backup_overdue = false;
  std::int64_t last_backup = 0;  ///< Seconds since 1970.
};

struct DiskFigures {
  std::int64_t bytes = 0, free_bytes = 0, free_inodes = 0;
};

struct ProblemFigures {
  std::string kind, subject, severity, owner;
  bool is_for_all = false;  ///< Otherwise an operator sees it only as its owner.
};

/// Counters are since the start of the agent.
struct NodeFigures {
  Duration uptime{};
  std::map<std::string, std::size_t> containers;  ///< By hostname, running or not; this one's too.
  std::size_t lost_hosts = 0;

  // Under way.
  std::size_t tasks = 0;
  std::size_t requests_served = 0;
  std::size_t requests_awaited = 0;

  std::uint64_t bus_messages_sent = 0;
  std::uint64_t bus_messages_received = 0;
  std::uint64_t bus_bytes_sent = 0;
  std::uint64_t bus_bytes_received = 0;
  std::uint64_t bus_malformed = 0;
  std::uint64_t peers_joined = 0;
  std::uint64_t peers_lost = 0;

  // Creates that this host was asked for, wherever in the herd.
  std::uint64_t created = 0;
  std::uint64_t create_failed = 0;
  std::uint64_t create_unknown = 0;
  std::uint64_t rescheduled = 0;

  std::size_t data_warnings = 0;  ///< Containers of this host with a warning of the kind "data".
  std::vector<VolumeFigures> volumes;
  std::optional<DiskFigures> disk;
  std::vector<ProblemFigures> problems;  ///< The open ones of the whole herd.
};

/// The requests of this host's clients to an HTTP route.
struct RouteFigures {
  std::string route, owner;
  std::size_t ready = 0, containers = 0;
  std::array<std::int64_t, 5> by_status{};  ///< 1xx to 5xx.
  std::int64_t open = 0, response_ms = 0;
};

struct CertificateFigures {
  std::string name, source;
  std::int64_t expires = 0;  ///< Seconds since 1970; 0: there is none yet.
  bool has_failed = false;   ///< The last order has.
};

struct IngressFigures {
  std::vector<RouteFigures> routes;
  std::vector<CertificateFigures> certificates;
};

class FiguresPort {
 public:
  virtual ~FiguresPort() = default;

  virtual NodeFigures figures() const = 0;
  virtual asio::awaitable<IngressFigures> ingress_figures() { co_return IngressFigures(); }
};

}  // namespace dockherd::herd_api
