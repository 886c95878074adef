#include "engine_api/images/image_spread.hpp"

#include <algorithm>
#include <boost/beast/core/string.hpp>
#include "base/object_text.hpp"
#include "docker_client/docker_requests.hpp"
#include "engine_api/herd/docker_error.hpp"
#include "engine_api/herd/herd_calls.hpp"
#include "engine_api/images/build_progress.hpp"
#include "engine_api/images/host_streams.hpp"
#include "engine_api/images/image_copy.hpp"
#include "engine_api/images/image_ids.hpp"

namespace dockherd::engine_api {

namespace {

/// The one image that a pull asks for; empty when it is all tags of a repository.
std::string pulled_image(const Query& query) {
  std::string image = query_value(query, "fromImage").value_or("");
  const std::string tag = query_value(query, "tag").value_or("");
  if (tag.empty()) return split_tag(image).tag.empty() ? "" : image;
  const char* before_tag = tag.find(':') == tag.npos ? ":" : "@";
  return split_tag(image.substr(0, image.find('@'))).repository + before_tag + tag;
}

/// Whether a registry gives both hosts the same image, and both know it again after a copy.
bool pull_alike(const HerdNode& one, const HerdNode& other) {
  return passes_images_on(one) && passes_images_on(other) &&
         one.facts.architecture == other.facts.architecture &&
         !have_different_ids(one.facts.storage_driver, other.facts.storage_driver);
}

/// One request. Its end stops the hosts' work, in whatever way it comes.
class Spread {
 public:
  Spread(ApiContext& context, ApiRequest& request)
      : context_(context),
        request_(request),
        exchange_(request.exchange),
        streams_(std::make_shared<HostStreams>(context, std::vector<HerdNode>())) {
    exchange_.on_client_gone([this] { close(); });
  }
  ~Spread() {
    exchange_.on_client_gone(nullptr);
    streams_->abandon();
  }
  Spread(const Spread&) = delete;
  Spread& operator=(const Spread&) = delete;

  asio::awaitable<void> pull(std::vector<HerdNode> pool);
  asio::awaitable<void> load(std::vector<HerdNode> pool);

 private:
  asio::awaitable<void> ask(std::vector<HerdNode> hosts);
  asio::awaitable<void> copy_pulled(HerdNode source, std::vector<HerdNode> others,
                                    std::string image);
  asio::awaitable<void> end_chain();
  asio::awaitable<void> write(std::string lines);
  asio::awaitable<void> finish();
  void close();

  ApiContext& context_;
  ApiRequest& request_;
  http_api::Exchange& exchange_;
  std::shared_ptr<HostStreams> streams_;
  std::optional<ImageChain> chain_;
  std::shared_ptr<ImageCopy> copy_;
  bool client_there_ = true;
};

void Spread::close() {
  client_there_ = false;
  streams_->close();
  if (chain_) chain_->close();
  if (copy_) copy_->close();
}

/// One host of each kind gets the layers from the registry, and sends them to its like. These then
/// pull, too: that gives them the tag and the digest, and whatever the copy did not bring.
asio::awaitable<void> Spread::pull(std::vector<HerdNode> pool) {
  const std::string image = pulled_image(request_.query);
  const std::string_view length = exchange_.header("Content-Length");
  const bool is_repeatable =
      exchange_.header("Transfer-Encoding").empty() && (length.empty() || length == "0");
  std::vector<HerdNode> first, later;
  for (const HerdNode& node : pool) {
    const auto is_like = [&node](const HerdNode& other) { return pull_alike(node, other); };
    const bool waits = is_repeatable && !image.empty() && std::ranges::any_of(first, is_like);
    (waits ? later : first).push_back(node);
  }
  co_await ask(std::move(first));
  const std::vector<HerdNode> sources = streams_->succeeded();
  for (const HerdNode& source : sources) co_await copy_pulled(source, later, image);
  if (client_there_ && !later.empty()) co_await ask(std::move(later));
  co_await finish();
}

asio::awaitable<void> Spread::copy_pulled(HerdNode source, std::vector<HerdNode> others,
                                          std::string image) {
  std::erase_if(others, [&source](const HerdNode& node) { return !pull_alike(node, source); });
  if (others.empty()) co_return;
  NodeCall inspect("GET", "/images/" + docker_client::url_encode(image) + "/json");
  const HostAnswer found =
      co_await call_host(context_, source, std::move(inspect), context_.task_deadline());
  const auto told = ObjectText::sliced(found.body);
  const std::string id = told ? string_of(told->find("Id")).value_or("") : "";
  if (id.empty()) co_return;
  co_await write(status_line(source.view.name + ": Passing it on to hosts that lack it"));
  copy_ = std::make_shared<ImageCopy>(context_, source, std::move(others), id,
                                      std::vector<std::string>());
  if (client_there_) co_await ImageCopy::run(copy_);
}

/// The archive goes to this host's daemon, whose progress the client sees, and into a chain.
asio::awaitable<void> Spread::load(std::vector<HerdNode> pool) {
  const bool is_plain = !query_value(request_.query, "platform");
  std::vector<HerdNode> direct, chained;
  for (HerdNode& node : pool) {
    const bool is_link =
        is_plain && passes_images_on(node) && !node.self && chained.size() < longest_chain;
    (is_link ? chained : direct).push_back(std::move(node));
  }
  chain_.emplace(context_, std::move(chained));
  co_await chain_->open(framing_of(exchange_));
  co_await ask(std::move(direct));
  co_await end_chain();
  co_await finish();
}

/// The client sends its archive once. Hosts behind a broken link get the images from one that has
/// them.
asio::awaitable<void> Spread::end_chain() {
  const std::vector<HostAnswer> answers = co_await chain_->answers();
  std::vector<HerdNode> lacking;
  std::vector<HostFailure> failures;
  for (std::size_t i = 0; i < answers.size(); ++i) {
    if (auto failure = load_failure(answers[i])) {
      lacking.push_back(chain_->hosts()[i]);
      failures.push_back(*std::move(failure));
    } else {
      streams_->add_ended(chain_->hosts()[i], answers[i]);
    }
  }
  const std::vector<HerdNode> sources = streams_->succeeded();
  std::vector<std::string> images = loaded_images(streams_->results());
  if (client_there_ && !sources.empty() && !images.empty()) {
    copy_ = std::make_shared<ImageCopy>(context_, sources.front(), lacking, "", std::move(images));
    co_await ImageCopy::run(copy_);
  }
  for (std::size_t i = 0; i < lacking.size(); ++i) {
    const HostFailure& failure = failures[i];
    if (copy_ && std::count(copy_->loaded().begin(), copy_->loaded().end(), failure.hostname) > 0)
      continue;
    streams_->add_ended(lacking[i],
                        {failure.hostname, failure.status, docker_message(failure.message)});
  }
}

/// Passes the request on to the hosts, and their progress to the client.
asio::awaitable<void> Spread::ask(std::vector<HerdNode> hosts) {
  streams_->add(std::move(hosts));
  http::RequestHead head = passed_head(exchange_, request_.passed_target());
  std::erase_if(head.headers,
                [](const auto& field) { return boost::beast::iequals(field.first, "Expect"); });
  co_await HostStreams::open(streams_, std::move(head));
  auto connections = streams_->connections();
  if (chain_ && chain_->connection()) connections.push_back(chain_->connection());
  if (!connections.empty() && exchange_.unanswered()) co_await exchange_.give_go_ahead();
  exchange_.begin_upload(std::move(connections));
  HostStreams::follow(streams_);
  for (;;) {
    std::optional<std::string> lines = co_await streams_->next();
    if (!lines) break;
    co_await write(*std::move(lines));
  }
}

asio::awaitable<void> Spread::write(std::string lines) {
  bool is_written = client_there_;
  if (is_written && exchange_.unanswered()) {
    http::HeaderList headers = own_headers(context_.herd, streams_->content_type());
    is_written = co_await exchange_.begin(200, std::move(headers));
  }
  if (is_written) is_written = co_await exchange_.write(lines);
  if (!is_written) close();
}

asio::awaitable<void> Spread::finish() {
  if (exchange_.unanswered() && streams_->succeeded().empty()) {
    Merged merged = failed_everywhere(streams_->failures());
    co_await answer_json(context_, exchange_, merged.status, std::move(merged.body));
  } else {
    co_await write(streams_->results() + streams_->failure_line());
    if (client_there_) co_await exchange_.end();
  }
  co_await exchange_.end_upload();
}

}  // namespace

asio::awaitable<void> spread_image(ApiContext& context, ApiRequest& request) {
  std::vector<HerdNode> pool = schedulable_hosts(context);
  if (pool.empty())
    co_return co_await answer_error(context, request.exchange, 503,
                                    std::string(no_schedulable_host));
  if (pool.size() == 1) {
    co_return co_await relay_to(context, request.exchange, pool.front(), request.passed_target());
  }
  Spread spread(context, request);
  if (request.route.call == Call::image_load) co_return co_await spread.load(std::move(pool));
  co_await spread.pull(std::move(pool));
}

}  // namespace dockherd::engine_api
