// Calls about volumes: volumes with the same name on several hosts are one for the herd.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <optional>
#include <string>
#include <vector>

#include "base/json_reader.hpp"
#include "engine_api/herd/api_context.hpp"
#include "engine_api/herd/host_answer.hpp"

namespace dockherd::engine_api {

class VolumeCalls {
 public:
  explicit VolumeCalls(ApiContext& context) : context_(context) {}

  asio::awaitable<void> list(ApiRequest& request);
  asio::awaitable<void> inspect(ApiRequest& request);
  asio::awaitable<void> create(ApiRequest& request);
  asio::awaitable<void> remove(ApiRequest& request);

 private:
  struct Holders {
    std::vector<HerdNode> nodes;
    std::vector<HerdNode> silent;  ///< They did not answer and may have it.
  };
  asio::awaitable<void> answer_no_volume(ApiRequest& request);
  asio::awaitable<Result<void>> may_make(const ApiRequest& request, const json& body);
  asio::awaitable<Merged> as_inspected(std::string volume, std::vector<HostAnswer> answers);
  asio::awaitable<std::string> as_created(std::string answer, bool is_of_one_host);
  asio::awaitable<Holders> holders_of(std::string volume);
  asio::awaitable<Result<void>> give_home(json& body, std::vector<HerdNode> hosts,
                                          std::string only_of);
  asio::awaitable<std::optional<HostAnswer>> refusal_of(std::vector<HerdNode> holders,
                                                        std::string volume);

  ApiContext& context_;
};

}  // namespace dockherd::engine_api
