#include "herd_api/web_files.hpp"

#include <algorithm>
#include <boost/beast/core/string.hpp>
#include <boost/beast/http/rfc7230.hpp>

namespace dockherd::herd_api {

namespace {

constexpr std::string_view web_root = "/ui/";
constexpr std::string_view html_type = "text/html; charset=utf-8";

constexpr std::pair<std::string_view, std::string_view> content_types[] = {
    {".html", html_type},
    {".js", "text/javascript; charset=utf-8"},
    {".css", "text/css; charset=utf-8"},
    {".json", "application/json"},
    {".webmanifest", "application/manifest+json"},
    {".txt", "text/plain; charset=utf-8"},
    {".svg", "image/svg+xml"},
    {".png", "image/png"},
    {".ico", "image/x-icon"},
    {".woff2", "font/woff2"},
    {".wasm", "application/wasm"},
};

std::string_view content_type_of(std::string_view path) {
  for (const auto& [ending, type] : content_types)
    if (path.ends_with(ending)) return type;
  return "application/octet-stream";
}

/// The page loads everything from this agent, and has no inline scripts or styles: terminals and
/// charts set their styles through the CSSOM. fetch() must not be given `mode: "same-origin"`,
/// because without a referrer browsers then send `Origin: null` with a POST, which is refused.
constexpr std::string_view content_policy =
    "default-src 'none'; script-src 'self'; style-src 'self'; "
    "img-src 'self' data: blob:; font-src 'self'; connect-src 'self'; manifest-src 'self'; "
    "base-uri 'none'; form-action 'none'; frame-ancestors 'none'";

constexpr std::string_view not_found_page =
    "<!doctype html><html lang=\"en\"><meta charset=\"utf-8\"><title>Not found · dockherd</title>"
    "<h1>There is no such page</h1>"
    "<p>Pages of an older agent are gone when it has been replaced by a newer one: begin again at "
    "<a href=\"/ui/\">the herd</a>.</p></html>\n";

constexpr std::string_view no_page =
    "<!doctype html><html lang=\"en\"><meta charset=\"utf-8\"><title>dockherd</title>"
    "<h1>This agent was built without its web UI</h1>"
    "<p>The agent itself works. To have the web UI, install Node.js 26 where the agent is "
    "built, run <code>./scripts/build</code> again, and start the agent that it makes; or open "
    "<code>/ui/</code> of another host that has it.</p>"
    "<p>Everything that the web UI does can be done without it: by the commands "
    "<code>dockherd</code> "
    "and <code>docker</code>, and by HTTP.</p></html>\n";

/// Whether the client accepts gzip: "gzip, br", but not "gzip;q=0".
bool takes_gzip(std::string_view accept_encoding) {
  const boost::beast::http::ext_list codings({accept_encoding.data(), accept_encoding.size()});
  return std::ranges::any_of(codings, [](const auto& coding) {
    if (!boost::beast::iequals(coding.first, "gzip")) return false;
    return std::ranges::none_of(coding.second, [](const auto& parameter) {
      return boost::beast::iequals(parameter.first, "q") &&
             parameter.second.find_first_not_of("0.") == parameter.second.npos;
    });
  });
}

http::HeaderList web_headers(std::string_view type, std::string_view caching) {
  return {{"Content-Type", std::string(type)},
          {"Cache-Control", std::string(caching)},
          {"Content-Security-Policy", std::string(content_policy)},
          {"X-Content-Type-Options", "nosniff"},
          {"Referrer-Policy", "no-referrer"}};
}

}  // namespace

WebAnswer find_web_file(std::span<const WebFile> files, const WebRequest& request) {
  std::string_view path = request.path;
  if (path.starts_with(web_root)) path.remove_prefix(web_root.size());
  if (path.empty() && files.empty()) return {200, web_headers(html_type, "no-store"), no_page};
  if (path.empty()) path = "index.html";
  const auto file =
      std::ranges::find_if(files, [path](const WebFile& each) { return each.path == path; });
  if (file == files.end()) return {404, web_headers(html_type, "no-store"), not_found_page};

  const bool named_by_hash = path.starts_with("assets/");
  const bool packed = !file->gzipped.empty() && takes_gzip(request.accept_encoding);
  WebAnswer answer;
  answer.headers = web_headers(content_type_of(path),
                               named_by_hash ? "public, max-age=31536000, immutable" : "no-cache");
  // RFC 9110, 8.8.3: each coding of a file has a tag of its own.
  std::string tag = "\"";
  tag += file->hash;
  tag += packed ? "-gzip\"" : "\"";
  if (!file->gzipped.empty()) answer.headers.emplace_back("Vary", "Accept-Encoding");
  const bool known = request.if_none_match == "*" || request.if_none_match.find(tag) != tag.npos;
  answer.headers.emplace_back("ETag", std::move(tag));
  answer.status = known ? 304 : 200;
  if (known) return answer;
  if (packed) answer.headers.emplace_back("Content-Encoding", "gzip");
  answer.body = packed ? file->gzipped : file->content;
  return answer;
}

WebAnswer web_redirect() {
  WebAnswer answer;
  answer.status = 308;
  answer.headers = {{"Location", "ui/"}, {"Cache-Control", "no-cache"}};
  return answer;
}

}  // namespace dockherd::herd_api
