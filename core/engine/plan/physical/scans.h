// Defines the plan nodes that produce rows: scans of base, virtual and derived tables, and VALUES.
//
// A node that reads a table produces rows of `width` slots (value positions; see plan_node.h), and
// stores the used columns in the slots from `slot_begin`. It returns only the rows that satisfy all
// of its filters. A state ID identifies data that the Execution holds for one run of the plan.
#pragma once

#include <string>
#include <vector>

#include "core/engine/plan/physical/plan_node.h"
#include "core/engine/plan/physical/table_access.h"
#include "core/engine/types/data_type.h"

namespace sixfold::plan {

class VirtualTable;

/// Reads one base table through an access path.
struct TableScan final : PlanNode {
  TableScan(TableAccess read, std::vector<Expression*> conditions)
      : PlanNode(NodeKind::kTableScan), access(std::move(read)), filters(std::move(conditions)) {}
  std::string Describe() const override { return access.Describe(); }
  std::vector<std::string> access_descriptions() const override;
  std::string Condition() const override;

  TableAccess access;
  std::vector<Expression*> filters;
};

/// Specifies the columns that a scan reads, the slots in which it stores them, and its filters.
struct ScanOutput {
  std::string alias;
  std::vector<uint32_t> columns;  // The ordinals to read into the slots from `slot_begin`.
  uint32_t slot_begin = 0;
  uint32_t width = 0;  // The number of slots in the block's rows.
  std::vector<Expression*> filters;
};

/// Reads a virtual table, such as one of information_schema.
struct VirtualScan final : PlanNode {
  /// A condition `column` = `value`, which the table may use to generate fewer rows.
  struct Hint {
    uint32_t column;
    Expression* value;
  };
  VirtualScan(const VirtualTable* source, ScanOutput to, std::vector<Hint> known)
      : PlanNode(NodeKind::kVirtualScan),
        table(source),
        output(std::move(to)),
        hints(std::move(known)) {}
  std::string Describe() const override { return "Table scan on " + output.alias; }
  std::string Condition() const override;

  const VirtualTable* table;
  ScanOutput output;
  std::vector<Hint> hints;
  /// The filters that read only one column, as `value`. The table may test them early.
  std::vector<Hint> column_filters;
};

/// Reads a derived table. Rows that are read once are streamed. Rows that are read repeatedly, such
/// as those of a common table expression, are materialized in state `state_id` for the whole
/// execution.
struct DerivedScan final : PlanNode {
  /// If `state` is UINT32_MAX, the rows are not materialized.
  DerivedScan(const PlanNode* inner, uint32_t inner_width, ScanOutput to, uint32_t state)
      : PlanNode(NodeKind::kDerivedScan),
        plan(inner),
        plan_width(inner_width),
        output(std::move(to)),
        state_id(state) {}
  std::string Describe() const override { return "Table scan on " + output.alias; }
  std::string Condition() const override;
  std::vector<const PlanNode*> children() const override { return {plan}; }

  const PlanNode* plan;
  uint32_t plan_width;
  ScanOutput output;
  uint32_t state_id;
  /// A DECIMAL slot that must be rounded to its scale. A quotient carries more digits than its type
  /// declares, but a table column does not.
  struct DecimalSlot {
    uint32_t slot;
    int scale;
  };
  std::vector<DecimalSlot> decimals;
};

/// Reads the rows of the previous iteration of a recursive common table expression from state
/// `state_id`.
struct WorkingScan final : PlanNode {
  WorkingScan(ScanOutput to, uint32_t state)
      : PlanNode(NodeKind::kWorkingScan), output(std::move(to)), state_id(state) {}
  std::string Describe() const override { return "Scan new records on " + output.alias; }

  ScanOutput output;
  uint32_t state_id;
};

/// Returns the rows of a VALUES ROW(...), ... statement, converted to `types`.
struct ValuesRows final : PlanNode {
  ValuesRows(std::vector<std::vector<Expression*>> items, std::vector<types::DataType> columns)
      : PlanNode(NodeKind::kValues), rows(std::move(items)), types(std::move(columns)) {}
  std::string Describe() const override { return "Rows fetched before execution"; }

  std::vector<std::vector<Expression*>> rows;
  std::vector<types::DataType> types;
};

/// Returns one row without columns. This is the input of a SELECT without tables.
struct SingleRow final : PlanNode {
  SingleRow() : PlanNode(NodeKind::kSingleRow) {}
  std::string Describe() const override { return "Rows fetched before execution"; }
};

}  // namespace sixfold::plan
