// The only place that parses JSON from outside. Deep nesting, which would overflow the stack, is an
// error here.
#pragma once

#include <nlohmann/json.hpp>
#include <string>
#include <string_view>
#include <vector>

#include "base/error.hpp"
#include "base/limits.hpp"

namespace dockherd {

using nlohmann::json;

/// Parses a document within limits::json_bytes and limits::json_depth. An error says where the JSON
/// is broken. If an object has a key several times, the last value counts, as with dockerd. Never
/// throws.
Result<json> parse_json(std::string_view text);

/// The same for JSON that is written for this program: a key that is twice in one object is an
/// error whose `field` names it. The value of `passed_on`, a key of the outermost object, is not
/// checked, because it is meant for another program.
Result<json> parse_json_strictly(std::string_view text, std::string_view passed_on = {});

/// Fails when brackets nest deeper than `limit`. Looks at brackets outside strings only; says
/// nothing else about validity.
Result<void> check_json_depth(std::string_view text, std::size_t limit = limits::json_depth);

/// Text of a document; invalid UTF-8 is replaced, never thrown on.
std::string dump_json(const json& value);

/// The text as a quoted JSON string; invalid UTF-8 is replaced.
std::string quote_json(std::string_view text);

/// "a string", "an object"…: for error messages.
std::string describe_type(const json& value);

/// Finds a member of a body of Docker's API by name, ignoring case as the daemon does. Null when
/// there is none, or when `body` is no object.
const json* find_member(const json& body, std::string_view name);
json* find_member(json& body, std::string_view name);
/// The value of that member if it is a string; else empty.
std::string find_text(const json& body, std::string_view name);

/// One member of an object, by its raw text.
struct JsonMember {
  std::string_view key;    ///< As written between the quotes; escapes are not decoded.
  std::string_view value;  ///< As written, without surrounding white space.
};

/// The members of the object `text`, as slices of it, without building a document: for passing a
/// large value on as it is. Checks structure at the top level and bracket balance below, not every
/// token: for text that was, or will be, parsed by someone else.
Result<std::vector<JsonMember>> slice_json_object(std::string_view text);

/// The elements of the list `text`, likewise.
Result<std::vector<std::string_view>> slice_json_array(std::string_view text);

/// Whether `text` is one JSON document, of any size but within limits::json_depth. Builds no
/// document, so it is about ten times as fast as parse_json().
bool is_json(std::string_view text);

}  // namespace dockherd
