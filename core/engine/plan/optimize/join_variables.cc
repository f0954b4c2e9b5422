#include "core/engine/plan/optimize/join_variables.h"

#include <algorithm>

#include "core/engine/plan/expression/nodes.h"
#include "core/engine/plan/expression/subquery.h"
#include "core/engine/plan/query/block.h"

namespace sixfold::plan {
namespace {

/// Calls `visit` for each node of `root`, including those in the select lists and conditions of the
/// subqueries that may use variables.
void WalkWithSubqueries(Expression* root, const std::function<void(Expression*)>& visit) {
  WalkExpression(root, [&](Expression* e) {
    visit(e);
    const auto* subquery = dynamic_cast<SubqueryExpr*>(e);
    if (subquery == nullptr || !subquery->query().volatile_result) return;
    for (const QueryBlock& block : subquery->query().blocks) {
      for (const auto* list : {&block.output, &block.conditions, &block.having}) {
        for (Expression* inner : *list) WalkWithSubqueries(inner, visit);
      }
    }
  });
}

}  // namespace

JoinVariables::JoinVariables(const QueryBlock& block) {
  for (Expression* condition : block.conditions) AddAssigned(condition);
  for (Expression* output : block.output) AddAssigned(output);
  for (const TableRef& table : block.tables) {
    if (table.derived == nullptr || table.derived->blocks.empty()) continue;
    const QueryBlock& select = table.derived->blocks.front();
    if (!select.tables.empty()) continue;
    for (Expression* output : select.output) AddAssigned(output);
  }
}

void JoinVariables::AddAssigned(Expression* expression) {
  WalkWithSubqueries(expression, [this](Expression* e) {
    if (const auto* assignment = dynamic_cast<AssignVariableExpr*>(e))
      names_.push_back(assignment->name());
  });
}

bool JoinVariables::UsedBy(Expression* expression) const {
  if (names_.empty()) return false;
  bool used = false;
  WalkWithSubqueries(expression, [&](Expression* e) {
    const auto* read = dynamic_cast<UserVariableExpr*>(e);
    used = used || dynamic_cast<AssignVariableExpr*>(e) != nullptr ||
           (read != nullptr && std::ranges::contains(names_, read->name()));
  });
  return used;
}

}  // namespace sixfold::plan
