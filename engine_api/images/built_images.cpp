#include "engine_api/images/built_images.hpp"

#include <algorithm>

#include "base/event_time.hpp"
#include "base/limits.hpp"
#include "base/object_text.hpp"
#include "base/split.hpp"
#include "base/text.hpp"
#include "base/with_deadline.hpp"
#include "docker_client/api_version.hpp"
#include "docker_client/docker_codec.hpp"
#include "engine_api/herd/event_query.hpp"
#include "engine_api/herd/herd_calls.hpp"
#include "engine_api/images/build_progress.hpp"
#include "engine_api/images/image_copy.hpp"
#include "engine_api/images/image_ids.hpp"

namespace dockherd::engine_api {

namespace {

/// A daemon that hangs must not hold its clients for ever.
constexpr std::chrono::minutes longest_copy{60};
/// Docker 28.1: the first whose events report builds when it uses containerd's image store.
constexpr docker_client::ApiVersion first_that_tells_builds{1, 49};
/// Long, because containerd's store adds up sizes for the list of images.
constexpr std::chrono::seconds longest_list{30};
constexpr std::string_view only_images = "&filters=%7B%22type%22%3A%5B%22image%22%5D%7D";

/// The name of an untagged image is its id, or its digest.
bool is_name(const std::string& name) {
  return !name.empty() && !name.starts_with("sha256:") && !name.contains('@');
}

}  // namespace

/// Wakes all who wait for a copy and removes its entry, however the copy ends.
class BuiltImages::Ending {
 public:
  Ending(BuiltImages& images, std::string key, std::shared_ptr<SharedEnd> end)
      : images_(images), key_(std::move(key)), end_(std::move(end)) {}
  ~Ending() {
    end_->come();
    images_.under_way_.erase(key_);
  }
  Ending(const Ending&) = delete;
  Ending& operator=(const Ending&) = delete;

 private:
  BuiltImages& images_;
  std::string key_;
  std::shared_ptr<SharedEnd> end_;
};

asio::awaitable<SeenImages> BuiltImages::look() {
  SeenImages seen;
  seen.since_nano = context_.wall_nano();
  seen.ids = co_await listed_ids();
  co_return seen;
}

asio::awaitable<void> BuiltImages::bring_to_others(SeenImages& seen) {
  const auto made = co_await made_since(seen);
  std::vector<std::shared_ptr<SharedEnd>> awaited;
  for (const auto& [id, names] : made) {
    const std::string key = id + " " + join(names, " ");
    const auto known = under_way_.find(key);
    if (known != under_way_.end()) {
      awaited.push_back(known->second);
      continue;
    }
    // Keep `end` here: the task may end and remove its entry before this function goes on.
    const auto end = std::make_shared<SharedEnd>(context_.tasks.executor());
    under_way_.emplace(key, end);
    awaited.push_back(end);
    context_.tasks.spawn("built image", bring(id, names, end));
  }
  for (const auto& end : awaited) co_await SharedEnd::wait(end);
}

/// Returns nothing, without asking the daemon, when its events report builds.
asio::awaitable<std::optional<std::map<std::string, std::string>>> BuiltImages::listed_ids() {
  const HerdNode self = context_.herd.self();
  const auto spoken = docker_client::ApiVersion::parse(self.api_version);
  const bool tells = spoken && *spoken >= first_that_tells_builds;
  if (tells || !is_store_of_containerd(self.facts.storage_driver)) co_return std::nullopt;
  NodeCall list("GET", "/images/json");
  const HostAnswer answer =
      co_await call_host(context_, self, std::move(list), context_.clock.now() + longest_list);
  const auto images = elements_of(answer.body);
  if (answer.status != 200 || !images) {
    context_.log->warn("cannot see what was built error={}", failure_of(answer).message);
    co_return std::nullopt;
  }
  std::map<std::string, std::string> ids;
  for (const std::string_view element : *images) {
    const auto image = ObjectText::sliced(element);
    const auto id = image ? string_of(image->find("Id")) : std::nullopt;
    if (!id) continue;
    const auto tags = elements_of(image->find("RepoTags"));
    if (!tags || tags->empty()) ids[*id] = *id;
    for (const std::string_view tag : tags.value_or(std::vector<std::string_view>())) {
      const auto name = string_of(tag);
      ids[name && is_name(*name) ? *name : *id] = *id;
    }
  }
  co_return ids;
}

/// The ids of new images, each with its new names. No event is missed: the daemon emits it before
/// it answers the build.
asio::awaitable<BuiltImages::NamesById> BuiltImages::made_since(SeenImages& seen) {
  const std::string period = "since=" + event_time_text(seen.since_nano) +
                             "&until=" + event_time_text(context_.wall_nano());
  NodeCall events("GET", "/events?" + period + std::string(only_images));
  const HostAnswer answer = co_await call_host(context_, context_.herd.self(), std::move(events),
                                               context_.task_deadline());
  std::map<std::string, std::string> ids;  // By name: the last one counts.
  NamesById made;
  if (answer.status != 200) {
    context_.log->warn("cannot see what was built error={}", failure_of(answer).message);
    co_return made;
  }
  for (const std::string_view line : split_at(answer.body, "\n")) {
    const auto event = docker_client::decode_event(line);
    if (!event) continue;
    seen.since_nano = std::max(seen.since_nano, moment_after(event->time_nano));
    if (event->action != "tag" && event->action != "create") continue;
    if (event->id.starts_with("sha256:")) made.try_emplace(event->id);
    if (is_name(event->name)) ids[with_tag(event->name)] = event->id;
  }
  if (auto listed = co_await listed_ids()) {
    for (const auto& [name, id] : seen.ids ? *listed : std::map<std::string, std::string>()) {
      const auto before = seen.ids->find(name);
      if (before != seen.ids->end() && before->second == id) continue;
      made.try_emplace(id);
      if (name != id) ids[name] = id;
    }
    seen.ids = std::move(listed);
  }
  for (const auto& [name, id] : ids) made[id].push_back(name);
  co_return made;
}

asio::awaitable<void> BuiltImages::bring(std::string id, std::vector<std::string> names,
                                         std::shared_ptr<SharedEnd> end) {
  std::vector<HerdNode> others = schedulable_hosts(context_);
  std::erase_if(others, [](const HerdNode& node) { return node.self; });
  const Ending ending(*this, id + " " + join(names, " "), end);
  others = co_await hosts_for_built(context_, context_.herd.self(), id, std::move(others));
  const auto images =
      std::make_shared<ImageCopy>(context_, context_.herd.self(), std::move(others), id, names);
  const bool in_time = co_await with_deadline(context_.clock, ImageCopy::run(images),
                                              context_.clock.now() + longest_copy);
  if (!in_time) {
    images->close();
    context_.log->warn("a built image was not brought to all hosts in time id={}", id);
  } else if (!images->failures().empty()) {
    context_.log->warn("not all hosts got a built image id={} names={} error={}", id, join(names),
                       failures_text(images->failures()));
  }
}

}  // namespace dockherd::engine_api
