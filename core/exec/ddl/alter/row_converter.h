// RowConverter: makes rows of one definition from those of another, converting values as INSERT
// does. Columns pair up; the others get their defaults, numbers or generated values.
#pragma once

#include <vector>

#include "core/base/arena.h"
#include "core/exec/ddl/alter/complete_row.h"
#include "core/txn/online_ddl/row_conversion.h"
#include "core/types/store.h"

namespace sixfold::exec {

class RowConverter final : public txn::RowConversion {
 public:
  /// `by_name`: the tables are two, so columns pair up by name, not by storage id.
  RowConverter(SessionContext& session, catalog::TablePtr from, catalog::TablePtr to, bool by_name);

  /// Throws 1138 for a NULL that strict mode does not replace, 3819, and what conversions throw.
  std::span<const types::Value> Convert(std::span<const types::Value> old_row,
                                        Arena* arena) override;
  void RefuseDuplicate(int index) override;

 private:
  /// Where a column's values come from.
  struct Source {
    int old_ordinal = -1;
    bool same_type = false;
    types::Value constant;  // of a new column that has the same in every row
  };

  Source SourceOf(const catalog::ColumnDef& column, bool by_name);
  bool TakesNumber(const Source& source, const catalog::ColumnDef& column,
                   const types::Value& value) const;
  types::Value NextNumber(const catalog::ColumnDef& column);
  types::Value InsteadOfNull(const catalog::ColumnDef& column);
  types::Value ValueOf(size_t ordinal, std::span<const types::Value> old_row);

  SessionContext& session_;
  const catalog::TablePtr from_, to_;
  Arena constants_;
  std::vector<Source> sources_;
  std::vector<bool> computed_;  // new columns with a DEFAULT expression
  RowCompletion completion_;
  types::StoreContext store_;
  const uint64_t increment_, offset_;  // of AUTO_INCREMENT
  std::vector<types::Value> row_;
  uint64_t rows_ = 0;
};

}  // namespace sixfold::exec
