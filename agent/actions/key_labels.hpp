// The labels of a container that was created under an Idempotency-Key. A repeated request finds the
// container by them: what was done before is read from the daemons. Pure.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "base/error.hpp"
#include "base/json_reader.hpp"

namespace dockherd::agent {

inline constexpr const char* key_label = "dockherd.idempotency-key";
inline constexpr const char* item_label = "dockherd.idempotency-item";
inline constexpr const char* user_label = "dockherd.idempotency-user";
inline constexpr const char* request_label = "dockherd.idempotency-request";

/// The labels of one container.
struct KeyMark {
  std::string key;
  std::uint32_t item = 1;  ///< Its number in the bulk, from 1.
  std::string user;        ///< Whose key it is; keys of different users are different keys.
  std::string request;     ///< A hash of the request: another one under the same key is an error.

  bool operator==(const KeyMark&) const = default;
};

/// 1 to 128 printable characters of ASCII. The error's field is `field`.
Result<void> check_key(std::string_view key, std::string_view field);

/// A hash of a request's text, 16 hexadecimal digits.
std::string request_mark(std::string_view request);

/// Writes the mark into the labels of a create body.
void put_mark(json& body, const KeyMark& mark);
/// Removes the labels of a mark from a create body: no request may bring its own.
void drop_mark(json& body);
/// Nothing when the container was not created under a key.
std::optional<KeyMark> mark_in(const std::map<std::string, std::string>& labels);

/// The same of a create body, or of the Config of an inspection.
std::optional<KeyMark> mark_in_body(const json& body);

/// The name of a container whose request gives it none: the same at each try, so that the daemon
/// itself refuses to create a second one.
std::string name_for(const KeyMark& mark);

}  // namespace dockherd::agent
