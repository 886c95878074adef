#include "engine_api/containers/fact_finder.hpp"

#include <algorithm>
#include <set>
#include <utility>

#include "base/hex.hpp"
#include "base/json_path.hpp"
#include "base/limits.hpp"
#include "base/object_text.hpp"
#include "base/own_volumes.hpp"
#include "base/text.hpp"
#include "base/words.hpp"
#include "engine_api/herd/herd_calls.hpp"
#include "engine_api/herd/host_facts.hpp"
#include "engine_api/volumes/volume_contents.hpp"
#include "placement/data_places.hpp"
#include "placement/volume_home.hpp"

namespace dockherd::engine_api {

namespace {

/// How much of a list is read in one piece: this takes a millisecond or so.
constexpr std::size_t bytes_at_once = 64u << 10;
/// With more labels than this, all containers are asked for. Up to then each label is asked for on
/// its own: a daemon's filter finds only containers that have all given labels.
constexpr std::size_t most_labels = 3;
/// The hosts are asked for so many of a container's folders.
constexpr std::size_t most_folders = 32;
/// A create waits so long for the sizes of volumes. A home that has not told them counts as having
/// data.
constexpr std::chrono::seconds longest_weighing{10};

using Take = void (*)(placement::HostFacts& host, const json& element);

void add_strings(const json& element, const char* key, std::set<std::string>& into) {
  for (std::string& text : strings_in(member_at(element, {key}))) into.insert(std::move(text));
}

placement::ContainerFacts container_facts(const placement::HostFacts& host, const json& entry) {
  placement::ContainerFacts facts;
  facts.id = find_text(entry, "Id");
  facts.is_running = find_text(entry, "State") == "running";
  std::set<std::string> names;
  add_strings(entry, "Names", names);
  const std::string prefix = "/" + host.name + "/";
  for (const std::string& name : names) {
    facts.names.push_back(name.starts_with(prefix) ? name.substr(prefix.size()) : name);
  }
  if (const json& networks = member_at(entry, {"NetworkSettings", "Networks"});
      networks.is_object()) {
    for (const auto& [name, endpoint] : networks.items()) facts.networks.insert(name);
  }
  for (const json& mount : member_at(entry, {"Mounts"})) {
    if (find_text(mount, "Type") == "volume") facts.volumes.insert(find_text(mount, "Name"));
  }
  facts.labels = labels_in(member_at(entry, {"Labels"}));
  return facts;
}

/// Docker's filter for things that have one of the values.
json any_of(const char* key, const std::vector<std::string>& values) {
  json wanted = json::object();
  for (const std::string& value : values) wanted[value] = true;
  return json{{key, std::move(wanted)}};
}

void take_container(placement::HostFacts& host, const json& entry) {
  host.containers.push_back(container_facts(host, entry));
}

void take_image(placement::HostFacts& host, const json& image) {
  host.images.insert(find_text(image, "Id"));
  add_strings(image, "RepoTags", host.images);
  add_strings(image, "RepoDigests", host.images);
}

void take_volume(placement::HostFacts& host, const json& volume) {
  if (placement::is_shared_volume(find_text(volume, "Scope"), find_member(volume, "Options")))
    return;
  const std::string name = find_text(volume, "Name");
  placement::VolumeFacts& known = host.volumes[name];
  if (name.starts_with(home_record_prefix)) {
    known.home = recorded_home(volume);
    return;
  }
  auto labels = labels_in(member_at(volume, {"Labels"}));
  known.project = labels[std::string(placement::project_label)];
  known.home = placement::read_home(labels[std::string(placement::home_label)]);
  if (known.home.host.empty())
    known.home.chosen_when = labels[std::string(placement::created_label)];
}

/// Asks all hosts for lists and puts what is in them into the hosts' facts.
class FactFinder {
 public:
  FactFinder(ApiContext& context, std::string only_of)
      : context_(context), only_of_(std::move(only_of)) {
    for (const HerdNode& node : context.herd.nodes()) facts_.push_back(facts_of(node));
  }

  asio::awaitable<void> add_containers(const placement::CreateRules& rules);
  asio::awaitable<void> add_images();
  asio::awaitable<void> add_folder(std::string folder);
  asio::awaitable<void> add_volumes(json filters, bool of_everybody);
  std::vector<placement::HostFacts> found();

 private:
  asio::awaitable<void> add_filtered(json filters);
  asio::awaitable<void> add_all_of(NodeCall call, std::string_view within, Take take);
  asio::awaitable<void> read_list(std::string_view list, placement::HostFacts& host, Take take);

  ApiContext& context_;
  const std::string only_of_;
  std::vector<placement::HostFacts> facts_;
};

asio::awaitable<void> FactFinder::add_all_of(NodeCall call, std::string_view within, Take take) {
  const auto answers = co_await call_all(context_, std::move(call), context_.task_deadline());
  for (const HostAnswer& answer : answers) {
    const auto host = std::ranges::find_if(facts_, [&answer](const placement::HostFacts& known) {
      return known.name == answer.hostname;
    });
    if (host == facts_.end()) continue;
    if (answer.status != 200 && take == take_volume) host->is_silent = true;
    if (answer.status != 200) continue;
    std::string_view list = answer.body;
    if (!within.empty()) {
      const auto object = ObjectText::sliced(list);
      if (!object) continue;
      list = object->find(within);
    }
    co_await read_list(list, *host, take);
  }
}

/// Reads the list piece by piece: in a large herd it has many megabytes.
asio::awaitable<void> FactFinder::read_list(std::string_view list, placement::HostFacts& host,
                                            Take take) {
  co_await context_.turns.next();
  const auto elements = slice_json_array(list);
  if (!elements) co_return;
  std::size_t read = 0;
  for (const std::string_view text : *elements) {
    if (read > bytes_at_once) {
      co_await context_.turns.next();
      read = 0;
    }
    read += text.size();
    const auto element = parse_json(text);
    if (element && element->is_object()) take(host, *element);
  }
}

asio::awaitable<void> FactFinder::add_filtered(json filters) {
  Query query{{"all", "1"}};
  if (!filters.empty()) query.emplace_back("filters", dump_json(filters));
  if (!only_of_.empty()) query = narrowed(query, only_of_).value();
  NodeCall call("GET", "/containers/json?" + format_query(query));
  co_await add_all_of(std::move(call), "", take_container);
}

asio::awaitable<void> FactFinder::add_containers(const placement::CreateRules& rules) {
  const auto filters = container_filters(rules);
  if (!filters) {
    co_await add_filtered(json::object());
    co_return;
  }
  for (const json& each : *filters) co_await add_filtered(each);
}

asio::awaitable<void> FactFinder::add_images() {
  NodeCall call("GET", "/images/json");
  co_await add_all_of(std::move(call), "", take_image);
}

/// Docker has no call for that. But it refuses a create whose folder is missing (400) before it
/// looks for the image (404), which no host has. A host that says anything else may have the
/// folder.
asio::awaitable<void> FactFinder::add_folder(std::string folder) {
  const json mount{{"Type", "bind"}, {"Source", folder}, {"Target", "/folder"}};
  NodeCall call("POST", "/containers/create");
  call.body = dump_json(json{{"Image", "sha256:" + std::string(64, '0')},
                             {"HostConfig", {{"Mounts", json::array({mount})}}}});
  // A host that is frozen is waited for once.
  std::vector<HerdNode> nodes = context_.herd.nodes();
  std::erase_if(nodes, [this](const HerdNode& node) {
    const auto host = std::ranges::find(facts_, node.view.name, &placement::HostFacts::name);
    return host == facts_.end() || host->is_silent;
  });
  const auto answers =
      co_await call_nodes(context_, std::move(nodes), std::move(call), context_.task_deadline());
  for (const HostAnswer& answer : answers) {
    const auto host = std::ranges::find(facts_, answer.hostname, &placement::HostFacts::name);
    if (answer.status == 400) host->missing_folders.insert(folder);
    if (answer.status > 500) host->is_silent = true;
  }
}

/// A record of a home counts where its volume is.
std::vector<placement::HostFacts> FactFinder::found() {
  for (placement::HostFacts& host : facts_) {
    for (auto& [name, volume] : host.volumes) {
      const auto record = host.volumes.find(std::string(home_record_prefix) + name);
      if (record != host.volumes.end()) volume.home.take_newer(record->second.home);
    }
  }
  return std::move(facts_);
}

asio::awaitable<void> FactFinder::add_volumes(json filters, bool of_everybody) {
  Query query{{"filters", dump_json(filters)}};
  if (!of_everybody && !only_of_.empty()) query = narrowed(query, only_of_).value();
  NodeCall call("GET", "/volumes?" + format_query(query));
  co_await add_all_of(std::move(call), "Volumes", take_volume);
}

/// Collects names and ids of containers, and makes daemons' filters of them.
class NamedContainers {
 public:
  /// Adds a container by "NODE/NAME", name, id or the first digits of an id.
  void add(std::string_view reference) {
    if (const auto slash = reference.rfind('/'); slash != reference.npos) {
      reference.remove_prefix(slash + 1);
    }
    // Container names have no other characters.
    if (reference.empty() || !is_alphanumeric(reference, "_.-")) return;
    names_.push_back("^/" + std::string(reference) + "$");
    if (is_hex(reference)) ids_.emplace_back(reference);
  }

  void put_into(std::vector<json>& filters) const {
    if (!names_.empty()) filters.push_back(any_of("name", names_));
    if (!ids_.empty()) filters.push_back(any_of("id", ids_));
  }

 private:
  std::vector<std::string> names_;
  std::vector<std::string> ids_;
};

}  // namespace

std::optional<std::vector<json>> container_filters(const placement::CreateRules& rules) {
  NamedContainers named;
  std::set<std::string> labels;
  for (const placement::RuleExpression& rule : rules.affinities) {
    if (rule.key() == "image") continue;
    if (rule.key() != "container") {
      labels.insert(rule.key());
    } else if (rule.is_literal()) {
      named.add(rule.value());
    } else {
      return std::nullopt;
    }
  }
  if (labels.size() > most_labels) return std::nullopt;
  for (const std::string& name : rules.dependencies) named.add(name);
  for (const std::string& name : rules.soft_dependencies) named.add(name);
  std::vector<json> filters;
  named.put_into(filters);
  for (const std::string& label : labels) {
    filters.push_back(any_of("label", std::vector<std::string>(1, label)));
  }
  if (!rules.volumes.empty()) filters.push_back(any_of("volume", rules.volumes));
  // Networks decide about the host only when the request has no rules of its own. Of one
  // without names the user is warned in any case.
  const bool by_neighbours = !rules.has_own_rules() || !rules.nameless_networks.empty();
  if ((by_neighbours || placement::needs_containers(rules)) && !rules.networks.empty()) {
    filters.push_back(any_of("network", rules.networks));
  }
  return filters;
}

asio::awaitable<std::vector<placement::HostFacts>> find_facts(ApiContext& context,
                                                              placement::CreateRules rules,
                                                              std::string only_of) {
  FactFinder finder(context, std::move(only_of));
  co_await finder.add_containers(rules);
  if (placement::needs_images(rules)) co_await finder.add_images();
  // Ask only for these volumes: a host may have very many. A name in that filter also finds the
  // record of the volume's home.
  if (!rules.volumes.empty()) {
    // Other users' volumes count, too: the host that has such a volume refuses the container, while
    // another host would create a second volume of that name.
    co_await finder.add_volumes(any_of("name", rules.volumes), true);
  }
  if (placement::needs_project_volumes(rules)) {
    const std::string label = std::string(placement::project_label) + "=" + rules.project;
    co_await finder.add_volumes(any_of("label", std::vector<std::string>(1, label)), false);
  }
  const bool is_alone = context.herd.nodes().size() == 1 && context.herd.lost_hosts().empty();
  const std::size_t folders = is_alone ? 0 : std::min(rules.folders.size(), most_folders);
  for (std::size_t i = 0; i < folders; ++i) co_await finder.add_folder(rules.folders[i]);
  co_return finder.found();
}

asio::awaitable<void> weigh_volumes(ApiContext& context, std::vector<placement::HostFacts>& facts,
                                    std::vector<std::string> volumes) {
  std::vector<HerdNode> holders;
  std::vector<placement::HostFacts*> of_holders;
  for (HerdNode& node : context.herd.nodes()) {
    const auto host = std::ranges::find(facts, node.view.id, &placement::HostFacts::id);
    const auto is_there = [&host](const std::string& volume) {
      return host->volumes.contains(volume);
    };
    if (host == facts.end() || std::ranges::none_of(volumes, is_there)) continue;
    holders.push_back(std::move(node));
    of_holders.push_back(&*host);
  }
  const auto usages =
      co_await volume_usages(context, std::move(holders), context.clock.now() + longest_weighing);
  for (std::size_t i = 0; i < usages.size(); ++i) {
    for (const std::string& volume : volumes) {
      if (!usages[i] || !usages[i]->contains(volume) || !of_holders[i]->volumes.contains(volume))
        continue;
      const std::int64_t bytes = usages[i]->at(volume).bytes;
      if (bytes >= 0) of_holders[i]->volumes[volume].has_data = bytes > 0;
    }
  }
}

}  // namespace dockherd::engine_api
