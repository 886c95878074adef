#include "agent/controllers/jobs/task_round.hpp"

#include "placement/offer.hpp"

namespace dockherd::agent {

namespace {

/// Resources by the names that they have between agents.
struct SentResources {
  std::int64_t slots = 0, nano_cpus = 0, memory = 0, gpus = 0, containers = 0;

  static SentResources of(const Resources& all) {
    return {all.task_slots, all.nano_cpus, all.memory_bytes, all.gpus, all.containers};
  }
  Resources read() const { return {memory, nano_cpus, containers, 0, gpus, slots}; }
};
DOCKHERD_JSON_STRUCT(SentResources, slots, nano_cpus, memory, gpus, containers)

}  // namespace

void to_json(json& value, const HostReport& report) {
  value = {{"room", SentResources::of(report.room)},
           {"taken", json::object()},
           {"refusals", report.refusals},
           {"outcomes", report.outcomes}};
  for (const auto& [user, taken] : report.taken) value["taken"][user] = SentResources::of(taken);
}

void from_json(const json& value, HostReport& report) {
  SentResources room;
  std::map<std::string, SentResources> taken;
  read_member(value, "room", room);
  read_member(value, "taken", taken);
  read_member(value, "refusals", report.refusals);
  read_member(value, "outcomes", report.outcomes);
  report.room = room.read();
  for (const auto& [user, sent] : taken) report.taken[user] = sent.read();
}

Resources need_of(const Job& job) {
  const placement::Share share = placement::share_of(member_at(job.container, {"Labels"}),
                                                     member_at(job.container, {"HostConfig"}));
  const std::int64_t cpus = share.limits.nano_cpus;
  return {.memory_bytes = share.limits.memory_bytes,
          .nano_cpus = cpus,
          .containers = 1,
          .gpus = static_cast<std::int64_t>(share.own_gpus),
          .task_slots = cpus == 0 ? task_slot : std::min(cpus, task_slot)};
}

}  // namespace dockherd::agent
