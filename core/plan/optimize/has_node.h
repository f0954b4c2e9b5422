// Whether an expression, or anything below it, is of one of some classes.
#pragma once

#include "core/plan/expression/nodes.h"

namespace sixfold::plan {

template <typename... Classes>
bool HasNode(Expression* root) {
  bool has = false;
  WalkExpression(root, [&](Expression* e) { has = has || (dynamic_cast<Classes*>(e) || ...); });
  return has;
}

}  // namespace sixfold::plan
