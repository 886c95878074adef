#include "cli/herd/context_file.hpp"

#include <cerrno>
#include <cstdlib>
#include <system_error>

#include "base/commented_json.hpp"
#include "base/json_fields.hpp"
#include "base/text_file.hpp"
#include "trust/atomic_file.hpp"

namespace dockherd::cli {

namespace {

constexpr std::size_t most_bytes = 1u << 20;
constexpr std::size_t most_addresses = 1024;

HerdContext read_context(const JsonReader& reader) {
  reader.only({"herd", "token", "tls_ca", "tls_cert", "tls_key"});
  HerdContext context;
  context.herd = reader.strings("herd", most_addresses);
  reader.expect(!context.herd.empty(), "herd", "a list of at least one address");
  reader.read("token", context.token);
  reader.read("tls_ca", context.tls.authority);
  reader.read("tls_cert", context.tls.certificate);
  reader.read("tls_key", context.tls.key);
  return context;
}

}  // namespace

std::filesystem::path user_folder(const char* variable, const char* in_home) {
  const char* configured = std::getenv(variable);
  const char* home = std::getenv("HOME");
  std::filesystem::path folder;
  // A relative path must be ignored (XDG Base Directory Specification).
  if (configured != nullptr && *configured == '/') {
    folder = configured;
  } else {
    folder = std::filesystem::path(home == nullptr ? "/" : home) / in_home;
  }
  return folder / "dockherd";
}

std::filesystem::path contexts_path() {
  return user_folder("XDG_CONFIG_HOME", ".config") / "contexts.json";
}

Result<Contexts> parse_contexts(std::string_view text) {
  const JsonReader file(parse_commented_json(text));
  file.only({"current", "contexts"});
  Contexts contexts;
  file.read("current", contexts.current);
  const JsonReader all = file.object("contexts");
  for (const auto& [name, value] : all.whole().items())
    contexts.known.emplace(name, read_context(all.element(value, name)));
  if (!file.ok()) return Error(errc::bad_config, file.error().message).at_field(file.error().field);
  return contexts;
}

std::string render_contexts(const Contexts& contexts) {
  json all = json::object();
  for (const auto& [name, context] : contexts.known) {
    json& out = all[name];
    out["herd"] = context.herd;
    if (!context.token.empty()) out["token"] = context.token;
    if (!context.tls.authority.empty()) out["tls_ca"] = context.tls.authority;
    if (!context.tls.certificate.empty()) out["tls_cert"] = context.tls.certificate;
    if (!context.tls.key.empty()) out["tls_key"] = context.tls.key;
  }
  json document{{"contexts", std::move(all)}};
  if (!contexts.current.empty()) document["current"] = contexts.current;
  return document.dump(2, ' ', false, json::error_handler_t::replace) + "\n";
}

Result<Contexts> read_contexts(const std::filesystem::path& file) {
  std::error_code failure;
  if (!std::filesystem::exists(file, failure)) return Contexts();
  const auto text = read_text_file(file, most_bytes);
  if (!text) return text.error();
  auto contexts = parse_contexts(*text);
  if (!contexts) return Error(errc::bad_config, file.string() + ": " + contexts.error().message);
  return contexts;
}

Result<void> write_contexts(const std::filesystem::path& file, const Contexts& contexts) {
  using std::filesystem::perms;
  std::error_code failure;
  std::filesystem::create_directories(file.parent_path(), failure);
  if (!trust::replace_file(file, render_contexts(contexts))) {
    return Error(errc::bad_config,
                 file.string() + ": cannot be written: " + std::generic_category().message(errno));
  }
  std::filesystem::permissions(file, perms::owner_read | perms::owner_write, failure);
  return {};
}

}  // namespace dockherd::cli
