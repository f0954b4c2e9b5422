#include "core/engine/exec/subquery_lookups.h"

#include "core/engine/plan/execution_environment.h"
#include "core/engine/plan/physical/plan_node.h"
#include "core/engine/plan/query/block.h"
#include "core/engine/types/compare_values.h"
#include "core/engine/types/error/require_stack.h"

namespace sixfold::exec {

Value ComparePair(Expression* compare, const Value& left, const Value& right,
                  EvalContext& context) {
  RowBatch pair(2, 1);
  pair.at(0, 0) = left;
  pair.at(1, 0) = right;
  pair.set_rows(1);
  EvalContext own = context;
  own.batch = &pair;
  own.row = 0;
  return compare->Eval(own);
}

SubqueryLookups::SubqueryLookups(const SubqueryExpr& node, Execution& execution)
    : node_(node),
      execution_(execution),
      is_correlated_(!node.query().outer_references.empty()),
      probe_(NewCursor(*node.probe().root, execution)),
      operands_(execution.StateOf<plan::ProbeOperands>(&node).values) {
  operands_.resize(node.left().size());
}

bool SubqueryLookups::IsWorthwhile() const {
  return (node_.left().size() == 1 || node_.filters()) &&
         (is_correlated_ || cost_ < node_.query().root->estimated_cost);
}

Value SubqueryLookups::In(EvalContext& context) {
  RequireStack();
  bool has_null = false;
  for (uint32_t c = 0; c < operands_.size(); c++) {
    operands_[c] = node_.left()[c]->Eval(context);
    has_null = has_null || operands_[c].is_null();
  }
  if (!has_null && HasMatchingRow(context)) return Value::Bool(true);
  if (node_.filters()) return Value::Bool(false);
  const bool is_unknown = has_null ? HasRows(context) : HasNull(context);
  return is_unknown ? Value::Null() : Value::Bool(false);
}

bool SubqueryLookups::HasMatchingRow(EvalContext& context) {
  cost_ += node_.probe().cost;
  probe_->Open(&context);
  while (const RowBatch* rows = probe_->Next()) {
    execution_.environment().CheckInterrupted();
    for (uint32_t row = 0; row < rows->rows(); row++) {
      if (MatchesOperands(*rows, row, context)) return true;
    }
  }
  return false;
}

bool SubqueryLookups::MatchesOperands(const RowBatch& rows, uint32_t row, EvalContext& context) {
  for (uint32_t c = 0; c < operands_.size(); c++) {
    const Value& operand = operands_[c];
    const Value& value = rows.at(c, row);
    const bool is_like = operand.is_null()
                             ? value.is_null()
                             : IsTrue(ComparePair(node_.compares()[c], operand, value, context));
    if (!is_like) return false;
  }
  return true;
}

bool SubqueryLookups::HasNull(EvalContext& context) {
  if (!has_null_ || is_correlated_) {
    operands_[0] = Value::Null();
    has_null_ = HasMatchingRow(context);
  }
  return *has_null_;
}

bool SubqueryLookups::HasRows(EvalContext& context) {
  if (!has_rows_ || is_correlated_) {
    if (whole_ == nullptr) whole_ = NewCursor(*node_.query().root, execution_);
    whole_->Open(&context);
    has_rows_ = whole_->Next() != nullptr;
  }
  return *has_rows_;
}

}  // namespace sixfold::exec
