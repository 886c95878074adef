// A program in a container of any host, run by Docker's exec at the agent that has it.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <memory>
#include <optional>
#include <string>

#include "engine_api/herd/api_context.hpp"
#include "engine_api/herd/herd_calls.hpp"
#include "herd_api/console_query.hpp"

namespace dockherd::herd_api {

namespace asio = boost::asio;

/// Makes the calls that one exec needs, at the container's own host and in the caller's
/// name, so that this host checks the caller's rights.
/// Lifecycle: start() once; then the stream belongs to the caller, and the rest may be called. The
/// destructor ends the connection.
class RemoteExec {
 public:
  /// `only_of`: the user who must own the container; empty: anybody may.
  RemoteExec(engine_api::ApiContext& context, trust::Principal caller, std::string only_of)
      : context_(context), caller_(std::move(caller)), only_of_(std::move(only_of)) {}

  /// Whether the caller must not learn of other users' containers.
  bool restricted() const { return !only_of_.empty(); }

  /// Errors have Docker's own text.
  asio::awaitable<Result<void>> start(engine_api::FoundContainer container, ConsoleQuery wanted);

  /// Input and output of the program: raw with a terminal, else with its output in Docker's frames.
  const std::shared_ptr<http::Connection>& stream() const { return call_->connection(); }
  /// Sets the terminal's size. A program that has just begun has no terminal for some milliseconds,
  /// so this waits for it.
  asio::awaitable<void> resize(TerminalSize size);
  /// The program's exit code. Nothing when its host does not say.
  asio::awaitable<std::optional<std::int64_t>> exit_code();

 private:
  asio::awaitable<Result<std::string>> call(std::string method, std::string target,
                                            std::string body);
  asio::awaitable<Result<void>> take_stream(bool terminal);

  engine_api::ApiContext& context_;
  const trust::Principal caller_;
  const std::string only_of_;
  engine_api::HerdNode node_;
  std::string id_;
  bool had_size_ = false;
  std::unique_ptr<http::UpstreamCall> call_;
};

}  // namespace dockherd::herd_api
