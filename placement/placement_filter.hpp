// Which hosts a container may go to, by its rules and by what is known of the hosts, and why not to
// the others. Pure. Must not choose among those that fit.
//
// As in Classic Swarm, all soft rules are tried together, and dropped together when they leave no
// host; links on a user-defined network count as soft rules. Unlike in Classic Swarm, "==" never
// holds for a missing label, not even with *.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "placement/create_rules.hpp"
#include "placement/volume_home.hpp"

namespace dockherd::placement {

struct ContainerFacts {
  std::string id;
  std::vector<std::string> names;  ///< With or without Docker's leading slash.
  std::map<std::string, std::string> labels;
  std::set<std::string> networks;  ///< Names.
  std::set<std::string> volumes;   ///< Names of those that it mounts.
  bool is_running = false;
};

/// A volume that is not shared: each host has its own contents.
struct VolumeFacts {
  std::string project;  ///< Compose's; empty: none.
  VolumeHome home;
  std::optional<bool> has_data = {};  ///< Nothing: the host was not asked, or has not said.
};

struct HostFacts {
  std::string id;
  std::string name;
  std::map<std::string, std::string> labels;  ///< The engine's.
  std::string operating_system;               ///< These five as in GET /info; empty: not known.
  std::string os_type;
  std::string architecture;
  std::string kernel_version;
  std::string storage_driver;
  /// Stopped ones, too. Those that the rules are about, and those that mount one of the new
  /// container's volumes; unless it has rules of its own, also those in one of its networks.
  std::vector<ContainerFacts> containers;
  std::set<std::string> images;  ///< Ids ("sha256:…"), tags and digests. Only when needs_images().
  /// By name: those that the container mounts, and its project's when needs_project_volumes().
  std::map<std::string, VolumeFacts> volumes;
  bool is_silent = false;                 ///< It has not said which volumes it has.
  std::set<std::string> missing_folders;  ///< Those of the container that the host does not have.
  bool schedulable = true;
  bool daemon_up = true;
  /// Why the host itself did not take the container (a port, memory); empty: it was not asked or
  /// would take it.
  std::string refusal;
};

/// Whether the rules are about other containers: dependencies, or affinities to anything but
/// images.
bool needs_containers(const CreateRules& rules);
bool needs_images(const CreateRules& rules);
/// Whether to look for the volumes of its compose project, which show where the project is.
bool needs_project_volumes(const CreateRules& rules);

struct FilterOutcome {
  struct Refusal {
    std::string host;
    std::string reason;
  };

  std::vector<std::size_t> fitting;  ///< Indices, in the order of the hosts.
  /// The fitting hosts where the container reaches those that it speaks to; empty: all are as good.
  std::vector<std::size_t> preferred;
  /// Hosts that only soft rules or folders exclude, for when none of the fitting ones takes the
  /// container.
  std::vector<std::size_t> spare;
  std::vector<Refusal> refusals;  ///< Why the others do not fit, in the same order.
  bool soft_dropped = false;      ///< No host met the soft rules as well.
  bool took_too_long = false;     ///< Given up after limits::arbitration_time: nothing fits.
};

/// Keys of constraints: "node" (a host's name or id), an engine label, or storagedriver,
/// operatingsystem, ostype, architecture, kernelversion. Any key of a whitelist is "node". Keys of
/// affinities: "container" (name, node/name, id or its first digits, six at least), "image" (id or
/// its first digits, repository with or without tag), or a label of containers.
///
/// A container must go to the host of the containers that it depends on, unless no host has them:
/// then the daemon reports that in its own words. It goes to the host with its data (data_places),
/// whatever its soft rules say; only a hard rule that excludes that host takes it elsewhere.
/// Without rules of its own it should go to the host of the containers in its networks
/// (kept_together).
FilterOutcome filter_hosts(const CreateRules& rules, std::span<const HostFacts> hosts);

/// The same in pieces, for callers on a shared thread. Keeps references to both arguments.
class HostFilter {
 public:
  HostFilter(const CreateRules& rules, std::span<const HostFacts> hosts);
  ~HostFilter();
  HostFilter(const HostFilter&) = delete;
  HostFilter& operator=(const HostFilter&) = delete;

  /// Does one piece. Returns nothing while there is more to do.
  std::optional<FilterOutcome> go_on();

 private:
  struct State;
  std::unique_ptr<State> state_;
};

/// "no host fits: h1: cordoned; h2: constraint node==h3 not met"; or that it took too long.
std::string no_host_text(const FilterOutcome& outcome);

/// Whether a host with these images (as in HostFacts) has the one that a create body names:
/// "redis", "docker.io/library/redis:7", "redis@sha256:…", an id or its first digits.
bool has_image(const std::set<std::string>& images, std::string_view reference);

}  // namespace dockherd::placement
