#include "config/settings_store.hpp"

#include <algorithm>
#include <cerrno>
#include <cstring>

#include "base/json_path.hpp"
#include "base/limits.hpp"
#include "base/text_file.hpp"
#include "trust/atomic_file.hpp"

namespace dockherd::config {

namespace {

constexpr const char* same_herd_file = "same-herd";

}  // namespace

Result<SettingsStore> SettingsStore::open(const std::filesystem::path& directory,
                                          std::vector<std::string> key_ids) {
  SettingsStore store;
  store.file_ = directory / "herd-settings.json";
  store.key_ids_ = std::move(key_ids);
  std::error_code failure;
  if (!std::filesystem::exists(store.file_, failure) && !failure) return store;
  const auto text = read_text_file(store.file_, limits::json_bytes);
  if (!text) return Error(errc::bad_config, text.error().message).at_field("stateDirectory");
  const auto document = parse_json(*text);
  if (!document || !member_at(*document, {"entries"}).is_object() ||
      !member_at(*document, {"keys"}).is_array())
    return Error(errc::bad_config,
                 store.file_.string() +
                     " is damaged: remove it, and the other hosts send its contents again")
        .at_field("stateDirectory");
  const json& keys = document->at("keys");
  const auto is_own = [&store](const json& id) {
    return id.is_string() && std::ranges::contains(store.key_ids_, id.get<std::string>());
  };
  const std::filesystem::path consent = directory / same_herd_file;
  if (!keys.empty() && std::ranges::none_of(keys, is_own) &&
      !std::filesystem::exists(consent, failure))
    return Error(errc::bad_config, store.file_.string() +
                                       " has the users and settings of a herd with another key. If "
                                       "this herd has only changed its key: touch " +
                                       consent.string() + ". Else remove it")
        .at_field("key");
  store.settings_ = HerdSettings::from_json(document->at("entries"));
  store.has_other_keys_ = keys != json(store.key_ids_);
  return store;
}

Result<void> SettingsStore::write(const HerdSettings& settings) const {
  if (trust::replace_file(file_,
                          dump_json(json{{"keys", key_ids_}, {"entries", settings.to_json()}})))
    return {};
  return Error(errc::internal, file_.string() + " cannot be written: " + std::strerror(errno));
}

Result<void> SettingsStore::note_keys() const {
  auto written = has_other_keys_ ? write(settings_) : Result<void>();
  if (std::error_code ignored; written)
    std::filesystem::remove(file_.parent_path() / same_herd_file, ignored);
  return written;
}

Result<bool> SettingsStore::merge(const HerdSettings& other) {
  HerdSettings merged = settings_;
  if (!merged.merge(other)) return false;
  if (auto written = write(merged); !written) return written.error();
  settings_ = std::move(merged);
  if (changed_) changed_();
  return true;
}

}  // namespace dockherd::config
