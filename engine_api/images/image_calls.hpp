// Calls about images that hosts have: one host answers, or all hosts with the image act.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <string>
#include <vector>

#include "engine_api/herd/api_context.hpp"
#include "engine_api/herd/herd_calls.hpp"

namespace dockherd::engine_api {

class ImageCalls {
 public:
  explicit ImageCalls(ApiContext& context) : context_(context) {}

  asio::awaitable<void> list(ApiRequest& request);
  /// Inspect, history, save and push: answered by one host that has the image. For all but inspect
  /// that is this host if it has the image.
  asio::awaitable<void> one(ApiRequest& request);
  /// Save of several images: from a host that has all of them.
  asio::awaitable<void> several(ApiRequest& request);
  asio::awaitable<void> tag(ApiRequest& request);
  asio::awaitable<void> remove(ApiRequest& request);

 private:
  /// Which hosts have an image, by hostname.
  struct Holders {
    std::vector<HerdNode> nodes;
    std::vector<std::string> ids;  ///< The image's id on each; not set by holders_of_any_tag().
    std::vector<HerdNode> lacking;
    std::vector<std::string> unknown;  ///< Names of hosts without a usable answer.
    bool ambiguous = false;            ///< The name is a prefix of several images' ids.
    /// Hosts that have the image under another id, because of their image store, each with that id.
    std::vector<std::pair<HerdNode, std::string>> elsewhere;
    std::vector<HerdNode> up_to_date;  ///< Those of `nodes` that have what the tag means.

    const std::vector<HerdNode>& current() const { return up_to_date.empty() ? nodes : up_to_date; }
  };

  asio::awaitable<Holders> holders_of(std::string name);
  asio::awaitable<void> find_elsewhere(Holders& holders, std::string inspection);
  asio::awaitable<std::vector<HostAnswer>> pass_elsewhere(const ApiRequest& request,
                                                          const Holders& holders,
                                                          TimePoint deadline);
  asio::awaitable<Holders> holders_of_any_tag(std::string repository);
  asio::awaitable<void> answer_where(ApiRequest& request, const std::vector<std::string>& names,
                                     const std::vector<Holders>& holders);
  asio::awaitable<void> inspect(ApiRequest& request);
  /// Has a daemon without the image answer, so that the client gets Docker's own error.
  asio::awaitable<void> ask_lacking(ApiRequest& request, const Holders& holders,
                                    std::string target);
  /// The holders of the image that the request names. When there are none, the request has been
  /// answered already.
  asio::awaitable<Holders> find_holders(ApiRequest& request);
  asio::awaitable<std::vector<HostAnswer>> pass_on(const ApiRequest& request,
                                                   std::vector<HerdNode> nodes, TimePoint deadline);

  ApiContext& context_;
};

}  // namespace dockherd::engine_api
