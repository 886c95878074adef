#include "placement/cpu_weight.hpp"

#include <algorithm>

#include "base/json_path.hpp"
#include "base/object_text.hpp"
#include "placement/reservation.hpp"

namespace dockherd::placement {

namespace {

constexpr std::int64_t whole_host = 1024;
constexpr std::int64_t least_weight = 2;  // The kernel takes no less.

std::int64_t weight_of(std::int64_t cpus, std::int64_t host_cpus) {
  const std::int64_t all = std::max<std::int64_t>(host_cpus, 1);
  return std::clamp((cpus * whole_host + all - 1) / all, least_weight, whole_host);
}

}  // namespace

void give_cpu_weight(json& body, std::int64_t host_cpus) {
  json* host_config = body.is_object() ? find_member(body, "HostConfig") : nullptr;
  json* shares = host_config == nullptr ? nullptr : find_member(*host_config, "CpuShares");
  if (shares == nullptr || !shares->is_number_integer()) return;
  const auto cpus = shares->get<std::int64_t>();
  if (cpus <= 0 || cpus >= shares_that_are_weights) return;
  *shares = weight_of(cpus, host_cpus);
  made_object(body, "Labels")[cpus_label] = std::to_string(cpus);
}

std::int64_t shares_as_asked(std::int64_t shares, std::string_view label, std::int64_t host_cpus) {
  const std::int64_t cpus = integer_of(label).value_or(0);
  const bool is_translated =
      cpus > 0 && cpus < shares_that_are_weights && shares == weight_of(cpus, host_cpus);
  return is_translated ? cpus : shares;
}

void restore_cpu_shares(json& body, std::int64_t host_cpus) {
  const auto shares = static_cast<std::int64_t>(amount_at(body, {"HostConfig", "CpuShares"}));
  const std::int64_t asked =
      shares_as_asked(shares, text_at(body, {"Labels", cpus_label}), host_cpus);
  if (asked != shares) body["HostConfig"]["CpuShares"] = asked;
}

}  // namespace dockherd::placement
