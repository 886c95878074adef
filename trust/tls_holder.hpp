// Holds the TLS context of a listener, which can be replaced while the listener runs. Must not know
// what the context is made from.
#pragma once

#include <functional>
#include <memory>

#include "base/error.hpp"
#include "trust/ssl_context.hpp"

namespace dockherd::trust {

/// Gives new connections the newest context; open connections keep theirs.
/// Shared by the listener and whoever reloads.
class TlsHolder {
 public:
  using Make = std::function<Result<SslContext>()>;

  /// Fails as `make` does.
  static Result<std::shared_ptr<TlsHolder>> create(Make make);

  /// Makes a new context. When that fails, the old one stays, and the error says why.
  Result<void> reload();

  const SslContext& context() const { return context_; }

 private:
  TlsHolder(Make make, SslContext context) : make_(std::move(make)), context_(std::move(context)) {}

  Make make_;
  SslContext context_;
};

}  // namespace dockherd::trust
