#include <cstring>
#include <utility>

#include "base/fnv1a.hpp"
#include "base/hex.hpp"
#include "cli/herd/connect_errors.hpp"
#include "cli/herd/herd_client.hpp"
#include "cli/herd/last_responder.hpp"
#include "cli/output/complaint.hpp"

namespace dockherd::cli {

namespace {

constexpr long connect_limit_ms = 5'000;
/// A host that is silent for this long is given up while there are others to ask. Curl also counts
/// the bytes that it has just sent, so the speed limit is higher than a short request.
constexpr long silence_limit_seconds = 5;
constexpr long silence_bytes_per_second = 1000;
/// Ten times the size of a list of ten thousand containers.
constexpr std::size_t most_body_bytes = 256u << 20;
/// ssh has a limit of its own, and may ask for a password.
constexpr long ssh_limit_ms = 300'000;

std::chrono::steady_clock::duration& time_in_logins() {
  thread_local std::chrono::steady_clock::duration total{};
  return total;
}

curl_socket_t open_ssh(void* destination, curlsocktype /*purpose*/, curl_sockaddr* /*address*/) {
  const auto begun = std::chrono::steady_clock::now();
  auto connection = connect_by_ssh(*static_cast<const SshDestination*>(destination));
  time_in_logins() += std::chrono::steady_clock::now() - begun;
  if (connection) return connection->release();
  // Where ssh has run, it has printed the reason itself.
  if (connection.error().code != errc::not_sent) complain(connection.error());
  return CURL_SOCKET_BAD;
}

int say_connected(void* /*data*/, curl_socket_t /*socket*/, curlsocktype /*purpose*/) {
  return CURL_SOCKOPT_ALREADY_CONNECTED;
}

}  // namespace

void point_to(CURL* easy, const HerdAddress& address) {
  curl_easy_setopt(easy, CURLOPT_URL, address.base_url.c_str());
  // For ssh the path only keeps curl from looking the host up, and tells connections apart.
  const std::string path =
      address.ssh ? hex_of(fnv1a(fnv1a_start, address.text())) : address.socket_path;
  curl_easy_setopt(easy, CURLOPT_UNIX_SOCKET_PATH, path.empty() ? nullptr : path.c_str());
  curl_easy_setopt(easy, CURLOPT_OPENSOCKETFUNCTION, address.ssh ? &open_ssh : nullptr);
  curl_easy_setopt(easy, CURLOPT_OPENSOCKETDATA, address.ssh ? &*address.ssh : nullptr);
  curl_easy_setopt(easy, CURLOPT_SOCKOPTFUNCTION, address.ssh ? &say_connected : nullptr);
  curl_easy_setopt(easy, CURLOPT_CONNECTTIMEOUT_MS, address.ssh ? ssh_limit_ms : connect_limit_ms);
}

NodeProbe::Moment now_without_logins() {
  return std::chrono::steady_clock::now() - time_in_logins();
}

curl_slist* introduce(CURL* easy, const HerdTarget& target, curl_slist* headers) {
  const auto set_file = [easy](CURLoption option, const std::string& path) {
    if (!path.empty()) curl_easy_setopt(easy, option, path.c_str());
  };
  set_file(CURLOPT_CAINFO, target.tls.authority);
  set_file(CURLOPT_SSLCERT, target.tls.certificate);
  set_file(CURLOPT_SSLKEY, target.tls.key);
  // No proxy: the hosts of a herd are reached directly, as the agents reach each other.
  curl_easy_setopt(easy, CURLOPT_NOPROXY, "*");

  curl_easy_setopt(easy, CURLOPT_TCP_KEEPALIVE, 1L);
  curl_easy_setopt(easy, CURLOPT_TCP_KEEPIDLE, 10L);
  curl_easy_setopt(easy, CURLOPT_TCP_KEEPINTVL, 5L);
  if (target.token.empty()) return headers;
  return curl_slist_append(headers, ("Authorization: Bearer " + target.token).c_str());
}

HerdTransfer::HerdTransfer(HerdClient& client, HerdRequest request, OnData on_data)
    : client_(client),
      request_(std::move(request)),
      on_data_(std::move(on_data)),
      easy_(curl_easy_init()) {
  if (easy_ == nullptr) throw std::runtime_error("curl_easy_init failed");
  set_up();
  begin_at(client_.current_);
}

HerdTransfer::~HerdTransfer() {
  curl_easy_setopt(easy_, CURLOPT_NOPROGRESS, 1L);  // Else curl calls on_progress() once more.
  if (!ended_) curl_multi_remove_handle(client_.multi_, easy_);
  curl_easy_cleanup(easy_);
  curl_slist_free_all(headers_);
}

void HerdTransfer::set_up() {
  const auto set = [this](CURLoption option, long value) {
    curl_easy_setopt(easy_, option, value);
  };
  curl_easy_setopt(easy_, CURLOPT_PRIVATE, this);
  curl_easy_setopt(easy_, CURLOPT_ERRORBUFFER, complaint_);
  curl_easy_setopt(easy_, CURLOPT_WRITEFUNCTION, &HerdTransfer::on_body);
  curl_easy_setopt(easy_, CURLOPT_WRITEDATA, this);
  curl_easy_setopt(easy_, CURLOPT_REQUEST_TARGET, request_.target.c_str());
  set(CURLOPT_HTTP_VERSION, CURL_HTTP_VERSION_1_1);
  curl_easy_setopt(easy_, CURLOPT_XFERINFODATA, this);
  curl_easy_setopt(easy_, CURLOPT_XFERINFOFUNCTION, &HerdTransfer::on_progress);
  set(CURLOPT_NOPROGRESS, 0L);
  if (request_.method != "GET") {
    curl_easy_setopt(easy_, CURLOPT_CUSTOMREQUEST, request_.method.c_str());
  }
  if (request_.method == "POST" || !request_.body.empty()) {
    curl_easy_setopt(easy_, CURLOPT_POSTFIELDS, request_.body.c_str());
    curl_easy_setopt(easy_, CURLOPT_POSTFIELDSIZE_LARGE,
                     static_cast<curl_off_t>(request_.body.size()));
    headers_ = curl_slist_append(headers_, "Content-Type: application/json");
    headers_ = curl_slist_append(headers_, "Expect:");
  }
  for (const std::string& line : request_.headers) {
    headers_ = curl_slist_append(headers_, line.c_str());
  }
  // Curl itself repeats a request when a kept connection breaks, so a request that must not be
  // repeated gets a new one.
  if (!may_be_repeated()) set(CURLOPT_FRESH_CONNECT, 1);
  headers_ = introduce(easy_, client_.target_, headers_);
  curl_easy_setopt(easy_, CURLOPT_HTTPHEADER, headers_);
}

void HerdTransfer::begin_at(std::size_t address) {
  address_ = address;
  ++tried_;
  reply_ = HerdReply();
  begun_ = now_without_logins();
  const bool asks = request_.time_limit.count() > 0 && may_be_repeated();
  const bool last = tried_ >= client_.target_.addresses.size();
  waits_long_ = last || !asks;
  // Curl's own limits would count the time of a login.
  const bool by_ssh = client_.target_.addresses[address].ssh.has_value();
  curl_easy_setopt(easy_, CURLOPT_TIMEOUT,
                   by_ssh ? 0L : static_cast<long>(request_.time_limit.count()));
  curl_easy_setopt(easy_, CURLOPT_LOW_SPEED_LIMIT, silence_bytes_per_second);
  curl_easy_setopt(easy_, CURLOPT_LOW_SPEED_TIME,
                   by_ssh || waits_long_ ? 0L : silence_limit_seconds);
  point_to(easy_, client_.target_.addresses[address]);
  curl_multi_add_handle(client_.multi_, easy_);
}

std::size_t HerdTransfer::on_body(char* data, std::size_t size, std::size_t count, void* self) {
  auto& transfer = *static_cast<HerdTransfer*>(self);
  transfer.client_.signs_.heard(transfer.address_);
  const std::string_view piece(data, size * count);
  if (transfer.on_data_ && transfer.status() < 400) {
    transfer.has_data_ = true;
    transfer.on_data_(piece);
    return piece.size();
  }
  if (transfer.reply_.body.size() + piece.size() > most_body_bytes) return 0;
  transfer.reply_.body.append(piece);
  return piece.size();
}

int HerdTransfer::on_progress(void* self, curl_off_t, curl_off_t, curl_off_t, curl_off_t) {
  const auto& transfer = *static_cast<HerdTransfer*>(self);
  if (transfer.is_overdue_by_ssh()) return 1;
  if (!transfer.waits_long_) return 0;
  return transfer.client_.signs_.seems_dead(transfer.address_, transfer.begun_) ? 1 : 0;
}

bool HerdTransfer::is_overdue_by_ssh() const {
  const std::chrono::seconds limit =
      waits_long_ || answered() ? request_.time_limit : std::chrono::seconds(silence_limit_seconds);
  return client_.target_.addresses[address_].ssh && limit.count() > 0 &&
         now_without_logins() - begun_ > limit;
}

bool HerdTransfer::may_be_repeated() const {
  return request_.repeatable || request_.method == "GET";
}

bool HerdTransfer::may_go_on_elsewhere(CURLcode result) const {
  if (has_data_ || tried_ >= client_.target_.addresses.size()) return false;
  long sent_bytes = 0;
  curl_easy_getinfo(easy_, CURLINFO_REQUEST_SIZE, &sent_bytes);
  return is_unreached(result) || sent_bytes == 0 || may_be_repeated();
}

std::string HerdTransfer::reason(CURLcode result) const {
  if (result == CURLE_ABORTED_BY_CALLBACK) return "it accepts connections, but does not answer";
  if (result == CURLE_COULDNT_CONNECT && client_.target_.addresses[address_].ssh)
    return "ssh has not reached the agent";
  long system_error = 0;
  curl_easy_getinfo(easy_, CURLINFO_OS_ERRNO, &system_error);
  if (result == CURLE_COULDNT_CONNECT && system_error != 0) {
    return std::strerror(static_cast<int>(system_error));
  }
  return complaint_[0] != '\0' ? complaint_ : curl_easy_strerror(result);
}

bool HerdTransfer::answered() const {
  return answered_ || status() > 0;
}

int HerdTransfer::status() const {
  long status = 0;
  curl_easy_getinfo(easy_, CURLINFO_RESPONSE_CODE, &status);
  return static_cast<int>(status);
}

void HerdTransfer::finish(CURLcode result) {
  curl_multi_remove_handle(client_.multi_, easy_);
  answered_ = answered();
  if (result == CURLE_OK) {
    reply_.status = status();
    if (std::exchange(client_.current_, address_) != address_)
      remember_responder(client_.target_, address_);
    ended_ = true;
    return;
  }
  may_be_done_ = may_be_done_ || (!is_unreached(result) && was_sent());
  if (!failures_.empty()) failures_ += "; ";
  const std::string why = reason(result);
  failures_ += client_.target_.addresses[address_].text() + ": " + why;
  advice_ = tls_advice(result, why);
  if (may_go_on_elsewhere(result)) {
    begin_at((address_ + 1) % client_.target_.addresses.size());
    return;
  }
  ended_ = true;
  if (result == CURLE_OPERATION_TIMEDOUT || result == CURLE_ABORTED_BY_CALLBACK) {
    error_.emplace(may_be_done_ ? errc::peer_lost : errc::not_sent,
                   "no answer in time (" + failures_ + ")");
  } else if (is_unreached(result) && !may_be_done_) {
    error_.emplace(errc::not_sent,
                   "no host of the herd answers (" + failures_ + "); " +
                       advice_.value_or("specify a host with --herd, $DOCKHERD_HOST or a context"));
  } else {
    error_.emplace(errc::peer_lost, "the connection to the herd broke (" + failures_ + ")" +
                                        (advice_ ? "; " + *advice_ : ""));
  }
}

bool HerdTransfer::was_sent() const {
  long request_bytes = 0;
  curl_off_t body_bytes = 0;
  curl_easy_getinfo(easy_, CURLINFO_REQUEST_SIZE, &request_bytes);
  curl_easy_getinfo(easy_, CURLINFO_SIZE_UPLOAD_T, &body_bytes);
  return request_bytes > 0 && static_cast<std::size_t>(body_bytes) >= request_.body.size();
}

Result<HerdReply> HerdTransfer::take() {
  if (error_) return *error_;
  return std::move(reply_);
}

}  // namespace dockherd::cli
