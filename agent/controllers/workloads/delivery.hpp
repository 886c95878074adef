// Sends one message out of the herd, by HTTP or SMTP.
#pragma once

#include <string>
#include <vector>

#include "base/clock.hpp"
#include "base/error.hpp"

namespace dockherd::agent {

struct Delivery {
  std::string url;
  std::vector<std::string> headers;  ///< For HTTP: "Name: value".
  std::string body;                  ///< Empty: the request is a GET.
  std::string sender;                ///< Set for mail, like the recipients.
  std::vector<std::string> recipients;
  bool only_connects = false;  ///< To see whether the server can be reached. Nothing is sent.
};

struct DeliveryOutcome {
  std::string error;  ///< Empty if it was accepted. It never has the URL, which may be a secret.
  Duration retry_after{};  ///< What the server has asked for.
};

/// Makes one attempt. It runs on a thread of its own, because libcurl blocks while it closes an
/// SMTP session.
asio::awaitable<DeliveryOutcome> deliver(Clock& clock, Delivery delivery);

}  // namespace dockherd::agent
