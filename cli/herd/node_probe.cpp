#include "cli/herd/node_probe.hpp"

#include <algorithm>
#include <cerrno>
#include <memory>
#include <stdexcept>

#include "cli/herd/herd_client.hpp"
#include "cli/herd/interrupt.hpp"

namespace dockherd::cli {

namespace {

constexpr std::chrono::seconds silence_limit{5};
constexpr unsigned most_unanswered = 3;

int on_progress(void* deadline, curl_off_t, curl_off_t, curl_off_t, curl_off_t) {
  return interrupted() || now_without_logins() > *static_cast<NodeProbe::Moment*>(deadline) ? 1 : 0;
}

/// Whether no machine answers at that address, not even by refusing the connection.
bool is_unreachable(CURL* easy) {
  long system_error = 0;
  curl_easy_getinfo(easy, CURLINFO_OS_ERRNO, &system_error);
  return system_error == EHOSTUNREACH || system_error == ENETUNREACH || system_error == ETIMEDOUT;
}

/// A refused connection also counts as an answer: when only the agent's process has ended, the
/// connection that waits breaks by itself.
bool answers(const HerdTarget& target, const HerdAddress& address) {
  const std::unique_ptr<CURL, void (*)(CURL*)> easy(curl_easy_init(), curl_easy_cleanup);
  if (!easy) throw std::runtime_error("curl_easy_init failed");
  const std::unique_ptr<curl_slist, void (*)(curl_slist*)> headers(
      introduce(easy.get(), target, nullptr), curl_slist_free_all);
  curl_easy_setopt(easy.get(), CURLOPT_HTTPHEADER, headers.get());
  curl_easy_setopt(easy.get(), CURLOPT_REQUEST_TARGET, "/livez");
  curl_easy_setopt(easy.get(), CURLOPT_NOBODY, 1L);
  NodeProbe::Moment deadline = now_without_logins() + silence_limit;
  curl_easy_setopt(easy.get(), CURLOPT_XFERINFODATA, &deadline);
  curl_easy_setopt(easy.get(), CURLOPT_XFERINFOFUNCTION, &on_progress);
  curl_easy_setopt(easy.get(), CURLOPT_NOPROGRESS, 0L);
  point_to(easy.get(), address);
  const CURLcode result = curl_easy_perform(easy.get());
  if (result == CURLE_COULDNT_CONNECT) return !address.ssh && !is_unreachable(easy.get());
  return interrupted() ||
         (result != CURLE_OPERATION_TIMEDOUT && result != CURLE_ABORTED_BY_CALLBACK);
}

}  // namespace

void NodeProbe::heard(std::size_t address) {
  nodes_[address].heard = now_without_logins();
  nodes_[address].unanswered = 0;
}

bool NodeProbe::seems_dead(std::size_t address, Moment waiting_since) {
  Node& node = nodes_[address];
  const Moment now = now_without_logins();
  if (now - std::max(node.heard, waiting_since) < silence_limit) return false;
  // For a request that began after the last probe, the host is probed again.
  if (node.unanswered >= most_unanswered && waiting_since <= node.asked) return true;
  if (answers(target_, target_.addresses[address])) {
    heard(address);
    return false;
  }
  node.asked = now_without_logins();
  return ++node.unanswered >= most_unanswered;
}

}  // namespace dockherd::cli
