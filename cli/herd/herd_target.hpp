// Which herd is asked, and as which user. Flags override the environment, which overrides the
// contexts file.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "base/error.hpp"
#include "cli/herd/context_file.hpp"
#include "cli/herd/herd_address.hpp"

namespace CLI {
class App;
}

namespace dockherd::cli {

/// As typed, the same for every command that asks the herd.
struct HerdFlags {
  std::optional<std::string> herd;
  std::optional<std::string> context;
  std::optional<std::string> token_file;
  std::optional<std::string> tls_ca;
  std::optional<std::string> tls_cert;
  std::optional<std::string> tls_key;
};

/// `flags` outlives the app.
void add_herd_options(CLI::App& app, HerdFlags& flags);
/// The same without --context: the options from which a context is created.
void add_address_options(CLI::App& app, HerdFlags& flags);

struct HerdEnvironment {
  std::string host;         ///< $DOCKHERD_HOST
  std::string token;        ///< $DOCKHERD_TOKEN
  std::string context;      ///< $DOCKHERD_CONTEXT
  std::string socket = {};  ///< Of this machine's agent, if the user may open it.
};

HerdEnvironment read_herd_environment();

struct HerdTarget {
  std::vector<HerdAddress> addresses;  ///< Hosts of one herd; the next is asked when one is down.
  std::string token;                   ///< Empty: none.
  TlsPaths tls;
  std::string context = {};  ///< The name of the context that all this is from; or empty.
};

/// The text of a token file, without white space around it; "-" is standard input. Fails with
/// bad_config.
Result<std::string> read_token_file(const std::string& file);

/// Whether the contexts file must be read to find the herd.
bool needs_context(const HerdFlags& flags, const HerdEnvironment& environment);

/// When a flag or the environment gives the address, no context is used, and no context's token.
/// Reads no file but the token file.
Result<HerdTarget> resolve_target(const HerdFlags& flags, const HerdEnvironment& environment,
                                  const Contexts& contexts);

}  // namespace dockherd::cli
