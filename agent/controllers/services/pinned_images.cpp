#include "agent/controllers/services/pinned_images.hpp"

#include <algorithm>

#include "agent/runtime/replace/same_image.hpp"
#include "base/pinned_image_names.hpp"
#include "compose/translation/project_facts.hpp"
#include "compose/translation/project_names.hpp"
#include "engine_api/images/architecture.hpp"
#include "engine_api/images/missing_image.hpp"
#include "engine_api/images/tag_meaning.hpp"

namespace dockherd::agent {

namespace {

constexpr std::chrono::seconds pin_check_interval{3}, pin_retry_delay{30};

}  // namespace

bool ImageReference::matches(const json& inspection) const {
  return inspection.is_object() &&
         compose::project_image(name, inspection).fingerprint == fingerprint;
}

ImageReference image_reference_of(const model::TaskSpec& task) {
  ImageReference image;
  image.name = task.image;
  image.fingerprint = task.label(compose::image_fingerprint_label);
  // The pin includes the name, because `docker service update --image` keeps the label.
  if (!image.fingerprint.empty() && !image.name.ends_with(image.fingerprint) &&
      engine_api::is_tag(image.name))
    image.pin = pinned_image_prefix + compose::fingerprint_of(image.name + " " + image.fingerprint);
  return image;
}

PinnedImages::PinnedImages(Herd& herd, const Daemons& daemons, ServiceBook& book,
                           ImageCheck& images, ControlLoop& loop)
    : herd_(herd), daemons_(daemons), book_(book), images_(images) {
  loop.add_for_host("pinned images", pin_check_interval, [this, &loop] {
    if (!book_.all().empty()) loop.begin("pinned images", pin_running(), pin_retry_delay);
  });
}

/// For tasks that an earlier version of the agent has created, or that have moved here.
asio::awaitable<Result<void>> PinnedImages::pin_running() {
  std::map<std::string, ImageReference> used;
  for (const auto& [name, entry] : book_.all()) {
    if (!entry.service->used.contains(herd_.settings.hostname)) continue;
    const ImageReference image = image_reference_of(entry.service->current().task);
    if (!image.pin.empty()) used[image.pin] = image;
  }
  std::erase_if(checked_, [&used](const std::string& each) { return !used.contains(each); });
  for (const auto& each : used) {
    if (checked_.contains(each.first)) continue;
    if (auto pinned = co_await pin(each.second); !pinned) co_return pinned.error();
    checked_.insert(each.first);
  }
  co_return Result<void>();
}

asio::awaitable<Result<bool>> PinnedImages::pin(ImageReference image) {
  // A new tag on an outdated image would make that image the herd's.
  const auto current = co_await images_.bring_up_to_date(
      image.name, herd_.clock.now() + herd_.settings.task_timeout);
  if (!current) co_return current.error();
  const HostDaemon own = daemons_.own();
  const auto named = co_await own.inspect_image(image.name);
  if (!named) co_return named.error();
  if (!image.matches(*named)) co_return false;
  if (std::ranges::contains(strings_in(member_at(*named, {"RepoTags"})), image.pin)) co_return true;
  const auto tagged =
      co_await own.post("/images/" + find_text(*named, "Id") + "/tag?" + repo_and_tag(image.pin));
  if (tagged) co_return true;
  // Another task may have added the tag at the same moment.
  const auto pinned = co_await own.inspect_image(image.pin);
  if (pinned && image.matches(*pinned)) co_return true;
  co_return tagged.error();
}

asio::awaitable<Result<std::string>> PinnedImages::resolve(ImageReference image) {
  if (image.pin.empty()) co_return image.name;
  const auto is_current = co_await pin(image);
  if (is_current && *is_current) co_return image.name;
  const HostDaemon own = daemons_.own();
  auto pinned = co_await own.inspect_image(image.pin);
  if (pinned && pinned->is_null()) {
    if (!is_current) co_return is_current.error();
    const engine_api::SoughtImage sought =
        co_await engine_api::seek_image(daemons_.api(), image.pin);
    pinned = co_await own.inspect_image(image.pin);
    if (sought.is_in_herd && pinned && pinned->is_null() &&
        !engine_api::has_several_architectures(daemons_.hosts().nodes()))
      co_return Error(errc::declined, "the release's version of " + image.name +
                                          " could not be copied to this host");
  }
  if (!pinned) co_return pinned.error();
  if (image.matches(*pinned)) co_return image.pin;
  co_return image.name;
}

}  // namespace dockherd::agent
