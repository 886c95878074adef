// What went wrong on which hosts, in one sentence for all of them. Pure.
#pragma once

#include <span>
#include <string>
#include <string_view>

#include "engine_api/herd/host_answer.hpp"

namespace dockherd::engine_api {

struct HostFailure {
  HostFailure(std::string host, int http_status, std::string words)
      : hostname(std::move(host)), status(http_status), message(std::move(words)) {}

  std::string hostname;
  int status;  ///< The status that clients get.
  std::string message;
};

/// The failure that an answer describes. The message does not begin with the host's name.
HostFailure failure_of(const HostAnswer& answer);

/// "h1, h3: no space left; h2: in use": each message once, with all hosts that say it.
std::string failures_text(std::span<const HostFailure> failures);

/// The answer when every host failed. It is a 404 only when all failures are, because a host with
/// another failure may have the thing. A message that all hosts share is passed on unchanged, for
/// clients that look for a daemon's exact words.
Merged failed_everywhere(std::span<const HostFailure> failures);

/// {"errorDetail":{"message":…},"error":…} as the last line of progress.
std::string error_line(std::string_view message);

/// POST /images/x/tag: succeeds, with an empty answer, when every host that has the image has
/// tagged it. Otherwise the answer is the error, and also names the hosts where it is tagged.
Merged merge_image_tags(std::span<const HostAnswer> answers);

}  // namespace dockherd::engine_api
