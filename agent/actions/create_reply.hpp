// An agent's answer to create-one, decoded. Pure.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <vector>

#include "base/error.hpp"

namespace dockherd::agent {

struct CreateReply {
  int status = 0;             ///< HTTP's for clients; 200 when it was created.
  std::string envelope;       ///< What clients of the actions get.
  std::string host;           ///< Who answered.
  std::string id;             ///< The new container's.
  std::string docker_body;    ///< Docker's answer to the create, JSON text.
  std::string error;          ///< Why nothing was created: a sentence.
  std::optional<errc> code;   ///< The same for programs.
  std::string missing_image;  ///< Set when a missing image is the reason.

  /// Set when the host declined because it has this many containers.
  std::optional<std::size_t> load;
};

/// `body`: an envelope, or an error as an agent writes it.
CreateReply read_create_reply(int status, const std::string& body, const std::string& hostname);

/// For a create that no host has answered.
CreateReply failed_create(const Error& error);

/// Adds to the "Warnings" of Docker's answer, also in the envelope.
void add_warnings(CreateReply& reply, const std::vector<std::string>& warnings);

}  // namespace dockherd::agent
