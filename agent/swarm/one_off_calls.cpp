#include "agent/swarm/one_off_calls.hpp"

#include "agent/controllers/workloads/owners.hpp"
#include "agent/swarm/object_lookup.hpp"
#include "base/hex.hpp"
#include "model/one_off.hpp"

namespace dockherd::agent {

asio::awaitable<Result<SwarmAnswer>> OneOffCalls::create(SwarmCall call, Project project) {
  const auto request = model::read_one_off_request(call.body);
  if (!request) co_return request.error();
  const ObservedServices services = projects_.observe(project).services;
  const auto found = std::ranges::find_if(services, [&request](const auto& each) {
    return each.second.status.key == request->service;
  });
  if (found == services.end())
    co_return Error(errc::not_found, project.name + " has no service " +
                                         quote_json(shortened(request->service, 80)));
  const Service& source = *found->second.record;
  if (source.is_active()) {
    const json image = co_await look_up_image(daemons_.api(), source.spec.task.image);
    if (auto alone = model::check_no_second_copy(source.spec, *request,
                                                 strings_in(member_at(image, {"Config", "Cmd"})));
        !alone)
      co_return alone.error();
  }
  engine_api::SwarmRequest create{"POST", "/services/create"};
  create.body = model::one_off_spec(source.spec, *request, hex_of(herd_.random()).substr(0, 6));
  // An admin's command in an operator's project has the operator's rights and quota.
  create.caller = herd_.is_admins(source.owner) ? call.caller : principal_of(herd_, source.owner);
  create.registry_auth = found->second.registry_auth;
  SwarmAnswer answer;
  answer.status = 201;
  answer.body["service"] = create.body["Name"];
  SwarmCall creation(std::move(create));
  creation.predates_owner_checks = !source.current().checks_owners;
  if (auto created = co_await services_.serve(std::move(creation)); !created)
    co_return created.error();
  co_return answer;
}

}  // namespace dockherd::agent
