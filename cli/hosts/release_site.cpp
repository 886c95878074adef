#include "cli/hosts/release_site.hpp"

#include <curl/curl.h>
#include <fmt/format.h>
#include <openssl/evp.h>

#include <array>
#include <memory>

#include "base/split.hpp"
#include "base/text.hpp"
#include "base/text_file.hpp"
#include "cli/herd/platform.hpp"

namespace dockherd::cli {

namespace {

constexpr std::size_t max_download_bytes = 256u << 20, max_checksums_bytes = 1u << 20,
                      sha256_bytes = 32;

std::size_t append_downloaded(char* bytes, std::size_t /*size*/, std::size_t count, void* target) {
  auto& text = *static_cast<std::string*>(target);
  if (text.size() + count > max_download_bytes) return 0;
  text.append(bytes, count);
  return count;
}

Result<std::string> download(const std::string& url) {
  const std::unique_ptr<CURL, void (*)(CURL*)> easy(curl_easy_init(), curl_easy_cleanup);
  std::string bytes;
  std::array<char, CURL_ERROR_SIZE> reason{};
  const auto set = [&easy](CURLoption option, auto value) {
    curl_easy_setopt(easy.get(), option, value);
  };
  set(CURLOPT_URL, url.c_str());
  set(CURLOPT_FOLLOWLOCATION, 1L);
  set(CURLOPT_MAXREDIRS, 10L);
  // Ubuntu 22.04's libcurl does not have the option that replaces this one.
#pragma GCC diagnostic push
#pragma GCC diagnostic ignored "-Wdeprecated-declarations"
  set(CURLOPT_REDIR_PROTOCOLS, long{CURLPROTO_HTTPS});
#pragma GCC diagnostic pop
  set(CURLOPT_FAILONERROR, 1L);
  set(CURLOPT_CONNECTTIMEOUT, 30L);
  set(CURLOPT_LOW_SPEED_LIMIT, 100L);
  set(CURLOPT_LOW_SPEED_TIME, 60L);
  set(CURLOPT_ERRORBUFFER, reason.data());
  set(CURLOPT_WRITEFUNCTION, &append_downloaded);
  set(CURLOPT_WRITEDATA, &bytes);
  const CURLcode code = curl_easy_perform(easy.get());
  set(CURLOPT_ERRORBUFFER, static_cast<char*>(nullptr));
  if (code == CURLE_OK) return bytes;
  return Error(errc::not_found,
               "cannot download " + url + ": " +
                   (code == CURLE_WRITE_ERROR ? "it is larger than 256 MiB" : reason.data()));
}

std::string sha256_of(const std::string& bytes) {
  std::array<unsigned char, sha256_bytes> hash{};
  EVP_Digest(bytes.data(), bytes.size(), hash.data(), nullptr, EVP_sha256(), nullptr);
  std::string text;
  for (const unsigned char byte : hash) text += fmt::format("{:02x}", byte);
  return text;
}

bool is_safe_from_tampering(std::string_view url) {
  constexpr std::string_view plain = "http://";
  if (!url.starts_with(plain)) return url.starts_with("https://") || url.starts_with("file:///");
  const auto [host, port] = halves_of(halves_of(url.substr(plain.size()), '/').first, ':');
  return (host == "127.0.0.1" || host == "localhost") && (port.empty() || digits_of(port) >= 0);
}

}  // namespace

ReleaseSite release_site_of(std::string_view url, std::string_view checksums) {
  url = trimmed(url);
  while (url.ends_with('/')) url.remove_suffix(1);
  ReleaseSite site{std::string(url), {}};
  for (const std::string_view line : split_at(checksums, "\r\n")) {
    const auto words = split_at(line, " *");
    if (words.size() == 2 && words[0].size() == 2 * sha256_bytes)
      site.checksums.emplace(words[1], words[0]);
  }
  return site;
}

std::optional<ReleaseSite> own_release() {
  const auto text = read_text_file(own_executable().parent_path() / "../share/dockherd/release",
                                   max_checksums_bytes);
  if (!text) return std::nullopt;
  const auto [url, checksums] = halves_of(*text, '\n');
  return release_site_of(url, checksums);
}

Result<ReleaseSite> fetch_release(const std::string& url) {
  if (!is_safe_from_tampering(url))
    return Error(errc::bad_request,
                 "--release must be a URL with https:// or file:///, got " + url);
  const auto checksums = download(release_site_of(url, "").url + "/SHA256SUMS");
  if (!checksums) return checksums.error();
  return release_site_of(url, *checksums);
}

Result<std::string> download_checked(const std::string& url, const std::string& checksum) {
  static std::map<std::string, std::string> downloaded;
  if (downloaded.contains(checksum)) return downloaded[checksum];
  auto bytes = download(url);
  if (!bytes) return bytes;
  if (sha256_of(*bytes) != checksum)
    return Error(errc::declined,
                 url + " does not match the release's checksum, so it is not installed");
  return downloaded[checksum] = *std::move(bytes);
}

}  // namespace dockherd::cli
