#include "core/engine/exec/dml/joined_row_binder.h"

#include "core/engine/plan/expression/nodes.h"

namespace sixfold::exec {

Expression* JoinedRowBinder::Bind(const sql::Expression& expression, Scope* scope,
                                  plan::Clause clause) {
  std::vector<size_t> known;
  for (const TableRef& table : block_.tables) known.push_back(table.references.size());
  Expression* bound = binder_.expressions().BindScalarIn(expression, scope, clause);
  for (size_t t = 0; t < known.size(); t++) {
    TableRef& table = block_.tables[t];
    const std::vector<ColumnExpr*> added(
        table.references.begin() + static_cast<ptrdiff_t>(known[t]), table.references.end());
    table.references.resize(known[t]);
    for (ColumnExpr* column : added) column->Redirect(SlotOf(&table, column->ordinal()));
  }
  return bound;
}

uint32_t JoinedRowBinder::SlotOf(TableRef* table, uint32_t ordinal) {
  if (table == &target_ && ordinal < program_.width()) return ordinal;
  read_.push_back(static_cast<uint32_t>(block_.output.size()));
  block_.output.push_back(binder_.names().NewColumn(table, ordinal));
  return program_.extra_begin() + program_.extra_values++;
}

}  // namespace sixfold::exec
