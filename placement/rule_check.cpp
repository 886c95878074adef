#include "placement/rule_check.hpp"

#include <utility>

#include "base/hex.hpp"

namespace dockherd::placement {

namespace {

constexpr std::string_view digest_prefix = "sha256:";
/// With fewer digits, names like "db" or "cafe" would be mistaken for the beginning of an id.
constexpr std::size_t fewest_id_digits = 6;

using Subjects = std::vector<std::string_view>;

Subjects subjects_of_constraint(const std::string& key, const HostFacts& host) {
  if (key == "node") return {host.id, host.name};
  if (const auto label = host.labels.find(key); label != host.labels.end()) return {label->second};
  const std::pair<std::string_view, std::string_view> known[] = {
      {"storagedriver", host.storage_driver},
      {"operatingsystem", host.operating_system},
      {"ostype", host.os_type},
      {"architecture", host.architecture},
      {"kernelversion", host.kernel_version},
  };
  for (const auto& [name, value] : known)
    if (name == key && !value.empty()) return {value};
  return {};
}

/// When the rule names a thing by the first digits of its id, returns only these digits of the id.
std::string_view as_written(std::string_view id, const RuleExpression& rule) {
  const std::string& value = rule.value();
  const bool digits = rule.is_literal() && value.size() >= fewest_id_digits && is_hex(value) &&
                      id.starts_with(value);
  return digits ? id.substr(0, value.size()) : id;
}

Subjects subjects_of_images(const RuleExpression& rule, const HostFacts& host) {
  Subjects subjects;
  for (const std::string& image : host.images) {
    subjects.push_back(image);
    subjects.push_back(image.starts_with(digest_prefix)
                           ? as_written(std::string_view(image).substr(digest_prefix.size()), rule)
                           : repository_of(image));
  }
  return subjects;
}

Subjects subjects_of_labels(const std::string& key, const HostFacts& host) {
  Subjects subjects;
  for (const ContainerFacts& container : host.containers) {
    const auto label = container.labels.find(key);
    if (label != container.labels.end()) subjects.push_back(label->second);
  }
  return subjects;
}

}  // namespace

std::string_view repository_of(std::string_view image) {
  image = image.substr(0, image.find('@'));
  const std::size_t colon = image.rfind(':');
  const std::size_t slash = image.rfind('/');
  const bool tagged =
      colon != std::string_view::npos && (slash == std::string_view::npos || slash < colon);
  return tagged ? image.substr(0, colon) : image;
}

RuleCheck::RuleCheck(const CreateRules& rules, std::span<const HostFacts> hosts)
    : rules_(rules),
      hosts_(hosts),
      answers_((rules.constraints.size() + rules.whitelists.size() + rules.affinities.size()) *
               hosts.size()) {}

const std::vector<RuleExpression>& RuleCheck::rules_of(Kind kind) const {
  if (kind == Kind::constraint) return rules_.constraints;
  return kind == Kind::whitelist ? rules_.whitelists : rules_.affinities;
}

std::size_t RuleCheck::first_number(Kind kind) const {
  std::size_t before = 0;
  if (kind != Kind::constraint) before += rules_.constraints.size();
  if (kind == Kind::affinity) before += rules_.whitelists.size();
  return before * hosts_.size();
}

void RuleCheck::end_piece() {
  if (has_begun_) time_.end_piece();
}

const RuleExpression* RuleCheck::first_not_met(Kind kind, std::size_t host, bool with_soft) {
  std::size_t number = first_number(kind) + host;
  for (const RuleExpression& rule : rules_of(kind)) {
    const bool counts = with_soft || !rule.is_soft();
    if (counts && !is_met(rule, kind, hosts_[host], number)) return &rule;
    number += hosts_.size();
  }
  return nullptr;
}

bool RuleCheck::is_met(const RuleExpression& rule, Kind kind, const HostFacts& host,
                       std::size_t number) {
  Answer& answer = answers_[number];
  if (answer == Answer::unknown) {
    if (!std::exchange(has_begun_, true)) time_.begin_piece();
    if (time_.is_over()) return false;
    if (under_way_.number != number + 1) {
      under_way_ = UnderWay();
      under_way_.number = number + 1;
      gather(rule, kind, host);
    }
    const auto met = rule.met_by(under_way_.subjects, time_, under_way_.next);
    if (!met) return false;
    answer = *met ? Answer::met : Answer::not_met;
  }
  return answer == Answer::met;
}

void RuleCheck::gather(const RuleExpression& rule, Kind kind, const HostFacts& host) {
  Subjects& subjects = under_way_.subjects;
  if (kind == Kind::constraint) {
    subjects = subjects_of_constraint(rule.key(), host);
  } else if (kind == Kind::whitelist) {
    subjects = {host.id, host.name};
  } else if (rule.key() == "container") {
    gather_containers(rule, host);
  } else if (rule.key() == "image") {
    subjects = subjects_of_images(rule, host);
  } else {
    subjects = subjects_of_labels(rule.key(), host);
  }
}

void RuleCheck::gather_containers(const RuleExpression& rule, const HostFacts& host) {
  // Not for a regex, which would find the host's name in every "node/name".
  const bool names_node = !rule.is_regex() && rule.value().contains('/');
  for (const ContainerFacts& container : host.containers) {
    under_way_.subjects.push_back(as_written(container.id, rule));
    for (const std::string_view name : container.names) {
      const std::string_view plain = name.starts_with('/') ? name.substr(1) : name;
      under_way_.subjects.push_back(plain);
      if (names_node) under_way_.made.push_back(host.name + "/" + std::string(plain));
    }
  }
  under_way_.subjects.insert(under_way_.subjects.end(), under_way_.made.begin(),
                             under_way_.made.end());
}

}  // namespace dockherd::placement
