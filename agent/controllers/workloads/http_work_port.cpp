#include "agent/controllers/workloads/http_work_port.hpp"

#include "agent/runtime/transfers.hpp"
#include "base/wakeup.hpp"
#include "docker_client/docker_codec.hpp"
#include "docker_client/output_frames.hpp"
#include "engine_api/images/archive_stream.hpp"
#include "engine_api/images/build_progress.hpp"
#include "engine_api/images/image_copy.hpp"
#include "engine_api/images/own_images.hpp"
#include "engine_api/networks/herd_networks.hpp"
#include "engine_api/networks/spanning_networks.hpp"
#include "trust/ownership.hpp"

namespace dockherd::agent {

namespace {

constexpr long longest_post_seconds = 10;

Error network_failure(const engine_api::HostAnswer& answer) {
  return {errc::declined,
          "its network cannot be made: " + docker_client::error_message(answer.body)};
}

std::size_t ignore_body(char*, std::size_t size, std::size_t count, void*) {
  return size * count;
}

}  // namespace

asio::awaitable<Result<void>> HttpWorkPort::provide_network(std::string name, std::string owner) {
  const std::vector here(1, context_.herd.self());
  auto claim = co_await engine_api::claim_network(context_, name);
  if (!claim) co_return claim.error();
  const auto search = co_await engine_api::find_network(context_, name, engine_api::Query());
  std::string inspection;
  for (const engine_api::HostAnswer& answer : search.answers) {
    const auto network = parse_json(answer.body);
    if (answer.status != 200 || !network) continue;
    const auto its_owner = trust::owner_in(*network);
    if (!its_owner || its_owner->value_or("") != owner)
      co_return trust::forbidden("the network " + name + " is another user's");
    if (answer.hostname == here.front().view.name) co_return Result<void>();
    inspection = answer.body;
  }
  if (!inspection.empty()) {
    const auto failures = co_await engine_api::extend_network(context_, here, inspection);
    if (!failures.empty()) co_return network_failure(failures.front());
    co_return Result<void>();
  }
  json body{{"Name", name}, {"CheckDuplicate", true}, {"Driver", "bridge"}};
  if (!owner.empty()) trust::set_owner(body, owner);
  engine_api::MakeOrder order(engine_api::NodeCall("POST", "/networks/create"));
  order.call.body = dump_json(body);
  order.hosts = engine_api::pool_of(context_);
  if (!here.front().in_pool || !here.front().daemon_up) order.hosts.push_back(here.front());
  order.undo = [name](const engine_api::HerdNode&, const engine_api::HostAnswer&) {
    return engine_api::NodeCall("DELETE", "/networks/" + name);
  };
  const auto answer =
      co_await engine_api::create_network(context_, std::move(order), std::move(body));
  if (answer.status != 201) co_return network_failure(answer);
  co_return Result<void>();
}

asio::awaitable<bool> HttpWorkPort::is_unknown_network(std::string name) {
  const auto search = co_await engine_api::find_network(context_, name, engine_api::Query());
  co_return !search.answers.empty() &&
      std::ranges::all_of(search.answers, [](const auto& answer) { return answer.status == 404; });
}

asio::awaitable<Result<void>> HttpWorkPort::copy_folder(std::string from, std::string folder,
                                                        std::string to, std::string into) {
  HttpMovePort archives(context_);
  const engine_api::FoundContainer source{context_.herd.self(), from, from},
      target{source.node, to, to};
  const engine_api::TarFilter::Keeps all = [](const std::string&) { return true; };
  std::uint64_t bytes = 0;
  co_return co_await archives.pass_archive(source, "/archive?path=" + folder, target, into, all,
                                           bytes);
}

asio::awaitable<Result<std::string>> HttpWorkPort::read_small(std::string container,
                                                              std::string path) {
  auto found = co_await context_.herd.find(container);
  if (!found) co_return found.error();
  http::UpstreamCall download(context_.upstreams, engine_api::upstream_of(context_, found->node));
  if (auto done = co_await engine_api::begin_download(
          context_, found->node, download, "/containers/" + container + "/archive?path=" + path);
      !done)
    co_return done.error();
  auto archive = co_await download.read_whole(limits::refusal_bytes, context_.task_deadline());
  if (!archive) co_return archive.error();
  co_return std::move(archive->body);
}

asio::awaitable<Result<void>> HttpWorkPort::read_output(std::string container, OutputSink sink) {
  const engine_api::HerdNode self = context_.herd.self();
  std::string framed;
  http::UpstreamCall download(context_.upstreams, engine_api::upstream_of(context_, self));
  auto done = co_await engine_api::begin_download(
      context_, self, download, "/containers/" + container + "/logs?stdout=1&stderr=1");
  if (!done) co_return done;
  download.decode_into(&framed, limits::upstream_response_bytes);
  docker_client::OutputFrames frames;
  for (bool goes_on = true; goes_on && done;) {
    const std::string_view arrived = co_await download.read_raw();
    goes_on = !arrived.empty();
    std::string text;
    std::string_view rest = framed;
    while (const auto piece = frames.next(rest)) text += piece->bytes;
    framed.clear();
    done = co_await sink(text);
  }
  if (done && !download.complete()) co_return Error(errc::daemon_lost, "the log broke off");
  co_return done;
}

asio::awaitable<Result<void>> HttpWorkPort::judge_image(std::string user, std::string image,
                                                        std::int64_t bytes) {
  return engine_api::judge_own_image(context_, std::move(user), std::move(image), bytes);
}

asio::awaitable<Result<void>> HttpWorkPort::spread_image(std::string host, std::string image) {
  engine_api::HerdNode source;
  std::vector<engine_api::HerdNode> others;
  for (const engine_api::HerdNode& node : context_.herd.nodes()) {
    if (node.view.name == host) source = node;
    if (node.view.name != host && node.daemon_up) others.push_back(node);
  }
  const auto copy = std::make_shared<engine_api::ImageCopy>(
      context_, source, others, "", std::vector(1, engine_api::with_tag(image)));
  if (!others.empty()) co_await engine_api::ImageCopy::run(copy);
  if (copy->failures().empty()) co_return Result<void>();
  co_return Error(errc::peer_lost, "saved on " + host + ", but not all hosts got the image: " +
                                       engine_api::failures_text(copy->failures()));
}

asio::awaitable<Result<void>> HttpWorkPort::post(std::string url, std::string json_text) {
  Wakeup ended(context_.tasks.executor());
  CURLcode result = CURLE_FAILED_INIT;
  docker_client::CurlLoop::Done on_end = [&](CURLcode code) {
    result = code;
    ended.wake();
  };
  const std::shared_ptr<curl_slist> headers(
      curl_slist_append(nullptr, "Content-Type: application/json"), curl_slist_free_all);
  const std::shared_ptr<CURL> easy(curl_easy_init(), [this](CURL* handle) {
    curl_.stop(handle);
    curl_easy_cleanup(handle);
  });
  curl_.prepare(easy.get());
  curl_easy_setopt(easy.get(), CURLOPT_URL, url.c_str());
  curl_easy_setopt(easy.get(), CURLOPT_HTTPHEADER, headers.get());
  curl_easy_setopt(easy.get(), CURLOPT_POSTFIELDS, json_text.c_str());
  curl_easy_setopt(easy.get(), CURLOPT_WRITEFUNCTION, ignore_body);
  curl_easy_setopt(easy.get(), CURLOPT_TIMEOUT, longest_post_seconds);
  curl_easy_setopt(easy.get(), CURLOPT_FORBID_REUSE, 1L);
  curl_easy_setopt(easy.get(), CURLOPT_NOSIGNAL, 1L);
  curl_easy_setopt(easy.get(), CURLOPT_QUICK_EXIT,
                   1L);  // Else a timeout waits for the name server.
  curl_.start(easy.get(), &on_end);
  co_await ended.wait();
  long status = 0;
  curl_easy_getinfo(easy.get(), CURLINFO_RESPONSE_CODE, &status);
  if (status / 100 == 2) co_return Result<void>();
  co_return Error(errc::not_sent, result == CURLE_OK ? "status " + std::to_string(status)
                                                     : curl_easy_strerror(result));
}

}  // namespace dockherd::agent
