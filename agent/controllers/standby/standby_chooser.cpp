#include "agent/controllers/standby/standby_chooser.hpp"

#include "agent/controllers/services/task_scheduler.hpp"
#include "agent/controllers/standby/volume_steps.hpp"
#include "agent/runtime/replace/same_image.hpp"
#include "base/ranking.hpp"
#include "placement/create_rules.hpp"

namespace dockherd::agent {

asio::awaitable<std::map<std::string, std::string>> StandbyChooser::refusals(GroupVersion group) {
  std::map<std::string, std::string> refusals;
  for (const GroupContainer& container : group->containers) {
    if (const ServiceBook::Entry* const service = services_.find(container.service)) {
      for (const auto& [name, host] : hosts_.all()) {
        if (const std::string why = why_excluded(service->service->spec.settings, host);
            !why.empty())
          refusals[name] = "the service " + container.service + " cannot run there: " + why;
      }
    }
    if (container.body.is_null()) continue;
    json body = container.body;
    const auto read = placement::read_create_rules(body);
    if (!read) continue;
    placement::CreateRules rules;
    rules.constraints = read->constraints;
    rules.networks = read->networks;
    BulkPlan choice;
    co_await chooser_.choose(choice, std::move(rules), body, "", engine_api::Ties::none);
    // A plain container starts on the copy whatever its constraints say, so they are only a wish.
    for (const auto& [node, why] : choice.not_eligible)
      refusals.try_emplace(herd_.hostname_of(node));
  }
  co_return refusals;
}

asio::awaitable<std::vector<std::string>> StandbyChooser::candidates(GroupVersion group) {
  const auto refused = co_await refusals(group);
  std::map<std::string, int> copies;
  for (const auto& [key, other] : book_.all()) {
    for (const StandbyHost& standby : other->standbys) ++copies[standby.host];
  }
  const std::string architecture = daemons_.hosts().self().facts.architecture;
  std::vector<std::string> hosts;
  for (const engine_api::HerdNode& node : daemons_.hosts().nodes()) {
    const std::string& name = node.view.name;
    if (node.runs_services && node.daemon_up && node.schedulable && !node.is_disk_full &&
        name != group->primary && node.facts.architecture == architecture &&
        !group->standby_on(name) && !group->former_on(name))
      hosts.push_back(name);
  }
  hosts = rank_for(Ranking::homes, group->key(), hosts);
  std::ranges::stable_sort(hosts, {}, [&](const std::string& host) {
    return std::pair(refused.contains(host), copies[host]);
  });
  co_return hosts;
}

asio::awaitable<Result<void>> StandbyChooser::bring_images(GroupVersion group, std::string host) {
  const auto node = working_host(daemons_, host);
  if (!node) co_return Error(errc::not_sent, host + " is away");
  const HostDaemon own = daemons_.own(), standby = daemons_.of(*node);
  for (const GroupContainer& container : group->containers) {
    if (container.image.empty()) continue;
    const auto used = co_await own.inspect_image(container.image_id);
    if (!used) co_return used.error();
    if (used->is_null()) {
      const auto there = co_await standby.inspect_image(container.image);
      if (!there) co_return there.error();
      if (!there->is_null()) continue;
      co_return Error(errc::declined, "it lacks the image " + container.image + ", which " +
                                          own.name() + " no longer has: pull it with docker pull");
    }
    const auto brought =
        co_await bring_image_to(standby, own, images_, container.image, *used, false);
    if (!brought)
      co_return Error(errc::declined,
                      "it lacks the image " + container.image + ": " + brought.error().message);
  }
  co_return Result<void>();
}

asio::awaitable<Result<void>> StandbyChooser::check(GroupVersion group, std::string host) {
  auto refused = co_await refusals(group);
  if (!refused[host].empty()) co_return Error(errc::declined, refused[host]);
  co_return Result<void>();
}

}  // namespace dockherd::agent
