#include "placement/offer.hpp"

#include <fmt/format.h>

#include "base/json_path.hpp"
#include "base/object_text.hpp"
#include "placement/reservation.hpp"

namespace dockherd::placement {

namespace {

struct OfferedKind {
  std::int64_t Resources::* amount;
  double unit;
  const char* name;
  const char* option;
};

constexpr OfferedKind offered_kinds[] = {
    {&Resources::nano_cpus, 1e9, "CPUs", "--cpus"},
    {&Resources::memory_bytes, 1 << 20, "MiB of memory", "--memory"},
    {&Resources::disk_bytes, 1 << 20, "MiB of disk", "a label dockherd.disk that stops them"},
};

bool stays(const std::string& id, std::string_view replaced) {
  return replaced.empty() || !id.starts_with(replaced);
}

}  // namespace

Share share_of(const json& labels, const json& host_config) {
  const LimitLabels policy = read_limit_labels(labels);
  const Reservation reserved = reservation_of(host_config);
  Share share;
  // Moby takes less than a hundredth of a CPU for no limit.
  const bool limits_cpus = !reserved.by_shares && reserved.nano_cpus >= 10'000'000;
  share.limits = {.memory_bytes = reserved.memory_bytes,
                  .nano_cpus = limits_cpus ? reserved.nano_cpus : 0,
                  .disk_bytes = policy.only_warns ? 0 : policy.disk_bytes};
  share.cpuset = find_text(host_config, "CpusetCpus");
  share.has_own_cpus = policy.has_own_cpus && share.limits.nano_cpus >= 1'000'000'000;
  share.is_pinned = policy.is_pinned;
  for (const json& request : member_at(host_config, {"DeviceRequests"})) {
    for (const json& id : member_at(request, {"DeviceIDs"})) {
      if (id.is_string()) share.gpus.push_back(id.get<std::string>());
    }
    if (policy.has_own_gpus)
      share.own_gpus += amount_at(request, {"Count"}) + member_at(request, {"DeviceIDs"}).size();
  }
  return share;
}

Result<Share> ShareLedger::admit(Share asked, std::string_view replaced) const {
  for (const auto& [amount, unit, name, option] : offered_kinds) {
    if (offer_.*amount == 0) continue;
    const auto shown = [each = unit](std::int64_t number) {
      return static_cast<double>(number) / each;
    };
    const std::string offers = fmt::format("it offers {:.8g} {}", shown(offer_.*amount), name);
    if (asked.limits.*amount == 0)
      return Error(errc::declined, offers + ", to containers with " + option);
    const std::int64_t used = taken(replaced).*amount;
    if (asked.limits.*amount > offer_.*amount - used) {
      return Error(errc::declined, fmt::format("{}: {:.8g} are taken, {:.8g} more asked", offers,
                                               shown(used), shown(asked.limits.*amount)));
    }
  }
  if (asked.own_gpus > 0) {
    asked.gpus = free_gpus(replaced);
    if (asked.gpus.size() < asked.own_gpus)
      return Error(errc::declined,
                   fmt::format("{} of its {} GPUs are free", asked.gpus.size(), gpus_.size()));
    asked.gpus.resize(asked.own_gpus);
  }
  if (!asked.has_own_cpus) return asked;
  CpuSet pinned;
  for (const auto& [id, share] : shares_) {
    if (stays(id, replaced) && !is_leftover(share.cpuset)) pinned.merge(read_cpu_set(share.cpuset));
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
    // After a `docker update` its cpuset may be larger than what it is reserved.
    owned.merge(choose_cores(cores_, all_but(read_cpu_set(share.cpuset)), share.limits.nano_cpus));
  }
  const std::string left = leftover_text(all_but(owned));
  std::map<std::string, std::string> due;
  for (const auto& [id, share] : shares_) {
    if (left.empty() || share.cpuset == left || share.is_pinned) continue;
    if (share.cpuset.empty() ? !owned.empty() : is_leftover(share.cpuset)) due[id] = left;
  }
  return due;
}

Resources ShareLedger::taken(std::string_view replaced) const {
  Resources all;
  for (const auto& [id, share] : shares_) {
    if (stays(id, replaced) && !share.is_pinned) all = sum(all, share.limits);
  }
  return all;
}

std::vector<std::string> ShareLedger::free_gpus(std::string_view replaced) const {
  std::vector<std::string> left = gpus_;
  for (const auto& [id, share] : shares_) {
    if (!stays(id, replaced)) continue;
    // "0" is "nvidia.com/gpu=0".
    for (const std::string& gpu : share.gpus)
      std::erase_if(left, [&gpu](const std::string& each) {
        return each == gpu || each.ends_with("=" + gpu);
      });
  }
  return left;
}

json device_requests(const std::vector<std::string>& gpus) {
  json request{{"DeviceIDs", gpus}};
  if (gpus.front().contains('=')) {
    request["Driver"] = "cdi";
  } else {
    request["Capabilities"] = json::array({json::array({"gpu"})});
  }
  return json::array({request});
}

}  // namespace dockherd::placement
