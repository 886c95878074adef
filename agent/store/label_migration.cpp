#include "agent/store/label_migration.hpp"

#include <set>

namespace dockherd::agent {

namespace {

constexpr const char* imported_entry = "labels-imported";
const std::string duplicate_prefix = "duplicate-label/";

}  // namespace

asio::awaitable<bool> LabelMigration::has_imported() {
  const auto found = co_await database_.list(imported_entry);
  co_return found && !found->empty();
}

asio::awaitable<Result<void>> LabelMigration::import_labels() {
  const auto notes = co_await database_.list(duplicate_prefix);
  if (!notes) co_return notes.error();
  std::set<std::string> unmatched;
  for (const LocalEntry& note : *notes) unmatched.insert(note.name);
  LocalChanges changes;
  for (const LocalKind& kind : labelled_kinds) {
    const LabelStore labels(daemons_, kind);
    auto entries = co_await labels.list();
    if (!entries) co_return entries.error();
    for (auto& [name, text] : *entries) {
      if (unmatched.erase(duplicate_prefix + name) > 0) continue;
      changes[name] = std::move(text);
      if (!kind.is_public) changes[duplicate_prefix + name] = "";
    }
  }
  // Whichever agent wrote these labels has not noted the restores that it finished.
  const auto is_note = [](const auto& each) { return each.first.starts_with(duplicate_prefix); };
  if (std::ranges::any_of(changes, is_note)) {
    const auto outdated = co_await database_.list(stored_restores.prefix);
    if (!outdated) co_return outdated.error();
    for (const LocalEntry& entry : *outdated) changes[entry.name] = std::nullopt;
  }
  // A note stays until the next start, in case a power cut undoes the removal of its label.
  for (const std::string& note : unmatched) changes[note] = std::nullopt;
  const bool was_imported = co_await has_imported();
  if (!was_imported) changes[imported_entry] = "";
  if (changes.empty()) co_return Result<void>();
  co_return co_await database_.write(std::move(changes));
}

asio::awaitable<Result<void>> LabelMigration::remove_duplicates() {
  const auto notes = co_await database_.list(duplicate_prefix);
  if (!notes) co_return notes.error();
  const HostDaemon own = daemons_.own();
  for (const LocalEntry& note : *notes) {
    auto removed = co_await own.remove("/volumes/" + note.name.substr(duplicate_prefix.size()));
    if (!removed) co_return removed;
  }
  co_return Result<void>();
}

asio::awaitable<Result<void>> LabelMigration::export_labels() {
  // A label cannot be changed, so those of an earlier attempt must go first.
  if (auto done = co_await remove_duplicates(); !done) co_return done;
  const HostDaemon own = daemons_.own();
  for (const LocalKind& kind : labelled_kinds) {
    const auto entries = co_await database_.list(kind.prefix);
    if (!entries) co_return entries.error();
    LocalChanges notes;
    for (const LocalEntry& entry : *entries) {
      if (!kind.is_public) notes[duplicate_prefix + entry.name] = "";
    }
    Result<void> done = co_await database_.write(std::move(notes));
    for (const LocalEntry& entry : *entries) {
      if (done) done = co_await own.post("/volumes/create", volume_for(kind, entry));
    }
    if (!done) co_return done;
  }
  co_return co_await database_.retire();
}

}  // namespace dockherd::agent
