// The bodies of notices, which agents send each other without being asked: values to text and back.
// Pure; must not know how they are used. Statuses are encoded in node_table, specifications in
// reschedule_rules. Unknown members come from newer versions and are ignored; any other fault makes
// the whole notice invalid (bad_request).
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "base/error.hpp"
#include "base/json_reader.hpp"

namespace dockherd::agent {

/// A host's containers, or what has changed of them: {"all", "put": [{"id", "names"}], "removed":
/// [id], "sum"}.
struct ContainersNotice {
  using Named = std::pair<std::string, std::vector<std::string>>;  ///< Id, names.

  bool all = false;        ///< `put` has all containers and replaces what was told before.
  std::vector<Named> put;  ///< New, or with other names.
  std::vector<std::string> removed;
  std::optional<std::string> sum;  ///< The sender's view_sum() after this change.

  bool operator==(const ContainersNotice&) const = default;
};
std::string encode_containers(const ContainersNotice& notice);
Result<ContainersNotice> decode_containers(const std::string& text);

/// How a claim of a name has ended: {"name", "token", "used"}.
struct ReleasedName {
  std::string name;
  std::string token;
  bool used = false;

  bool operator==(const ReleasedName&) const = default;
};
std::string encode_released_name(const ReleasedName& released);
Result<ReleasedName> decode_released_name(const std::string& text);

/// That a claim on a quota has ended: {"user", "token"}.
struct ReleasedGrant {
  std::string user;
  std::string token;

  bool operator==(const ReleasedGrant&) const = default;
};
std::string encode_released_grant(const ReleasedGrant& released);
Result<ReleasedGrant> decode_released_grant(const std::string& text);

/// Item of a bulk -> the host that was to create it; empty when it certainly did not.
using KeyPlaces = std::map<std::uint32_t, std::string>;

/// Reads the member "given" of a KeyNews, or of the answer to a claim. Ignores items that no bulk
/// has.
KeyPlaces key_places_in(const json& body);

/// News of a create under an Idempotency-Key: {"key", "token", "given": {"1": host}, "ended"}.
struct KeyNews {
  std::string key;
  std::optional<std::string> token;  ///< Absent: another arbiter tells what it has.
  KeyPlaces given;
  bool ended = false;

  bool operator==(const KeyNews&) const = default;
};
std::string encode_key_news(const KeyNews& news);
Result<KeyNews> decode_key_news(const std::string& text);

/// A container that runs in the place of others: {"by", "ids", "name", "owner"}.
struct SupersededNotice {
  std::string by;                ///< The new one's id.
  std::vector<std::string> ids;  ///< The containers that it replaces.
  std::string name;
  std::string owner;  ///< Empty: nobody's.

  bool operator==(const SupersededNotice&) const = default;
};
std::string encode_superseded(const SupersededNotice& notice);
Result<SupersededNotice> decode_superseded(const std::string& text);

}  // namespace dockherd::agent
