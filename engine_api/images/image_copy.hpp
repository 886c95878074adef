// Copies an image from one host to others, as "docker save | docker load" would.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <memory>
#include <string>
#include <vector>

#include "engine_api/herd/api_context.hpp"
#include "engine_api/herd/host_failures.hpp"
#include "engine_api/images/image_pass.hpp"
#include "http/upstream_call.hpp"

namespace dockherd::engine_api {

/// Sends the image to all hosts that lack it, in chains and without the layers that they
/// have. A host that does not get it that way is sent the whole of it directly. On a host that has
/// the image already, it only adds the names. Lifecycle: construct, run() once, then read loaded()
/// and failures().
class ImageCopy {
 public:
  /// `names` include the tags. Without names, `id` must not be empty.
  ImageCopy(ApiContext& context, HerdNode source, std::vector<HerdNode> targets, std::string id,
            std::vector<std::string> names);
  ImageCopy(const ImageCopy&) = delete;
  ImageCopy& operator=(const ImageCopy&) = delete;

  static asio::awaitable<void> run(std::shared_ptr<ImageCopy> copy);
  /// Aborts the copy.
  void close();

  const std::vector<std::string>& loaded() const { return loaded_; }  ///< Names of hosts.
  const std::vector<HostFailure>& failures() const { return failures_; }

 private:
  asio::awaitable<void> leave_to_source();
  asio::awaitable<void> tag_where_it_is();
  asio::awaitable<void> send_in_chains();
  asio::awaitable<void> add_chains(std::vector<HerdNode> hosts);
  asio::awaitable<void> send_directly();
  asio::awaitable<bool> send_layerless();
  asio::awaitable<HostAnswer> inspect_at_source();
  std::vector<std::string> images() const;
  void note_answer(const HostAnswer& answer);
  void give_up_absent();
  void fail_all(const Error& error);

  ApiContext& context_;
  HerdNode source_;
  std::vector<HerdNode> nodes_;  // They lack it still.
  std::string id_;
  std::vector<std::string> names_;
  std::unique_ptr<http::UpstreamCall> order_;  // To the source's agent.
  std::shared_ptr<ImagePass> pass_;
  bool is_closed_ = false;
  std::vector<std::string> loaded_;
  std::vector<HostFailure> failures_;
};

/// Those of `hosts` that are to get an image that was just built: not those of another
/// architecture, which may have their own image under that tag. All, when no host runs it without
/// emulation.
asio::awaitable<std::vector<HerdNode>> hosts_for_built(ApiContext& context, HerdNode builder,
                                                       std::string image,
                                                       std::vector<HerdNode> hosts);

/// {"Loaded": [HOST], "Failed": {HOST: why}}. Pure.
std::string copy_report(const std::vector<std::string>& loaded,
                        const std::vector<HostFailure>& failures);

/// POST /images/send, by another agent: this host is the source of its copy.
asio::awaitable<void> serve_send(ApiContext& context, ApiRequest& request);

}  // namespace dockherd::engine_api
