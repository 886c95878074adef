#include "agent/claims/user_rules.hpp"

#include <boost/beast/core/string.hpp>

#include "base/json_path.hpp"
#include "placement/reservation.hpp"
#include "trust/members.hpp"

namespace dockherd::agent {

namespace {

/// The action's name if operators may not use it; else empty.
std::string_view refused_to_operators(const Action& action) {
  if (const auto* pool = std::get_if<CordonAction>(&action)) {
    return pool->schedulable ? "register" : "unregister";
  }
  if (std::holds_alternative<ForgetAction>(action)) return "forget";
  const auto* move = std::get_if<MoveAction>(&action);
  if (move != nullptr &&
      (move->operation == MoveOperation::drain || move->operation == MoveOperation::rebalance))
    return action_name(move->operation);
  return {};
}

std::string_view refused_to_viewers(const Action& action) {
  if (std::holds_alternative<CreateAction>(action)) return "create-container";
  if (const auto* act = std::get_if<ContainerAction>(&action)) {
    if (act->operation != ContainerOperation::inspect) return action_name(act->operation);
  }
  const auto* move = std::get_if<MoveAction>(&action);
  if (move != nullptr && !move->lists()) return action_name(move->operation);
  if (const auto* work = std::get_if<WorkloadAction>(&action); work != nullptr && work->changes)
    return work->operation;
  return refused_to_operators(action);
}

std::string_view refused_to_monitors(const Action& action) {
  if (const auto* act = std::get_if<ContainerAction>(&action)) return action_name(act->operation);
  if (std::holds_alternative<ListTemplatesAction>(action)) return "list-templates";
  if (const auto* work = std::get_if<WorkloadAction>(&action);
      work != nullptr && work->operation != "list-jobs" && work->operation != "list-clusters" &&
      work->operation != "list-routes" && work->operation != "list-volumes" &&
      work->operation != "list-releases" && work->operation != "list-problems" &&
      work->operation != "list-usage")
    return work->operation;
  return refused_to_viewers(action);
}

/// Moby counts in hundredths of a CPU, and takes less than one of them for no limit.
constexpr std::int64_t least_nano_cpus = 10'000'000;

/// Whether a container can swap at most as much as its memory limit. MemorySwap limits memory and
/// swap together: left out, or 0, it is twice the memory by the daemon's default; -1 is no limit.
bool bounds_swap(const json& host_config, std::int64_t memory_bytes) {
  const json* swap = find_member(host_config, "MemorySwap");
  if (swap == nullptr || swap->is_null()) return true;
  if (!swap->is_number_integer()) return false;
  const auto most = 2 * memory_bytes;
  if (swap->is_number_unsigned() && swap->get<std::uint64_t>() > static_cast<std::uint64_t>(most)) {
    return false;
  }
  const auto bytes = swap->get<std::int64_t>();
  return bytes == 0 || (bytes >= memory_bytes && bytes <= most);
}

}  // namespace

const trust::UserBook& users_of(const Herd& herd) {
  static const trust::UserBook nobody;
  return herd.users == nullptr ? nobody : *herd.users;
}

Result<void> may_ask(const trust::Principal& caller, const Action& action) {
  if (caller.is_admin()) return {};
  // The calls that these two make are checked against the token's project.
  if (const auto* work = std::get_if<WorkloadAction>(&action);
      work != nullptr && !caller.project.empty() &&
      (work->operation == "deploy" || work->operation == "rollback"))
    return {};
  const std::string_view refused = caller.role == trust::Role::monitor ? refused_to_monitors(action)
                                   : caller.role == trust::Role::viewer
                                       ? refused_to_viewers(action)
                                       : refused_to_operators(action);
  if (refused.empty()) return {};
  return trust::forbidden(caller.rights_text() + " does not permit " + std::string(refused));
}

Result<void> only_registry_headers(
    const std::vector<std::pair<std::string, std::string>>& headers) {
  for (const auto& [name, value] : headers) {
    if (boost::beast::iequals(name, "X-Registry-Auth")) continue;
    return trust::refused("headers." + name, "operators may send X-Registry-Auth");
  }
  return {};
}

Resources asked_by(const json& body) {
  Resources asked;
  const auto reservation = placement::reservation_of(member_at(body, {"HostConfig"}));
  asked.nano_cpus = reservation.nano_cpus;
  asked.memory_bytes = reservation.memory_bytes;
  return asked;
}

Result<void> states_what_is_counted(const json& body, const trust::Quota& quota) {
  const json& host_config = member_at(body, {"HostConfig"});
  const Resources asked = asked_by(body);
  const json* nano_cpus = find_member(host_config, "NanoCpus");
  // CpuShares are not enough: they count as CPUs here, but limit nothing.
  const bool bounds_cpus = asked.nano_cpus >= least_nano_cpus && nano_cpus != nullptr &&
                           nano_cpus->is_number() && nano_cpus->get<double>() > 0;
  if (quota.memory_bytes && asked.memory_bytes == 0) {
    return trust::refused("HostConfig.Memory", "your memory quota requires a limit (--memory)");
  }
  if (quota.memory_bytes && !bounds_swap(host_config, asked.memory_bytes)) {
    return trust::refused("HostConfig.MemorySwap",
                          "with your memory quota, it must be omitted, 0, or between Memory and "
                          "twice that value (--memory-swap)");
  }
  if (quota.nano_cpus && !bounds_cpus) {
    return trust::refused("HostConfig.NanoCpus",
                          "your CPU quota requires a limit of at least 0.01 CPUs (--cpus)");
  }
  return {};
}

}  // namespace dockherd::agent
