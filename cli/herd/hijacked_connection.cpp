#include "cli/herd/hijacked_connection.hpp"

#include <openssl/ssl.h>
#include <poll.h>
#include <sys/socket.h>

#include <charconv>
#include <chrono>
#include <stdexcept>
#include <utility>

namespace dockherd::cli {

namespace {

constexpr std::size_t read_bytes = 64u << 10;
constexpr std::size_t longest_head = 64u << 10;
/// How long a host may take to answer, or to accept the request.
constexpr std::chrono::milliseconds answer_limit{60'000};

bool wait_for(int descriptor, short events) {
  pollfd waited{descriptor, events, 0};
  return ::poll(&waited, 1, static_cast<int>(answer_limit.count())) > 0;
}

std::string head_of(const HerdRequest& request, const HerdAddress& node, const std::string& token) {
  const std::string host = node.base_url.substr(node.base_url.find("://") + 3);
  std::string head = request.method + " " + request.target + " HTTP/1.1\r\nHost: " + host + "\r\n";
  if (!token.empty()) head += "Authorization: Bearer " + token + "\r\n";
  for (const std::string& header : request.headers) head += header + "\r\n";
  return head + "Content-Type: application/json\r\nContent-Length: " +
         std::to_string(request.body.size()) + "\r\nConnection: Upgrade\r\nUpgrade: tcp\r\n\r\n";
}

Error broken(std::string_view what) {
  return {errc::peer_lost, "the connection to the herd broke: " + std::string(what)};
}

}  // namespace

std::optional<HerdReply> read_answer_head(std::string_view text) {
  const auto end = text.find("\r\n\r\n");
  if (end == std::string_view::npos) return std::nullopt;
  HerdReply reply;
  const auto space = text.find(' ');
  if (text.starts_with("HTTP/1.") && space < end) {
    std::from_chars(text.data() + space + 1, text.data() + end, reply.status);
  }
  reply.body = text.substr(end + 4);
  return reply;
}

HijackedConnection::HijackedConnection() : easy_(curl_easy_init()), buffer_(read_bytes, '\0') {
  if (easy_ == nullptr) throw std::runtime_error("curl_easy_init failed");
}

HijackedConnection::~HijackedConnection() {
  curl_easy_cleanup(easy_);
}

Result<void> HijackedConnection::connect(const HerdTarget& target, const HerdAddress& node) {
  point_to(easy_, node);
  curl_slist_free_all(introduce(easy_, target, nullptr));
  curl_easy_setopt(easy_, CURLOPT_ERRORBUFFER, complaint_);
  curl_easy_setopt(easy_, CURLOPT_HTTP_VERSION, CURL_HTTP_VERSION_1_1);
  curl_easy_setopt(easy_, CURLOPT_CONNECT_ONLY, 1L);
  if (const CURLcode connected = curl_easy_perform(easy_); connected != CURLE_OK) {
    return broken(complaint_[0] != '\0' ? complaint_ : curl_easy_strerror(connected));
  }
  curl_socket_t socket = CURL_SOCKET_BAD;
  curl_easy_getinfo(easy_, CURLINFO_ACTIVESOCKET, &socket);
  descriptor_ = socket;
  return {};
}

Result<void> HijackedConnection::open(const HerdTarget& target, const HerdAddress& node,
                                      const HerdRequest& request) {
  if (auto connected = connect(target, node); !connected) return connected;
  const std::string head = head_of(request, node, target.token);
  if (const auto sent = send_all(head + request.body); !sent) return sent.error();
  auto answer = read_head();
  if (!answer) return answer.error();
  if (answer->status == 0) return broken("its answer is not HTTP");
  if (answer->status >= 400) return refusal_of(*answer);
  left_ = std::move(answer->body);
  return {};
}

Result<void> HijackedConnection::send_all(std::string_view bytes) {
  while (!bytes.empty()) {
    bytes.remove_prefix(send(bytes));
    if (!takes_input_) return broken("it was closed");
    if (!bytes.empty() && !wait_for(descriptor_, POLLOUT)) return broken("it takes nothing");
  }
  return {};
}

/// Also reads the body of a refusal, which is JSON, until that is complete.
Result<HerdReply> HijackedConnection::read_head() {
  std::string text;
  while (text.size() < longest_head) {
    const std::string_view piece = receive();
    text += piece;
    const auto reply = read_answer_head(text);
    if (reply && (reply->status < 400 || ended_ || parse_json(reply->body))) return *reply;
    if (ended_) return broken("it was closed without an answer");
    if (piece.empty() && !wait_for(descriptor_, POLLIN)) return broken("no answer in time");
  }
  return broken("the server is not a dockherd agent");
}

std::string_view HijackedConnection::receive() {
  if (!left_.empty()) {
    buffer_.replace(0, left_.size(), left_);
    return std::string_view(buffer_).substr(0, std::exchange(left_, "").size());
  }
  std::size_t received = 0;
  const CURLcode result = curl_easy_recv(easy_, buffer_.data(), buffer_.size(), &received);
  if (result == CURLE_AGAIN) return {};
  if (result != CURLE_OK || received == 0) ended_ = true;
  return std::string_view(buffer_).substr(0, received);
}

std::size_t HijackedConnection::send(std::string_view bytes) {
  std::size_t sent = 0;
  const CURLcode result = curl_easy_send(easy_, bytes.data(), bytes.size(), &sent);
  if (result == CURLE_OK) return sent;
  if (result != CURLE_AGAIN) takes_input_ = false;
  return 0;
}

void HijackedConnection::end_sending() {
  curl_tlssessioninfo* session = nullptr;
  curl_easy_getinfo(easy_, CURLINFO_TLS_SSL_PTR, &session);
  const bool by_tls = session != nullptr && session->internals != nullptr &&
                      session->backend == CURLSSLBACKEND_OPENSSL;
  if (by_tls) {
    SSL_shutdown(static_cast<SSL*>(session->internals));
  } else {
    ::shutdown(descriptor_, SHUT_WR);
  }
}

}  // namespace dockherd::cli
