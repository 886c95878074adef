#include "agent/controllers/projects/image_cleaner.hpp"

#include "agent/controllers/workloads/workload.hpp"
#include "agent/store/agent_steps.hpp"
#include "agent/store/split_guard.hpp"
#include "base/counted.hpp"
#include "base/text.hpp"
#include "compose/translation/project_facts.hpp"
#include "docker_client/docker_requests.hpp"

namespace dockherd::agent {

namespace {

/// Listing a daemon's images is slow, so that is done only at this interval, and after a release.
constexpr std::chrono::minutes image_cleanup_interval{30};
constexpr std::chrono::seconds needed_images_interval{5};
constexpr std::chrono::milliseconds reader_poll_interval{200};
/// By then a pulled image has arrived on this host, and its release has been recorded.
constexpr std::int64_t pull_settles_within = 24L * 3'600;
constexpr std::size_t cache_records_at_once = 200;

}  // namespace

ImageCleaner::ImageCleaner(Herd& herd, Store& store, const Daemons& daemons, BroughtImages& brought,
                           engine_api::RemovalGate& gate, const ProjectBook& projects,
                           const VolumeBook& volumes, ControlLoop& loop)
    : herd_(herd),
      store_(store),
      daemons_(daemons),
      brought_(brought),
      gate_(gate),
      projects_(projects),
      volumes_(volumes),
      loop_(loop) {
  herd.events.container_listed.connect([this](const docker_client::ContainerSummary& listed) {
    container_images_[listed.id] = listed.image_id;
  });
  herd.events.container_removed.connect(
      [this](const std::string& id) { container_images_.erase(id); });
  loop.add_for_host("old images", needed_images_interval, [this] { reconcile(); });
}

/// A job that has ended can be run again, so it counts.
NeededImages ImageCleaner::needed_images() const {
  NeededImages images = projects_.images_by_project();
  std::set<std::string>& others = images[""];
  for (const std::string& image : volumes_.images()) others.insert(image);
  for (const Store::Version& job : store_.all(jobs_prefix))
    others.insert(text_at(job->body, {"container", "Image"}));
  for (const Store::Version& cluster : store_.all(clusters_prefix)) {
    for (const json& service : member_at(cluster->body, {"services"}))
      others.insert(text_at(service, {"container", "Image"}));
  }
  return images;
}

/// False if this agent may not know all records.
bool ImageCleaner::update_needed() {
  if (std::vector<std::string> lost; !is_on_larger_side(herd_, store_, lost)) return false;
  const TimePoint now = herd_.clock.now();
  if (cleanup_->set_needed(needed_images(), now))
    rounds_due_.insert(now + ImageCleanup::confirmation_delay);
  for (PulledImage& image : brought_.list.pulled) {
    if (!image.was_needed && cleanup_->is_needed(image.name)) {
      image.was_needed = true;
      brought_.save();
    }
  }
  return true;
}

void ImageCleaner::reconcile() {
  const TimePoint now = herd_.clock.now();
  if (!cleanup_) cleanup_.emplace(herd_.started);
  if (rounds_due_.empty()) rounds_due_.insert(now + image_cleanup_interval);
  if (!update_needed() || now < *rounds_due_.begin() || !loop_.is_free("old images")) return;
  rounds_due_.erase(rounds_due_.begin(), rounds_due_.upper_bound(now));
  loop_.begin("old images", clean());
}

asio::awaitable<Result<std::vector<LocalImage>>> ImageCleaner::list_images() {
  const HostDaemon own = daemons_.own();
  const auto listed = co_await own.find("/images/json");
  if (!listed) co_return listed.error();
  std::vector<LocalImage> images;
  std::map<std::string, std::string> known = std::exchange(fingerprints_, {});
  for (const json& each : *listed) {
    LocalImage image{find_text(each, "Id"), tags_of_image(each), ""};
    image.fingerprint = known[image.id];
    if (image.fingerprint.empty() && may_be_brought(image.tags, brought_.list.pulled)) {
      const auto inspection = co_await own.inspect_image(image.id);
      if (inspection && inspection->is_object())
        image.fingerprint = compose::project_image(image.id, *inspection).fingerprint;
    }
    fingerprints_[image.id] = image.fingerprint;
    images.push_back(std::move(image));
  }
  std::set<std::string> used;
  for (const auto& [container, image] : container_images_) used.insert(image);
  for (LocalImage& image : images) image.is_in_use = used.contains(image.id);
  co_return images;
}

bool ImageCleaner::forget_absent(const std::vector<LocalImage>& images,
                                 const std::set<std::string>& removed) {
  std::set<std::string> present;  // Tags and fingerprints.
  for (const LocalImage& image : images) {
    std::size_t tags_left = 0;
    for (const std::string& tag : image.tags) {
      if (!removed.contains(tag)) tags_left += present.insert(tag).second ? 1u : 0u;
    }
    if (image.tags.empty() ? !removed.contains(image.id) : tags_left > 0)
      present.insert(image.fingerprint);
  }
  const std::int64_t now = wall_seconds(herd_);
  std::vector<PulledImage>& pulled = brought_.list.pulled;
  std::map<std::string, std::string> newest;
  for (const PulledImage& image : pulled) newest[image.name] = image.fingerprint;
  bool has_changed =
      0 < std::erase_if(pulled, [&](const PulledImage& image) {
        if (!image.was_needed) return now - image.time > pull_settles_within;
        return !present.contains(image.fingerprint) &&
               !(cleanup_->is_needed(image.name) && newest[image.name] == image.fingerprint);
      });
  bool has_lost_a_build = false;
  for (PastBuild& build : brought_.list.builds) {
    const bool is_gone = removed.contains(build.tag) ||
                         (!present.contains(build.tag) && now - build.ended / 1'000 > 600);
    if (is_gone && !std::exchange(build.is_removed, true)) has_lost_a_build = true;
  }
  if (has_changed || has_lost_a_build) brought_.save();
  return has_lost_a_build;
}

asio::awaitable<Result<void>> ImageCleaner::clean() {
  const auto images = co_await list_images();
  if (!images) co_return images.error();
  if (!update_needed()) co_return Result<void>();
  const TimePoint now = herd_.clock.now();
  const std::vector<std::string> names = cleanup_->removable(
      *images, brought_.list.pulled,
      {now, herd_.nodes.missing(herd_.listed_hosts, now).empty(), herd_.own_status().is_disk_full});
  const HostDaemon own = daemons_.own();
  std::set<std::string> removed;
  for (const std::string& name : names) {
    while (gate_.readers > 0) co_await herd_.clock.sleep_for(reader_poll_interval);
    if (!update_needed() || cleanup_->is_needed(name)) continue;
    const Counted removal(gate_.removals);
    // Without `force`, the daemon refuses if a container has been created from it meanwhile.
    if (const auto done = co_await own.remove("/images/" + name); !done) continue;
    herd_.log->info("removed an image that no release needs image={}", loggable(name));
    removed.insert(name);
  }
  has_unneeded_cache_ |= forget_absent(*images, removed);
  if (!has_unneeded_cache_) co_return Result<void>();
  co_return co_await prune_build_cache();
}

asio::awaitable<Result<void>> ImageCleaner::prune_build_cache() {
  const HostDaemon own = daemons_.own();
  const auto usage = co_await own.find("/system/df?type=build-cache");
  if (!usage) co_return usage.error();
  std::vector<std::string> ids =
      unneeded_cache_records(member_at(*usage, {"BuildCache"}), brought_.list.builds);
  has_unneeded_cache_ = ids.size() > cache_records_at_once;
  if (ids.empty()) co_return Result<void>();
  ids.resize(std::min(ids.size(), cache_records_at_once));
  // Docker takes one value for this filter, and matches it as a regular expression.
  const json filters{{"id", json::array({join(ids, "|")})}};
  co_return co_await own.post("/build/prune?all=1&filters=" +
                              docker_client::url_encode(dump_json(filters)));
}

}  // namespace dockherd::agent
