#include "engine_api/herd/json_body.hpp"

#include <boost/beast/core/string.hpp>

#include "base/json_path.hpp"
#include "base/limits.hpp"
#include "trust/ownership.hpp"
#include "trust/user_book.hpp"

namespace dockherd::engine_api {

namespace {

/// Why the body's type is refused, in dockerd's words.
std::optional<std::string> refused_type(const ApiRequest& request) {
  const std::string_view type = request.exchange.header("Content-Type");
  const std::string_view plain = type.substr(0, type.find(';'));
  const std::string_view length = request.exchange.header("Content-Length");
  if (type.empty() && (length.empty() || length == "0")) return std::nullopt;
  if (boost::beast::iequals({plain.data(), plain.size()}, "application/json")) return std::nullopt;
  return "Content-Type specified (" + std::string(type) + ") must be 'application/json'";
}

/// Makes the caller the owner of what the body creates. False when the request was refused and
/// answered.
asio::awaitable<bool> take_ownership(ApiContext& context, ApiRequest& request, JsonBody& body,
                                     Result<void> (*check)(const json& body)) {
  const trust::Principal& caller = request.exchange.caller().principal;
  if (caller.name.empty()) co_return true;
  // Any daemon refuses a body that is no object.
  if (!body.value.is_object() && !request.restricted) co_return true;
  Result<void> checked;
  if (request.restricted) checked = check(body.value);
  if (checked && request.restricted && context.users != nullptr)
    checked = trust::may_take_name(*context.users, caller.name, find_text(body.value, "Name"));
  if (checked) checked = trust::claim_for(caller, body.value);
  if (checked) {
    body.text = dump_json(body.value);
    co_return true;
  }
  co_await answer_error(context, request.exchange, checked.error());
  co_return false;
}

}  // namespace

asio::awaitable<std::optional<JsonBody>> read_json_body(ApiContext& context, ApiRequest& request) {
  if (const auto refused = refused_type(request)) {
    co_await answer_error(context, request.exchange, 400, *refused);
    co_return std::nullopt;
  }
  auto text = co_await request.exchange.read_body(limits::json_bytes);
  if (!text) {
    co_await answer_error(context, request.exchange, text.error());
    co_return std::nullopt;
  }
  JsonBody body;
  body.text = std::move(*text);
  auto value = request.restricted ? parse_json_strictly(body.text) : parse_json(body.text);
  if (request.restricted) {
    // A daemon may understand the caller's text differently than this program, which has checked
    // it. So the daemon never gets that text.
    if (!value) {
      co_await answer_error(context, request.exchange, 400, value.error().message);
      co_return std::nullopt;
    }
    body.text = dump_json(*value);
  }
  if (value) body.value = std::move(*value);
  request.exchange.set_object_name(text_at(body.value, {"Name"}));
  co_return body;
}

asio::awaitable<std::optional<NewThing>> read_new_thing(ApiContext& context, ApiRequest& request,
                                                        Result<void> (*check)(const json& body)) {
  auto body = co_await read_json_body(context, request);
  if (!body) co_return std::nullopt;
  const bool may = co_await take_ownership(context, request, *body, check);
  if (!may) co_return std::nullopt;
  NewThing thing;
  thing.body = std::move(*body);
  thing.only = take_host_scope(context, thing.body.value);
  if (thing.only) thing.body.text = dump_json(thing.body.value);
  co_return thing;
}

}  // namespace dockherd::engine_api
