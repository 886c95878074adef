// Reads JSON bodies of requests, and labels what they create with its owner.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <optional>
#include <string>

#include "base/json_reader.hpp"
#include "engine_api/herd/api_context.hpp"
#include "engine_api/herd/host_scope.hpp"

namespace dockherd::engine_api {

/// A JSON body: its text, and the parsed value.
struct JsonBody {
  std::string text;  ///< As received; from a restricted caller: written again from `value`.
  json value;        ///< Null when the text is no JSON: the daemon then says what is wrong.
};

/// Nothing when the request was refused and answered: its body is too large, or its Content-Type is
/// not JSON. For a restricted caller also when the text is no JSON, or has a member twice.
asio::awaitable<std::optional<JsonBody>> read_json_body(ApiContext& context, ApiRequest& request);

/// A network or volume that is to be created.
struct NewThing {
  JsonBody body;                  ///< Labelled with its owner, if the caller has a name.
  std::optional<HostScope> only;  ///< The one host that is to have it, when it was named HOST/NAME.
};

/// `check` says whether a caller who is no admin may create it. Nothing when the request was
/// refused and answered.
asio::awaitable<std::optional<NewThing>> read_new_thing(ApiContext& context, ApiRequest& request,
                                                        Result<void> (*check)(const json& body));

}  // namespace dockherd::engine_api
