#include "engine_api/images/image_ids.hpp"

#include <algorithm>
#include <set>

#include "base/object_text.hpp"
#include "base/text.hpp"
#include "docker_client/api_version.hpp"
#include "engine_api/herd/herd_calls.hpp"

namespace dockherd::engine_api {

namespace {

/// For so long a new image may be shown with another id. That is rarely seen, as most images are
/// there some time before their containers.
constexpr std::chrono::seconds look_every{5};
constexpr std::chrono::seconds first_pause{15};
constexpr std::chrono::minutes longest_pause{5};
/// A few hosts are enough: most images are on all, and each list costs its daemon some time.
constexpr std::ptrdiff_t most_compared = 4;

/// Maps name and time of creation, as "shop:1 1766365500", to the id, for all names of each image.
std::map<std::string, std::string> by_name_and_time(std::string_view list) {
  std::map<std::string, std::string> ids;
  for (const std::string_view element : elements_in(list)) {
    const auto image = ObjectText::sliced(element);
    const auto id = image ? string_of(image->find("Id")) : std::nullopt;
    if (!id) continue;
    const std::string created(image->find("Created"));
    for (const std::string_view key : {"RepoTags", "RepoDigests"}) {
      for (const std::string_view name : elements_in(image->find(key))) {
        const bool is_none = name.starts_with("\"<none>");
        if (!is_none) ids[std::string(name) + " " + created] = *id;
      }
    }
  }
  return ids;
}

}  // namespace

std::vector<HerdNode> in_order_of_trust(std::vector<HerdNode> nodes) {
  const auto api_of = [](const HerdNode& node) {
    return docker_client::ApiVersion::parse(node.api_version).value_or(docker_client::ApiVersion());
  };
  std::ranges::stable_sort(nodes, [&api_of](const HerdNode& a, const HerdNode& b) {
    const auto left = api_of(a), right = api_of(b);
    return left != right ? left > right : a.view.name < b.view.name;
  });
  return nodes;
}

bool is_store_of_containerd(const std::string& driver) {
  return driver == "overlayfs" || driver == "native" || driver == "stargz";
}

bool have_different_ids(const std::string& driver, const std::string& other) {
  return is_store_of_containerd(driver) != is_store_of_containerd(other);
}

std::vector<HerdNode> more_trusted(std::vector<HerdNode> nodes) {
  nodes = in_order_of_trust(std::move(nodes));
  const auto self = std::ranges::find_if(nodes, [](const HerdNode& node) { return node.self; });
  if (self == nodes.end()) return {};  // Our daemon is down.
  const bool may_differ = std::any_of(nodes.begin(), self, [&self](const HerdNode& node) {
    return have_different_ids(node.facts.storage_driver, self->facts.storage_driver);
  });
  if (!may_differ) return {};
  const auto count = std::min<std::ptrdiff_t>(self - nodes.begin(), most_compared);
  return {nodes.begin(), nodes.begin() + count};
}

std::map<std::string, std::string> shown_ids(std::string_view own_list,
                                             const std::vector<ImageList>& trusted) {
  std::map<std::string, std::string> shown;
  std::set<std::string> settled;
  const auto own = by_name_and_time(own_list);
  for (const ImageList& list : trusted) {
    std::set<std::string> settled_here;
    const auto theirs = by_name_and_time(list.text);
    for (const auto& [name, id] : own) {
      const auto other = theirs.find(name);
      if (other == theirs.end() || settled.contains(id)) continue;
      // With the same kind of store on both hosts, another id is another image.
      if (other->second != id && !list.may_have_other_ids) continue;
      if (other->second != id) shown[id] = other->second;
      settled_here.insert(id);
    }
    settled.merge(settled_here);
  }
  return shown;
}

void ImageIds::start() {
  context_.tasks.spawn("image ids", follow());
}

asio::awaitable<void> ImageIds::follow() {
  for (;;) {
    co_await look();
    co_await context_.clock.sleep_for(look_every);
  }
}

asio::awaitable<void> ImageIds::look() {
  std::vector<HerdNode> nodes = context_.herd.nodes();
  std::erase_if(nodes, [](const HerdNode& node) { return !node.daemon_up; });
  const HerdNode self = context_.herd.self();
  const std::vector<HerdNode> trusted = more_trusted(std::move(nodes));
  std::map<std::string, std::string> shown;
  if (trusted.empty()) {
    compared_.clear();
  } else {
    // Ask the others only after a change here or a pause, as many agents may ask the same hosts.
    NodeCall list("GET", "/images/json");
    HostAnswer own = co_await call_host(context_, self, list, context_.task_deadline());
    std::string compared = join(names_of(trusted)) + own.body;
    const bool is_known = compared == compared_;
    if (own.status != 200 || (is_known && context_.clock.now() < look_again_)) co_return;
    const auto answers =
        co_await call_nodes(context_, trusted, std::move(list), context_.task_deadline());
    std::vector<ImageList> lists;
    for (std::size_t i = 0; i < answers.size(); ++i) {
      if (answers[i].status != 200) co_return;
      lists.push_back({answers[i].body, have_different_ids(trusted[i].facts.storage_driver,
                                                           self.facts.storage_driver)});
    }
    shown = shown_ids(own.body, lists);
    pause_ = is_known ? std::min<Duration>(2 * pause_, longest_pause) : first_pause;
    look_again_ = context_.clock.now() + pause_;
    compared_ = std::move(compared);
  }
  if (shown == shown_) co_return;
  shown_ = std::move(shown);
  ++version_;
}

/// Searches the text for the key. Inside JSON strings quotes have a backslash, so they do not
/// match.
std::string ImageIds::reworded(std::string_view text, std::string_view key) const {
  std::string out;
  out.reserve(text.size());
  for (std::size_t at = text.find(key); at != text.npos; at = text.find(key)) {
    const std::size_t begin = at + key.size();
    const std::size_t length = std::min(text.find('"', begin), text.size()) - begin;
    const auto shown = shown_.find(std::string(text.substr(begin, length)));
    out += text.substr(0, begin);
    out += shown == shown_.end() ? text.substr(begin, length) : shown->second;
    text.remove_prefix(begin + length);
  }
  return out.append(text);
}

}  // namespace dockherd::engine_api
