#include "agent/controllers/projects/brought_images.hpp"

#include <algorithm>

#include "agent/controllers/services/swarm_ids.hpp"
#include "agent/store/agent_steps.hpp"
#include "base/pinned_image_names.hpp"
#include "base/split.hpp"
#include "base/words.hpp"
#include "compose/translation/project_facts.hpp"
#include "engine_api/images/builder_choice.hpp"

namespace dockherd::agent {

namespace {

/// A BroughtList. A build's `ended` is its duration there, as clocks differ.
constexpr const char* topic_brought = "brought-images";
constexpr std::size_t max_brought = 1'000, max_image_name = 512;
constexpr std::int64_t max_build_ms = 6L * 3'600'000;
constexpr std::chrono::seconds brought_saving_delay{1};

template <typename Item>
void keep_newest(std::vector<Item>& items) {
  if (items.size() > max_brought) items.erase(items.begin(), items.end() - max_brought);
}

}  // namespace

BroughtImages::BroughtImages(Herd& herd, const Daemons& daemons, LocalStore& local)
    : herd_(herd), daemons_(daemons), local_(local) {
  if (!local.has_database()) return;
  daemons.api().before_release_image = std::bind_front(&BroughtImages::before_request, this);
  daemons.api().before_own_pull = std::bind_front(&BroughtImages::before_own_pull, this);
  herd.events.image_received.connect([this](const std::string& image) {
    if (!list.pulled.empty() && !daemons_.api().image_deliveries.explain_an_event())
      herd_.tasks.spawn("user's image", leave_to_user(image));
  });
  herd.events.on_notice(topic_brought, [this](const NodeId&, const std::string& notice) {
    const auto news = struct_from<BroughtList>(json_or_null(notice), "a notice of images");
    if (news) take(*news);
    return news ? Result<void>() : Result<void>(news.error());
  });
  herd.tasks.spawn("brought images", load());
}

/// What was pulled is found out here, so that a client cannot have other users' images removed.
asio::awaitable<std::function<void()>> BroughtImages::before_request(
    const engine_api::ApiRequest& request) {
  const auto field = [&request](const char* key) {
    return engine_api::query_value(request.query, key).value_or("");
  };
  std::function<void()> afterwards;
  const std::string_view header = request.exchange.header(release_image_header);
  const std::string tag = field("tag"),
                    suffix = tag.empty() ? "" : (tag.starts_with("sha256:") ? "@" : ":") + tag;
  const bool is_tagging = request.route.call == engine_api::Call::image_tag;
  const std::string image = listed_image_name(field(is_tagging ? "repo" : "fromImage") + suffix);
  BroughtList news;
  if (image.size() > max_image_name) co_return afterwards;
  if (header.empty()) {
    news.claimed.push_back(image);
    if (std::ranges::contains(list.pulled, image, &PulledImage::name)) announce(news);
  } else if (is_tagging) {
    news.builds.push_back({image, 0, digits_of(header)});
    announce(news);
  } else {
    Versions before = co_await versions_of(image);
    before.ids = co_await untagged_images(daemons_.hosts().nodes());
    afterwards = announcer_of_pull(image, std::move(before));
  }
  co_return afterwards;
}

/// All hosts may pull at once, so each lists only its own images.
asio::awaitable<std::function<void()>> BroughtImages::before_own_pull(std::string image) {
  std::vector<engine_api::HerdNode> own{daemons_.hosts().self()};
  Versions before;
  before.ids = co_await untagged_images(std::move(own));
  co_return announcer_of_pull(std::move(image), std::move(before));
}

std::function<void()> BroughtImages::announcer_of_pull(std::string image, Versions before) {
  return [this, name = std::move(image), versions = std::move(before)] {
    herd_.tasks.spawn("pulled image", announce_pull(name, versions));
  };
}

asio::awaitable<void> BroughtImages::leave_to_user(std::string image) {
  const HostDaemon own = daemons_.own();
  const auto inspection = co_await own.inspect_image(image);
  if (!inspection || !inspection->is_object()) co_return;
  const std::string fingerprint = compose::project_image(image, *inspection).fingerprint;
  const std::vector<std::string> tags = tags_of_image(*inspection);
  BroughtList news;
  for (const PulledImage& each : list.pulled) {
    if (each.owns_name &&
        (each.fingerprint == fingerprint || std::ranges::contains(tags, each.name)))
      news.claimed.push_back(each.name);
  }
  if (!news.claimed.empty()) announce(news);
}

asio::awaitable<BroughtImages::Versions> BroughtImages::versions_of(std::string image) {
  Versions versions;
  if (image.size() > max_image_name || !is_alphanumeric(image, "_.-:/@") ||
      image.find("..") != image.npos)
    co_return versions;
  engine_api::NodeCall call("GET", "/images/" + image + "/json");
  const auto answers = co_await engine_api::call_all(daemons_.api(), std::move(call),
                                                     daemons_.api().task_deadline());
  for (const engine_api::HostAnswer& answer : answers) {
    if (answer.status == 200) {
      const json inspection = json_or_null(answer.body);
      versions.fingerprints.insert(compose::project_image(image, inspection).fingerprint);
      versions.ids.insert(find_text(inspection, "Id"));
    }
    versions.is_complete &= answer.status == 200 || answer.status == 404;
  }
  co_return versions;
}

/// A user may have pulled them by their digests. They would go with a tag that the herd has added.
asio::awaitable<std::set<std::string>> BroughtImages::untagged_images(
    std::vector<engine_api::HerdNode> hosts) {
  engine_api::NodeCall call("GET", "/images/json");
  const auto answers = co_await engine_api::call_nodes(
      daemons_.api(), std::move(hosts), std::move(call), daemons_.api().task_deadline());
  std::set<std::string> ids;
  for (const engine_api::HostAnswer& answer : answers) {
    for (const json& image : json_or_null(answer.body)) {
      if (image.is_object() && tags_of_image(image).empty()) ids.insert(find_text(image, "Id"));
    }
  }
  co_return ids;
}

asio::awaitable<void> BroughtImages::announce_pull(std::string image, Versions before) {
  const Versions after = co_await versions_of(image);
  if (std::ranges::find_first_of(after.ids, before.ids) != after.ids.end()) co_return;
  BroughtList news;
  for (const std::string& fingerprint : after.fingerprints) {
    if (!before.fingerprints.contains(fingerprint))
      news.pulled.push_back({listed_image_name(image), fingerprint,
                             before.is_complete && before.fingerprints.empty()});
  }
  if (!news.pulled.empty()) announce(news);
}

void BroughtImages::announce(const BroughtList& news) {
  herd_.bus.notify_all(topic_brought, dump_json(news));
  take(news);
}

void BroughtImages::take(const BroughtList& news) {
  for (PulledImage& image : list.pulled)
    image.owns_name &= !std::ranges::contains(news.claimed, image.name);
  for (PulledImage image : news.pulled) {
    image.time = wall_seconds(herd_);
    image.owns_name |= std::ranges::any_of(list.pulled, [&image](const PulledImage& earlier) {
      return earlier.name == image.name && earlier.owns_name && earlier.was_needed;
    });
    list.pulled.push_back(std::move(image));
  }
  const auto builder = engine_api::choose_builder(daemons_.hosts().nodes(), {});
  const std::int64_t now = wall_milliseconds(herd_.clock);
  for (const PastBuild& build : news.builds) {
    if (builder && builder->self && build.ended > 0)
      list.builds.push_back({build.tag, now - std::min(build.ended, max_build_ms), now});
  }
  save();
}

asio::awaitable<void> BroughtImages::load() {
  const auto entries = co_await local_.load(stored_brought_images);
  for (const LocalEntry& entry : *entries) {
    const auto stored = struct_from<BroughtList>(json_or_null(entry.text), entry.name);
    if (!stored) continue;
    list.pulled.insert(list.pulled.begin(), stored->pulled.begin(), stored->pulled.end());
    list.builds.insert(list.builds.begin(), stored->builds.begin(), stored->builds.end());
  }
  is_loaded_ = true;
}

void BroughtImages::save() {
  keep_newest(list.pulled);
  keep_newest(list.builds);
  if (!std::exchange(is_saving_, true)) herd_.tasks.spawn("brought images", write());
}

asio::awaitable<void> BroughtImages::write() {
  do {
    co_await herd_.clock.sleep_for(brought_saving_delay);
  } while (!is_loaded_);
  is_saving_ = false;
  json value = list;
  co_await local_.write(stored_brought_images, stored_brought_images.prefix, std::move(value));
}

}  // namespace dockherd::agent
