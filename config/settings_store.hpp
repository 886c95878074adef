// This host's copy of the herd-wide settings, and the file that keeps it over a restart.
#pragma once

#include <filesystem>
#include <functional>

#include "config/herd_settings.hpp"

namespace dockherd::config {

class SettingsStore {
 public:
  /// `key_ids`: of the herd's keys. Fails with bad_config when the file is damaged or cannot be
  /// read, because it may take a token away that the users file still has. So it does when the file
  /// was written with none of these keys: it may be another herd's, whose admins must not get into
  /// this one.
  static Result<SettingsStore> open(const std::filesystem::path& directory,
                                    std::vector<std::string> key_ids);

  std::filesystem::path directory() const { return file_.parent_path(); }
  const HerdSettings& settings() const { return settings_; }
  /// Returns whether anything was new. When that cannot be written, nothing has changed.
  Result<bool> merge(const HerdSettings& other);
  /// Writes the file with the keys of now, which is needed while the herd changes its key.
  Result<void> note_keys() const;

  void on_change(std::function<void()> changed) { changed_ = std::move(changed); }

 private:
  Result<void> write(const HerdSettings& settings) const;

  std::filesystem::path file_;
  std::vector<std::string> key_ids_;
  bool has_other_keys_ = false;
  HerdSettings settings_;
  std::function<void()> changed_;
};

}  // namespace dockherd::config
