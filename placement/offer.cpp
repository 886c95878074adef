#include "placement/offer.hpp"

#include <fmt/format.h>

#include "base/object_text.hpp"
#include "placement/reservation.hpp"

namespace dockherd::placement {

namespace {

struct OfferedKind {
  std::int64_t Offer::*amount;
  double unit;
  const char* name;
  const char* option;
};

constexpr OfferedKind offered_kinds[] = {
    {&Offer::nano_cpus, 1e9, "CPUs", "--cpus"},
    {&Offer::memory_bytes, 1 << 20, "MiB of memory", "--memory"},
    {&Offer::disk_bytes, 1 << 20, "MiB of disk", "a label dockherd.disk that stops them"},
};

}  // namespace

Share share_of(const json& labels, const json& host_config) {
  const CareLabels care = read_care_labels(labels);
  const Reservation promised = reservation_of(host_config);
  Share share;
  // Moby takes less than a hundredth of a CPU for no limit.
  const bool limits_cpus = !promised.by_shares && promised.nano_cpus >= 10'000'000;
  share.limits = {limits_cpus ? promised.nano_cpus : 0, promised.memory_bytes,
                  care.only_warns ? 0 : care.disk_bytes};
  share.cpuset = find_text(host_config, "CpusetCpus");
  share.has_own_cpus = care.has_own_cpus && share.limits.nano_cpus >= 1'000'000'000;
  share.is_resident = care.is_resident;
  return share;
}

Result<Share> ShareLedger::admit(Share asked, std::string_view replaced) const {
  const auto stays = [replaced](const std::string& id) {
    return replaced.empty() || !id.starts_with(replaced);
  };
  for (const auto& [amount, unit, name, option] : offered_kinds) {
    if (offer_.*amount == 0) continue;
    const auto shown = [each = unit](std::int64_t number) {
      return static_cast<double>(number) / each;
    };
    const std::string offers = fmt::format("it offers {:.8g} {}", shown(offer_.*amount), name);
    if (asked.limits.*amount == 0)
      return Error(errc::declined, offers + ", to containers with " + option);
    std::int64_t taken = 0;
    for (const auto& [id, share] : shares_) {
      if (stays(id) && !share.is_resident) taken = saturated_sum(taken, share.limits.*amount);
    }
    if (asked.limits.*amount > offer_.*amount - taken) {
      return Error(errc::declined, fmt::format("{}: {:.8g} are taken, {:.8g} more asked", offers,
                                               shown(taken), shown(asked.limits.*amount)));
    }
  }
  if (!asked.has_own_cpus) return asked;
  CpuSet pinned;
  for (const auto& [id, share] : shares_) {
    if (stays(id) && !is_leftover(share.cpuset)) pinned.merge(read_cpu_set(share.cpuset));
  }
  asked.cpuset = cpu_set_text(choose_cores(cores_, pinned, asked.limits.nano_cpus));
  if (asked.cpuset.empty()) return Error(errc::declined, "it has too few free cores");
  return asked;
}

CpuSet ShareLedger::all_but(const CpuSet& cpus) const {
  CpuSet others;
  for (const Core& core : cores_) others.insert(core.cpus.begin(), core.cpus.end());
  for (const int cpu : cpus) others.erase(cpu);
  return others;
}

std::map<std::string, std::string> ShareLedger::cpusets_due() const {
  CpuSet owned;
  for (const auto& [id, share] : shares_) {
    if (!share.has_own_cpus || is_leftover(share.cpuset)) continue;
    // After a `docker update` its cpuset may be larger than what it is promised.
    owned.merge(choose_cores(cores_, all_but(read_cpu_set(share.cpuset)), share.limits.nano_cpus));
  }
  const std::string left = leftover_text(all_but(owned));
  std::map<std::string, std::string> due;
  for (const auto& [id, share] : shares_) {
    if (left.empty() || share.cpuset == left || share.is_resident) continue;
    if (share.cpuset.empty() ? !owned.empty() : is_leftover(share.cpuset)) due[id] = left;
  }
  return due;
}

}  // namespace dockherd::placement
