// TableNameCase provides lower_case_table_names, which is a property of the volume (see
// core/engine/txn/catalog/lower_case_names.h). The parameter of that name only initializes a new
// volume.
//
// With the value 1, the parser converts the names of databases, tables and table aliases to lower
// case (sql::ParseOptions::lower_case_names), so the catalog, locks, privileges and the binary log
// need not know the setting. Only names that do not come from SQL text are converted elsewhere:
// those of the protocol, of a source's rows events, and of conditions on information_schema.
//
// Thread-safe.
#pragma once

#include <atomic>
#include <cstdint>
#include <string>
#include <string_view>

#include "core/base/status.h"

namespace sixfold::server {

class Instance;

inline constexpr std::string_view kLowerCaseTableNames = "lower_case_table_names";

class TableNameCase {
 public:
  /// `instance` must outlive the object. Its volume must be open before the first call.
  explicit TableNameCase(Instance& instance) : instance_(instance) {}

  /// Returns true if the setting is 1. Reads the volume only after a change of the catalog, and
  /// throws SqlError if that fails.
  bool IsLower();
  /// Returns the last result of IsLower(). Each statement has called that before it is planned.
  bool was_lower() const { return lower_.load(std::memory_order_acquire); }
  /// Returns the name of a database or table as the catalog stores it. Throws like IsLower().
  std::string StoredName(std::string_view name);

  /// Returns InvalidArgument unless `lower` is the volume's setting, and Unavailable if the volume
  /// cannot be read.
  Status CheckParameter(bool lower);
  /// Performs SET PERSIST_ONLY, with which a migration gives an empty cluster the setting of its
  /// source. Throws ER_INCORRECT_GLOBAL_LOCAL_VAR (1238) for any other change.
  void Set(bool lower);

 private:
  Instance& instance_;
  std::atomic<bool> lower_{false};
  /// The LSN of a version of the catalog that lacks the property.
  std::atomic<uint64_t> checked_lsn_{UINT64_MAX};
};

}  // namespace sixfold::server
