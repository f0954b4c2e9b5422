// Converts rows from one table definition to another, for DDL statements that rewrite a table.
#pragma once

#include <vector>

#include "core/base/arena.h"
#include "core/engine/exec/ddl/alter/row_completion.h"
#include "core/engine/txn/online_ddl/row_conversion.h"
#include "core/engine/types/store.h"

namespace sixfold::exec {

/// Converts the values of matching columns with types::ConvertAlteredValue(). Columns that exist
/// only in the target table get their default, an AUTO_INCREMENT value or their generated value.
class RowConverter final : public txn::RowConversion {
 public:
  /// Matches columns by ColumnDef::storage_id, or by name if `by_name` is set because the tables
  /// are unrelated.
  RowConverter(SessionContext& session, catalog::TablePtr from, catalog::TablePtr to, bool by_name);

  /// Applies the rules of MySQL's COPY algorithm rather than those of an in-place rebuild. The
  /// dates in unchanged columns and all generated values are then checked against the SQL mode, and
  /// a NULL in a NOT NULL column is reported as WARN_DATA_TRUNCATED (1265).
  void UseCopyRules();
  /// Keeps the generated values that depend on the session even after UseCopyRules().
  void KeepGeneratedValues() { keeps_generated_values_ = true; }

  /// Returns the converted row, which is valid until the next call. Throws ER_INVALID_USE_OF_NULL
  /// (1138) for a NULL in a NOT NULL column in strict mode, ER_CHECK_CONSTRAINT_VIOLATED (3819) if
  /// a CHECK constraint fails, and any conversion error.
  std::span<const types::Value> Convert(std::span<const types::Value> old_row,
                                        Arena* arena) override;
  void ThrowDuplicate(int index) override;

 private:
  /// The source of a target column's values.
  struct Source {
    /// The column's ordinal in the old table, or -1 for a new column.
    int old_ordinal = -1;
    bool same_type = false;
    types::Value constant;  // The value of a new column that is the same in every row.
  };

  Source SourceOf(const catalog::ColumnDef& column, bool by_name);
  /// Prepares for the first row, when the rules are known.
  void Start();
  std::vector<uint32_t> KeptGeneratedColumns() const;
  types::Value ConvertValue(types::Value value, const types::DataType& from,
                            const catalog::ColumnDef& column);
  bool NeedsAutoIncrementValue(const Source& source, const catalog::ColumnDef& column,
                               const types::Value& value) const;
  types::Value NextAutoIncrementValue(const catalog::ColumnDef& column);
  types::Value ReplaceNull(const catalog::ColumnDef& column);
  types::Value ValueOf(size_t ordinal, std::span<const types::Value> old_row);

  SessionContext& session_;
  const catalog::TablePtr from_, to_;
  Arena constants_;
  std::vector<Source> sources_;
  std::vector<bool> computed_;  // By ordinal, true for new columns with a DEFAULT expression.
  RowCompletion completion_;
  types::StoreContext store_;
  /// The session's auto_increment_increment and auto_increment_offset.
  const uint64_t increment_, offset_;
  std::vector<types::Value> row_;
  uint64_t rows_ = 0;
  bool uses_copy_rules_ = false;
  bool keeps_generated_values_ = true;
  /// True if a generated value that does not fit its column is adjusted even in strict mode.
  bool adjusts_generated_values_;
};

}  // namespace sixfold::exec
