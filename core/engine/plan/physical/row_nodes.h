// Defines the plan nodes that process the rows of a query block (one SELECT) after its joins:
// filtering, grouping, window functions, projection, DISTINCT, sorting and LIMIT. A slot is a
// position in a row, and holds one value (see plan_node.h).
#pragma once

#include <string>
#include <vector>

#include "core/engine/plan/physical/plan_node.h"
#include "core/engine/types/data_type.h"

namespace sixfold::plan {

struct QueryBlock;

/// Returns the rows for which all conditions are true.
struct Filter final : PlanNode {
  /// The input rows occupy the slots [from, to).
  Filter(const PlanNode* rows, std::vector<Expression*> all, uint32_t from, uint32_t to,
         bool each_row = false)
      : PlanNode(NodeKind::kFilter),
        child(rows),
        conditions(std::move(all)),
        begin(from),
        end(to),
        row_by_row(each_row) {}
  std::string Describe() const override { return {}; }
  std::string Condition() const override;
  std::vector<const PlanNode*> children() const override { return {child}; }

  const PlanNode* child;
  std::vector<Expression*> conditions;
  uint32_t begin, end;
  /// True if each row is returned before the conditions are evaluated for the next one.
  bool row_by_row;
};

/// Returns one row for each group: its keys, its aggregates and the first values of other columns.
/// Groups are returned in the order of their first rows, unless QueryBlock::sorted_groups is set.
/// WITH ROLLUP, groups are sorted and are followed by their super-aggregate rows.
struct Aggregation final : PlanNode {
  /// `of` is the query block that defines the keys and aggregates. `whole` is true if there is no
  /// GROUP BY, in which case the node returns one row even for empty input.
  Aggregation(const PlanNode* rows, const QueryBlock* of, bool whole, bool sorted_input)
      : PlanNode(NodeKind::kAggregate),
        child(rows),
        block(of),
        single(whole),
        in_order(sorted_input) {}
  std::string Describe() const override {
    if (in_order) return "Group aggregate";
    return single ? "Aggregate" : "Aggregate using temporary table";
  }
  std::vector<const PlanNode*> children() const override { return {child}; }

  const PlanNode* child;
  const QueryBlock* block;
  bool single;
  bool in_order;  // True if the input rows of each group are adjacent.
};

/// Appends one slot for each window function of the block.
struct Window final : PlanNode {
  /// `layout` is the number of slots in the input rows.
  Window(const PlanNode* rows, const QueryBlock* of, uint32_t layout)
      : PlanNode(NodeKind::kWindow), child(rows), block(of), width(layout) {}
  std::string Describe() const override { return "Window aggregate with buffering"; }
  std::vector<const PlanNode*> children() const override { return {child}; }

  const PlanNode* child;
  const QueryBlock* block;
  uint32_t width;
};

/// Evaluates the output expressions for each row. A null child stands for one row without columns,
/// as in a SELECT without FROM.
struct Project final : PlanNode {
  Project(const PlanNode* rows, std::vector<Expression*> items)
      : PlanNode(NodeKind::kProject), child(rows), output(std::move(items)) {}
  std::string Describe() const override {
    return child == nullptr ? "Rows fetched before execution" : "";
  }
  std::vector<const PlanNode*> children() const override {
    return child == nullptr ? std::vector<const PlanNode*>{} : std::vector<const PlanNode*>{child};
  }

  const PlanNode* child;
  std::vector<Expression*> output;
};

/// Returns the first of each set of rows that are equal in their leading `types.size()` columns.
struct Distinct final : PlanNode {
  /// `in_order` is true if the input is sorted and the output must preserve that order.
  Distinct(const PlanNode* rows, uint32_t columns, std::vector<types::DataType> visible,
           bool in_order)
      : PlanNode(NodeKind::kDistinct),
        child(rows),
        width(columns),
        types(std::move(visible)),
        keeps_order(in_order) {}
  std::string Describe() const override { return "Deduplicate rows"; }
  std::vector<const PlanNode*> children() const override { return {child}; }

  const PlanNode* child;
  uint32_t width;
  std::vector<types::DataType> types;
  bool keeps_order;
};

struct SortColumn {
  uint32_t column = 0;
  bool descending = false;
  types::DataType type;
};

/// Sorts rows by some of their columns. The sort is stable. With a limit, only the first rows of
/// the order have to be retained.
struct Sort final : PlanNode {
  /// `count` and `skip` may be null. A Limit node above this one applies the limit itself.
  Sort(const PlanNode* rows, uint32_t slots, std::vector<SortColumn> by, Expression* count,
       Expression* skip)
      : PlanNode(NodeKind::kSort),
        child(rows),
        width(slots),
        columns(std::move(by)),
        limit(count),
        offset(skip) {}
  std::string Describe() const override { return "Sort"; }
  std::vector<const PlanNode*> children() const override { return {child}; }

  const PlanNode* child;
  uint32_t width;
  std::vector<SortColumn> columns;
  Expression* limit;
  Expression* offset;
};

/// Returns the rows at the positions [offset, offset + count).
struct Limit final : PlanNode {
  /// If `count_all` is true, the remaining rows are counted for FOUND_ROWS() (SQL_CALC_FOUND_ROWS).
  Limit(const PlanNode* rows, Expression* take, Expression* skip, bool count_all)
      : PlanNode(NodeKind::kLimit),
        child(rows),
        count(take),
        offset(skip),
        calc_found_rows(count_all) {}
  std::string Describe() const override { return "Limit"; }
  std::vector<const PlanNode*> children() const override { return {child}; }

  const PlanNode* child;
  Expression* count;
  Expression* offset;
  bool calc_found_rows;
};

}  // namespace sixfold::plan
