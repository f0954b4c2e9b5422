// Provides HasNode(), which searches a bound expression for nodes of certain classes.
#pragma once

#include "core/engine/plan/expression/nodes.h"

namespace sixfold::plan {

/// Returns true if `root` or any of its descendants is an instance of one of `Classes`.
template <typename... Classes>
bool HasNode(Expression* root) {
  bool has = false;
  WalkExpression(root, [&](Expression* e) { has = has || (dynamic_cast<Classes*>(e) || ...); });
  return has;
}

}  // namespace sixfold::plan
