// GET /herd/exec: what is to be run, and the messages that its client sends meanwhile. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "base/error.hpp"
#include "engine_api/herd/docker_routes.hpp"

namespace dockherd::herd_api {

struct TerminalSize {
  std::int64_t rows = 0;
  std::int64_t columns = 0;
};

struct ConsoleQuery {
  std::string container;  ///< As users name it.
  std::vector<std::string> command;
  bool terminal = false;
  std::optional<TerminalSize> size;
  std::string user;       ///< Empty: the container's.
  std::string directory;  ///< The same.
  std::vector<std::string> environment;

  /// For Docker's POST /containers/ID/exec.
  std::string exec_body() const;
};

/// Fails with bad_request, which names the field.
Result<ConsoleQuery> read_console_query(const engine_api::Query& query);

/// One text message of a client.
struct ConsoleWord {
  std::optional<TerminalSize> resize;
  bool end = false;  ///< The input has ended.
};

/// {"resize":{"rows":24,"columns":80}} or {"end":true}. Fails with bad_request.
Result<ConsoleWord> read_console_word(const std::string& text);

}  // namespace dockherd::herd_api
