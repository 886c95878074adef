#include "agent/swarm/compose_file_calls.hpp"

#include "agent/controllers/workloads/herd_networks.hpp"
#include "agent/controllers/workloads/owners.hpp"
#include "agent/swarm/object_lookup.hpp"
#include "base/json_fields.hpp"
#include "base/text.hpp"

namespace dockherd::agent {

Result<ComposeFileCalls::Translation> ComposeFileCalls::translate(
    const json& request, const trust::Principal& caller) const {
  compose::ProjectFacts facts;
  facts.user = caller.name;
  facts.is_operator = !caller.is_admin();
  const auto pasted = read_pasted_project(request, quota_of(herd_, facts.user), facts);
  if (!pasted) return pasted.error();
  auto project = book_.find(compose::names_of_project(pasted->model, facts).full(), caller);
  if (!project) return project.error();
  if (auto may = starter_.check_new_project(*project, caller); !may) return may.error();
  for (const auto& [name, service] : book_.services_of(*project))
    compose::keep_facts_of(service.record->spec, facts);
  for (const auto& lost : herd_.nodes.missing(herd_.listed_hosts, herd_.clock.now()))
    facts.away_hosts.push_back(lost.hostname);
  for (const engine_api::HerdNode& node : daemons_.hosts().nodes()) {
    if (!node.daemon_up) facts.away_hosts.push_back(node.view.name);
  }
  auto release = release_of_pasted_project(*pasted, facts);
  if (!release) return release.error();
  return Translation{*std::move(project), *std::move(release)};
}

asio::awaitable<Result<SwarmAnswer>> ComposeFileCalls::plan(SwarmCall call) {
  const auto file = translate(call.body, call.caller);
  if (!file) co_return file.error();
  auto planned = co_await starter_.deploy(file->project, call.caller, file->release.request);
  if (!planned) co_return planned.error();
  std::ranges::copy(file->release.data_risks, std::back_inserter(planned->risks));
  SwarmAnswer answer;
  answer.body = describe_pasted_release(file->release, *planned);
  co_return answer;
}

/// Adds what the herd has of the file's images and networks to the request.
asio::awaitable<Result<ComposeFileCalls::Translation>> ComposeFileCalls::survey(
    json& request, const trust::Principal& caller) {
  const auto first = translate(request, caller);
  if (!first) co_return first;
  json names;
  for (const char* kind : {"images", "networks"}) names[kind] = first->release.description[kind];
  const auto found = co_await look_up_objects(daemons_.api(), caller, std::move(names));
  if (!found) co_return found.error();
  request.update(*found);
  co_return translate(request, caller);
}

asio::awaitable<Result<void>> ComposeFileCalls::prepare(const PastedRelease& release,
                                                        const trust::Principal& caller) {
  for (const std::string& image : release.missing_images) {
    const auto pulled = co_await puller_.pull(image, docker_client::Headers(),
                                              herd_.clock.now() + herd_.settings.pull_timeout);
    if (!pulled)
      co_return Error(pulled.error().code, "cannot pull " + image + ": " + pulled.error().message);
  }
  for (const json& body : release.missing_networks) {
    if (!caller.project.empty())
      co_return trust::forbidden(caller.rights_text() + " does not permit creating networks");
    if (auto created = co_await provide_network_for(daemons_.api(), caller, body); !created)
      co_return created;
  }
  co_return Result<void>();
}

asio::awaitable<Result<SwarmAnswer>> ComposeFileCalls::deploy(SwarmCall call) {
  const JsonReader reader(call.body);
  reader.only({"name", "file", "dry_run", "strict", "yes"});
  json request;
  request["name"] = reader.string("name").value_or("");
  request["file"] = reader.required("file", "the text of a Compose file");
  const bool is_dry_run = reader.boolean("dry_run") == true,
             is_strict = reader.boolean("strict") == true,
             accepts_risks = reader.boolean("yes") == true;
  if (!reader.ok()) co_return reader.error();
  request["links_networks"] =
      std::ranges::any_of(daemons_.hosts().nodes(), &engine_api::HerdNode::links_networks);
  const auto volumes = co_await look_up_volumes(daemons_.api(), call.caller);
  request["volumes"] = volumes;
  // The first round validates the file before anything is pulled or created.
  for (bool is_preview = true;; is_preview = false) {
    auto file = co_await survey(request, call.caller);
    if (!file) co_return file.error();
    model::ReleaseRequest& release = file->release.request;
    release.dry_run = is_preview;
    release.strict = is_strict;
    release.accepts_risks = accepts_risks;
    auto planned = co_await starter_.deploy(file->project, call.caller, release);
    if (!planned) co_return planned.error();
    std::ranges::copy(file->release.data_risks, std::back_inserter(planned->risks));
    if (is_preview && is_strict && !planned->risks.empty())
      co_return conflict("refused in strict mode: " + join(planned->risks, "; "));
    if (is_dry_run || !is_preview) {
      for (const std::string& remark : strings_in(file->release.description["remarks"]))
        planned->warnings.push_back(remark);
      SwarmAnswer answer;
      answer.body = *planned;
      answer.body["project"] = file->project.name;
      co_return answer;
    }
    if (planned->is_strict && !planned->risks.empty() && !accepts_risks)
      co_return model::unconfirmed_risks(planned->risks);
    if (auto prepared = co_await prepare(file->release, call.caller); !prepared)
      co_return prepared.error();
  }
}

}  // namespace dockherd::agent
