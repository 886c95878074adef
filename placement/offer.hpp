// How much of itself a host gives to the herd, and what its containers have of that. Pure.
#pragma once

#include <map>
#include <string>

#include "base/resources.hpp"
#include "placement/cpu_set.hpp"
#include "placement/limit_labels.hpp"

namespace dockherd::placement {

/// What one container has.
struct Share {
  Resources limits;  ///< Those that it cannot go beyond.
  std::string cpuset;
  bool has_own_cpus = false;
  bool is_pinned = false;
  std::vector<std::string> gpus;  ///< Those that it names.
  std::size_t own_gpus = 0;       ///< So many are chosen for it.
};

Share share_of(const json& labels, const json& host_config);

/// Docker's DeviceRequests for these GPUs.
json device_requests(const std::vector<std::string>& gpus);

class ShareLedger {
 public:
  /// An amount of 0 in `offer` is no limit.
  ShareLedger(Resources offer, std::vector<Core> cores) : offer_(offer), cores_(std::move(cores)) {}

  void put(const std::string& id, Share share) { shares_[id] = std::move(share); }
  bool has(const std::string& id) const { return shares_.contains(id); }
  void remove(const std::string& id) { shares_.erase(id); }

  /// Fails with why it does not fit. Else the share, with the CPUs that it gets for itself.
  /// `replaced`: the beginning of the id of a container that makes room; or empty.
  Result<Share> admit(Share asked, std::string_view replaced = {}) const;

  void set_gpus(std::vector<std::string> gpus) { gpus_ = std::move(gpus); }
  /// Those that no container names. `replaced` as above.
  std::vector<std::string> free_gpus(std::string_view replaced = {}) const;
  /// The limits of all managed containers together.
  Resources taken(std::string_view replaced = {}) const;

  /// The cpusets to be set, by id, so that no container runs on another one's own CPUs.
  std::map<std::string, std::string> cpusets_due() const;

 private:
  CpuSet all_but(const CpuSet& cpus) const;

  Resources offer_;
  std::vector<Core> cores_;
  std::vector<std::string> gpus_;
  std::map<std::string, Share> shares_;
};

}  // namespace dockherd::placement
