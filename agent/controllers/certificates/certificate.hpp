// The records of the herd's certificates, and of its ACME account. Pure.
#pragma once

#include <algorithm>
#include <cstdint>
#include <string>

#include "agent/controllers/services/secret.hpp"
#include "model/record_keys.hpp"

namespace dockherd::agent {

/// No certificate has this key, as each name has a dot.
inline const std::string account_key = model::acme_account_key;

/// A key is part of a volume's name, which cannot have a "*".
inline std::string certificate_key(std::string name) {
  std::ranges::replace(name, '*', '_');
  return certificates_prefix + name;
}

/// Times are seconds since 1970.
struct Certificate {
  std::string name;
  json sealed;            ///< The chain and the key; null before the first order has succeeded.
  std::string directory;  ///< Of the authority that has issued it.
  std::int64_t not_before = 0, not_after = 0;

  std::int64_t attempts = 0;  ///< Since the last success, the one under way included.
  std::int64_t next_attempt = 0;
  std::string method;  ///< The settings of the last attempt. Other ones are tried sooner.
  std::string error;
  bool is_asked_for = false;  ///< An admin wants a new one now.

  std::string order;  ///< The id of the attempt that is under way; empty: none.
  std::string agent;  ///< The id of the agent that makes it.
  std::int64_t began = 0;
};
DOCKHERD_JSON_STRUCT(Certificate, name, sealed, directory, not_before, not_after, attempts,
                     next_attempt, method, error, is_asked_for, order, agent, began)

struct AcmeAccount {
  json sealed;  ///< {"key": PEM, "variables": {NAME: VALUE}}; the variables are for lego.
  std::string thumbprint;
  std::int64_t version = 0;     ///< Grows when the variables change.
  std::int64_t paid_until = 0;  ///< See take_order().
};
DOCKHERD_JSON_STRUCT(AcmeAccount, sealed, thumbprint, version, paid_until)

}  // namespace dockherd::agent
