// Named herds: ~/.config/dockherd/contexts.json.
//
//   {"current": "prod",
//    "contexts": {"prod": {"herd": ["https://a:8080", "https://b:8080"], "token": "dht_…"}}}
#pragma once

#include <filesystem>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "base/error.hpp"

namespace dockherd::cli {

/// PEM files for TLS; empty paths are not used.
struct TlsPaths {
  std::string authority;    ///< The CA to trust; the system's CAs when empty.
  std::string certificate;  ///< Our own, for a herd that wants client certificates.
  std::string key;

  bool any() const { return !(authority.empty() && certificate.empty() && key.empty()); }
};

/// How one herd is reached.
struct HerdContext {
  std::vector<std::string> herd;  ///< Addresses of its hosts, as typed: parse_herd_address().
  std::string token;
  TlsPaths tls;
};

struct Contexts {
  std::string current;  ///< Empty: none.
  std::map<std::string, HerdContext> known;
};

/// The folder "dockherd" in the one that the XDG `variable` names, or else in ~/`in_home`.
std::filesystem::path user_folder(const char* variable, const char* in_home);
/// $XDG_CONFIG_HOME/dockherd/contexts.json, or in ~/.config.
std::filesystem::path contexts_path();

/// Fails with bad_config, naming the key at fault.
Result<Contexts> parse_contexts(std::string_view text);
std::string render_contexts(const Contexts& contexts);

/// Returns no contexts when the file does not exist.
Result<Contexts> read_contexts(const std::filesystem::path& file);
/// Creates the folder, too. Only the owner can read the file, because it has tokens.
Result<void> write_contexts(const std::filesystem::path& file, const Contexts& contexts);

}  // namespace dockherd::cli
