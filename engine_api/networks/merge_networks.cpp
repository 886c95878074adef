#include "engine_api/networks/merge_networks.hpp"

#include <list>
#include <optional>
#include <set>
#include <utility>

#include "base/json_path.hpp"
#include "base/json_reader.hpp"
#include "base/object_text.hpp"
#include "engine_api/herd/named_things.hpp"
#include "engine_api/herd/network_id.hpp"
#include "engine_api/networks/network_span.hpp"
#include "engine_api/networks/overlay_networks.hpp"

namespace dockherd::engine_api {

namespace {

/// What makes networks of two hosts the same one.
std::string identity_of(const ObjectText& network) {
  const auto scope = string_of(network.find("Scope"));
  if (scope && *scope != "local") return "id " + std::string(network.find("Id"));
  return "name " + std::string(network.find("Name"));
}

bool is_object_or_nothing(std::string_view text) {
  return text.empty() || text == "null" || ObjectText::sliced(text).has_value();
}

/// A container of a network's inspection, {"Name":…}, with its host added.
std::string with_node(std::string_view container, const std::string& hostname) {
  auto object = ObjectText::sliced(container);
  if (!object) return std::string(container);
  object->set("Node", quote_json(hostname));
  return object->text();
}

void add_containers(ObjectText& all, std::string_view containers, const std::string& hostname) {
  const auto object = ObjectText::sliced(containers);
  if (!object) return;
  for (const std::string_view id : object->keys()) {
    all.set(id, with_node(object->find(id), hostname));
  }
}

/// Adds a host's counts of addresses (API 1.52) to those of the hosts before. Every host counts the
/// addresses of the subnet itself and of the gateway, so only its containers are added as in use.
void add_status(json& all, const ObjectText& network) {
  const auto status = parse_json(network.find("Status"));
  if (!status || !member_at(*status, {"IPAM", "Subnets"}).is_object()) return;
  const auto containers = ObjectText::sliced(network.find("Containers"));
  for (const auto& [subnet, counts] : member_at(*status, {"IPAM", "Subnets"}).items()) {
    json& known = all["IPAM"]["Subnets"][subnet];
    if (known.is_null()) {
      known = counts;
      continue;
    }
    const auto plus = [&known](const char* key, std::uint64_t more) {
      const std::uint64_t before = amount_at(known, {key});
      return before + std::min(more, UINT64_MAX - before);
    };
    known = {{"IPsInUse", plus("IPsInUse", containers ? containers->keys().size() : 0)},
             {"DynamicIPsAvailable",
              plus("DynamicIPsAvailable", amount_at(counts, {"DynamicIPsAvailable"}))}};
  }
}

/// A host's list with the herd's ids. A daemon may have several networks of one name: only the
/// first gets the herd's id, and the others keep their own.
std::string with_herd_ids(std::string_view list) {
  const auto elements = elements_of(list);
  if (!elements) return std::string(list);
  std::set<std::string> seen;
  std::vector<std::string> shown;
  for (const std::string_view element : *elements) {
    const auto object = ObjectText::sliced(element);
    const std::string name(object ? object->find("Name") : std::string_view());
    const bool first = seen.insert(name).second;
    const std::string network = shown_as_overlay(as_asked(element));
    shown.push_back(first ? with_herd_network_id(network) : network);
  }
  return array_text(shown);
}

}  // namespace

Merged merge_networks(std::span<const HostAnswer> answers) {
  NamedThings networks;
  std::list<std::string> shown;  // `networks` refers to these texts.
  auto left_out = take_good_answers(answers, NotFound::is_a_failure, [&](const HostAnswer& answer) {
    return networks.add(answer.hostname, shown.emplace_back(with_herd_ids(answer.body)),
                        identity_of);
  });
  if (left_out.size() == answers.size()) return nothing_merged(answers);
  return merged_into(networks.text(), std::move(left_out));
}

Merged merge_network_inspections(std::span<const HostAnswer> answers) {
  std::optional<ObjectText> network;
  ObjectText containers;
  json status;
  ObjectText ranges;  // Of a herd-wide network.
  std::vector<std::string> nodes;
  auto left_out = take_good_answers(answers, NotFound::may_lack_it, [&](const HostAnswer& answer) {
    auto object = ObjectText::parsed(answer.body);
    if (!object || !string_of(object->find("Id"))) return false;
    if (!is_object_or_nothing(object->find("Containers"))) return false;
    add_containers(containers, object->find("Containers"), answer.hostname);
    nodes.push_back(answer.hostname);
    add_status(status, *object);
    if (const auto span = span_in(object->find("Labels"))) {
      const auto range = span->ranges.find(answer.hostname);
      if (range != span->ranges.end()) {
        ranges.set(answer.hostname, quote_json(range->second.to_string()));
      }
    }
    if (!network) network = std::move(object);
    return true;
  });
  if (!network) return nothing_found(answers);
  if (!containers.keys().empty()) network->set("Containers", containers.text());
  if (!status.is_null()) network->set("Status", dump_json(status));
  network->set("Nodes", strings_text(nodes));
  if (!ranges.keys().empty()) network->set("Ranges", ranges.text());
  return merged_into(with_herd_network_id(shown_as_overlay(as_asked(network->text()))),
                     std::move(left_out));
}

}  // namespace dockherd::engine_api
