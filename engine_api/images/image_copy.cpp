#include "engine_api/images/image_copy.hpp"

#include <algorithm>
#include <ctime>
#include <functional>
#include <map>
#include "base/json_path.hpp"
#include "base/limits.hpp"
#include "docker_client/docker_codec.hpp"
#include "docker_client/docker_requests.hpp"
#include "engine_api/herd/herd_calls.hpp"
#include "engine_api/images/architecture.hpp"
#include "engine_api/images/build_progress.hpp"
#include "engine_api/images/known_layers.hpp"
#include "engine_api/images/layerless_image.hpp"
#include "http_api/responses.hpp"

namespace dockherd::engine_api {

namespace {

constexpr std::chrono::seconds tag_timeout{30};
constexpr int most_chain_rounds = 3;

/// The start of 1970 on this host's clock, as Go writes times.
std::string local_epoch() {
  const std::time_t zero = 0;
  std::tm parts{};
  localtime_r(&zero, &parts);
  std::string text(32, '\0');
  text.resize(
      std::strftime(text.data(), text.size(), parts.tm_gmtoff == 0 ? "%FT%TZ" : "%FT%T%z", &parts));
  if (parts.tm_gmtoff != 0) text.insert(text.size() - 2, ":");
  return text;
}

}  // namespace

ImageCopy::ImageCopy(ApiContext& context, HerdNode source, std::vector<HerdNode> targets,
                     std::string id, std::vector<std::string> names)
    : context_(context),
      source_(std::move(source)),
      nodes_(std::move(targets)),
      id_(std::move(id)),
      names_(std::move(names)) {}

asio::awaitable<void> ImageCopy::run(std::shared_ptr<ImageCopy> copy) {
  copy->give_up_absent();
  if (copy->nodes_.empty()) co_return;
  if (!copy->source_.self && passes_images_on(copy->source_))
    co_return co_await copy->leave_to_source();
  if (!copy->id_.empty()) co_await copy->tag_where_it_is();
  co_await copy->send_in_chains();
  if (copy->is_closed_) copy->fail_all(Error(errc::canceled, "the copy was canceled"));
  copy->give_up_absent();
  if (!copy->nodes_.empty()) co_await copy->send_directly();
}

void ImageCopy::close() {
  is_closed_ = true;
  if (order_ && order_->connected()) order_->connection()->close();
  if (pass_) pass_->close();
}

std::vector<std::string> ImageCopy::images() const {
  return names_.empty() ? std::vector<std::string>{id_} : names_;
}

void ImageCopy::note_answer(const HostAnswer& answer) {
  if (auto failure = load_failure(answer)) {
    failures_.push_back(*std::move(failure));
  } else {
    loaded_.push_back(answer.hostname);
  }
}

void ImageCopy::fail_all(const Error& error) {
  for (const HerdNode& node : std::exchange(nodes_, {})) {
    failures_.emplace_back(node.view.name, http_api::http_status(error), error.message);
  }
}

/// Each try to reach a host that has left would take seconds.
void ImageCopy::give_up_absent() {
  std::set<std::string> present;
  for (const HerdNode& node : context_.herd.nodes()) present.insert(node.view.id);
  std::erase_if(nodes_, [&](const HerdNode& node) {
    if (present.contains(node.view.id)) return false;
    failures_.emplace_back(node.view.name, 503, "its agent has left the herd");
    return true;
  });
}

asio::awaitable<std::vector<HerdNode>> hosts_for_built(ApiContext& context, HerdNode builder,
                                                       std::string image,
                                                       std::vector<HerdNode> hosts) {
  std::vector<HerdNode> all = hosts;
  all.push_back(builder);
  if (!has_several_architectures(all)) co_return hosts;
  NodeCall inspect("GET", "/images/" + docker_client::url_encode(image) + "/json?manifests=1");
  const HostAnswer answer =
      co_await call_host(context, std::move(builder), std::move(inspect), context.task_deadline());
  const auto built = parse_json(answer.body);
  const auto runs = [&built](const HerdNode& host) { return runs_natively(*built, host); };
  if (built && std::ranges::any_of(all, runs)) std::erase_if(hosts, std::not_fn(runs));
  co_return hosts;
}

std::string copy_report(const std::vector<std::string>& loaded,
                        const std::vector<HostFailure>& failures) {
  json failed = json::object();
  for (const HostFailure& failure : failures) failed[failure.hostname] = failure.message;
  return dump_json(json{{"Loaded", loaded}, {"Failed", std::move(failed)}});
}

/// Only beside the source's daemon can layers be left out before they cross the network.
asio::awaitable<void> ImageCopy::leave_to_source() {
  Query fields{{"id", id_}};
  for (const std::string& name : names_) fields.emplace_back("name", name);
  for (const HerdNode& node : nodes_) fields.emplace_back("to", node.view.id);
  const std::string body = format_query(fields);
  http::RequestHead head("POST", "/images/send");
  head.headers.emplace_back("Content-Length", std::to_string(body.size()));
  add_node_header(source_, head.headers);
  order_ = std::make_unique<http::UpstreamCall>(context_.upstreams, upstream_of(context_, source_));
  auto done = co_await order_->send(std::move(head), body,
                                    context_.clock.now() + limits::host_connect_timeout);
  // The source has the deadlines, and its loss ends the connection.
  if (done) done = co_await order_->read_final_head(TimePoint::max());
  if (!done) co_return fail_all(done.error());
  const auto answer = co_await order_->read_whole(limits::json_bytes, context_.task_deadline());
  if (!answer) co_return fail_all(answer.error());
  const auto told = parse_json(answer->body);
  const json* loaded = told ? find_member(*told, "Loaded") : nullptr;
  const json* failed = told ? find_member(*told, "Failed") : nullptr;
  if (loaded == nullptr || failed == nullptr) {
    co_return fail_all(Error(errc::declined, docker_client::error_message(answer->body)));
  }
  for (const HerdNode& node : nodes_) {
    const std::string& host = node.view.name;
    if (failed->contains(node.view.id))
      failures_.emplace_back(host, 503, find_text(*failed, node.view.id));
    if (failed->contains(host)) failures_.emplace_back(host, 500, find_text(*failed, host));
    if (std::ranges::contains(strings_in(*loaded), host)) loaded_.push_back(host);
  }
}

asio::awaitable<void> serve_send(ApiContext& context, ApiRequest& request) {
  const auto body = co_await request.exchange.read_body(limits::json_bytes);
  if (!body) co_return co_await answer_error(context, request.exchange, body.error());
  const Query fields = parse_query(*body);
  std::vector<std::string> names;
  const std::vector<HerdNode> targets = other_nodes(context, fields, "to");
  std::set<std::string> known;
  for (const HerdNode& node : targets) known.insert(node.view.id);
  std::vector<HostFailure> failures;  // Unknown hosts are named by their ids.
  for (const auto& [key, value] : fields) {
    if (key == "name") names.push_back(value);
    if (key == "to" && !known.contains(value))
      failures.emplace_back(value, 503, "the host with the image does not reach it");
  }
  const auto copy =
      std::make_shared<ImageCopy>(context, context.herd.self(), targets,
                                  query_value(fields, "id").value_or(""), std::move(names));
  request.exchange.on_client_gone([copy] { copy->close(); });
  co_await ImageCopy::run(copy);
  request.exchange.on_client_gone(nullptr);
  failures.insert(failures.end(), copy->failures().begin(), copy->failures().end());
  co_await answer_json(context, request.exchange, 200, copy_report(copy->loaded(), failures));
}

/// Adds the names on hosts that have the image already, and removes those hosts from nodes_.
asio::awaitable<void> ImageCopy::tag_where_it_is() {
  NodeCall inspect("GET", "/images/" + docker_client::url_encode(id_) + "/json");
  const auto found =
      co_await call_nodes(context_, nodes_, std::move(inspect), context_.task_deadline());
  std::vector<HerdNode> have, lack;
  for (std::size_t i = 0; i < nodes_.size(); ++i) {
    (found[i].status == 200 ? have : lack).push_back(nodes_[i]);
  }
  nodes_ = std::move(lack);
  for (const std::string& name : names_) {
    const TaggedName parts = split_tag(name);
    const Query query{{"repo", parts.repository}, {"tag", parts.tag}};
    NodeCall tag("POST",
                 "/images/" + docker_client::url_encode(id_) + "/tag?" + format_query(query));
    const auto tagged =
        co_await call_nodes(context_, have, std::move(tag), context_.clock.now() + tag_timeout);
    for (const HostAnswer& answer : tagged) {
      if (answer.status >= 300) failures_.push_back(failure_of(answer));
    }
  }
}

asio::awaitable<HostAnswer> ImageCopy::inspect_at_source() {
  NodeCall inspect("GET", "/images/" + docker_client::url_encode(images().front()) + "/json");
  return call_host(context_, source_, std::move(inspect), context_.task_deadline());
}

/// Leaves in nodes_ the hosts that did not get it.
asio::awaitable<void> ImageCopy::send_in_chains() {
  std::vector<HerdNode> waiting;
  for (HerdNode& node : std::exchange(nodes_, {})) {
    (passes_images_on(node) && !node.self ? waiting : nodes_).push_back(std::move(node));
  }
  for (int round = 0; round < most_chain_rounds && !waiting.empty() && !is_closed_; ++round) {
    pass_ = std::make_shared<ImagePass>(context_, source_);
    co_await add_chains(waiting);
    const auto sent = co_await ImagePass::send(pass_, images());
    if (!sent) break;
    waiting.clear();
    for (ImagePass::Way& way : pass_->ways()) {
      const std::vector<HostAnswer> answers = co_await way.chain.answers();
      // The first host that failed may have broken the chain: those behind it get one without it.
      bool is_broken = false;
      for (std::size_t i = 0; i < answers.size(); ++i) {
        if (load_failure(answers[i])) {
          (std::exchange(is_broken, true) ? waiting : nodes_).push_back(way.chain.hosts()[i]);
        } else {
          loaded_.push_back(answers[i].hostname);
        }
      }
    }
  }
  nodes_.insert(nodes_.end(), waiting.begin(), waiting.end());
}

/// Hosts that lack the same layers are one chain.
asio::awaitable<void> ImageCopy::add_chains(std::vector<HerdNode> hosts) {
  Layers layers;
  if (!id_.empty() || names_.size() == 1) {
    const HostAnswer inspection = co_await inspect_at_source();
    layers = layers_in(inspection.body);
  }
  const auto known = co_await ask_known_layers(context_, hosts, layers);
  std::map<std::set<std::string>, std::vector<std::vector<HerdNode>>> by_base;
  for (std::size_t i = 0; i < hosts.size(); ++i) {
    if (!known[i]) {  // A host that does not answer would hold up a chain.
      pass_->add({hosts[i]}, {});
      continue;
    }
    std::set<std::string> left_out = layer_files(layers, known[i]->layers, local_epoch());
    left_out.insert(known[i]->files.begin(), known[i]->files.end());
    auto& chains = by_base[left_out];
    if (chains.empty() || chains.back().size() == longest_chain) chains.emplace_back();
    chains.back().push_back(hosts[i]);
  }
  for (auto& [base, chains] : by_base) {
    for (auto& chain : chains) pass_->add(std::move(chain), base);
  }
}

asio::awaitable<void> ImageCopy::send_directly() {
  pass_ = std::make_shared<ImagePass>(context_, source_);
  for (const HerdNode& node : nodes_) pass_->add({node}, {});
  const auto sent = co_await ImagePass::send(pass_, images());
  if (!sent) {
    const bool is_layerless = co_await send_layerless();
    if (!is_layerless) fail_all(sent.error());
    co_return;
  }
  for (ImagePass::Way& way : pass_->ways()) {
    const std::vector<HostAnswer> answers = co_await way.chain.answers();
    note_answer(answers.front());
  }
}

/// Daemons refuse to save an image without layers, so its archive is created here. False: it is not
/// such an image.
asio::awaitable<bool> ImageCopy::send_layerless() {
  const HostAnswer found = co_await inspect_at_source();
  if (found.status != 200 || !has_no_layers(found.body)) co_return false;
  NodeCall load("POST", "/images/load?quiet=1");
  load.body = layerless_archive(found.body, names_);
  load.content_type = "application/x-tar";
  // The archive makes an image with another id, so the tags are to mean that one on the source,
  // too.
  if (!names_.empty())
    co_await call_host(context_, source_, load, context_.clock.now() + tag_timeout);
  const auto answers =
      co_await call_nodes(context_, nodes_, std::move(load), context_.clock.now() + tag_timeout);
  for (const HostAnswer& answer : answers) note_answer(answer);
  co_return true;
}

}  // namespace dockherd::engine_api
