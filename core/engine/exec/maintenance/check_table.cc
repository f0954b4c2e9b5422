#include "core/engine/exec/maintenance/check_table.h"

#include <algorithm>

#include "core/engine/exec/dml/pipeline/standalone_builder.h"
#include "core/engine/plan/session_context.h"
#include "core/engine/txn/encoding/row_values.h"
#include "core/engine/txn/maintenance/table_problems.h"
#include "core/engine/txn/transaction.h"
#include "core/engine/types/compare_values.h"
#include "core/engine/types/error/diagnostics.h"
#include "core/engine/types/error/error_classes.h"

namespace sixfold::exec {
namespace {

/// Names a generated column for the user, who does not see the hidden ones.
std::string GeneratedColumnText(const catalog::TableDef& table, uint32_t ordinal) {
  const catalog::ColumnDef& column = table.columns[ordinal];
  if (!column.hidden) return fmt::format("generated column '{}'", column.name);
  for (const catalog::IndexDef& index : table.indexes) {
    if (std::ranges::contains(index.parts, ordinal, &catalog::KeyPart::column))
      return fmt::format("expression of index '{}'", index.name);
  }
  return "partitioning expression";
}

/// Evaluates the generated columns and CHECK constraints of a table for stored rows. Values are
/// adjusted as under IGNORE, because a row may have been written that way. Expressions that depend
/// on the session are skipped.
class ExpressionCheck {
 public:
  ExpressionCheck(SessionContext& session, const catalog::TablePtr& table)
      : standalone_(session, table, /*ignore=*/true) {
    builder_.DisableStrictMode();
  }

  std::vector<std::string> ProblemsOf(std::span<const types::Value> row) {
    std::vector<std::string> problems;
    builder_.NextRow(++rows_);
    builder_.LoadRow(row);
    try {
      CheckConstraints(&problems);
      CheckGeneratedColumns(row, &problems);
    } catch (const SqlError& error) {
      if (!IsStatementError(error.code())) throw;
      problems.push_back(fmt::format("A generated column or CHECK constraint fails with error {}",
                                     error.number()));
    }
    return problems;
  }

 private:
  void CheckConstraints(std::vector<std::string>* problems) {
    for (const RowProgram::Check& check : program_.checks) {
      if (check.depends_on_session) continue;
      const types::Value value = check.expression->Eval(builder_.context());
      if (!value.is_null() && !IsTrue(value))
        problems->push_back(fmt::format("Check constraint '{}' is violated", check.name));
    }
  }

  void CheckGeneratedColumns(std::span<const types::Value> row,
                             std::vector<std::string>* problems) {
    builder_.BeginNewRow();
    for (const uint32_t c : program_.session_dependent) builder_.SetStored(c, row[c]);
    builder_.ComputeGenerated();
    builder_.ComputePartitioning();
    for (uint32_t c = 0; c < row.size(); ++c) {
      if (!program_.table->columns[c].generated || txn::IdenticalValues(builder_.column(c), row[c]))
        continue;
      problems->push_back(fmt::format("The stored value of the {} differs from the computed value",
                                      GeneratedColumnText(*program_.table, c)));
    }
  }

  StandaloneBuilder standalone_;
  RowBuilder& builder_ = standalone_.builder();
  const RowProgram& program_ = builder_.program();
  uint64_t rows_ = 0;
};

}  // namespace

std::vector<std::string> CheckTable(SessionContext& session, const catalog::TablePtr& table,
                                    std::span<const uint32_t> stores) {
  // The warnings of the expressions were reported when the rows were written.
  const types::Diagnostics conditions = session.diagnostics();
  ExpressionCheck expressions(session, table);
  const txn::RowInspector inspect = [&](auto row) { return expressions.ProblemsOf(row); };
  txn::TableProblems problems;
  for (const uint32_t store : stores)
    session.transaction().CheckStore(table, store, inspect, &problems);
  session.diagnostics() = conditions;
  return problems.Messages();
}

}  // namespace sixfold::exec
