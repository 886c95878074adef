#include "agent/actions/action_decoders.hpp"

#include <algorithm>

namespace dockherd::agent {

Error missing_field(std::string_view field, std::string_view expected) {
  return Error(errc::bad_request,
               std::string(field) + " is missing, expected " + std::string(expected))
      .at_field(std::string(field));
}

Result<std::vector<std::pair<std::string, std::string>>> read_headers(const JsonReader& request) {
  DOCKHERD_READ(object, request.object("headers"));
  std::vector<std::pair<std::string, std::string>> headers;
  if (object == nullptr) return headers;
  for (const auto& [name, value] : object->items()) {
    const auto breaks_out = [](char c) { return c == '\r' || c == '\n' || c == '\0'; };
    if (!value.is_string() || name.empty() ||
        std::any_of(name.begin(), name.end(),
                    [&](char c) { return breaks_out(c) || c == ':' || c == ' '; }) ||
        std::any_of(value.get_ref<const std::string&>().begin(),
                    value.get_ref<const std::string&>().end(), breaks_out)) {
      return Error(errc::bad_request, "headers must map header names to strings of one line; " +
                                          quote_json(name) + " does not")
          .at_field("headers");
    }
    headers.emplace_back(name, value.get<std::string>());
  }
  return headers;
}

}  // namespace dockherd::agent
