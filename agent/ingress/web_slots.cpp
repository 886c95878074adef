#include "agent/ingress/web_slots.hpp"

#include <algorithm>

#include "base/contains.hpp"
#include "base/fnv1a.hpp"
#include "base/hex.hpp"

namespace dockherd::agent {

namespace {

/// Room for twice as many, as an update starts new containers before it ends the old ones.
std::size_t slots_for(std::size_t containers) {
  return std::max<std::size_t>(4, 2 * containers);
}

/// Brings one route's slots up to date; there are enough of them.
void refill(WebSlots::Slots& slots, const std::vector<IngressTarget>& targets,
            const std::string& backend, std::vector<std::string>& commands) {
  const auto in = [](const auto& list, const IngressTarget& target) {
    return contains(list, target);
  };
  const auto server = [&](std::size_t index) {
    return "set server " + backend + "/s" + std::to_string(index + 1) + " ";
  };
  for (std::size_t i = 0; i < slots.size(); ++i) {
    if (!slots[i] || in(targets, *slots[i])) continue;
    slots[i].reset();
    commands.push_back(server(i) + "state maint");
  }
  for (const IngressTarget& target : targets) {
    if (in(slots, target)) continue;
    const auto free = std::find(slots.begin(), slots.end(), std::nullopt);
    *free = target;
    const auto index = static_cast<std::size_t>(free - slots.begin());
    commands.push_back(server(index) + "addr " + target.address + " port " +
                       std::to_string(target.port));
    commands.push_back(server(index) + "state ready");
  }
}

/// False: the configuration has to be written again.
bool refill_all(std::map<std::string, WebSlots::Slots>& all, const WebRoutes& routes,
                std::string_view kind, std::vector<std::string>& commands) {
  const auto is_gone = [&routes](const auto& entry) { return !routes.contains(entry.first); };
  bool has_room = std::erase_if(all, is_gone) == 0;
  for (const auto& [name, targets] : routes) {
    WebSlots::Slots& slots = all[name];
    if (slots.empty() || slots.size() < targets.size()) {
      slots.resize(slots_for(targets.size()));
      has_room = false;
    }
    refill(slots, targets, WebSlots::backend(kind, name), commands);
  }
  return has_room;
}

}  // namespace

std::string WebSlots::backend(std::string_view kind, std::string_view name) {
  return std::string(kind) + "_" + hex_of(mixed(fnv1a(fnv1a_start, name)));
}

std::optional<std::vector<std::string>> WebSlots::change(const WebRoutes& web,
                                                         const WebRoutes& own_web) {
  std::vector<std::string> commands;
  const bool has_room = refill_all(web_, web, "web", commands);
  const bool own_has_room = refill_all(own_web_, own_web, "own", commands);
  if (!has_room || !own_has_room) return std::nullopt;
  return commands;
}

}  // namespace dockherd::agent
