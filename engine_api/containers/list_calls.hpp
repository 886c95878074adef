// GET /containers/json: this host's list, and those of all hosts as one.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "engine_api/herd/api_context.hpp"
#include "engine_api/herd/herd_calls.hpp"
#include "engine_api/herd/list_query.hpp"
#include "engine_api/images/image_ids.hpp"

namespace dockherd::engine_api {

/// Answers lists. Without filters no daemon is asked: each host keeps its own list up to
/// date, and answers 304 to other agents that already have its latest one (RFC 9110, 13.1.2).
class ListCalls {
 public:
  ListCalls(ApiContext& context, const ImageIds& images) : context_(context), images_(images) {}

  /// The herd's list.
  asio::awaitable<void> serve(ApiRequest& request);
  /// This host's part of it, for another agent.
  asio::awaitable<void> serve_here(ApiRequest& request);

 private:
  /// The latest list of one host.
  struct Part {
    std::string tag;
    std::shared_ptr<const std::string> text;
  };
  /// The latest merged list of one kind, and the tags of its parts.
  struct Whole {
    std::vector<std::string> tags;
    std::shared_ptr<const std::string> text;
  };

  asio::awaitable<void> serve_kept(ApiRequest& request, ListQuery wanted,
                                   std::vector<HerdNode> nodes);
  asio::awaitable<void> serve_filtered(ApiRequest& request, ListQuery wanted,
                                       std::vector<HerdNode> nodes);
  void forget_gone(const std::vector<HerdNode>& nodes);
  asio::awaitable<Result<Part>> part_of(HerdNode node, bool all);
  Part with_image_ids(Part own, bool all);
  std::string lost_list(const std::vector<HerdNode>& nodes) const;
  asio::awaitable<Result<http::WholeResponse>> filtered_part(HerdNode node, std::string target,
                                                             trust::Principal asks,
                                                             bool with_sizes);
  asio::awaitable<Result<void>> resolve_bounds(ListQuery& wanted, std::string only_of);
  asio::awaitable<Result<TimeBound>> bound_at(std::string reference, std::string only_of);

  ApiContext& context_;
  const ImageIds& images_;
  std::map<bool, Part> own_parts_;  // all -> this host's list, with the herd's image ids.
  std::map<std::pair<std::string, bool>, Part> parts_;  // (host, all) -> its latest list.
  std::map<bool, Whole> wholes_;                        // all -> the merged list.
};

}  // namespace dockherd::engine_api
