// What lego is told, and what its output means, for its major versions 4 and 5. Pure.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "agent/controllers/certificates/certificate_rules.hpp"

namespace dockherd::agent {

struct LegoOrder {
  std::string name;
  Challenge challenge = Challenge::http;
  config::AcmeOptions settings;
  std::string account_key;
  std::map<std::string, std::string> variables;
};

enum class LegoVersion { v4, v5 };

/// From the output of `lego --help`, because Debian's builds call their version "dev".
LegoVersion lego_version_in(std::string_view help);

/// The files that make lego use the herd's account, by their paths below its folder.
std::map<std::string, std::string> lego_account_files(const LegoOrder& order, LegoVersion version);

using LegoArguments = std::vector<std::string>;

LegoArguments lego_order_arguments(const LegoOrder& order, LegoVersion version,
                                   const std::string& folder);

/// lego 5 registers only keys that it has generated. So these two commands register an account,
/// and then replace its key with the herd's, which is in `folder`.
std::vector<LegoArguments> lego_registration(const LegoOrder& order, const std::string& folder);

/// Since 4.28, lego logs a rate limit and then waits for it to end, which can take days.
inline constexpr const char* acme_rate_limit = "acme:error:rateLimited";
inline constexpr const char* acme_unknown_account = "acme:error:accountDoesNotExist";

/// The error in what lego has written before it failed.
Error lego_error(std::string_view output);

}  // namespace dockherd::agent
