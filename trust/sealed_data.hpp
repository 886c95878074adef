// Encrypts what the herd stores: secrets, configs and registry credentials.
//
// The data is encrypted with a random key of its own, and that key with each of the herd's keys,
// both by AES-256-GCM. So a change of the herd's key rewrites only a few bytes. The stored form is
// {"data": BASE64, "keys": {KEY_ID: BASE64}}, each value being nonce, ciphertext and tag. Without a
// herd key it is {"plain": BASE64}.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "base/json_reader.hpp"
#include "trust/herd_key.hpp"

namespace dockherd::trust {

json seal(std::string_view data, const HerdKeys& keys);

/// Fails when none of the keys opens it, or it has been changed.
Result<std::string> unseal(const json& sealed, const HerdKeys& keys);

enum class OtherKeys { kept, dropped };

/// The same data, sealed for each of these keys. Nothing when it is so already, or none of them
/// opens it.
std::optional<json> resealed(const json& sealed, const HerdKeys& keys, OtherKeys others);

}  // namespace dockherd::trust
