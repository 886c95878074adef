// Lists of networks and volumes of several hosts, with Docker's filters.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <string>
#include <vector>

#include "engine_api/herd/herd_calls.hpp"

namespace dockherd::engine_api {

/// Which hosts to ask for a list, and the query for their daemons. The filter `node` is applied
/// here, because daemons do not know it. Invalid filters go to the daemons unchanged, which refuse
/// them.
struct ListOrder {
  std::vector<HerdNode> nodes;
  Query query;
};
ListOrder read_list_order(const ApiContext& context, const Query& query);

/// The answers of the hosts to the list that was asked for. `within`: the member of an answer that
/// holds the list; empty: the answer is the list.
/// With the filter dangling=true each daemon lists what nobody uses on its own host. In the herd, a
/// thing is in use when it is used on any host. So the hosts are also asked for what is in use, and
/// everything with one of those names is taken out.
asio::awaitable<std::vector<HostAnswer>> filtered_lists(ApiContext& context, ApiRequest& request,
                                                        std::string within);

}  // namespace dockherd::engine_api
