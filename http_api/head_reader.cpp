#include "http_api/head_reader.hpp"

#include <boost/asio/buffer.hpp>
#include <boost/beast/core/string.hpp>
#include <boost/beast/http/error.hpp>
#include <boost/none.hpp>
#include <string_view>

#include "http/message_head.hpp"
#include "http_api/responses.hpp"
#include "http_api/routes.hpp"

namespace dockherd::http_api {

namespace {

/// RFC 9112, 6.1 and 6.3: only with "chunked" or without any coding is it known where the body ends
/// and the next request begins. The parser takes a body of another coding for an empty one.
bool framing_is_known(const beast_http::request<beast_http::empty_body>& request) {
  const auto codings = request.count(beast_http::field::transfer_encoding);
  if (codings == 0) return true;
  return codings == 1 && request.version() >= 11 &&
         boost::beast::iequals(request[beast_http::field::transfer_encoding], "chunked");
}

}  // namespace

HeadReader::HeadReader(std::size_t limit) : limit_(limit) {
  parser_.header_limit(static_cast<std::uint32_t>(limit));
  parser_.body_limit(boost::none);
}

/// The parser's own limit holds for one field only, because it does not count those it has taken.
bool HeadReader::read(boost::beast::flat_buffer& buffer, boost::system::error_code& fault) {
  // RFC 9112, 2.2: empty lines before a request are ignored.
  const auto arrived = [&buffer] {
    return std::string_view(static_cast<const char*>(buffer.data().data()), buffer.size());
  };
  while (!parser_.got_some() && arrived().starts_with("\r\n")) buffer.consume(2);
  if (!parser_.got_some() && arrived() == "\r") return false;  // The rest of such a line may come.
  while (buffer.size() > 0 && !fault) {
    const auto allowed = boost::asio::buffer(buffer.data(), limit_ - taken_);
    const std::size_t used = parser_.put(allowed, fault);
    taken_ += used;
    buffer.consume(used);
    if (!parser_.is_header_done()) continue;
    if (!fault && !framing_is_known(parser_.get()))
      fault = beast_http::error::bad_transfer_encoding;
    return true;
  }
  if (fault == beast_http::error::need_more) {
    fault = {};
    if (taken_ + buffer.size() > limit_) fault = beast_http::error::header_limit;
  }
  return static_cast<bool>(fault);
}

std::optional<ActionReply> why_refused(const beast_http::header<true, beast_http::fields>& head,
                                       Callers callers) {
  const auto hosts = head.count(beast_http::field::host);
  if (hosts > 1 || (hosts == 0 && head.version() >= 11)) {
    return http_error_reply(400, "a request needs exactly one Host header");
  }
  if (!is_plain_target(http::as_view(head.target()))) {
    return http_error_reply(400, "the request target must begin with /, http:// or https://");
  }
  switch (check_origin(http::as_view(head[beast_http::field::origin]),
                       http::as_view(head[beast_http::field::host]), callers)) {
    case Origin::trusted:
      break;
    case Origin::another:
      return http_error_reply(403, "a web page of another origin may not use this agent");
    case Origin::by_any_name:
      return http_error_reply(403,
                              "this herd has no users, so a web page may use this agent only by an "
                              "IP address or localhost, not by a name");
  }
  return std::nullopt;
}

}  // namespace dockherd::http_api
