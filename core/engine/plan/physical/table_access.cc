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

void ForEachBoundOf(const std::vector<KeyPartAccess>& parts,
                    const std::function<void(Expression*)>& visit) {
  for (const KeyPartAccess& part : parts) {
    for (const std::vector<IntervalSpec>& predicate : part.predicates) {
      for (const IntervalSpec& spec : predicate) ForEachBoundOf(spec, visit);
    }
  }
}

}  // namespace

void AccessPath::ForEachBound(const std::function<void(Expression*)>& visit) const {
  ForEachBoundOf(parts, visit);
  for (const auto& alternative : alternatives) ForEachBoundOf(alternative, visit);
  if (groups) ForEachBoundOf(groups->parts, visit);
  for (const AccessPath& branch : branches) branch.ForEachBound(visit);
}

std::vector<uint32_t> RowKeyColumns(const catalog::TableDef& table) {
  if (table.implicit_row_id) return {static_cast<uint32_t>(table.columns.size())};
  std::vector<uint32_t> columns;
  for (const catalog::KeyPart& part : table.indexes[0].parts) columns.push_back(part.column);
  return columns;
}

}  // namespace sixfold::plan
