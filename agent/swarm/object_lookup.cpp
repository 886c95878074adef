#include "agent/swarm/object_lookup.hpp"

#include "base/json_fields.hpp"
#include "base/json_path.hpp"
#include "base/network_names.hpp"
#include "base/object_text.hpp"
#include "base/parallel.hpp"
#include "docker_client/docker_requests.hpp"
#include "engine_api/herd/owned_view.hpp"
#include "engine_api/images/image_ids.hpp"
#include "engine_api/images/tag_meaning.hpp"
#include "engine_api/networks/herd_networks.hpp"
#include "engine_api/networks/merge_networks.hpp"

namespace dockherd::agent {

namespace {

constexpr std::size_t max_looked_up_names = 1'000, max_parallel_lookups = 8;

struct ObjectLookup {
  trust::Principal caller;
  std::vector<std::string> images, networks;
  json found;
};

json only_members(const json& object, std::initializer_list<const char*> members) {
  json kept = json::object();
  for (const char* member : members) {
    if (object.contains(member)) kept[member] = object[member];
  }
  return kept;
}

asio::awaitable<void> look_up_one(engine_api::ApiContext& api, std::shared_ptr<ObjectLookup> lookup,
                                  std::size_t index) {
  if (index < lookup->images.size()) {
    json image = co_await look_up_image(api, lookup->images[index]);
    if (!image.is_null()) lookup->found["images"][lookup->images[index]] = std::move(image);
    co_return;
  }
  const std::string name = lookup->networks[index - lookup->images.size()];
  const auto search = co_await engine_api::find_network(api, name, engine_api::Query());
  const engine_api::Merged merged = engine_api::merge_network_inspections(search.answers);
  if (merged.status == 200 && (lookup->caller.is_admin() || is_predefined_network(search.name) ||
                               engine_api::is_owned(search.answers, lookup->caller.name)))
    lookup->found["networks"][name] =
        only_members(json_or_null(merged.body), {"Ranges", "IPAM", "Internal", "EnableIPv6"});
}

}  // namespace

asio::awaitable<json> look_up_image(engine_api::ApiContext& api, std::string name) {
  const std::vector<engine_api::HerdNode> nodes = engine_api::in_order_of_trust(api.herd.nodes());
  engine_api::NodeCall call("GET", "/images/" + docker_client::url_encode(name) + "/json");
  const auto answers =
      co_await engine_api::call_nodes(api, nodes, std::move(call), api.task_deadline());
  const std::vector<std::size_t> current = engine_api::hosts_up_to_date(nodes, answers);
  if (current.empty()) co_return json();
  co_return only_members(json_or_null(answers[current.front()].body), {"RootFS", "Config"});
}

asio::awaitable<Result<json>> look_up_objects(engine_api::ApiContext& api, trust::Principal caller,
                                              json names) {
  const JsonReader reader(names);
  reader.only({"images", "networks"});
  const auto lookup = std::make_shared<ObjectLookup>();
  lookup->caller = std::move(caller);
  lookup->images = reader.strings("images", max_looked_up_names);
  lookup->networks = reader.strings("networks", max_looked_up_names);
  if (!reader.ok()) co_return reader.error();
  // Such a name could lead the daemon to another path.
  for (auto* list : {&lookup->images, &lookup->networks})
    std::erase_if(*list, [](const std::string& name) {
      return name.empty() || name.find("..") != name.npos;
    });
  lookup->found["images"] = lookup->found["networks"] = json::object();
  const IndexedTask each = [&api, lookup](std::size_t index) {
    return look_up_one(api, lookup, index);
  };
  co_await for_each_index(api.tasks, "lookup", lookup->images.size() + lookup->networks.size(),
                          max_parallel_lookups, each);
  co_return lookup->found;
}

asio::awaitable<std::set<std::string>> look_up_volumes(engine_api::ApiContext& api,
                                                       trust::Principal caller) {
  engine_api::NodeCall call("GET", "/volumes");
  const auto answers = co_await engine_api::call_all(api, std::move(call), api.task_deadline());
  std::set<std::string> names;
  for (const engine_api::HostAnswer& answer : answers) {
    for (const std::string_view volume : elements_in(slice_at(answer.body, {"Volumes"}))) {
      if (caller.is_admin() || engine_api::owner_of(volume) == caller.name)
        names.insert(string_of(slice_at(volume, {"Name"})).value_or(""));
    }
  }
  co_return names;
}

}  // namespace dockherd::agent
