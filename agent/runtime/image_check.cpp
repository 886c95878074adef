#include "agent/runtime/image_check.hpp"

#include <algorithm>

#include "base/with_deadline.hpp"
#include "docker_client/docker_requests.hpp"
#include "engine_api/images/architecture.hpp"
#include "engine_api/images/missing_image.hpp"
#include "engine_api/images/tag_meaning.hpp"

namespace dockherd::agent {
namespace {

/// Builds and pulls through the herd reach every host that is schedulable. So a tag is compared
/// again at once only after this host has been away, and else for what was done at a daemon itself.
constexpr std::chrono::seconds comparison_holds_for{10};

}  // namespace

asio::awaitable<Result<std::string>> ImageCheck::bring_up_to_date(std::string image,
                                                                  TimePoint until) {
  if (!engine_api::is_tag(image) || herd_.nodes.nodes().size() < 2) co_return std::string();
  std::erase_if(comparisons_, [this](const auto& each) {
    const Comparison& last = *each.second;
    return last.source && (!*last.source || last.returns != herd_.returns ||
                           herd_.clock.now() - last.began > comparison_holds_for);
  });
  if (!comparisons_.contains(image)) {
    comparisons_[image] = std::make_shared<Comparison>(Comparison{
        std::make_shared<SharedEnd>(herd_.tasks.executor()), herd_.returns, herd_.clock.now()});
    herd_.tasks.spawn("image check", compare(image, comparisons_[image]));
  }
  const std::shared_ptr<Comparison> comparison = comparisons_[image];
  if (comparison->source && *comparison->source) co_return std::string();
  if (!comparison->source)
    co_await with_deadline(herd_.clock, SharedEnd::wait(comparison->end), until);
  if (!comparison->source)
    co_return Error(errc::image_pulling,
                    "the herd's " + image + " is still being copied after the timeout");
  const Result<std::string>& source = *comparison->source;
  if (!source || source->empty()) co_return source;
  co_return herd_.settings.hostname + " had another image under " + image +
      ", and has taken that of " + *source;
}

asio::awaitable<json> ImageCheck::replacement_of(std::string image) {
  if (!engine_api::is_tag(image)) co_return json();
  const std::string text = co_await engine_api::replacing_image(api_, image);
  const auto inspection = parse_json(text);
  if (!inspection) co_return json();
  if (const auto last = comparisons_.find(image);
      last != comparisons_.end() && last->second->source)
    comparisons_.erase(last);
  co_return *inspection;
}

asio::awaitable<void> ImageCheck::compare(std::string image,
                                          std::shared_ptr<Comparison> comparison) {
  auto source = co_await engine_api::bring_tag_up_to_date(api_, image);
  if (source && !source->empty())
    herd_.log->info("image replaced by the herd's image={} from={}", loggable(image), *source);
  comparison->source = std::move(source);
  comparison->end->come();
}

asio::awaitable<std::optional<std::string>> ImageCheck::why_not_here(std::string image,
                                                                     TimePoint deadline) {
  const std::vector<engine_api::HerdNode> nodes = api_.herd.nodes();
  if (!engine_api::has_several_architectures(nodes)) co_return std::nullopt;
  const auto response =
      co_await docker_.call(docker_client::inspect_image_request(image, deadline));
  const auto inspection = parse_json(response && response->ok() ? response->body : "");
  const auto runs = [&inspection](const engine_api::HerdNode& host) {
    return engine_api::runs_natively(*inspection, host);
  };
  if (!inspection || runs(api_.herd.self()) || std::ranges::none_of(nodes, runs))
    co_return std::nullopt;
  const std::string platform = engine_api::platform_of(*inspection);
  co_return "its architecture is " + herd_.own_status().facts.architecture + ", and " + image +
      " is for " + platform + " (--platform " + platform + " runs it by emulation)";
}

}  // namespace dockherd::agent
