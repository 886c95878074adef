#include "agent/api/gatekeeper.hpp"

#include "trust/token.hpp"

namespace dockherd::agent {

using http_api::Caller;
using http_api::Credentials;
using trust::Principal;

namespace {

Error unknown_caller(std::string why) {
  return {errc::bad_request, std::move(why)};
}

}  // namespace

Result<Caller> Gatekeeper::authenticate(const Credentials& credentials) {
  const std::string address(credentials.address);
  if (credentials.to_agents_port) {
    const auto principal = agents_word(credentials);
    if (!principal) return principal.error();
    return Caller(*principal, address, true);
  }
  if (!users_.in_use() && !asks_certificates_) return Caller({}, address, true);
  // Who may open the socket may use Docker's own, and is root. A token makes them its user.
  if (credentials.to_unix_socket && credentials.authorization.empty())
    return Caller({}, address, false);
  const auto principal = user(credentials);
  if (!principal) return principal.error();
  return Caller(*principal, address, false);
}

/// Another agent calls for itself, or for a user whom it has authenticated. The user's rights are
/// those in this host's own users file.
Result<Principal> Gatekeeper::agents_word(const Credentials& credentials) const {
  if (credentials.user.empty() && credentials.role.empty()) return Principal();
  const auto role = trust::role_from_string(credentials.role);
  if (!role || !trust::is_user_name(credentials.user))
    return unknown_caller("no user of that name");
  return users_.vouched_for(Principal{std::string(credentials.user), *role});
}

/// A wrong token is refused even if the client also has a valid certificate.
Result<Principal> Gatekeeper::user(const Credentials& credentials) const {
  if (!credentials.authorization.empty()) {
    const auto token = trust::bearer_token(credentials.authorization);
    const auto found = trust::user_of_token(users_.users(), token.value_or(""), credentials.now);
    if (!found) return unknown_caller("the token is unknown or has expired");
    return *found;
  }
  if (!asks_certificates_) return unknown_caller("no token");
  const std::string name(credentials.certificate_name);
  // TLS has already refused clients without a certificate. A certificate whose name cannot be a
  // user's gives an admin without a name.
  if (!users_.in_use()) {
    return Principal{trust::is_user_name(name) ? name : std::string(), trust::Role::admin};
  }
  const trust::User* known = users_.find(name);
  if (known == nullptr) return unknown_caller("the certificate's name is not a known user");
  return Principal{name, known->role};
}

}  // namespace dockherd::agent
