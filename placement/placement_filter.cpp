#include "placement/placement_filter.hpp"

#include <algorithm>
#include <array>
#include <optional>

#include "base/hex.hpp"
#include "base/move_names.hpp"
#include "base/text.hpp"
#include "placement/container_places.hpp"
#include "placement/data_places.hpp"
#include "placement/kept_together.hpp"
#include "placement/rule_check.hpp"

namespace dockherd::placement {

namespace {

constexpr std::string_view id_prefix = "sha256:";

std::string_view without(std::string_view text, std::string_view prefix) {
  return text.starts_with(prefix) ? text.substr(prefix.size()) : text;
}

// Dependencies.

struct Bond {
  std::string reason;  // Why the other hosts do not fit.
  Places places;
  bool soft = false;
  /// It is for data, and gives way to a hard rule that excludes all of its hosts.
  bool yields = false;
  std::string absent_host = {};  // Where the data is, when `places` is empty.
  bool is_for_folder = false;    // Other hosts may have the container when none of these takes it.
};

/// For each host the first bond that excludes it; null where there is none.
using FirstAgainst = std::vector<const Bond*>;

FirstAgainst first_against(const std::vector<Bond>& bonds, bool with_soft, std::size_t hosts) {
  FirstAgainst first(hosts);
  for (const Bond& bond : bonds) {
    if (bond.soft && !with_soft) continue;
    std::vector<bool> leads_to(hosts);
    for (const std::size_t place : bond.places) leads_to[place] = true;
    for (std::size_t i = 0; i < hosts; ++i) {
      if (!leads_to[i] && first[i] == nullptr) first[i] = &bond;
    }
  }
  return first;
}

std::string names_at(const Places& places, std::span<const HostFacts> hosts) {
  std::vector<std::string> names;
  for (const std::size_t place : places) names.push_back(hosts[place].name);
  return join(names);
}

bool have_common(const Places& some, const Places& others) {
  return std::ranges::any_of(
      some, [&others](std::size_t place) { return std::ranges::contains(others, place); });
}

/// Whether the volume is on other hosts than the containers that the new one depends on. If all
/// hosts have a volume of that name, the one beside those containers is used instead.
bool leads_elsewhere(const DataPlaces& volume, const std::vector<Bond>& containers) {
  return !volume.is_only && std::ranges::any_of(containers, [&volume](const Bond& bond) {
    return !bond.soft && !have_common(bond.places, volume.places);
  });
}

/// One of the container's volumes that is being copied to another host; empty: none.
std::string moving_volume(const CreateRules& rules, std::span<const HostFacts> hosts) {
  if (rules.volumes.empty()) return "";
  for (const HostFacts& host : hosts) {
    for (const ContainerFacts& container : host.containers) {
      if (container.names.empty() ||
          !without(container.names.front(), "/").starts_with(volume_sync_prefix))
        continue;
      for (const std::string& volume : rules.volumes) {
        if (container.volumes.contains(volume)) return volume;
      }
    }
  }
  return "";
}

std::vector<Bond> bonds_of(const CreateRules& rules, std::span<const HostFacts> hosts) {
  std::vector<Bond> bonds;
  std::vector<std::string> names = rules.dependencies;
  names.insert(names.end(), rules.soft_dependencies.begin(), rules.soft_dependencies.end());
  const ContainerPlaces known(names, hosts);
  const auto add_container = [&](const std::string& name, bool soft) {
    const Places& places = known.of(name);
    if (places.empty()) return;  // The daemon will report it.
    const std::string reason = "container " + name + " is on " + names_at(places, hosts);
    bonds.push_back({reason, places, soft});
  };
  for (const std::string& name : rules.dependencies) add_container(name, false);
  for (const std::string& name : rules.soft_dependencies) add_container(name, true);
  const std::vector<Bond> containers = bonds;
  if (const std::string volume = moving_volume(rules, hosts); !volume.empty()) {
    bonds.push_back({"volume " + volume + " is being moved", {}, false});
  }
  for (DataPlaces& data : places_of_data(rules, hosts)) {
    if (!data.binds || leads_elsewhere(data, containers)) continue;
    std::string reason = data.sentence(hosts);
    bonds.push_back({std::move(reason), std::move(data.places), false, !data.is_only, data.home,
                     data.is_folder});
  }
  return bonds;
}

// Rules.

/// Why this host does not fit; nothing when it does.
std::optional<std::string> reason_against(std::size_t index, const HostFacts& host,
                                          const Bond* elsewhere, bool with_soft, RuleCheck& check) {
  if (!host.schedulable) return "cordoned";
  if (!host.daemon_up) return "daemon down";
  const auto not_met = [](std::string_view kind, const RuleExpression& rule) {
    return std::string(kind) + " " + rule.text() + " not met";
  };
  if (const auto* rule = check.first_not_met(RuleCheck::Kind::constraint, index, with_soft)) {
    return not_met("constraint", *rule);
  }
  if (const auto* rule = check.first_not_met(RuleCheck::Kind::whitelist, index, with_soft)) {
    return not_met("whitelist", *rule);
  }
  if (elsewhere != nullptr) return elsewhere->reason;
  if (const auto* rule = check.first_not_met(RuleCheck::Kind::affinity, index, with_soft)) {
    return not_met("affinity", *rule);
  }
  if (!host.refusal.empty()) return host.refusal;
  return std::nullopt;
}

bool meets_hard_rules(RuleCheck& check, std::size_t host) {
  using enum RuleCheck::Kind;
  return std::ranges::all_of(
      std::array{constraint, whitelist, affinity},
      [&](RuleCheck::Kind kind) { return check.first_not_met(kind, host, false) == nullptr; });
}

bool has_soft_rules(const CreateRules& rules) {
  const auto has_soft = [](const std::vector<RuleExpression>& list) {
    return std::ranges::any_of(list, [](const RuleExpression& rule) { return rule.is_soft(); });
  };
  return !rules.soft_dependencies.empty() || has_soft(rules.constraints) ||
         has_soft(rules.affinities) || has_soft(rules.whitelists);
}

bool has_affinity(const CreateRules& rules, bool (*wanted)(const std::string& key)) {
  return std::ranges::any_of(rules.affinities,
                             [&](const RuleExpression& rule) { return wanted(rule.key()); });
}

}  // namespace

bool needs_containers(const CreateRules& rules) {
  return !rules.dependencies.empty() || !rules.soft_dependencies.empty() ||
         has_affinity(rules, [](const std::string& key) { return key != "image"; });
}

bool needs_images(const CreateRules& rules) {
  return has_affinity(rules, [](const std::string& key) { return key == "image"; });
}

bool needs_project_volumes(const CreateRules& rules) {
  return !rules.project.empty() && !rules.has_own_rules();
}

struct HostFilter::State {
  State(const CreateRules& of_container, std::span<const HostFacts> all)
      : rules(of_container), hosts(all), bonds(bonds_of(rules, hosts)), check(rules, hosts) {}

  bool is_overruled(const Bond& bond);
  FilterOutcome check_all(const std::vector<Bond>& holding, bool with_soft);
  FilterOutcome find_with(const std::vector<Bond>& holding);
  FilterOutcome find();

  const CreateRules& rules;
  std::span<const HostFacts> hosts;
  const std::vector<Bond> bonds;
  RuleCheck check;
};

bool HostFilter::State::is_overruled(const Bond& bond) {
  if (!bond.yields || !rules.has_own_rules()) return false;
  if (!bond.places.empty()) {
    return std::ranges::none_of(
        bond.places, [this](std::size_t place) { return meets_hard_rules(check, place); });
  }
  // Of a host that is away only the name is known.
  HostFacts absent;
  absent.name = bond.absent_host;
  RuleCheck by_name(rules, std::span(&absent, 1));
  return !meets_hard_rules(by_name, 0);
}

FilterOutcome HostFilter::State::check_all(const std::vector<Bond>& holding, bool with_soft) {
  FilterOutcome outcome;
  const FirstAgainst elsewhere = first_against(holding, with_soft, hosts.size());
  for (std::size_t i = 0; i < hosts.size() && !check.is_over(); ++i) {
    if (auto reason = reason_against(i, hosts[i], elsewhere[i], with_soft, check)) {
      outcome.refusals.push_back({hosts[i].name, std::move(*reason)});
    } else {
      outcome.fitting.push_back(i);
    }
  }
  return outcome;
}

FilterOutcome HostFilter::State::find_with(const std::vector<Bond>& holding) {
  FilterOutcome outcome = check_all(holding, true);
  if (outcome.fitting.empty() && has_soft_rules(rules)) {
    outcome = check_all(holding, false);
    outcome.soft_dropped = true;
  }
  return outcome;
}

FilterOutcome HostFilter::State::find() {
  std::vector<Bond> holding = bonds;
  std::erase_if(holding, [this](const Bond& each) { return is_overruled(each); });
  FilterOutcome outcome = find_with(holding);
  const bool has_folders =
      std::erase_if(holding, [](const Bond& each) { return each.is_for_folder; }) > 0;
  if (outcome.fitting.empty() && has_folders) outcome = find_with(holding);
  if (outcome.fitting.empty() || (!has_folders && !has_soft_rules(rules))) return outcome;
  for (const std::size_t place : check_all(holding, false).fitting) {
    if (!std::ranges::binary_search(outcome.fitting, place)) outcome.spare.push_back(place);
  }
  return outcome;
}

HostFilter::HostFilter(const CreateRules& rules, std::span<const HostFacts> hosts)
    : state_(std::make_unique<State>(rules, hosts)) {}

HostFilter::~HostFilter() = default;

std::optional<FilterOutcome> HostFilter::go_on() {
  RuleCheck& check = state_->check;
  check.begin_piece();
  FilterOutcome outcome = state_->find();
  const bool is_known = !check.is_over();
  check.end_piece();
  if (check.gives_up()) {
    outcome = FilterOutcome();
    outcome.took_too_long = true;
    return outcome;
  }
  if (!is_known) return std::nullopt;
  if (!state_->rules.has_own_rules()) {
    outcome.preferred = places_of_neighbours(state_->rules, state_->hosts, outcome.fitting);
  }
  return outcome;
}

FilterOutcome filter_hosts(const CreateRules& rules, std::span<const HostFacts> hosts) {
  HostFilter filter(rules, hosts);
  for (;;)
    if (auto outcome = filter.go_on()) return *std::move(outcome);
}

std::string no_host_text(const FilterOutcome& outcome) {
  if (outcome.took_too_long) {
    return "the placement rules take too long to check: expected fewer or simpler ones";
  }
  if (outcome.refusals.empty()) return "no host fits: none is known";
  std::vector<std::string> reasons;
  reasons.reserve(outcome.refusals.size());
  for (const FilterOutcome::Refusal& refusal : outcome.refusals) {
    reasons.push_back(refusal.host + ": " + refusal.reason);
  }
  return "no host fits: " + join(reasons, "; ");
}

bool has_image(const std::set<std::string>& images, std::string_view reference) {
  for (const std::string_view registry : {"docker.io/", "index.docker.io/"}) {
    reference = without(reference, registry);
  }
  std::string name(without(reference, "library/"));
  if (name.empty()) return false;
  if (images.contains(name)) return true;
  if (repository_of(name) == name && images.contains(name + ":latest")) return true;
  // With a digest, the tag before it does not count.
  if (const std::size_t at = name.find('@'); at != std::string::npos) {
    return images.contains(std::string(repository_of(name)) + name.substr(at));
  }
  const std::string_view digits = without(name, id_prefix);
  if (!is_hex(digits)) return false;
  const std::string id = std::string(id_prefix) + std::string(digits);
  const auto first = images.lower_bound(id);
  return first != images.end() && first->starts_with(id);
}

}  // namespace dockherd::placement
