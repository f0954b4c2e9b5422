#include "core/plan/optimize/join_variables.h"

#include <algorithm>

#include "core/plan/expression/nodes.h"
#include "core/plan/query/block.h"

namespace sixfold::plan {

JoinVariables::JoinVariables(const QueryBlock& block) {
  for (Expression* condition : block.conditions) AddAssigned(condition);
  for (const TableRef& table : block.tables) {
    if (table.derived == nullptr || table.derived->blocks.empty()) continue;
    const QueryBlock& select = table.derived->blocks.front();
    if (!select.tables.empty()) continue;
    for (Expression* output : select.output) AddAssigned(output);
  }
}

void JoinVariables::AddAssigned(Expression* expression) {
  WalkExpression(expression, [this](Expression* e) {
    if (const auto* assignment = dynamic_cast<AssignVariableExpr*>(e))
      names_.push_back(assignment->name());
  });
}

bool JoinVariables::UsedBy(Expression* expression) const {
  if (names_.empty()) return false;
  bool used = false;
  WalkExpression(expression, [&](Expression* e) {
    const auto* read = dynamic_cast<UserVariableExpr*>(e);
    used = used || dynamic_cast<AssignVariableExpr*>(e) != nullptr ||
           (read != nullptr && std::ranges::count(names_, read->name()) > 0);
  });
  return used;
}

}  // namespace sixfold::plan
