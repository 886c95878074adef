#include "http_api/action_handlers.hpp"

#include <boost/system/system_error.hpp>
#include <exception>

#include "base/cancellation.hpp"
#include "http_api/responses.hpp"

namespace dockherd::http_api {

asio::awaitable<ActionReply> run_action(ActionApi& cluster, std::string body, Caller caller,
                                        Logger log) {
  if (body.find_first_not_of(" \t\r\n") == std::string::npos) {
    co_return error_reply(
        Error(errc::bad_request,
              "the request body must be a JSON object such as {\"action\":\"list-nodes\"}, got "
              "nothing"));
  }
  std::string failure;
  try {
    co_return co_await cluster.execute_action(std::move(body), std::move(caller));
  } catch (const boost::system::system_error& error) {
    if (is_cancellation(error.code())) throw;
    failure = error.what();
  } catch (const std::exception& error) {
    failure = error.what();
  }
  log->error("action failed error={}", failure);
  co_return error_reply(Error(errc::internal, "the agent failed: " + failure));
}

}  // namespace dockherd::http_api
