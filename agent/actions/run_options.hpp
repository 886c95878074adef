// The options of `docker run` as fields of a create request, and how they are put into Docker's
// create body. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "base/error.hpp"
#include "base/json_fields.hpp"

namespace dockherd::agent {

struct RunOptions {
  std::vector<std::string> ports;    ///< As -p: "8080:80", "127.0.0.1:53:53/udp", "80".
  std::vector<std::string> volumes;  ///< As -v: "data:/var/lib", "/srv:/srv:ro", "/cache".
  std::optional<std::int64_t> memory_bytes;
  std::optional<std::int64_t> nano_cpus;
  std::string restart;  ///< "no", "always", "unless-stopped", "on-failure:3"; empty: not given.
  std::string network;
  std::string host;  ///< A hostname of the herd, perhaps with *: where it is to run.
};

/// The fields `ports`, `volumes`, `memory`, `cpus`, `restart`, `network` and `host`. Other
/// fields are not looked at.
RunOptions read_run_options(const JsonReader& request);

/// Puts them into `body`. A port or a volume takes the place of the body's own for the same port or
/// path of the container, the others stay. Fails with bad_request when an option is not understood,
/// or when the part of the body that it goes into has the wrong type.
Result<void> apply_run_options(const RunOptions& options, json& body);

}  // namespace dockherd::agent
