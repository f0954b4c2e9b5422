#include "core/engine/exec/dml/batched_assignment.h"

#include <algorithm>

#include "core/engine/plan/expression/model_call.h"
#include "core/engine/plan/expression/nodes.h"
#include "core/engine/plan/expression/subquery.h"

namespace sixfold::exec {
namespace {

/// Returns true if `node` could have another value while the row is updated than when it is read.
bool DependsOnUpdate(const Expression* node, const TableRef& target,
                     std::span<const uint32_t> assigned) {
  if (const auto* column = dynamic_cast<const ColumnExpr*>(node)) {
    if (column->table() != &target || assigned.empty()) return false;
    const std::vector<catalog::ColumnDef>& columns = target.table->columns;
    const uint32_t ordinal = column->ordinal();
    return ordinal >= columns.size() || columns[ordinal].generated ||
           std::ranges::contains(assigned, ordinal);
  }
  if (const auto* subquery = dynamic_cast<const SubqueryExpr*>(node))
    return subquery->query().HasLocalSideEffects() || !subquery->query().variables.empty();
  if (dynamic_cast<const plan::StoredCallExpr*>(node) != nullptr)
    return plan::AsModelCall(node) == nullptr;
  return dynamic_cast<const plan::UserVariableExpr*>(node) != nullptr ||
         dynamic_cast<const plan::AssignVariableExpr*>(node) != nullptr;
}

}  // namespace

Expression* BindBatchedAssignment(Binder& binder, const sql::Expression& value, Scope* scope,
                                  const TableRef& target, std::span<const uint32_t> assigned,
                                  RowProgram* program, std::vector<uint32_t>* read) {
  Expression* bound = binder.expressions().BindScalarIn(value, scope, plan::Clause::kSelect);
  bool depends = false;
  plan::WalkExpression(bound, [&](Expression* node) {
    depends = depends || DependsOnUpdate(node, target, assigned);
  });
  if (depends) return nullptr;
  std::vector<Expression*>& output = scope->block->output;
  read->push_back(static_cast<uint32_t>(output.size()));
  output.push_back(bound);
  return binder.arena()->New<SlotExpr>(program->extra_begin() + program->extra_values++, 0,
                                       bound->type());
}

}  // namespace sixfold::exec
