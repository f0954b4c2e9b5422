#include "core/engine/plan/physical/table_access.h"

#include "core/engine/plan/expression/function.h"
#include "core/engine/plan/expression/subquery.h"

namespace sixfold::plan {
namespace {

void ForEachBoundOf(const IntervalSpec& spec, const std::function<void(Expression*)>& visit) {
  Expression* const subquery = spec.in_subquery;
  for (Expression* e :
       {spec.lower, spec.upper, subquery, spec.elements, spec.intersects, spec.all_if}) {
    if (e != nullptr) visit(e);
  }
  for (Expression* e : spec.excluded) visit(e);
  if (spec.like == nullptr) return;
  for (size_t i = 1; i < spec.like->args().size(); ++i) visit(spec.like->args()[i]);
}

}  // namespace

void AccessPath::ForEachBound(const std::function<void(Expression*)>& visit) const {
  for (const KeyPartAccess& part : parts) {
    for (const std::vector<IntervalSpec>& predicate : part.predicates) {
      for (const IntervalSpec& spec : predicate) ForEachBoundOf(spec, visit);
    }
  }
}

}  // namespace sixfold::plan
