#include "cli/herd/request_rewriter.hpp"

#include <boost/beast/http/empty_body.hpp>
#include <boost/beast/http/parser.hpp>
#include <limits>

#include "base/words.hpp"
#include "trust/token.hpp"
#include "trust/token_protocol.hpp"

namespace dockherd::cli {

namespace {

using HeaderField = boost::beast::http::field;
using RequestHead = boost::beast::http::request<boost::beast::http::empty_body>;

/// Builds send their arguments and all registry credentials in the head.
constexpr std::uint32_t max_request_head_bytes = 1u << 20;
constexpr std::uint64_t until_closed = std::numeric_limits<std::uint64_t>::max();

bool carries_key(const RequestHead& request, const std::string& key) {
  const std::string_view sent =
      trust::bearer_token(request[HeaderField::authorization])
          .value_or(trust::token_in_protocols(request[HeaderField::sec_websocket_protocol]));
  // Comparing hashes keeps the timing from revealing the key.
  return trust::hash_of(sent) == trust::hash_of(key);
}

bool asks_for_web_file(const RequestHead& request) {
  const std::string_view path = request.target().substr(0, request.target().find('?'));
  return request.method_string() == "GET" && path.starts_with("/ui/") &&
         is_alphanumeric(path, "/._-") && path.find("..") == path.npos;
}

std::string request_head_text(const RequestHead& request) {
  std::string text(request.method_string());
  text.append(" ").append(request.target()).append(" HTTP/1.1\r\n");
  for (const auto& field : request)
    text.append(field.name_string()).append(": ").append(field.value()).append("\r\n");
  return text + "\r\n";
}

}  // namespace

std::string sign_in_path(const std::string& key) {
  return "/ui/#/?token=" + key;
}

void RequestRewriter::respond(std::string_view status, const std::string& headers) {
  response_.append("HTTP/1.1 ").append(status).append("\r\n").append(headers);
  response_.append("Content-Length: 0\r\nConnection: close\r\n\r\n");
}

std::string RequestRewriter::rewrite_head(std::string_view text) {
  boost::beast::http::request_parser<boost::beast::http::empty_body> parser;
  parser.header_limit(max_request_head_bytes);
  parser.body_limit(until_closed);
  boost::system::error_code failure;
  try {
    parser.put(boost::asio::buffer(text), failure);
  } catch (const std::length_error&) {  // For a single header of 64 KiB.
    failure = boost::beast::http::error::header_limit;
  }
  if (failure || !parser.is_header_done()) {
    respond("400 Bad Request");
    return "";
  }
  RequestHead& request = parser.get();
  const bool upgrades = request.count(HeaderField::upgrade) > 0;
  const bool is_encoded = request.count(HeaderField::transfer_encoding) > 0;
  body_left_ = upgrades || is_encoded ? until_closed : parser.content_length().value_or(0);
  // Chunks are passed on unparsed, so no further request could be found on this connection.
  if (is_encoded && !upgrades) request.set(HeaderField::connection, "close");

  const bool is_signed_in = rules_.key.empty() || carries_key(request, rules_.key);
  if (!is_signed_in && (body_left_ > 0 || !asks_for_web_file(request))) {
    if (rules_.redeem_link && rules_.redeem_link(request.target())) {
      respond("302 Found", "Location: " + sign_in_path(rules_.key) + "\r\n");
    } else {
      respond("401 Unauthorized");
    }
    return "";
  }
  request.set(HeaderField::host, rules_.host);
  request.erase(HeaderField::origin);
  request.erase(HeaderField::authorization);
  if (!trust::token_in_protocols(request[HeaderField::sec_websocket_protocol]).empty())
    request.set(HeaderField::sec_websocket_protocol, "dockherd");
  if (is_signed_in && !rules_.token.empty())
    request.set(HeaderField::authorization, "Bearer " + rules_.token);
  return request_head_text(request);
}

std::string RequestRewriter::feed(std::string_view bytes) {
  constexpr std::string_view end_of_head = "\r\n\r\n";
  unread_ += bytes;
  std::string_view rest = unread_;
  std::string output;
  while (!rest.empty() && response_.empty()) {
    if (body_left_ > 0) {
      const std::string_view piece = rest.substr(0, body_left_);
      output += piece;
      body_left_ -= piece.size();
      rest.remove_prefix(piece.size());
    } else if (const std::size_t end = rest.find(end_of_head); end != rest.npos) {
      output += rewrite_head(rest.substr(0, end + end_of_head.size()));
      rest.remove_prefix(end + end_of_head.size());
    } else {
      if (rest.size() > max_request_head_bytes) respond("431 Request Header Fields Too Large");
      break;
    }
  }
  unread_.erase(0, unread_.size() - rest.size());
  return output;
}

}  // namespace dockherd::cli
