// Formats plan nodes for EXPLAIN FORMAT=TREE, with the wording of MySQL 8.0.
#include "core/engine/plan/expression/expression_text.h"
#include "core/engine/plan/expression/model_call.h"
#include "core/engine/plan/expression/precomputed.h"
#include "core/engine/plan/physical/joins.h"
#include "core/engine/plan/physical/predict.h"
#include "core/engine/plan/physical/row_nodes.h"
#include "core/engine/plan/physical/scans.h"
#include "core/engine/plan/physical/table_access.h"
#include "core/engine/plan/physical/union_nodes.h"

namespace sixfold::plan {

std::string TableAccess::Describe() const {
  if (path.match != nullptr)
    return fmt::format("Full-text index search on {} using {}", alias,
                       table->indexes[path.match_index].name);
  const catalog::IndexDef& index = table->indexes[path.index];
  if (!path.branches.empty())
    return path.is_intersection ? "Intersect rows sorted by row ID"
                                : "Deduplicate rows sorted by row ID";
  if (path.groups && !path.IsLooseScan())
    return fmt::format("Index skip scan on {} using {}", alias, index.name);
  if (path.IsLooseScan())
    return fmt::format("Index skip scan for grouping on {} using {}", alias, index.name);
  if (path.unique_point)
    return fmt::format("Single-row index lookup on {} using {}", alias, index.name);
  if (!path.parts.empty()) {
    bool points = path.alternatives.empty();
    for (const KeyPartAccess& part : path.parts) points = points && part.single_value;
    return fmt::format("{} on {} using {}", points ? "Index lookup" : "Index range scan", alias,
                       index.name);
  }
  if (path.index == 0 && !path.ordered) return fmt::format("Table scan on {}", alias);
  return fmt::format("{} on {} using {}", path.covering ? "Covering index scan" : "Index scan",
                     alias, index.name);
}

std::string IndexJoin::Describe() const {
  switch (join) {
    case JoinKind::kLeft:
      return "Nested loop left join";
    case JoinKind::kSemi:
      return "Nested loop semijoin";
    case JoinKind::kAnti:
      return "Nested loop antijoin";
    case JoinKind::kInner:
      break;
  }
  return "Nested loop inner join";
}

std::string HashJoin::Describe() const {
  const char* shape = join == JoinKind::kLeft   ? "Left hash join"
                      : join == JoinKind::kSemi ? "Hash semijoin"
                      : join == JoinKind::kAnti ? "Hash antijoin"
                                                : "Inner hash join";
  std::string text;
  for (const Key& key : keys) {
    text += fmt::format("{}({} {} {})", text.empty() ? "" : " and ", ExpressionText(*key.left),
                        key.null_safe ? "<=>" : "=", ExpressionText(*key.right));
  }
  if (text.empty()) text = "(no condition)";
  if (!conditions.empty()) text += ", extra conditions: " + ConditionText(conditions);
  return fmt::format("{} {}", shape, text);
}

std::string Predict::Describe() const {
  std::string text;
  for (const PredictStep& step : steps) {
    const StoredCallExpr* call = AsModelCall(step.target->inner());
    if (call == nullptr) continue;
    text += fmt::format("{}{} in batches of up to {} row(s)", text.empty() ? "" : ", ",
                        ExpressionText(*call), call->function().model->max_batch_rows);
  }
  return "Batched machine learning: " + text;
}

std::string Filter::Condition() const { return ConditionText(conditions); }
std::string TableScan::Condition() const { return ConditionText(filters); }
std::string VirtualScan::Condition() const { return ConditionText(output.filters); }
std::string DerivedScan::Condition() const { return ConditionText(output.filters); }
std::string IndexJoin::Condition() const { return ConditionText(conditions); }
std::string LateralJoin::Condition() const { return ConditionText(conditions); }

std::vector<std::string> TableScan::access_descriptions() const {
  std::vector<std::string> notes;
  for (const TableAccess& part : access.branches) notes.push_back(part.Describe());
  return notes;
}

std::string SetOperation::Describe() const {
  const char* name = operation == SetOperationKind::kUnion       ? "Union"
                     : operation == SetOperationKind::kIntersect ? "Intersect"
                                                                 : "Except";
  return std::string(name) + (all ? " all materialize" : " materialize with deduplication");
}

}  // namespace sixfold::plan
