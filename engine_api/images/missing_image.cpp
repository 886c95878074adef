#include "engine_api/images/missing_image.hpp"

#include <map>
#include "base/object_text.hpp"
#include "docker_client/docker_requests.hpp"
#include "engine_api/herd/herd_calls.hpp"
#include "engine_api/images/build_progress.hpp"
#include "engine_api/images/image_copy.hpp"
#include "engine_api/images/image_ids.hpp"

namespace dockherd::engine_api {

namespace {

constexpr std::chrono::milliseconds turn_look{200};
/// A turn ends after limits::longest_create. This is time for a pull and a copy.
constexpr auto longest_turn_wait = 2 * limits::longest_create;

/// An archive has tags only, so a copy would not be found by the digest.
bool is_by_digest(const std::string& image) {
  return image.find('@') != image.npos;
}

struct MissingImage {
  std::vector<std::shared_ptr<ImageCopy>>
      copies;                            ///< One for each architecture that has the image.
  std::vector<HerdNode> without_source;  ///< Hosts of other architectures.
};

std::shared_ptr<ImageCopy> copy_from(ApiContext& context, const HerdNode& source,
                                     std::vector<HerdNode> targets, const std::string& image,
                                     const std::string& inspection) {
  const auto told = ObjectText::sliced(inspection);
  std::string id = told ? string_of(told->find("Id")).value_or("") : "";
  const bool is_by_id =
      id.starts_with("sha256:" + image) || (image.starts_with("sha256:") && id.starts_with(image));
  const bool is_a_name =
      told && told->find("RepoTags").find(quote_json(with_tag(image))) != image.npos;
  std::vector<std::string> names;
  if (is_a_name || !is_by_id) names.push_back(with_tag(image));
  return std::make_shared<ImageCopy>(context, source, std::move(targets), std::move(id),
                                     std::move(names));
}

/// A host that has another image under that name keeps it.
asio::awaitable<MissingImage> find_missing(ApiContext& context, std::string image) {
  const std::vector<HerdNode> nodes = in_order_of_trust(context.herd.nodes());
  NodeCall inspect("GET", "/images/" + docker_client::url_encode(image) + "/json");
  const auto answers =
      co_await call_nodes(context, nodes, std::move(inspect), context.task_deadline());
  std::map<std::string, std::size_t> sources;  // By architecture.
  std::map<std::string, std::vector<HerdNode>> lacking;
  for (std::size_t i = 0; i < nodes.size(); ++i) {
    const std::string& architecture = nodes[i].facts.architecture;
    if (answers[i].status == 200) sources.try_emplace(architecture, i);
    if (answers[i].status == 404 && nodes[i].in_pool) lacking[architecture].push_back(nodes[i]);
  }
  MissingImage missing;
  for (const auto& [architecture, i] : sources) {
    missing.copies.push_back(
        copy_from(context, nodes[i], lacking[architecture], image, answers[i].body));
    lacking.erase(architecture);
  }
  for (const auto& [architecture, hosts] : lacking) {
    missing.without_source.insert(missing.without_source.end(), hosts.begin(), hosts.end());
  }
  co_return missing;
}

asio::awaitable<bool> is_here(ApiContext& context, std::string image) {
  NodeCall inspect("GET", "/images/" + docker_client::url_encode(image) + "/json");
  const HostAnswer answer =
      co_await call_host(context, context.herd.self(), std::move(inspect), context.task_deadline());
  co_return answer.status == 200;
}

}  // namespace

asio::awaitable<void> serve_copy(ApiContext& context, ApiRequest& request) {
  http_api::Exchange& exchange = request.exchange;
  const std::string image = query_value(request.query, "name").value_or("");
  if (image.empty() || is_by_digest(image)) {
    co_return co_await answer_error(context, exchange, 400,
                                    "name must be an image's tag or id, as in shop:2");
  }
  const MissingImage missing = co_await find_missing(context, image);
  if (missing.copies.empty())
    co_return co_await answer_error(context, exchange, 404, "No such image: " + image);
  std::vector<std::string> loaded;
  std::vector<HostFailure> failures;
  for (const HerdNode& node : missing.without_source) {
    failures.emplace_back(node.view.name, 404,
                          "no host of the architecture " + node.facts.architecture + " has it");
  }
  for (const auto& copy : missing.copies) {
    exchange.on_client_gone([copy] { copy->close(); });
    co_await ImageCopy::run(copy);
    loaded.insert(loaded.end(), copy->loaded().begin(), copy->loaded().end());
    failures.insert(failures.end(), copy->failures().begin(), copy->failures().end());
  }
  exchange.on_client_gone(nullptr);
  co_await answer_json(context, exchange, 200, copy_report(loaded, failures));
}

asio::awaitable<SoughtImage> seek_image(ApiContext& context, std::string image) {
  SoughtImage sought;
  if (image.empty() || is_by_digest(image) || context.herd.nodes().size() == 1) co_return sought;
  // No container's name has a space in it.
  const std::string subject = "image " + with_tag(image);
  const bool was_here = co_await is_here(context, image);
  const TimePoint deadline = context.clock.now() + longest_turn_wait;
  bool has_waited = false;
  while (context.clock.now() < deadline) {
    auto claim = co_await context.herd.claim_name(subject);
    if (claim) sought.turn = *std::move(claim);
    if (sought.turn) break;
    has_waited = true;
    co_await context.clock.sleep_until(context.clock.now() + turn_look);
    if (!was_here) sought.is_in_herd = co_await is_here(context, image);
    if (sought.is_in_herd) co_return sought;
  }
  const MissingImage missing = co_await find_missing(context, image);
  for (const auto& copy : missing.copies) co_await ImageCopy::run(copy);
  sought.is_in_herd = !missing.copies.empty();
  // After a pull that has failed, the hosts need not fail one after the other.
  if (sought.is_in_herd || has_waited) sought.turn.reset();
  co_return sought;
}

}  // namespace dockherd::engine_api
