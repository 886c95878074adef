#include "agent/controllers/services/spare_images.hpp"

#include "agent/controllers/services/pinned_images.hpp"
#include "agent/controllers/services/task_scheduler.hpp"
#include "agent/runtime/replace/same_image.hpp"
#include "base/ranking.hpp"

namespace dockherd::agent {

namespace {

constexpr std::chrono::minutes spare_image_interval{1}, spare_image_retry_delay{5};

}  // namespace

std::string spare_host_for(const Service& service, const ServiceHosts& hosts,
                           const std::string& self) {
  const auto runs_elsewhere = [&self](const ServiceTask& task) {
    return task.is_wanted() && !task.host.empty() && task.host != self;
  };
  // A task with volumes runs only where they are, and its standbys get the image.
  if (!service.used.contains(self) || !service.is_active() || !service.homes.empty() ||
      std::ranges::any_of(service.tasks, runs_elsewhere))
    return "";
  const model::ServiceSettings& settings = service.spec.settings;
  std::vector<std::string> fitting;
  for (const auto& [name, host] : hosts) {
    if (name != self && host.presence == Presence::up && host.is_schedulable &&
        host.architecture == hosts.at(self).architecture && why_excluded(settings, host).empty())
      fitting.push_back(name);
  }
  if (fitting.empty() || settings.is_job) return "";
  const std::string image = service.current().task.image;
  return rank_for(Ranking::homes, image, fitting).front();
}

SpareImages::SpareImages(Herd& herd, const Daemons& daemons, ServiceBook& book, SwarmHosts& hosts,
                         ImageCheck& images, ControlLoop& loop)
    : herd_(herd), daemons_(daemons), book_(book), hosts_(hosts), images_(images) {
  loop.add_for_host("spare images", spare_image_interval, [this, &loop] {
    if (!book_.all().empty()) loop.begin("spare images", copy_all(), spare_image_retry_delay);
  });
}

asio::awaitable<Result<void>> SpareImages::copy_all() {
  const ServiceHosts hosts = hosts_.all();
  std::map<std::string, std::set<std::string>> images_by_host;
  for (const auto& [name, entry] : book_.all()) {
    const ImageReference image = image_reference_of(entry.service->current().task);
    auto& images = images_by_host[spare_host_for(*entry.service, hosts, herd_.settings.hostname)];
    images.insert(image.name);
    if (!image.pin.empty()) images.insert(image.pin);
  }
  Result<void> outcome;
  const std::vector<engine_api::HerdNode> nodes = daemons_.hosts().nodes();
  for (const engine_api::HerdNode& node : nodes) {
    for (const std::string& image : images_by_host[node.view.name]) {
      const auto done = co_await copy(image, daemons_.of(node));
      if (done) continue;
      herd_.log->warn("a service's image has no spare copy image={} host={} error={}",
                      loggable(image), node.view.name, loggable(done.error().message, 256));
      outcome = done;
    }
  }
  co_return outcome;
}

asio::awaitable<Result<void>> SpareImages::copy(std::string image, HostDaemon spare) {
  const HostDaemon own = daemons_.own();
  auto used = co_await own.inspect_image(image);
  if (const std::string alias = digest_alias_of(image); used && used->is_null() && !alias.empty())
    used = co_await own.inspect_image(alias);
  if (!used) co_return used.error();
  if (used->is_null()) co_return Result<void>();  // It is still being pulled.
  const auto brought = co_await bring_image_to(spare, own, images_, image, *used, false);
  if (!brought) co_return brought.error();
  co_return Result<void>();
}

}  // namespace dockherd::agent
