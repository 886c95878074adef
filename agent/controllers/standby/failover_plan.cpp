#include "agent/controllers/standby/failover_plan.hpp"

#include <algorithm>
#include "base/json_path.hpp"
#include "base/text.hpp"
#include "placement/create_rules.hpp"
#include "trust/ownership.hpp"

namespace dockherd::agent {

namespace {

Error no_failover(const VolumeGroup& group, const std::string& why) {
  return {errc::declined, "the volume " + group.names() + " cannot fail over: " + why};
}

/// A closed copy is the target's of a move, which has begun to put it into its volumes.
bool is_usable(const VolumeGroup& group, const std::string& host, const CopyReport& copy) {
  return group.standby_on(host) && !group.former_on(host) && copy.moment != CopyMoment() &&
         (!copy.is_closed || host == group.moving_to);
}

bool may_be_newer(const StandbyHost& standby, const FailoverFacts& facts, CopyMoment chosen) {
  const auto report = facts.reports.find(standby.host);
  if (report != facts.reports.end()) return report->second.moment > chosen;
  return standby.at_most == CopyMoment() || standby.at_most > chosen;
}

/// Whether each of the two copies may have writes that the other lacks, whatever their moments are.
bool may_have_diverged(const VolumeGroup& group, const StandbyHost& standby,
                       const std::string& chosen) {
  const StandbyHost* const other = group.standby_on(chosen);
  return standby.is_unseen || (other != nullptr && other->is_unseen);
}

/// "b, c (its error)".
std::string with_errors(std::vector<std::string> hosts, const FailoverFacts& facts) {
  for (std::string& host : hosts) {
    if (const auto error = facts.errors.find(host); error != facts.errors.end())
      host += " (" + error->second + ")";
  }
  return join(hosts);
}

Result<void> check_automatic(const VolumeGroup& group, const FailoverChoice& choice) {
  if (!group.moving_to.empty()) return no_failover(group, "it was moving to " + group.moving_to);
  if (group.standby_on(choice.host)->is_late)
    return no_failover(group, "its copy on " + choice.host + " had fallen behind");
  for (const auto& [name, volume] : group.volumes) {
    if (!choice.copy.volumes.contains(name))
      return no_failover(group, "its copy on " + choice.host + " lacks " + name);
  }
  if (!choice.copy.missing_images.empty())
    return no_failover(group,
                       choice.host + " lacks the image " + *choice.copy.missing_images.begin());
  if (const auto missing = missing_partners(group, true); !missing.empty())
    return no_failover(group, missing.front());
  return {};
}

void add_former(VolumeGroup& group, FormerHost former) {
  if (group.former_on(former.host)) return;
  former.epoch = group.epoch + 1;
  for (const auto& [name, volume] : group.volumes) former.volumes.insert(name);
  former.has_stopped = !former.was_primary;
  group.former.push_back(std::move(former));
}

}  // namespace

std::set<std::string> recorded_as_unseen(const VolumeGroup& group, const std::string& except) {
  std::set<std::string> hosts;
  for (const StandbyHost& standby : group.standbys) {
    if (standby.is_unseen && standby.host != except) hosts.insert(standby.host);
  }
  return hosts;
}

Result<FailoverChoice> choose_copy(const VolumeGroup& group, const FailoverFacts& facts) {
  FailoverChoice choice;
  for (const auto& [host, copy] : facts.reports) {
    if (const FormerHost* const former = group.former_on(host);
        former != nullptr && former->is_copied && (facts.wanted.empty() || facts.wanted == host))
      return no_failover(group, host +
                                    " has just handed it over, and is turning its data into a "
                                    "copy. Try again in a moment");
    if (host == group.moving_to && copy.has_containers && !facts.is_automatic)
      return FailoverChoice{host, copy, true, recorded_as_unseen(group, host)};
    if (is_usable(group, host, copy) && (facts.wanted.empty() || host == facts.wanted) &&
        copy.moment > choice.copy.moment)
      choice = {host, copy};
  }
  std::vector<std::string> silent;
  for (const StandbyHost& standby : group.standbys) {
    if (standby.host == choice.host) continue;
    if (may_have_diverged(group, standby, choice.host)) choice.passed_over.insert(standby.host);
    if (!may_be_newer(standby, facts, choice.copy.moment)) continue;
    choice.passed_over.insert(standby.host);
    if (!facts.reports.contains(standby.host) && !facts.forgotten.contains(standby.host))
      silent.push_back(standby.host);
  }
  if (choice.host.empty() && !facts.wanted.empty())
    return no_failover(
        group, with_errors({facts.wanted}, facts) + " has no complete copy, or does not answer");
  if (choice.host.empty())
    return no_failover(
        group, silent.empty() ? "it has no complete copy"
                              : "its standby " + with_errors(silent, facts) + " does not answer");
  if (!group.moving_to.empty() && !facts.reports.contains(group.moving_to))
    silent.push_back(group.moving_to);
  if (!silent.empty() && facts.wanted.empty())
    return no_failover(group, with_errors(silent, facts) +
                                  " may have a newer copy, and does not answer. To take " +
                                  "the one on " + choice.host + " all the same: --to " +
                                  choice.host);
  if (auto may = facts.is_automatic ? check_automatic(group, choice) : Result<void>(); !may)
    return may.error();
  return choice;
}

void pass_over(VolumeGroup& group, const std::set<std::string>& standbys, std::int64_t now) {
  for (const std::string& host : standbys) {
    add_former(group, {host, now, {}, {}, false, true});
    group.last_sent.erase(host);
  }
  std::erase_if(group.standbys, [&](const auto& each) { return standbys.contains(each.host); });
}

void fail_over(VolumeGroup& group, const FailoverChoice& choice, bool is_copied, std::int64_t now) {
  // Until now one could have dropped its data, trusting in the primary that is lost.
  // It may have begun to turn that into a copy.
  for (FormerHost& former : group.former) former.has_copy |= std::exchange(former.is_copied, false);
  FormerHost old{group.primary, now, {}, {}, true, group.is_promoting, is_copied};
  for (GroupContainer& container : group.containers) {
    old.containers.push_back(container.id);
    if (!container.body.is_null() && !choice.has_moved &&
        !std::ranges::contains(group.to_start, container.name, &GroupContainer::name))
      group.to_start.push_back(container);
  }
  add_former(group, std::move(old));
  if (const std::string& target = group.moving_to; !target.empty() && target != choice.host)
    add_former(group, {target, now, {}, {}, true, group.standby_on(target) != nullptr});
  pass_over(group, choice.passed_over, now);
  std::erase_if(group.standbys, [&](const auto& each) { return group.former_on(each.host); });
  // Its files are where its copy begins.
  if (is_copied && group.policy().standbys > 0) group.standbys.push_back({group.primary});
  const std::int64_t failover_after = group.failover_after;
  group.give_to(choice.host);
  // The new primary starts nothing before its first renewal, so it can be failed over from at once.
  if (!choice.has_moved) group.failover_after = failover_after;
  group.is_promoting = !choice.has_moved;
  group.needs_home = true;
}

std::vector<json> take_anonymous_mounts(json& host_config, const VolumeGroup& group) {
  const auto is_nobodys = [&group](const std::string& name) {
    return is_anonymous_volume(name) && group.volumes.contains(name) &&
           !group.volumes.at(name).labels.contains(std::string(trust::owner_label));
  };
  std::vector<json> taken;
  for (const json& mount : std::exchange(host_config["Mounts"], json::array())) {
    if (is_nobodys(find_text(mount, "Source"))) {
      taken.push_back(mount);
    } else {
      host_config["Mounts"].push_back(mount);
    }
  }
  for (const json& bind : std::exchange(host_config["Binds"], json::array())) {
    const std::string text = bind.is_string() ? bind.get<std::string>() : "";
    const auto [source, rest] = halves_of(text, ':');
    const auto [target, options] = halves_of(rest, ':');
    if (is_nobodys(std::string(source))) {
      taken.push_back({{"Type", "volume"},
                       {"Source", source},
                       {"Target", target},
                       {"ReadOnly", std::ranges::contains(split_at(options, ","), "ro")}});
    } else {
      host_config["Binds"].push_back(bind);
    }
  }
  return taken;
}

std::vector<std::string> missing_partners(const VolumeGroup& group, bool of_running_only) {
  std::vector<std::string> sentences;
  for (const GroupContainer& container : group.containers) {
    if (of_running_only && !container.runs) continue;
    const json& host_config = member_at(container.body, {"HostConfig"});
    std::set<std::string> partners;
    for (const char* mode : {"NetworkMode", "IpcMode", "PidMode"}) {
      const std::string text = find_text(host_config, mode);
      if (text.starts_with("container:")) partners.emplace(halves_of(text, ':').second);
    }
    // A link is "/other:/this/alias", and the other list has "other:ro".
    for (const char* list : {"Links", "VolumesFrom"}) {
      for (const std::string& text : strings_in(member_at(host_config, {list})))
        partners.emplace(halves_of(text, ':').first.substr(text.starts_with('/') ? 1 : 0));
    }
    for (const std::string& partner : partners) {
      if (!std::ranges::contains(group.containers, partner, &GroupContainer::name))
        sentences.push_back(container.name + " cannot start without the container " + partner +
                            ", which mounts none of its volumes and so does not fail over");
    }
  }
  return sentences;
}

std::vector<std::string> failover_notes(const VolumeGroup& group, const FailoverChoice& choice) {
  std::vector<std::string> notes;
  notes.reserve(choice.passed_over.size());
  for (const std::string& host : choice.passed_over)
    notes.push_back(host + " may have a newer copy, which it will keep under another name");
  if (choice.has_moved) return notes;
  std::ranges::move(missing_partners(group), std::back_inserter(notes));
  for (const auto& [name, volume] : group.volumes) {
    if (!choice.copy.volumes.contains(name))
      notes.push_back("the volume " + name + " is not in the copy, and starts empty");
  }
  for (const GroupContainer& container : group.containers) {
    for (const std::string& folder : container.folders)
      notes.push_back(container.name + " mounts " + folder + " of its host, which is not copied");
    json body = container.body;
    const auto rules = placement::read_create_rules(body);
    if (!rules) continue;
    for (const placement::RuleExpression& rule : rules->constraints) {
      if (!rule.is_soft())
        notes.push_back(container.name + " starts on " + choice.host +
                        " despite its constraints: " + rule.text());
    }
  }
  for (const std::string& image : choice.copy.missing_images)
    notes.push_back(choice.host + " lacks the image " + image +
                    ": its containers start only if another host or a registry has it");
  return notes;
}

}  // namespace dockherd::agent
