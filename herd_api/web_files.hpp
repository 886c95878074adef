// The files of the web UI, and how a browser gets them. Pure: no socket, no disk.
#pragma once

#include <span>
#include <string_view>

#include "http/message_head.hpp"

namespace dockherd::herd_api {

struct WebFile {
  std::string_view path;     ///< Below /ui/: "index.html", "assets/index-4fe2a1b7.js".
  std::string_view content;  ///< As it is.
  std::string_view gzipped;  ///< The same; empty where that is not smaller.
  std::string_view hash;     ///< The content's, in hexadecimal digits.
};

/// What was in build/web when the agent was built; none without the page.
std::span<const WebFile> embedded_web_files();

/// What a browser asks for.
struct WebRequest {
  std::string_view path;             ///< With /ui/ at its beginning.
  std::string_view accept_encoding;  ///< The headers; empty when absent.
  std::string_view if_none_match;
};

struct WebAnswer {
  int status = 404;
  http::HeaderList headers;
  std::string_view body;  ///< A file's content or a constant; lives as long as the program.
};

/// Files below assets/ have a hash of their content in their names, so browsers keep them for ever.
/// They ask for all others again each time, which costs a 304 while these are unchanged. Without
/// any files, /ui/ says how to get the page.
WebAnswer find_web_file(std::span<const WebFile> files, const WebRequest& request);

/// Redirects GET /ui to /ui/, by a relative address, because a proxy may have put a prefix before
/// it.
WebAnswer web_redirect();

}  // namespace dockherd::herd_api
