// Binds the expressions of an UPDATE that read the joined row but are evaluated in the row program
// of one target: new values and WITH CHECK OPTION conditions.
#pragma once

#include <vector>

#include "core/engine/exec/dml/pipeline/row_program.h"

namespace sixfold::exec {

/// Binds expressions so that the columns of `target` are read from the row being built. Each column
/// of another table is added to the output of `block` and to RowProgram::extra_values, and its
/// output position is appended to `read`.
class JoinedRowBinder {
 public:
  JoinedRowBinder(Binder& binder, QueryBlock* block, const TableRef& target, RowProgram* program,
                  std::vector<uint32_t>* read)
      : binder_(binder), block_(*block), target_(target), program_(*program), read_(*read) {}

  /// Binds `expression` in `scope`, whose tables belong to the block.
  Expression* Bind(const sql::Expression& expression, Scope* scope, plan::Clause clause);

 private:
  uint32_t SlotOf(TableRef* table, uint32_t ordinal);

  Binder& binder_;
  QueryBlock& block_;
  const TableRef& target_;
  RowProgram& program_;
  std::vector<uint32_t>& read_;
};

}  // namespace sixfold::exec
