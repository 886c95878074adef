#include "agent/swarm/swarm_events.hpp"

#include "agent/controllers/leader.hpp"
#include "agent/controllers/services/secret.hpp"
#include "agent/controllers/services/service.hpp"
#include "model/spec_shapes.hpp"

namespace dockherd::agent {

SwarmEvents::SwarmEvents(Herd& herd, Store& store, engine_api::EventStreams& streams)
    : herd_(herd), store_(store), streams_(streams) {
  store.changed().connect([this] { compare(); });
}

void SwarmEvents::compare() {
  static const json none;
  std::size_t existing = 0;
  for (const std::string& prefix : {services_prefix, secrets_prefix, configs_prefix}) {
    for (const Store::Version& record : store_.all(prefix)) {
      ++existing;
      const Store::Version before = std::exchange(known_[record->key], record);
      if (before != record) tell(record->key, before ? before->body : none, record->body);
    }
  }
  if (known_.size() == existing) return;
  std::erase_if(known_, [this](const auto& each) {
    const bool is_gone = store_.find(each.first) == nullptr;
    if (is_gone) tell(each.first, each.second->body, none);
    return is_gone;
  });
}

void SwarmEvents::tell(const std::string& key, const json& before, const json& after) {
  // What an agent hears right after its start is no news.
  if (herd_.clock.now() - herd_.started < records_known_after) return;
  const auto id_in = [](const json& body) {
    return member_at(body, {"is_removed"}) == true ? "" : find_text(body, "id");
  };
  const auto event_of = [&key](const char* action, const json& body) {
    return engine_api::ObjectEvent{key.substr(0, key.find('/')), action, find_text(body, "id"),
                                   find_text(body, "name"), find_text(body, "owner")};
  };
  if (id_in(before) != id_in(after)) {
    if (!id_in(before).empty()) streams_.tell(event_of("remove", before));
    if (!id_in(after).empty()) streams_.tell(event_of("create", after));
    return;
  }
  engine_api::ObjectEvent event = event_of("update", after);
  const auto compare_at = [&](const std::string& name,
                              std::initializer_list<std::string_view> path) {
    const json &old = member_at(before, path), &now = member_at(after, path);
    for (const auto& [suffix, value] : {std::pair(".old", &old), std::pair(".new", &now)}) {
      if (old != now && (value->is_number() || !model::is_left_out(*value)))
        event.attributes[name + suffix] =
            value->is_string() ? value->get<std::string>() : dump_json(*value);
    }
  };
  compare_at("image", {"spec", "TaskTemplate", "ContainerSpec", "Image"});
  compare_at("replicas", {"spec", "Mode", "Replicated", "Replicas"});
  compare_at("updatestate", {"update", "state"});
  if (!id_in(after).empty() &&
      (!event.attributes.empty() || amount_at(before, {"index"}) != amount_at(after, {"index"})))
    streams_.tell(event);
}

}  // namespace dockherd::agent
