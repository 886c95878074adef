#include "agent/controllers/workloads/delivery.hpp"

#include <curl/curl.h>

#include <atomic>
#include <boost/asio/post.hpp>
#include <boost/asio/thread_pool.hpp>
#include <memory>

namespace dockherd::agent {

namespace {

constexpr long delivery_timeout_seconds = 15, smtp_reply_timeout_seconds = 10;
constexpr std::chrono::milliseconds delivery_poll_interval{20};

using CurlList = std::unique_ptr<curl_slist, decltype(&curl_slist_free_all)>;

CurlList curl_list_of(const std::vector<std::string>& items) {
  curl_slist* list = nullptr;
  for (const std::string& item : items) list = curl_slist_append(list, item.c_str());
  return {list, curl_slist_free_all};
}

/// Its destructor aborts the transfer, and waits for the thread.
class Transfer {
 public:
  explicit Transfer(Delivery delivery) : delivery_(std::move(delivery)), unsent_(delivery_.body) {
    asio::post(thread_, [this] {
      outcome_ = perform();
      has_ended_ = true;
    });
  }
  ~Transfer() { is_aborted_ = true; }
  Transfer(const Transfer&) = delete;
  Transfer& operator=(const Transfer&) = delete;

  bool has_ended() const { return has_ended_; }
  const DeliveryOutcome& outcome() const { return outcome_; }

 private:
  static std::size_t discard(char*, std::size_t size, std::size_t count, void*) {
    return size * count;
  }
  static std::size_t read_mail(char* into, std::size_t size, std::size_t count, void* self) {
    std::string_view& unsent = static_cast<Transfer*>(self)->unsent_;
    const std::size_t copied = unsent.copy(into, size * count);
    unsent.remove_prefix(copied);
    return copied;
  }
  /// Unlike curl_easy_perform(), it notices an abort at once.
  CURLcode run(CURL* easy) const {
    const std::unique_ptr<CURLM, decltype(&curl_multi_cleanup)> multi(curl_multi_init(),
                                                                      curl_multi_cleanup);
    curl_multi_add_handle(multi.get(), easy);
    int count = 0;
    while (curl_multi_perform(multi.get(), &count) == CURLM_OK && count > 0 && !is_aborted_)
      curl_multi_poll(multi.get(), nullptr, 0, static_cast<int>(delivery_poll_interval.count()),
                      nullptr);
    const CURLMsg* const ended = curl_multi_info_read(multi.get(), &count);
    const CURLcode result = ended == nullptr ? CURLE_ABORTED_BY_CALLBACK : ended->data.result;
    curl_multi_remove_handle(multi.get(), easy);
    return result;
  }

  void set_up_mail(CURL* easy, curl_slist* recipients) {
    curl_easy_setopt(easy, CURLOPT_MAIL_FROM, delivery_.sender.c_str());
    curl_easy_setopt(easy, CURLOPT_MAIL_RCPT, recipients);
    curl_easy_setopt(easy, CURLOPT_UPLOAD, 1L);
    curl_easy_setopt(easy, CURLOPT_READFUNCTION, read_mail);
    curl_easy_setopt(easy, CURLOPT_READDATA, this);
    curl_easy_setopt(easy, CURLOPT_SERVER_RESPONSE_TIMEOUT, smtp_reply_timeout_seconds);
    // A password is never sent in the clear. A relay that needs none often has no valid
    // certificate.
    const bool has_password = delivery_.url.contains('@');
    curl_easy_setopt(easy, CURLOPT_USE_SSL,
                     static_cast<long>(has_password ? CURLUSESSL_ALL : CURLUSESSL_NONE));
  }

  DeliveryOutcome perform() {
    const bool is_mail = !delivery_.recipients.empty();
    const CurlList headers = curl_list_of(delivery_.headers),
                   recipients = curl_list_of(delivery_.recipients);
    const std::unique_ptr<CURL, decltype(&curl_easy_cleanup)> handle(curl_easy_init(),
                                                                     curl_easy_cleanup);
    CURL* const easy = handle.get();
    curl_easy_setopt(easy, CURLOPT_URL, delivery_.url.c_str());
    curl_easy_setopt(easy, CURLOPT_PROTOCOLS_STR, is_mail ? "smtp,smtps" : "http,https");
    curl_easy_setopt(easy, CURLOPT_USERAGENT, "dockherd");
    curl_easy_setopt(easy, CURLOPT_HTTPHEADER, headers.get());
    curl_easy_setopt(easy, CURLOPT_WRITEFUNCTION, discard);
    curl_easy_setopt(easy, CURLOPT_FORBID_REUSE, 1L);
    curl_easy_setopt(easy, CURLOPT_TIMEOUT, delivery_timeout_seconds);
    curl_easy_setopt(easy, CURLOPT_NOSIGNAL, 1L);
    // Otherwise a timeout would wait for the name lookup to finish.
    curl_easy_setopt(easy, CURLOPT_QUICK_EXIT, 1L);
    curl_easy_setopt(easy, CURLOPT_CONNECT_ONLY, static_cast<long>(delivery_.only_connects));
    if (is_mail) {
      set_up_mail(easy, recipients.get());
    } else if (!delivery_.body.empty()) {
      curl_easy_setopt(easy, CURLOPT_POSTFIELDSIZE, static_cast<long>(delivery_.body.size()));
      curl_easy_setopt(easy, CURLOPT_POSTFIELDS, delivery_.body.c_str());
    }
    const CURLcode result = run(easy);
    long status = 0;
    curl_off_t retry_after = 0;
    curl_easy_getinfo(easy, CURLINFO_RESPONSE_CODE, &status);
    curl_easy_getinfo(easy, CURLINFO_RETRY_AFTER, &retry_after);
    if (is_mail || delivery_.only_connects ? result == CURLE_OK : status / 100 == 2) return {};
    if (result == CURLE_USE_SSL_FAILED)
      return {"the server does not offer STARTTLS, which a password needs"};
    if (result == CURLE_LOGIN_DENIED)
      return {"the server denied the login: check the user name and the password"};
    return {result == CURLE_OK || status >= 400
                ? "the server answered with status " + std::to_string(status)
                : curl_easy_strerror(result),
            std::chrono::seconds(std::min<curl_off_t>(retry_after, 3'600))};
  }

  const Delivery delivery_;
  std::string_view unsent_;
  DeliveryOutcome outcome_;
  std::atomic<bool> has_ended_ = false, is_aborted_ = false;
  asio::thread_pool thread_{1};  // Last, so that it is joined first.
};

}  // namespace

asio::awaitable<DeliveryOutcome> deliver(Clock& clock, Delivery delivery) {
  std::unique_ptr<Transfer> transfer;
  DeliveryOutcome not_started;
  try {
    transfer = std::make_unique<Transfer>(std::move(delivery));
  } catch (const boost::system::system_error& error) {
    not_started.error = error.what();  // The process has reached its limit of threads.
  }
  if (!transfer) co_return not_started;
  while (!transfer->has_ended()) co_await clock.sleep_for(delivery_poll_interval);
  co_return transfer->outcome();
}

}  // namespace dockherd::agent
