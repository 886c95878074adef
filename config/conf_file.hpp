// conf.json: one agent's own settings, JSON with comments. Types and ranges are checked here; what
// depends on several files, flags or the machine is decided in resolve_config.
#pragma once

#include <chrono>
#include <filesystem>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/address.hpp"
#include "base/error.hpp"
#include "base/log.hpp"
#include "config/hosts/group_word.hpp"
#include "config/node_options.hpp"
#include "http_api/client_limits.hpp"
#include "trust/certificate_tls.hpp"

namespace dockherd::config {

/// What the file says; absent where it says nothing. Paths are as written.
struct ConfFile {
  std::string file;     ///< For messages.
  NodeOptions options;  ///< Read by conf_options, with defaults; without the names below.

  // Settings that users know from DockerMod.
  std::optional<std::string> cluster_address;
  std::optional<std::string> hostname;
  std::optional<std::chrono::milliseconds> announce_interval;

  std::optional<std::string> docker;  ///< As written, or from `dockerHost` and `dockerPort`.
  std::optional<trust::CertificateFiles> docker_tls;
  std::optional<ListenAddress> http;  ///< From `http` and `restServicePort`.
  std::optional<trust::CertificateFiles> tls;
  std::optional<std::uint16_t> agents_port;
  std::optional<std::string> templates;
  std::optional<std::string> cluster;
  std::optional<std::string> log_level;
  std::optional<LogFormat> log_format;
  std::optional<bool> insecure;
  std::vector<std::string> keys;  ///< From `key`: files; the agent serves with the first.
  std::optional<std::string> users;
  std::optional<std::string> socket;
  std::optional<std::string> state_directory;
  http_api::LimitSettings limits;

  std::vector<std::string> notes;  ///< Keys that are accepted and have no effect.
};

/// Fails with bad_config; the message begins with `file`, names the key and says what was expected,
/// and the error's field is the key. Never throws.
Result<ConfFile> parse_conf_file(std::string_view text, const std::string& file);

/// The same from the disk, up to 1 MiB.
Result<ConfFile> read_conf_file(const std::filesystem::path& file);

/// trace, debug, info, warn, error or off.
bool is_log_level(std::string_view text);

}  // namespace dockherd::config
