// Defines PlanNode, one step of a physical plan. A plan is an immutable tree of nodes that holds no
// execution state. For each execution, core/engine/exec opens a cursor on each node, so any number
// of executions can share the tree.
//
// A row is an array of slots, each of which holds one value. All joined rows of a query block (one
// SELECT) have the same number of slots. The used columns of each table occupy a range of slots
// [begin, end), in join order, and a node fills only the slots of the tables below it. Grouping,
// windows and projection arrange the slots differently (see query/block.h).
#pragma once

#include <cstdint>
#include <string>
#include <vector>

namespace sixfold::plan {

class Expression;

enum class NodeKind : uint8_t {
  kSingleRow,
  kLeftRow,
  kValues,
  kTableScan,
  kVirtualScan,
  kDerivedScan,
  kWorkingScan,
  kJsonTable,
  kIndexJoin,
  kLateralJoin,
  kHashJoin,
  kFilter,
  kAggregate,
  kWindow,
  kPredict,
  kProject,
  kDistinct,
  kSort,
  kLimit,
  kSetOperation,
  kRecursiveUnion,
};

/// The base class of all plan nodes. `kind` identifies the derived class.
struct PlanNode {
  explicit PlanNode(NodeKind node_kind) : kind(node_kind) {}
  virtual ~PlanNode() = default;
  /// Returns the node's line in EXPLAIN FORMAT=TREE, or an empty string if it has none.
  virtual std::string Describe() const = 0;
  virtual std::vector<const PlanNode*> children() const { return {}; }
  /// Returns the text of the node's filter condition, which EXPLAIN shows on the line above the
  /// node. Returns an empty string if there is no condition.
  virtual std::string Condition() const { return {}; }
  /// Returns the EXPLAIN lines for the table accesses that the node performs without a child node.
  virtual std::vector<std::string> access_descriptions() const { return {}; }

  const NodeKind kind;
  double estimated_rows = 1;
  double estimated_cost = 0;  // In the units of core/engine/plan/optimize/cost.h.
};

}  // namespace sixfold::plan
