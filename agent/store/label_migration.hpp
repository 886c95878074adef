// Moves values between labels, where the releases up to 902a8ba keep them, and the database.
//
// Either direction can be cut off at any step, and is then repeated. While a value is in both
// places, the database has a note that its label is only a duplicate. Without that note the label
// could overwrite a newer value, or bring a removed one back.
#pragma once

#include "agent/store/label_store.hpp"

namespace dockherd::agent {

class LabelMigration {
 public:
  LabelMigration(Database& database, const Daemons& daemons)
      : database_(database), daemons_(daemons) {}

  /// Whether import_labels() has ever succeeded with this database.
  asio::awaitable<bool> has_imported();
  /// Copies all labels into the database in one transaction.
  asio::awaitable<Result<void>> import_labels();
  /// Removes the labels that import_labels() has copied.
  asio::awaitable<Result<void>> remove_duplicates();
  /// Copies the database into labels, and retires it.
  asio::awaitable<Result<void>> export_labels();

 private:
  Database& database_;
  const Daemons& daemons_;
};

}  // namespace dockherd::agent
