#include "agent/swarm/plan_calls.hpp"

#include "agent/controllers/projects/pasted_project.hpp"
#include "agent/controllers/services/secret.hpp"
#include "agent/controllers/workloads/owners.hpp"
#include "base/project_labels.hpp"
#include "trust/sealed_data.hpp"

namespace dockherd::agent {

Result<SwarmAnswer> PlanCalls::serve(const SwarmCall& call) const {
  compose::ProjectFacts facts;
  facts.user = call.caller.name;
  facts.is_operator = !call.caller.is_admin();
  auto project = read_pasted_project(call.body, quota_of(herd_, facts.user), facts);
  if (!project) return project.error();
  const std::string full_name = compose::names_of_project(project->model, facts).full();
  const auto is_own = [&](const std::string& owner) {
    return facts.is_operator ? owner == facts.user : herd_.is_admins(owner);
  };
  // What is another user's is left out, so its create is refused.
  PresentProject present;
  for (const auto& [name, entry] : book_.all()) {
    const Service& service = *entry.service;
    if (!service.is_removed && is_own(service.owner) &&
        text_at(service.spec, {"Labels", stack_label}) == full_name)
      present.services[name] = {service.index, service.spec};
  }
  for (const auto& [name, service] : present.services)
    compose::keep_facts_of(service.second, facts);
  for (const std::string kind : {"secret", "config"}) {
    for (const Store::Version& record : store_.all(kind + "/")) {
      const json& body = record->body;
      if (!is_own(find_text(body, "owner")) || text_at(body, {"labels", stack_label}) != full_name)
        continue;
      const auto data = trust::unseal(member_at(body, {"sealed"}), keys_);
      present.files[kind + "s/" + find_text(body, "name")] = {
          static_cast<std::int64_t>(amount_at(body, {"index"})),
          compose::fingerprint_of(data ? *data : "")};
    }
  }
  auto plan = plan_pasted_project(*project, facts, present);
  if (!plan) return plan.error();
  return SwarmAnswer{200, *std::move(plan)};
}

}  // namespace dockherd::agent
