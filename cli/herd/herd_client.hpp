// Sends requests to the hosts of a herd, over libcurl. Calls block: a command line has nothing else
// to do.
#pragma once

#include <curl/curl.h>

#include <chrono>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/error.hpp"
#include "base/json_reader.hpp"
#include "cli/herd/herd_target.hpp"
#include "cli/herd/node_probe.hpp"

namespace dockherd::cli {

/// How long a host may take to answer a request that changes nothing, its own timeouts included. A
/// host that takes longer is treated as dead.
inline constexpr std::chrono::seconds question_limit{60};

struct HerdRequest {
  std::string method = "GET";
  std::string target = "/";  ///< Path and query.
  std::string body;
  std::vector<std::string> headers;  ///< "Name: value".
  /// The request may be sent again to another host when a connection breaks, because it changes
  /// nothing, or has a key by which the herd recognizes it. Other requests are sent again only when
  /// no host has received them.
  bool repeatable = false;
  std::chrono::seconds time_limit{0};  ///< For the whole exchange with one host; 0: none.
};

struct HerdReply {
  int status = 0;
  std::string body;  ///< Empty when an OnData has taken it in pieces.
};

class HerdClient;

/// One request under way.
/// Lifecycle: begun by HerdClient::begin(), goes on in HerdClient::turn(). Destroying an unfinished
/// one breaks its connection.
class HerdTransfer {
 public:
  using OnData = std::function<void(std::string_view)>;

  ~HerdTransfer();
  HerdTransfer(const HerdTransfer&) = delete;
  HerdTransfer& operator=(const HerdTransfer&) = delete;

  bool ended() const { return ended_; }
  /// Once ended(): the reply, whatever its status, or why there is none: not_sent (no host answers)
  /// or peer_lost (the request may have been carried out).
  Result<HerdReply> take();
  /// Each host that could not answer, and why: "http://a:8080: Connection refused; …".
  const std::string& failures() const { return failures_; }
  /// What to do about the last failure when TLS is the cause: see tls_advice().
  const std::optional<std::string>& advice() const { return advice_; }
  /// Whether the whole request was sent. The herd may then carry it out, even if nobody waits for
  /// the reply.
  bool was_sent() const;
  /// Whether another host was asked before the one that answered.
  bool went_elsewhere() const { return tried_ > 1; }
  /// Whether a host has begun to answer, even if the answer breaks off later.
  bool answered() const;

 private:
  friend class HerdClient;
  HerdTransfer(HerdClient& client, HerdRequest request, OnData on_data);

  static std::size_t on_body(char* data, std::size_t size, std::size_t count, void* self);
  static int on_progress(void* self, curl_off_t, curl_off_t, curl_off_t, curl_off_t);
  void set_up();
  bool is_overdue_by_ssh() const;
  void begin_at(std::size_t address);
  void finish(CURLcode result);
  int status() const;
  bool may_be_repeated() const;
  bool may_go_on_elsewhere(CURLcode result) const;
  std::string reason(CURLcode result) const;

  HerdClient& client_;
  HerdRequest request_;
  OnData on_data_;
  CURL* easy_;
  curl_slist* headers_ = nullptr;
  char complaint_[CURL_ERROR_SIZE] = "";
  std::size_t address_ = 0;  ///< Index in the target's addresses.
  std::size_t tried_ = 0;
  NodeProbe::Moment begun_;  ///< When this host was asked.
  bool waits_long_ = false;  ///< No limit for silence: NodeProbe checks whether the host is alive.
  std::string failures_;
  std::optional<std::string> advice_;
  bool may_be_done_ = false;  ///< A host has received the request and did not answer.
  HerdReply reply_;
  bool has_data_ = false;  ///< Some has been given to on_data_.
  bool answered_ = false;
  bool ended_ = false;
  std::optional<Error> error_;
};

/// Sends a command's requests to whichever host of the herd answers.
/// Lifecycle: outlives its transfers.
class HerdClient {
 public:
  explicit HerdClient(HerdTarget target);
  ~HerdClient();
  HerdClient(const HerdClient&) = delete;
  HerdClient& operator=(const HerdClient&) = delete;

  /// POST / with {"action": …}. A refusal is an error with the message, code, field and status of
  /// the response. The response to a bulk request is returned whatever its status, because it has a
  /// result for each item (docs/reference/rest.md).
  Result<json> action(const json& request);
  /// GET of Docker's API or the herd's own, as JSON.
  Result<json> get(const std::string& target, std::chrono::seconds limit = question_limit);

  /// Waits for the reply. Fails with errc::canceled when an InterruptWatch has seen Ctrl-C.
  Result<HerdReply> call(HerdRequest request);
  /// The same, but `on_data` gets the response's body in pieces as they arrive. The body of a
  /// refusal is returned as a whole.
  Result<HerdReply> stream(HerdRequest request, HerdTransfer::OnData on_data);

  /// For several requests at the same time. They make progress in turn(), which returns when
  /// something has arrived or the time is over.
  std::unique_ptr<HerdTransfer> begin(HerdRequest request, HerdTransfer::OnData on_data = nullptr);
  void turn(std::chrono::milliseconds at_most);
  /// Waits for this long, or until Ctrl-C. Transfers that have begun make progress meanwhile.
  void pause(std::chrono::milliseconds duration);

  const HerdTarget& target() const { return target_; }
  /// The host that answered last, or the one that will be asked first.
  const HerdAddress& address() const { return target_.addresses[current_]; }

 private:
  friend class HerdTransfer;

  Result<HerdReply> wait(HerdTransfer& transfer);

  HerdTarget target_;
  NodeProbe signs_;
  CURLM* multi_;
  std::size_t current_;
};

/// Makes `easy` connect to that host; both outlive the transfer.
void point_to(CURL* easy, const HerdAddress& address);
/// A clock that stands still during logins by ssh, which may take long or ask for a password. No
/// transfer makes progress meanwhile, so limits for hosts that are reached by ssh use this clock.
NodeProbe::Moment now_without_logins();
/// Sets what is the same for every host of the target: TLS, timeouts, and the token, which is added
/// to `headers`.
curl_slist* introduce(CURL* easy, const HerdTarget& target, curl_slist* headers);

/// The error in a reply of status 400 and above, in the format of the actions or of Docker.
Error refusal_of(const HerdReply& reply);

/// Whether the request may have been carried out in spite of this error.
bool may_be_done(const Error& error);

/// The JSON of a reply to an action: see HerdClient::action().
Result<json> answer_of(const HerdReply& reply);

/// The HTTP request for an action. It is repeatable when it changes nothing or has a key.
HerdRequest request_of(const json& action);

}  // namespace dockherd::cli
