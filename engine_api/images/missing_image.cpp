#include "engine_api/images/missing_image.hpp"

#include <map>
#include "base/object_text.hpp"
#include "base/with_deadline.hpp"
#include "docker_client/docker_requests.hpp"
#include "engine_api/herd/herd_calls.hpp"
#include "engine_api/herd/herd_turn.hpp"
#include "engine_api/images/build_progress.hpp"
#include "engine_api/images/image_copy.hpp"
#include "engine_api/images/image_ids.hpp"
#include "engine_api/images/tag_meaning.hpp"

namespace dockherd::engine_api {

namespace {

constexpr std::chrono::minutes longest_seek{10};  // For the turn, and again for the copy.
/// All hosts of a large bulk ask at once, so each asks only so many.
constexpr std::size_t hosts_asked_for_a_tag = 9;

/// An archive has tags only, so a copy would not be found by the digest.
bool is_by_digest(const std::string& image) {
  return image.find('@') != image.npos;
}

struct MissingImage {
  std::vector<std::shared_ptr<ImageCopy>>
      copies;                         ///< One for each architecture that has the image.
  std::vector<HostFailure> left_out;  ///< Schedulable hosts that no copy is for.
  bool is_unsure = false;             ///< A host has not said whether it has the image.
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

/// A host that has another image under that name keeps it until it creates a container of it.
asio::awaitable<MissingImage> find_missing(ApiContext& context, std::string image) {
  const std::vector<HerdNode> nodes = in_order_of_trust(context.herd.nodes());
  NodeCall inspect("GET", "/images/" + docker_client::url_encode(image) + "/json");
  const auto answers =
      co_await call_nodes(context, nodes, std::move(inspect), context.task_deadline());
  std::map<std::string, std::size_t> sources;  // By architecture.
  std::map<std::string, std::vector<HerdNode>> lacking;
  MissingImage missing;
  for (const std::size_t i : hosts_up_to_date(nodes, answers))
    sources.try_emplace(nodes[i].facts.architecture, i);
  for (std::size_t i = 0; i < nodes.size(); ++i) {
    missing.is_unsure |= answers[i].status >= 500;
    if (answers[i].status == 200 || !nodes[i].schedulable) continue;
    if (answers[i].status == 404) {
      lacking[nodes[i].facts.architecture].push_back(nodes[i]);
    } else {
      missing.left_out.push_back(failure_of(answers[i]));
    }
  }
  for (const auto& [architecture, i] : sources) {
    missing.copies.push_back(
        copy_from(context, nodes[i], lacking[architecture], image, answers[i].body));
    lacking.erase(architecture);
  }
  for (const auto& [architecture, hosts] : lacking) {
    const std::string why = "no host of the architecture " + architecture + " has it";
    for (const HerdNode& host : hosts) missing.left_out.emplace_back(host.view.name, 404, why);
  }
  co_return missing;
}

asio::awaitable<bool> is_here(ApiContext& context, std::string image) {
  NodeCall inspect("GET", "/images/" + docker_client::url_encode(image) + "/json");
  const HostAnswer answer =
      co_await call_host(context, context.herd.self(), std::move(inspect), context.task_deadline());
  co_return answer.status == 200;
}

struct ImageAtHost {
  HerdNode host;
  std::string inspection;
};

/// The image that the tag means in the herd, if this host has another one under that name.
asio::awaitable<std::optional<ImageAtHost>> meant_elsewhere(ApiContext& context,
                                                            std::string image) {
  const HerdNode self = context.herd.self();
  std::vector<HerdNode> hosts = in_order_of_trust(context.herd.nodes());
  std::erase_if(hosts, [&self](const HerdNode& each) {
    return !each.daemon_up || each.facts.architecture != self.facts.architecture;
  });
  std::ranges::stable_sort(
      hosts, {}, [](const HerdNode& each) { return std::pair(!each.self, !each.schedulable); });
  hosts.resize(std::min(hosts.size(), hosts_asked_for_a_tag));
  if (hosts.size() < 2 || !hosts.front().self) co_return std::nullopt;
  const NodeCall inspect("GET", "/images/" + docker_client::url_encode(image) + "/json");
  const auto answers = co_await call_nodes(context, hosts, inspect, context.task_deadline());
  const std::vector<std::size_t> current = hosts_up_to_date(hosts, answers);
  if (answers.front().status != 200 || current.empty() || current.front() == 0)
    co_return std::nullopt;
  co_return ImageAtHost{hosts[current.front()], answers[current.front()].body};
}

}  // namespace

asio::awaitable<void> serve_copy(ApiContext& context, ApiRequest& request) {
  http_api::Exchange& exchange = request.exchange;
  const std::string image = query_value(request.query, "name").value_or("");
  if (image.empty() || is_by_digest(image))
    co_return co_await answer_error(context, exchange, 400,
                                    "name must be an image's tag or id, as in shop:2");
  const MissingImage missing = co_await find_missing(context, image);
  if (missing.copies.empty())
    co_return co_await answer_error(context, exchange, 404, "No such image: " + image);
  std::vector<std::string> loaded;
  std::vector<HostFailure> failures = missing.left_out;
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
  if (image.empty() || context.herd.nodes().size() == 1) co_return sought;
  if (is_by_digest(image)) {
    const MissingImage missing = co_await find_missing(context, image);
    sought.is_in_herd = !missing.copies.empty();
    sought.is_unsure = missing.is_unsure;
    co_return sought;
  }
  const std::string subject = "image " + with_tag(image);
  const bool was_here = co_await is_here(context, image);
  const TimePoint deadline = context.clock.now() + longest_seek;
  auto turn = co_await try_turn(context.herd, context.clock, context.tasks, subject);
  const bool has_waited = !turn;
  while (!turn) {
    co_await context.clock.sleep_for(turn_look);
    if (!was_here) sought.is_in_herd = co_await is_here(context, image);
    if (sought.is_in_herd || context.clock.now() >= deadline) co_return sought;
    turn = co_await try_turn(context.herd, context.clock, context.tasks, subject);
  }
  const MissingImage missing = co_await find_missing(context, image);
  for (const auto& copy : missing.copies) {
    const bool in_time = co_await with_deadline(context.clock, ImageCopy::run(copy),
                                                context.clock.now() + longest_seek);
    if (!in_time) copy->close();
  }
  sought.is_in_herd = !missing.copies.empty();
  sought.is_unsure = missing.is_unsure;
  // After a pull that has failed, the hosts need not fail one after the other.
  if (!sought.is_in_herd && !has_waited) sought.turn = turn;
  co_return sought;
}

asio::awaitable<Result<std::string>> bring_tag_up_to_date(ApiContext& context, std::string image) {
  const auto meant = co_await meant_elsewhere(context, image);
  if (!meant) co_return std::string();
  const HerdNode& source = meant->host;
  const auto copy =
      copy_from(context, source, std::vector(1, context.herd.self()), image, meant->inspection);
  const bool in_time = co_await with_deadline(context.clock, ImageCopy::run(copy),
                                              context.clock.now() + longest_seek);
  if (!in_time) copy->close();
  if (in_time && copy->failures().empty()) co_return source.view.name;
  co_return Error(
      errc::declined,
      "its " + image + " is not the herd's, and that of " + source.view.name +
          " did not arrive: " + (in_time ? failures_text(copy->failures()) : "it took too long"));
}

asio::awaitable<std::string> replacing_image(ApiContext& context, std::string image) {
  const auto meant = co_await meant_elsewhere(context, std::move(image));
  if (!meant) co_return std::string();
  co_return meant->inspection;
}

}  // namespace dockherd::engine_api
