#include "cli/herd/context_file.hpp"

#include <cerrno>
#include <cstdlib>
#include <system_error>

#include "base/commented_json.hpp"
#include "base/text_file.hpp"
#include "trust/atomic_file.hpp"

namespace dockherd::cli {

namespace {

constexpr std::size_t most_bytes = 1u << 20;
constexpr std::size_t most_addresses = 1024;

Error wrong_context(const Error& error) {
  return Error(errc::bad_config, error.message).at_field(error.field);
}

Result<HerdContext> read_context(const json& value, const std::string& place) {
  const auto reader = JsonReader::of(value, place);
  if (!reader) return reader.error();
  if (auto known = reader->only({"herd", "token", "tls_ca", "tls_cert", "tls_key"}); !known) {
    return known.error();
  }
  HerdContext context;
  auto herd = reader->strings("herd", most_addresses);
  if (!herd) return herd.error();
  if (!*herd || (*herd)->empty()) return reader->wrong("herd", "a list of at least one address");
  context.herd = std::move(**herd);
  for (const auto& [key, member] : {std::pair{"token", &context.token},
                                    {"tls_ca", &context.tls.authority},
                                    {"tls_cert", &context.tls.certificate},
                                    {"tls_key", &context.tls.key}}) {
    auto text = reader->string(key);
    if (!text) return text.error();
    *member = text->value_or("");
  }
  return context;
}

Result<Contexts> read_all(const json& document) {
  const auto reader = JsonReader::of(document);
  if (!reader) return reader.error();
  if (auto known = reader->only({"current", "contexts"}); !known) return known.error();
  const auto current = reader->string("current");
  if (!current) return current.error();
  const auto all = reader->object("contexts");
  if (!all) return all.error();
  Contexts contexts;
  contexts.current = current->value_or("");
  if (*all == nullptr) return contexts;
  for (const auto& [name, value] : (*all)->items()) {
    auto context = read_context(value, "contexts." + name + ".");
    if (!context) return context.error();
    contexts.known.emplace(name, std::move(*context));
  }
  return contexts;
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
  const auto document = parse_commented_json(text);
  if (!document) return wrong_context(document.error());
  auto contexts = read_all(*document);
  if (!contexts) return wrong_context(contexts.error());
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
  if (!contexts) {
    return Error(errc::bad_config, file.string() + ": " + contexts.error().message);
  }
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
