#include "cli/herd/herd_target.hpp"

#include <CLI/CLI.hpp>
#include <cstdlib>

#include "base/text.hpp"
#include "base/text_file.hpp"

namespace dockherd::cli {

namespace {

constexpr std::string_view default_address = "127.0.0.1:8080";
constexpr std::size_t most_token_bytes = 4096;

void add_herd_option(CLI::App& app, const char* name, std::optional<std::string>& value,
                     const char* help, const char* type) {
  app.add_option(name, value, help)->type_name(type)->group("Which herd");
}

std::string variable(const char* name) {
  const char* value = std::getenv(name);
  return value == nullptr ? "" : value;
}

Error unknown_context(const std::string& name, const Contexts& contexts) {
  if (contexts.known.empty()) {
    return {errc::bad_request, "there is no context \"" + name + "\"; \"dockherd context create " +
                                   name + " --herd ADDRESS\" makes it"};
  }
  std::vector<std::string_view> names;
  names.reserve(contexts.known.size());
  for (const auto& [known, context] : contexts.known) names.emplace_back(known);
  return {errc::bad_request,
          "there is no context \"" + name + "\", expected " + suggest(name, names)};
}

/// The context to use, if any. The order is: the one of --context; none when an address is given;
/// the one of the environment; the current one.
std::string chosen_context_name(const HerdFlags& flags, const HerdEnvironment& environment,
                                const Contexts& contexts) {
  if (!needs_context(flags, environment)) return "";
  if (flags.context && !flags.context->empty()) return *flags.context;
  return environment.context.empty() ? contexts.current : environment.context;
}

Result<HerdContext> chosen_context(const std::string& name, const Contexts& contexts) {
  if (name.empty()) return HerdContext();
  const auto found = contexts.known.find(name);
  if (found == contexts.known.end()) return unknown_context(name, contexts);
  return found->second;
}

/// Editors and CI systems often add a line ending. `source` begins an error's message.
Result<std::string> token_in(const std::string& text, const std::string& source) {
  constexpr std::string_view blanks = " \t\r\n";
  const auto first = text.find_first_not_of(blanks);
  if (first == std::string::npos) return Error(errc::bad_config, source + " is empty");
  std::string token = text.substr(first, text.find_last_not_of(blanks) - first + 1);
  if (token.find_first_of(blanks) != std::string::npos)
    return Error(errc::bad_config, source + " contains more than a token");
  return token;
}

Result<std::string> chosen_token(const HerdFlags& flags, const HerdEnvironment& environment,
                                 const HerdContext& context) {
  if (flags.token_file) return read_token_file(*flags.token_file);
  if (flags.context && !context.token.empty()) return context.token;
  if (environment.token.empty()) return context.token;
  return token_in(environment.token, "$DOCKHERD_TOKEN");
}

std::string address_text(const HerdFlags& flags, const HerdEnvironment& environment,
                         const HerdContext& context) {
  if (flags.herd) return *flags.herd;
  if (!context.herd.empty()) return join(context.herd, ",");
  if (!environment.host.empty()) return environment.host;
  const bool means_port = flags.tls_ca || flags.tls_cert || environment.socket.empty();
  return means_port ? std::string(default_address) : "unix://" + environment.socket;
}

}  // namespace

void add_address_options(CLI::App& app, HerdFlags& flags) {
  add_herd_option(app, "-H,--herd", flags.herd,
                  "address of a host, or of several with commas between them\n"
                  "(default: $DOCKHERD_HOST, the context, this host's agent)",
                  "ADDRESS");
  add_herd_option(app, "--token-file", flags.token_file,
                  "file with your token; - for standard input", "FILE");
  add_herd_option(app, "--tls-ca", flags.tls_ca, "CA certificate to trust (PEM)", "FILE");
  add_herd_option(app, "--tls-cert", flags.tls_cert, "your certificate (PEM)", "FILE");
  add_herd_option(app, "--tls-key", flags.tls_key, "the certificate's key (PEM)", "FILE");
}

void add_herd_options(CLI::App& app, HerdFlags& flags) {
  add_address_options(app, flags);
  add_herd_option(app, "--context", flags.context, "use this saved herd; see \"dockherd context\"",
                  "CONTEXT");
}

HerdEnvironment read_herd_environment() {
  return {variable("DOCKHERD_HOST"), variable("DOCKHERD_TOKEN"), variable("DOCKHERD_CONTEXT"),
          ::access(packages_socket, W_OK) == 0 ? packages_socket : ""};
}

Result<std::string> read_token_file(const std::string& file) {
  const auto text = read_text_file(file == "-" ? "/dev/stdin" : file, most_token_bytes);
  if (!text) return Error(errc::bad_config, "--token-file: " + text.error().message);
  return token_in(*text, "--token-file: " + file);
}

bool needs_context(const HerdFlags& flags, const HerdEnvironment& environment) {
  return flags.context || (!flags.herd && environment.host.empty());
}

Result<HerdTarget> resolve_target(const HerdFlags& flags, const HerdEnvironment& environment,
                                  const Contexts& contexts) {
  if (flags.herd && flags.context) {
    return Error(errc::bad_request, "--herd and --context cannot be used together");
  }
  HerdTarget target;
  target.context = chosen_context_name(flags, environment, contexts);
  const auto context = chosen_context(target.context, contexts);
  if (!context) return context.error();
  target.tls.authority = flags.tls_ca.value_or(context->tls.authority);
  target.tls.certificate = flags.tls_cert.value_or(context->tls.certificate);
  target.tls.key = flags.tls_key.value_or(context->tls.key);
  auto token = chosen_token(flags, environment, *context);
  if (!token) return token.error();
  target.token = std::move(*token);
  auto addresses =
      parse_herd_addresses(address_text(flags, environment, *context), target.tls.any());
  if (!addresses) return addresses.error();
  target.addresses = std::move(*addresses);
  return target;
}

}  // namespace dockherd::cli
