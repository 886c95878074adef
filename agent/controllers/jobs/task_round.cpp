#include "agent/controllers/jobs/task_round.hpp"

#include "placement/offer.hpp"

namespace dockherd::agent {

namespace {

constexpr std::pair<std::int64_t TaskRoom::*, const char*> room_kinds[] = {
    {&TaskRoom::gpus, "GPUs"},
    {&TaskRoom::memory, "memory"},
    {&TaskRoom::nano_cpus, "CPUs"},
    {&TaskRoom::containers, "containers"},
    {&TaskRoom::slots, "task slots"}};

}  // namespace

void TaskRoom::add(const TaskRoom& other, std::int64_t times) {
  for (const auto& [amount, name] : room_kinds) this->*amount += other.*amount * times;
}

std::string TaskRoom::lack_for(const TaskRoom& need) const {
  for (const auto& [amount, name] : room_kinds) {
    if (need.*amount > 0 && need.*amount > this->*amount) return name;
  }
  return "";
}

TaskRoom need_of(const Job& job) {
  const placement::Share share = placement::share_of(member_at(job.container, {"Labels"}),
                                                     member_at(job.container, {"HostConfig"}));
  const std::int64_t cpus = share.limits.nano_cpus;
  return {cpus == 0 ? task_slot : std::min(cpus, task_slot), cpus, share.limits.memory_bytes,
          static_cast<std::int64_t>(share.own_gpus), 1};
}

}  // namespace dockherd::agent
