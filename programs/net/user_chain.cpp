#include "programs/net/user_chain.hpp"

#include <algorithm>
#include <map>
#include <optional>

#include "base/split.hpp"
#include "base/text.hpp"

namespace dockherd::net {

namespace {

using RuleWords = std::vector<std::string>;
using Chains = std::map<std::string, std::vector<RuleWords>>;

/// Comments and log prefixes are quoted, and stay one word.
RuleWords words_of_rule(std::string_view line) {
  RuleWords words(1);
  bool is_quoted = false;
  for (std::size_t i = 0; i < line.size(); ++i) {
    if (line[i] == ' ' && !is_quoted) {
      words.emplace_back();
      continue;
    }
    if (line[i] == '"') is_quoted = !is_quoted;
    if (line[i] == '\\' && i + 1 < line.size()) words.back() += line[i++];
    words.back() += line[i];
  }
  return words;
}

Chains read_chains(std::string_view saved) {
  Chains chains;
  for (const std::string_view line : split_at(saved, "\n")) {
    const RuleWords words = words_of_rule(line);
    if (line.starts_with(':')) chains[words[0].substr(1)];
    if (words.size() > 2 && words[0] == "-A")
      chains[words[1]].emplace_back(words.begin() + 2, words.end());
  }
  return chains;
}

/// In the input hook a packet has no outgoing interface. It counts as going to a bridge of
/// Docker's. Nothing: the rule cannot match.
std::optional<RuleWords> without_way_out(RuleWords rule) {
  const auto option = std::ranges::find(rule, "-o");
  if (option == rule.end() || option + 1 == rule.end()) return rule;
  const bool is_negated = option != rule.begin() && option[-1] == "!";
  const bool is_dockers = option[1].starts_with("docker") || option[1].starts_with("br-");
  if (is_negated == is_dockers) return std::nullopt;
  rule.erase(option - (is_negated ? 1 : 0), option + 2);
  return rule;
}

std::string name_of_copy(std::ptrdiff_t number) {
  return "DOCKHERD-USER-" + std::to_string(number);
}

/// `copied` gets the chain that the rule leads to.
RuleWords with_new_target(RuleWords rule, const Chains& chains, std::vector<std::string>& copied) {
  const auto jump =
      std::ranges::find_if(rule, [](const auto& word) { return word == "-j" || word == "-g"; });
  if (rule.end() - jump < 2) return rule;
  if (jump[1] == "REJECT") {  // The table mangle has no such target.
    jump[1] = "DROP";
    rule.erase(jump + 2, rule.end());
  } else if (chains.contains(jump[1])) {
    if (!std::ranges::contains(copied, jump[1])) copied.push_back(jump[1]);
    jump[1] = name_of_copy(std::ranges::find(copied, jump[1]) - copied.begin());
  }
  return rule;
}

/// Of TCP the ingress has four.
std::string local_ports(const GuardPorts& ports, bool is_udp, const char* between) {
  const int last = is_udp ? ports.last : std::min<int>(ports.first + 3, ports.last);
  return std::to_string(ports.first) + between + std::to_string(last);
}

std::string disguising_rules(const GuardPorts& guarded, bool is_udp) {
  std::map<std::uint16_t, const GuardedPort*> by_port;
  for (const GuardedPort& each : guarded.ports) {
    if (each.is_udp == is_udp) by_port.emplace(each.published, &each);
  }
  std::vector<std::string> addresses, ports;
  for (const auto& [published, each] : by_port) {
    addresses.push_back(std::to_string(published) + " : " + each->address.to_string());
    ports.push_back(std::to_string(published) + " : " + std::to_string(each->port));
  }
  if (ports.empty()) return "";
  const std::string protocol = is_udp ? "udp" : "tcp", begin = "    meta l4proto " + protocol + " ";
  return begin + "ip daddr set ct original proto-dst map { " + join(addresses) + " }\n" + begin +
         protocol + " dport set ct original proto-dst map { " + join(ports) + " }\n";
}

}  // namespace

std::string copy_user_chain(std::string_view saved, const GuardPorts& ports) {
  const Chains chains = read_chains(saved);
  std::vector<std::string> copied{"DOCKER-USER"};
  if (ports.ports.empty() || !chains.contains(copied[0])) return "";
  std::string names, rules;
  bool decides = false;
  for (std::ptrdiff_t i = 0; i < std::ssize(copied); ++i) {
    names += ":" + name_of_copy(i) + " - [0:0]\n";
    for (const RuleWords& original : chains.at(copied[static_cast<std::size_t>(i)])) {
      const auto rule = without_way_out(original);
      if (!rule) continue;
      decides = decides || *rule != RuleWords{"-j", "RETURN"};
      rules +=
          "-A " + name_of_copy(i) + " " + join(with_new_target(*rule, chains, copied), " ") + "\n";
    }
  }
  if (!decides) return "";
  std::string entries;
  for (const bool is_udp : {false, true})
    entries += std::string("-A ") + guard_chain + " ! -i lo -p " + (is_udp ? "udp" : "tcp") +
               " -m conntrack --ctstate NEW --ctreplsrcport " + local_ports(ports, is_udp, ":") +
               " -j " + name_of_copy(0) + "\n";
  return std::string("*mangle\n:") + guard_chain + " - [0:0]\n" + names + entries + rules +
         "COMMIT\n";
}

/// The table mangle has the priority -150.
std::string disguising_chains(const GuardPorts& ports) {
  const auto hook = [&ports](const std::string& name, const char* priority,
                             const std::string& next) {
    return "  chain " + name + " {\n    type filter hook input priority " + priority +
           "; policy accept;\n"
           "    meta l4proto tcp ct state new ct reply proto-src " +
           local_ports(ports, false, "-") + " jump " + next +
           "\n"
           "    meta l4proto udp ct state new ct reply proto-src " +
           local_ports(ports, true, "-") + " jump " + next + "\n  }\n";
  };
  return "  chain disguise {\n" + disguising_rules(ports, false) + disguising_rules(ports, true) +
         "  }\n"
         "  chain undo {\n"
         "    meta nfproto ipv4 ip daddr set ct reply ip saddr\n"
         "    meta l4proto tcp tcp dport set ct reply proto-src\n"
         "    meta l4proto udp udp dport set ct reply proto-src\n  }\n" +
         hook("before", "-151", "disguise") + hook("after", "-149", "undo");
}

}  // namespace dockherd::net
