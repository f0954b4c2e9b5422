// Takes the rows of a table rebuild through the steps of the row pipeline that precede the write
// (see core/engine/exec/dml/pipeline/row_pipeline.h): generated columns and CHECK constraints.
#pragma once

#include <memory>
#include <span>
#include <vector>

#include "core/engine/catalog/definitions.h"
#include "core/engine/exec/plan_names.h"
#include "core/engine/types/value.h"

namespace sixfold::exec {

/// Completes and checks rows for one table. The constructor binds the table's expressions once.
class RowCompletion {
 public:
  RowCompletion(SessionContext& session, const catalog::TablePtr& table);
  ~RowCompletion();

  /// Returns true if the table has anything to compute or check. Complete() may be called only
  /// then.
  bool needed() const { return needed_; }
  /// Makes Complete() adjust values that do not fit their columns, as it does outside strict mode.
  void AdjustInvalidValues();
  /// Makes Complete() keep the values of these generated columns, and skip the CHECK constraints
  /// that depend on the session.
  void KeepValuesOf(std::vector<uint32_t> columns);
  /// Computes the generated columns and the defaults of the columns marked in `defaulted`, in
  /// place. The new values are valid until the next call. Throws ER_CHECK_CONSTRAINT_VIOLATED
  /// (3819) if the row violates a CHECK constraint.
  void Complete(std::span<types::Value> row, const std::vector<bool>& defaulted);

 private:
  struct Evaluator;
  std::unique_ptr<Evaluator> evaluator_;
  bool needed_ = false;
  std::vector<uint32_t> kept_;
  uint64_t rows_ = 0;
};

/// Returns true if the column's default is an expression that must be evaluated for each row.
/// CURRENT_TIMESTAMP does not count, because it is the same for all rows of a statement.
bool HasComputedDefault(const catalog::ColumnDef& column);

}  // namespace sixfold::exec
