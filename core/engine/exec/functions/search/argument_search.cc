#include "core/engine/exec/functions/search/argument_search.h"

#include <algorithm>

#include "core/engine/exec/functions/search/equality_index.h"
#include "core/engine/plan/expression/nodes.h"
#include "core/engine/plan/expression/stored_call.h"
#include "core/engine/plan/optimize/has_node.h"
#include "core/engine/plan/optimizer_switch.h"
#include "core/engine/types/compare_values.h"

namespace sixfold::exec {
namespace {

/// The state of one call during one execution.
struct ArgumentSearch final : RunState {
  uint32_t scans = 0;
  bool is_built = false;
  EqualityIndex index;
  // The expressions that the conditions of OR or CASE compare, and their current values.
  std::vector<Expression*> operands;
  std::vector<types::Value> values;
};

/// Returns the state of `call`, or null if its `count` alternatives are to be scanned this time.
ArgumentSearch* SearchOf(const FunctionCall& call, size_t count, EvalContext& context) {
  if (count < kMinIndexedAlternatives || context.execution == nullptr) return nullptr;
  auto& search = context.execution->StateOf<ArgumentSearch>(&call);
  if (search.is_built) return &search;
  if (search.scans++ != kScansBeforeIndexing) return nullptr;
  return plan::IsOptimizerEnabled(context.execution->environment()) ? &search : nullptr;
}

const Comparison* ComparisonAt(const FunctionCall& call, size_t i) {
  return &static_cast<const ComparisonState*>(call.state())->comparisons[i];
}

types::Value EvalForExecution(const Expression& constant, EvalContext& context) {
  return RetainValue(constant.Eval(context), context.execution->arena());
}

/// Returns true for a literal or a parameter. Other constants can fail, so OR and CASE must not
/// evaluate them before they are reached.
bool IsWrittenConstant(const Expression* expression) {
  if (const auto* cached = dynamic_cast<const ConstantExpr*>(expression))
    return IsWrittenConstant(cached->inner());
  for (const std::string_view wrapper : {"unary minus", "number text", "decimal text"}) {
    if (IsCallOf(expression, wrapper))
      return IsWrittenConstant(static_cast<const FunctionCall*>(expression)->args()[0]);
  }
  return dynamic_cast<const LiteralExpr*>(expression) != nullptr ||
         dynamic_cast<const ParameterExpr*>(expression) != nullptr;
}

/// Returns the comparisons of a condition of the form a = 1 AND b = 2 AND ..., or an empty list if
/// it has another form.
std::vector<const FunctionCall*> EqualitiesOf(Expression* const& condition) {
  std::span<Expression* const> terms(&condition, 1);
  if (IsCallOf(condition, "and")) terms = static_cast<const FunctionCall*>(condition)->args();
  std::vector<const FunctionCall*> equalities;
  for (const Expression* term : terms) {
    if (!IsCallOf(term, "=")) return {};
    equalities.push_back(static_cast<const FunctionCall*>(term));
    if (!IsWrittenConstant(equalities.back()->args()[1])) return {};
  }
  return equalities;
}

/// Returns the left operands of `equalities` if all can be evaluated before any condition, and
/// otherwise an empty list. This is so for columns, and for the operand that comes first anyway.
std::vector<Expression*> SearchOperands(std::span<const FunctionCall* const> equalities,
                                        bool is_first_condition) {
  std::vector<Expression*> operands;
  for (const FunctionCall* equality : equalities) {
    Expression* operand = equality->args()[0];
    const bool is_column = dynamic_cast<ColumnExpr*>(operand) != nullptr ||
                           dynamic_cast<SlotExpr*>(operand) != nullptr;
    const bool comes_first = is_first_condition && operands.empty();
    if (!is_column && (!comes_first || plan::HasNode<plan::StoredCallExpr>(operand))) return {};
    operands.push_back(operand);
  }
  return operands;
}

/// Builds the index of OR or CASE. Returns false if too few conditions can be indexed.
bool IndexConditions(const FunctionCall& call, size_t stride, ArgumentSearch* search,
                     EvalContext& context) {
  size_t indexed = 0;
  std::vector<EqualityIndex::Equality> constants;
  for (size_t i = 0; i < call.args().size() / stride; ++i) {
    const std::vector<const FunctionCall*> equalities = EqualitiesOf(call.args()[i * stride]);
    if (search->operands.empty()) search->operands = SearchOperands(equalities, i == 0);
    const auto compares = [](const FunctionCall* equality, const Expression* operand) {
      return SameExpression(equality->args()[0], operand);
    };
    if (equalities.empty() || !std::ranges::equal(equalities, search->operands, compares)) {
      search->index.AddUnindexed();
      continue;
    }
    constants.clear();
    for (const FunctionCall* equality : equalities)
      constants.push_back(
          {ComparisonAt(*equality, 0), EvalForExecution(equality->arg(1), context)});
    search->index.Add(constants, context);
    ++indexed;
  }
  return indexed >= kMinIndexedAlternatives / 2;
}

void IndexItems(const FunctionCall& call, EqualityIndex* index, EvalContext& context) {
  for (size_t i = 1; i < call.args().size(); ++i) {
    if (!call.arg(i).IsConstant()) {
      index->AddUnindexed();
      continue;
    }
    const EqualityIndex::Equality item{ComparisonAt(call, i - 1),
                                       EvalForExecution(call.arg(i), context)};
    index->Add({&item, 1}, context);
  }
}

}  // namespace

Candidates SearchItems(const FunctionCall& call, const types::Value& operand,
                       EvalContext& context) {
  const size_t count = call.args().size() - 1;
  ArgumentSearch* search = SearchOf(call, count, context);
  if (search == nullptr) return Candidates(count);
  if (!search->is_built) IndexItems(call, &search->index, context);
  search->is_built = true;
  return Candidates(search->index.Search({&operand, 1}, context));
}

Candidates SearchConditions(const FunctionCall& call, size_t stride, EvalContext& context) {
  const size_t count = call.args().size() / stride;
  ArgumentSearch* search = SearchOf(call, count, context);
  if (search == nullptr) return Candidates(count);
  if (!search->is_built && !IndexConditions(call, stride, search, context))
    return Candidates(count);
  search->is_built = true;
  search->values.clear();
  for (const Expression* operand : search->operands)
    search->values.push_back(operand->Eval(context));
  return Candidates(search->index.Search(search->values, context));
}

}  // namespace sixfold::exec
