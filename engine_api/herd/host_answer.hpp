// What the hosts answered to one call, and the one answer made of it. Pure.
#pragma once

#include <functional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace dockherd::engine_api {

/// One host's HTTP answer. Lists of answers are sorted by hostname.
struct HostAnswer {
  std::string hostname;
  int status = 0;
  std::string body;
};

/// The herd's answer. Hosts that failed, or whose answer was not understood, are in `left_out`: the
/// caller names them in a Warning header.
struct Merged {
  int status = 200;
  std::string body;
  std::vector<std::string> left_out;
};

/// Gives each answer of 2xx to `take`, which says whether it understood it. Returns the names of
/// the hosts that failed or were not understood. With `may_lack_it` a 404 is no failure: the host
/// just does not have the thing.
enum class NotFound { is_a_failure, may_lack_it };
std::vector<std::string> take_good_answers(std::span<const HostAnswer> answers, NotFound not_found,
                                           const std::function<bool(const HostAnswer&)>& take);

/// The answer when no host's answer could be used: the first failure as its host worded it, a 502
/// when the answers are not understood, a 503 when there are none. Other failures come before a
/// 404, because a host that failed may have the thing.
Merged nothing_merged(std::span<const HostAnswer> answers);

/// The same for a thing that each host may have or lack: a 404 as soon as one host lacks it, even
/// if others failed and may have it. These are in `left_out`. Otherwise one daemon that is down
/// would stop clients that look for a thing before they create it.
Merged nothing_found(std::span<const HostAnswer> answers);

/// A daemon's "Warnings" as JSON strings, each with its host's name before it: "h1: …".
std::vector<std::string> named_warnings(const std::string& hostname, std::string_view warnings);

/// An answer of 200 with this body and a line end, as dockerd writes it.
Merged merged_into(std::string body, std::vector<std::string> left_out);

}  // namespace dockherd::engine_api
