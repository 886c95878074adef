#include "engine_api/images/image_calls.hpp"

#include <algorithm>
#include <iterator>

#include "base/hex.hpp"
#include "base/json_reader.hpp"
#include "base/object_text.hpp"
#include "base/text.hpp"
#include "docker_client/docker_requests.hpp"
#include "engine_api/herd/filtered_lists.hpp"
#include "engine_api/herd/herd_calls.hpp"
#include "engine_api/herd/host_failures.hpp"
#include "engine_api/images/image_ids.hpp"
#include "engine_api/images/merge_images.hpp"
#include "engine_api/images/tag_meaning.hpp"

namespace dockherd::engine_api {

namespace {

/// Long, because a daemon deletes the layers of an image from its disk.
constexpr std::chrono::minutes longest_removal{10};

std::string inspect_path(const std::string& name) {
  return "/images/" + docker_client::url_encode(name) + "/json";
}

std::string image_id_in(const std::string& inspection) {
  const auto object = ObjectText::sliced(inspection);
  return object ? string_of(object->find("Id")).value_or("") : "";
}

/// Whether the image was found by the beginning of its id, and not by a name.
bool found_by_id(std::string_view name, const std::string& id) {
  constexpr std::string_view algorithm = "sha256:";
  if (name.starts_with(algorithm)) name.remove_prefix(algorithm.size());
  return is_hex(name) && id.starts_with(std::string(algorithm) + std::string(name));
}

/// Whether the host has containers of the image; true also when that is not known. `image_ids` are
/// the image's ids on all hosts, as agents list containers with the id that the whole herd shows.
bool is_used(const HostAnswer& containers, const std::vector<std::string>& image_ids) {
  const auto list = elements_of(containers.body);
  if (containers.status != 200 || !list) return true;
  return std::ranges::any_of(*list, [&image_ids](std::string_view element) {
    const auto id = string_of(slice_at(element, {"ImageID"}));
    return id && std::ranges::contains(image_ids, *id);
  });
}

/// This agent if it is among them, as its answer need not come from another host.
const HerdNode& nearest(const std::vector<HerdNode>& nodes) {
  const auto self = std::ranges::find_if(nodes, [](const HerdNode& node) { return node.self; });
  return self == nodes.end() ? nodes.front() : *self;
}

/// The hosts that are in both lists.
std::vector<HerdNode> common(std::vector<HerdNode> nodes, const std::vector<HerdNode>& others) {
  std::erase_if(nodes, [&others](const HerdNode& node) {
    return std::ranges::none_of(
        others, [&node](const HerdNode& other) { return other.view.id == node.view.id; });
  });
  return nodes;
}

}  // namespace

asio::awaitable<void> ImageCalls::list(ApiRequest& request) {
  ListOrder order = read_list_order(context_, request.query);
  NodeCall call("GET", request.target("/images/json", order.query));
  const std::vector<HerdNode> nodes = in_order_of_trust(std::move(order.nodes));
  std::vector<std::string> stores;
  stores.reserve(nodes.size());
  for (const HerdNode& node : nodes) stores.push_back(node.facts.storage_driver);
  const auto answers =
      co_await call_nodes(context_, nodes, std::move(call), context_.task_deadline());
  co_await answer_merged(context_, request.exchange, merge_images_of_stores(answers, stores));
}

asio::awaitable<ImageCalls::Holders> ImageCalls::holders_of(std::string name) {
  Holders holders;
  std::vector<std::string> ids;
  const std::vector<HerdNode> nodes = context_.herd.nodes();
  NodeCall call("GET", inspect_path(name));
  const auto answers =
      co_await call_nodes(context_, nodes, std::move(call), context_.task_deadline());
  for (const std::size_t i : hosts_up_to_date(nodes, answers))
    holders.up_to_date.push_back(nodes[i]);
  for (std::size_t i = 0; i < nodes.size(); ++i) {
    if (answers[i].status == 200) {
      holders.nodes.push_back(nodes[i]);
      holders.ids.push_back(image_id_in(answers[i].body));
      if (found_by_id(name, holders.ids.back())) ids.push_back(holders.ids.back());
    } else if (answers[i].status == 404) {
      holders.lacking.push_back(nodes[i]);
    } else {
      holders.unknown.push_back(nodes[i].view.name);
    }
  }
  std::sort(ids.begin(), ids.end());
  holders.ambiguous = std::unique(ids.begin(), ids.end()) - ids.begin() > 1;
  if (ids.empty() || holders.ambiguous) co_return holders;
  const auto first =
      std::ranges::find_if(answers, [](const HostAnswer& answer) { return answer.status == 200; });
  co_await find_elsewhere(holders, first->body);
  co_return holders;
}

/// Looks for an image that was named by its id on hosts that may have another id for it: by a tag
/// and the time of its creation.
asio::awaitable<void> ImageCalls::find_elsewhere(Holders& holders, std::string inspection) {
  const auto image = ObjectText::sliced(inspection);
  const auto tags = image ? elements_of(image->find("RepoTags")) : std::nullopt;
  std::vector<HerdNode> others = holders.lacking;
  const std::string driver = holders.nodes.front().facts.storage_driver;
  std::erase_if(others, [&driver](const HerdNode& node) {
    return !have_different_ids(driver, node.facts.storage_driver);
  });
  if (others.empty() || !tags || tags->empty()) co_return;
  const std::string created = string_of(image->find("Created")).value_or("");
  NodeCall call("GET", inspect_path(string_of(tags->front()).value_or("")));
  const auto answers =
      co_await call_nodes(context_, others, std::move(call), context_.task_deadline());
  for (std::size_t i = 0; i < others.size(); ++i) {
    const auto found =
        answers[i].status == 200 ? ObjectText::sliced(answers[i].body) : std::nullopt;
    if (!found || string_of(found->find("Created")) != created) continue;
    holders.elsewhere.emplace_back(others[i], image_id_in(answers[i].body));
  }
}

/// Sends the call to each host in `holders.elsewhere`, with that host's id of the image. Stops at
/// the first host that must keep the image (409).
asio::awaitable<std::vector<HostAnswer>> ImageCalls::pass_elsewhere(const ApiRequest& request,
                                                                    const Holders& holders,
                                                                    TimePoint deadline) {
  std::vector<HostAnswer> answers;
  for (const auto& [node, id] : holders.elsewhere) {
    const std::string path = "/images/" + docker_client::url_encode(id) + request.route.rest;
    NodeCall call(std::string(request.exchange.method()), request.target(path, request.query));
    auto answer = co_await call_host(context_, node, std::move(call), deadline);
    const bool stays = answer.status == 409;
    answers.push_back(std::move(answer));
    if (stays) break;
  }
  co_return answers;
}

asio::awaitable<ImageCalls::Holders> ImageCalls::holders_of_any_tag(std::string repository) {
  Holders holders;
  const std::vector<HerdNode> nodes = context_.herd.nodes();
  const Query query{{"filters", "{\"reference\":[" + quote_json(repository) + "]}"}};
  NodeCall call("GET", "/images/json?" + format_query(query));
  const auto answers =
      co_await call_nodes(context_, nodes, std::move(call), context_.task_deadline());
  for (std::size_t i = 0; i < nodes.size(); ++i) {
    const auto images = elements_of(answers[i].body);
    if (answers[i].status != 200) {
      holders.unknown.push_back(nodes[i].view.name);
    } else if (images && !images->empty()) {
      holders.nodes.push_back(nodes[i]);
    } else {
      holders.lacking.push_back(nodes[i]);
    }
  }
  co_return holders;
}

asio::awaitable<void> ImageCalls::ask_lacking(ApiRequest& request, const Holders& holders,
                                              std::string target) {
  HerdNode node = holders.lacking.empty() ? context_.herd.self() : nearest(holders.lacking);
  co_await relay_to(context_, request.exchange, std::move(node), std::move(target));
}

/// All agents show the same host's inspection, because hosts with different image stores have
/// different ids for one image.
asio::awaitable<void> ImageCalls::inspect(ApiRequest& request) {
  const std::vector<HerdNode> nodes = in_order_of_trust(context_.herd.nodes());
  const NodeCall call("GET", request.passed_target());
  auto answers = co_await call_nodes(context_, nodes, call, context_.task_deadline());
  if (const auto current = hosts_up_to_date(nodes, answers); !current.empty())
    co_return co_await answer_json(context_, request.exchange, 200,
                                   inspection_with_digests(answers, current));
  // Prefer a success, then a 404, then any other error.
  const auto rank = [](const HostAnswer& answer) {
    return answer.status < 400 ? 0 : answer.status == 404 ? 1 : 2;
  };
  const auto best =
      std::ranges::min_element(answers, [&rank](const HostAnswer& left, const HostAnswer& right) {
        return rank(left) < rank(right);
      });
  std::vector<std::string> unknown;
  for (const HostAnswer& answer : answers) {
    if (rank(*best) == 1 && rank(answer) == 2) unknown.push_back(answer.hostname);
  }
  co_await answer_json(context_, request.exchange, best->status, std::move(best->body),
                       std::move(unknown));
}

asio::awaitable<void> ImageCalls::one(ApiRequest& request) {
  if (request.route.rest == "/json") {
    co_await inspect(request);
    co_return;
  }
  const std::string& name = request.route.name;
  const std::string tag = query_value(request.query, "tag").value_or("");
  const bool push = request.route.rest == "/push";
  Holders holders;
  if (push && tag.empty()) {
    holders = co_await holders_of_any_tag(name);
  } else {
    const std::string pushed = push ? name + ":" + tag : name;
    holders = co_await holders_of(pushed);
  }
  std::string target = request.passed_target();
  if (holders.nodes.empty()) {
    co_await ask_lacking(request, holders, std::move(target));
  } else {
    co_await relay_to(context_, request.exchange, nearest(holders.current()), std::move(target));
  }
}

asio::awaitable<void> ImageCalls::several(ApiRequest& request) {
  std::vector<std::string> names;
  for (const auto& [key, value] : request.query)
    if (key == "names") names.push_back(value);
  std::vector<Holders> holders;
  std::vector<HerdNode> have_all = context_.herd.nodes();
  Query nowhere;
  for (const std::string& name : names) {
    Holders some = co_await holders_of(name);
    if (some.nodes.empty()) nowhere.emplace_back("names", name);
    have_all = common(std::move(have_all), some.current());
    holders.push_back(std::move(some));
  }
  if (names.empty() || !nowhere.empty()) {
    // Ask the daemon only for images that no host has, so that the client gets Docker's own error.
    std::string target = request.target("/images/get", nowhere);
    co_await relay_to(context_, request.exchange, context_.herd.self(), std::move(target));
  } else if (have_all.empty()) {
    co_await answer_where(request, names, holders);
  } else {
    std::string target = request.passed_target();
    co_await relay_to(context_, request.exchange, nearest(have_all), std::move(target));
  }
}

asio::awaitable<void> ImageCalls::answer_where(ApiRequest& request,
                                               const std::vector<std::string>& names,
                                               const std::vector<Holders>& holders) {
  std::vector<std::string> places;
  places.reserve(names.size());
  for (std::size_t i = 0; i < names.size(); ++i) {
    places.push_back(names[i] + " is on " + join(names_of(holders[i].nodes)));
  }
  co_await answer_error(
      context_, request.exchange, 409,
      "no host has all of these images: " + join(places, "; ") + ". Save them one by one");
}

asio::awaitable<ImageCalls::Holders> ImageCalls::find_holders(ApiRequest& request) {
  Holders holders = co_await holders_of(request.route.name);
  if (holders.ambiguous) {
    // A daemon that has several such images answers the same.
    co_await answer_error(context_, request.exchange, 404, "No such image: " + request.route.name);
    holders.nodes.clear();
  } else if (holders.nodes.empty()) {
    std::string target = request.passed_target();
    co_await ask_lacking(request, holders, std::move(target));
  }
  co_return holders;
}

asio::awaitable<std::vector<HostAnswer>> ImageCalls::pass_on(const ApiRequest& request,
                                                             std::vector<HerdNode> nodes,
                                                             TimePoint deadline) {
  NodeCall call(std::string(request.exchange.method()), request.passed_target());
  co_return co_await call_nodes(context_, std::move(nodes), std::move(call), deadline);
}

asio::awaitable<void> ImageCalls::tag(ApiRequest& request) {
  Holders holders = co_await find_holders(request);
  if (holders.nodes.empty()) co_return;
  const TimePoint deadline = context_.clock.now() + longest_removal;
  auto answers = co_await pass_on(request, holders.current(), deadline);
  auto elsewhere = co_await pass_elsewhere(request, holders, deadline);
  std::move(elsewhere.begin(), elsewhere.end(), std::back_inserter(answers));
  Merged merged = merge_image_tags(answers);
  if (merged.status != 201)
    co_return co_await answer_json(context_, request.exchange, merged.status,
                                   std::move(merged.body));
  http::HeaderList headers = own_headers(context_.herd, "");
  std::erase_if(headers, [](const auto& field) { return field.first == "Content-Type"; });
  add_warning(headers, missing_hosts(context_, std::move(holders.unknown)));
  co_await request.exchange.respond(201, std::move(headers), "");
}

/// Begins with the hosts where containers use the image: if one of them refuses to remove it, it
/// stays on the other hosts, too.
asio::awaitable<void> ImageCalls::remove(ApiRequest& request) {
  Holders holders = co_await find_holders(request);
  if (holders.nodes.empty()) co_return;
  const TimePoint deadline = context_.clock.now() + longest_removal;
  const std::string filters = "{\"ancestor\":[" + quote_json(request.route.name) + "]}";
  NodeCall call("GET", "/containers/json?" + format_query({{"all", "1"}, {"filters", filters}}));
  const auto containers =
      co_await call_nodes(context_, holders.nodes, std::move(call), context_.task_deadline());
  std::vector<std::string> ids = holders.ids;
  for (const auto& [node, id] : holders.elsewhere) ids.push_back(id);
  std::vector<HerdNode> users;
  std::vector<HerdNode> others;
  for (std::size_t i = 0; i < containers.size(); ++i) {
    (is_used(containers[i], ids) ? users : others).push_back(std::move(holders.nodes[i]));
  }
  std::vector<HostAnswer> answers;
  if (!users.empty()) answers = co_await pass_on(request, std::move(users), deadline);
  const auto is_refused = [](const HostAnswer& answer) { return answer.status == 409; };
  bool stays = std::ranges::any_of(answers, is_refused);
  if (!stays) {
    auto more = co_await pass_elsewhere(request, holders, deadline);
    std::move(more.begin(), more.end(), std::back_inserter(answers));
    stays = std::ranges::any_of(answers, is_refused);
  }
  if (!stays && !others.empty()) {
    auto more = co_await pass_on(request, std::move(others), deadline);
    std::move(more.begin(), more.end(), std::back_inserter(answers));
  }
  Merged merged = merge_image_deletes(answers);
  for (std::string& host : holders.unknown) merged.left_out.push_back(std::move(host));
  co_await answer_merged(context_, request.exchange, std::move(merged));
}

}  // namespace dockherd::engine_api
