#include "agent/runtime/replace/image_memory.hpp"

#include <set>

#include "agent/runtime/replace/update_body.hpp"
#include "base/limits.hpp"
#include "docker_client/docker_requests.hpp"
#include "engine_api/images/image_ids.hpp"

namespace dockherd::agent {

ImageMemory::ImageMemory(Herd& herd, docker_client::Docker& docker) : herd_(herd), docker_(docker) {
  herd.events.container_listed.connect(std::bind_front(&ImageMemory::listed, this));
  herd.events.container_removed.connect([this](const std::string& id) { images_.erase(id); });
}

void ImageMemory::listed(const docker_client::ContainerSummary& summary) {
  const std::string& driver = herd_.own_status().facts.storage_driver;
  if (summary.image_id.empty() || (!driver.empty() && !engine_api::is_store_of_containerd(driver)))
    return;
  images_.try_emplace(summary.id, summary.image_id);
  if (!settings_.contains(summary.image_id) && !std::exchange(is_learning_, true))
    herd_.tasks.spawn("image settings", learn());
}

asio::awaitable<void> ImageMemory::learn() {
  for (bool has_learnt = true; std::exchange(has_learnt, false);) {
    std::set<std::string> used;
    for (const auto& [container, image] : images_) used.insert(image);
    std::erase_if(settings_, [&used](const auto& each) { return !used.contains(each.first); });
    for (const std::string& image : used) {
      if (settings_.contains(image)) continue;
      auto request = docker_client::inspect_image_request(
          image, herd_.clock.now() + limits::docker_inspect_timeout);
      const auto response = co_await docker_.call(std::move(request).as_own_look());
      if (!response) continue;  // The next list tries again.
      const auto inspection = parse_json(response->body);
      settings_[image] = response->ok() && inspection ? origin_named("", *inspection) : json();
      has_learnt = true;
    }
  }
  is_learning_ = false;
}

}  // namespace dockherd::agent
