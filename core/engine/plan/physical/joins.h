// Defines the plan nodes for joins. Each joins the rows produced so far (the left side) with one
// more table or group of joined tables (the right side). A slot is a position in a row, and holds
// the value of one column (see plan_node.h).
#pragma once

#include <string>
#include <vector>

#include "core/engine/plan/join_kind.h"
#include "core/engine/plan/physical/plan_node.h"
#include "core/engine/plan/physical/table_access.h"
#include "core/engine/types/data_type.h"

namespace sixfold::plan {

/// The slots of a join's rows, which are `width` slots wide. The left side occupies [left_begin,
/// left_end), and the right side occupies [right_begin, right_end).
struct JoinLayout {
  uint32_t width = 0;
  uint32_t left_begin = 0, left_end = 0;
  uint32_t right_begin = 0, right_end = 0;
  /// True if each row is returned before the conditions are evaluated for the next one.
  bool row_by_row = false;
};

/// An index nested-loop join, which reads the right table for each left row with a key that depends
/// on that row.
struct IndexJoin final : PlanNode {
  IndexJoin(const PlanNode* rows, TableAccess right, JoinKind join_kind, JoinLayout slots,
            std::vector<Expression*> on)
      : PlanNode(NodeKind::kIndexJoin),
        left(rows),
        access(std::move(right)),
        join(join_kind),
        layout(slots),
        conditions(std::move(on)) {}
  std::string Describe() const override;
  std::string Condition() const override;
  std::vector<const PlanNode*> children() const override { return {left}; }
  std::vector<std::string> access_descriptions() const override { return {access.Describe()}; }

  const PlanNode* left;
  TableAccess access;
  JoinKind join;
  JoinLayout layout;
  std::vector<Expression*> conditions;
};

/// The leaf of the right plan of a LateralJoin. It returns one row, the join's current left row, so
/// that the nodes above it can look up the matching rows of other tables.
struct LeftRow final : PlanNode {
  explicit LeftRow(JoinLayout slots) : PlanNode(NodeKind::kLeftRow), layout(slots) {}
  std::string Describe() const override { return "Current row of the outer join"; }

  JoinLayout layout;  // The layout of that join.
};

/// A nested-loop join that runs the plan `right` for each left row. If `start` is null, `right`
/// reads a LATERAL derived table, which sees the left row as the row of its enclosing query.
/// Otherwise `right` joins several tables of the same query block, and receives the left row from
/// its leaf `start`. The columns of `right` are stored in the slots from `layout.right_begin`.
struct LateralJoin final : PlanNode {
  LateralJoin(const PlanNode* rows, const PlanNode* plan, JoinKind join_kind, JoinLayout slots,
              std::vector<Expression*> on)
      : PlanNode(NodeKind::kLateralJoin),
        left(rows),
        right(plan),
        join(join_kind),
        layout(slots),
        conditions(std::move(on)) {}
  std::string Describe() const override {
    return start == nullptr ? "Nested loop lateral join" : "Nested loop left join";
  }
  std::string Condition() const override;
  std::vector<const PlanNode*> children() const override { return {left, right}; }

  const PlanNode* left;
  const PlanNode* right;
  const LeftRow* start = nullptr;
  /// If not empty, `right` sees only these values of the left row, as the ProbeOperands of the
  /// first.
  std::vector<Expression*> keys;
  JoinKind join;
  JoinLayout layout;
  std::vector<Expression*> conditions;
};

/// A hash join. Without keys, it tests every pair of rows. If the left side is small, it becomes
/// the build side, and the output follows the order of the right rows. `keeps_left_order` prevents
/// this and preserves the order of the left rows.
struct HashJoin final : PlanNode {
  struct Key {
    Expression* left;
    Expression* right;
    types::DataType type;    // The type to which both sides are converted.
    bool null_safe = false;  // True if NULL matches NULL.
  };
  HashJoin(const PlanNode* rows, const PlanNode* right_rows, JoinKind join_kind, JoinLayout slots,
           std::vector<Key> on_keys, std::vector<Expression*> on, bool in_order)
      : PlanNode(NodeKind::kHashJoin),
        left(rows),
        right(right_rows),
        join(join_kind),
        layout(slots),
        keys(std::move(on_keys)),
        conditions(std::move(on)),
        keeps_left_order(in_order) {}
  std::string Describe() const override;
  std::vector<const PlanNode*> children() const override { return {left, right}; }

  const PlanNode* left;
  const PlanNode* right;
  JoinKind join;
  JoinLayout layout;
  std::vector<Key> keys;
  std::vector<Expression*> conditions;
  bool keeps_left_order;
};

}  // namespace sixfold::plan
