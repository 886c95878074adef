// A command that runs once with the image, variables, secrets, volumes and networks of a service.
// Pure.
#pragma once

#include "base/json_structs.hpp"
#include "model/service_spec.hpp"

namespace dockherd::model {

struct OneOffRequest {
  std::string service;               ///< Its name in the Compose file.
  std::vector<std::string> command;  ///< Empty: the service's.
  std::vector<std::string> entrypoint, environment;
  std::string user, directory;
  bool terminal = false;
};
DOCKHERD_JSON_STRUCT(OneOffRequest, service, command, entrypoint, environment, user, directory,
                     terminal)

Result<OneOffRequest> read_one_off_request(const json& body);

/// The service that runs the command. It gets no clients, is not restarted, and has no health
/// check. `suffix` makes its name unique.
json one_off_spec(const ServiceSpec& source, const OneOffRequest& request,
                  const std::string& suffix);

/// Refuses to start the service's own program a second time on a volume that it writes to.
/// `image_command` is the CMD of its image.
Result<void> check_no_second_copy(const ServiceSpec& source, const OneOffRequest& request,
                                  const std::vector<std::string>& image_command);

}  // namespace dockherd::model
