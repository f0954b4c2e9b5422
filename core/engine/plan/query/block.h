// Defines the bound form of a query, in which all names and types are resolved. The binder creates
// it and the optimizer completes it.
//
// - A BoundQuery is a query expression, with its result columns and its plan.
// - A QueryBlock, or block, is one SELECT, with its tables, join tree, conditions and output
//   expressions.
//
// A row is an array of slots, each of which holds one value. A layout specifies what the slots
// contain. The rows of a block pass through the following layouts, in this order:
//
//   joined    one slot for each used column, with the tables in join order
//   grouped   group keys, aggregates, first values of other columns  (grouped blocks only)
//   windowed  the previous layout, one slot for each window function (blocks with windows only)
//   output    visible items, hidden sort keys
//
// Expressions that are evaluated after grouping are rewritten to read the grouped layout. Each use
// of a column is a separate ColumnExpr, so a rewrite can change it in place, even in a subquery.
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "core/engine/catalog/definitions.h"
#include "core/engine/plan/join_kind.h"
#include "core/engine/plan/result_column.h"
#include "core/engine/sql/ast/select.h"
#include "core/engine/txn/transaction.h"
#include "core/engine/types/data_type.h"

namespace sixfold::plan {

struct AccessPath;
class ColumnExpr;
class Expression;
struct PlanNode;
class SlotExpr;
class VirtualTable;
struct QueryBlock;
struct Scope;

/// A set of the tables of one block, with one bit for each TableRef::ordinal.
using TableMask = uint64_t;
inline constexpr uint32_t kMaxTablesPerBlock = 61;

/// A result column of a query, or a column of a table in FROM.
struct OutputColumn {
  ResultColumn info;
  types::DataType type;
  uint8_t coercibility = 2;        // The coercibility of the underlying expression.
  Expression* constant = nullptr;  // The underlying expression, if it is constant.
  /// True if the value depends on user variables or parameters. The length and scale of `type` then
  /// describe only the values that these had during planning.
  bool has_unknown_size = false;
};

/// A reference to the current row of an enclosing block: either a column or the slot of an
/// aggregate. `level` is the nesting level of that block.
struct OuterReference {
  ColumnExpr* column = nullptr;
  const SlotExpr* slot = nullptr;
  uint32_t level = 0;
  /// True if ONLY_FULL_GROUP_BY does not check the column. This applies inside ANY_VALUE, and
  /// inside an item that is referenced by name, because that item as a whole may be a group key.
  bool trusted = false;
};

/// A bound and planned query expression.
struct BoundQuery {
  std::vector<OutputColumn> columns;
  const PlanNode* root = nullptr;
  uint32_t level = 0;  // The nesting level of its blocks.
  /// The references to enclosing queries. This is empty if the query is uncorrelated.
  std::vector<OuterReference> outer_references;
  /// True if the result must never be cached, for example because the query calls RAND() or assigns
  /// variables.
  bool volatile_result = false;
  bool calls_stored_function = false;
  bool calls_model = false;  // True if the query calls a machine learning function.
  /// The user variables that the query reads. A cached result is valid until one of them changes,
  /// which a trigger or a stored function can cause.
  std::set<std::string> variables;
  /// Returns true if a rewrite must not change the rows for which the query's expressions run.
  bool HasSideEffects() const { return HasLocalSideEffects() || calls_model; }
  /// Returns true if the query has side effects other than calls of machine learning functions.
  /// A rewrite may make those calls for fewer rows.
  bool HasLocalSideEffects() const { return volatile_result || calls_stored_function; }
  bool at_most_one_row = false;
  std::deque<QueryBlock> blocks;                     // The blocks of this query, for EXPLAIN.
  std::vector<std::deque<QueryBlock>*> side_blocks;  // The blocks of set operation operands.
  uint32_t select_number = 0;
  /// The number of references in FROM. A common table expression can have several.
  uint32_t readers = 0;
  bool narrowed = false;  // True if conditions were pushed into the plan (optimize/push_down.h).
};

enum class TableKind : uint8_t { kBase, kVirtual, kDerived, kRecursive };

/// The index names of a table's USE INDEX, FORCE INDEX and IGNORE INDEX hints.
struct IndexHints {
  std::vector<std::string> use, force, ignore;
  bool has_use = false;
};

/// A table in a block's FROM clause that produces rows. A view whose tables are merged into the
/// block has no TableRef of its own.
struct TableRef {
  TableKind kind = TableKind::kBase;
  uint32_t ordinal = 0;  // The index in QueryBlock::tables, and the bit in a TableMask.
  std::string schema;
  std::string name;
  std::string alias;
  QueryBlock* block = nullptr;
  catalog::TablePtr table;  // Set for base and virtual tables.
  const VirtualTable* virtual_table = nullptr;
  std::shared_ptr<BoundQuery> derived;  // Set for derived tables, CTEs and unmerged views.
  /// The ID of the execution state that holds its materialized rows.
  uint32_t temporary_id = UINT32_MAX;
  bool lateral = false;
  bool allows_pushdown = true;        // True if hints and optimizer_switch allow pushdown.
  std::vector<OutputColumn> columns;  // All columns, by ordinal.
  bool inner_of_outer_join = false;   // True if an outer join may fill its columns with NULL.
  bool shared = false;                // True for a CTE, whose plan other references may share.
  bool read_all = false;              // True if UPDATE or DELETE needs all columns and the row ID.
  txn::LockMode lock = txn::LockMode::kNone;
  txn::LockWait wait = txn::LockWait::kWait;
  bool semi_consistent = false;  // See TableAccess::semi_consistent.
  IndexHints hints;              // The hints for finding rows.
  IndexHints order_hints;        // The hints for reading rows in ORDER BY order.
  bool allows_index_merge = true, allows_skip_scan = true;
  TableMask after = 0;           // The tables that hints require to be read first.
  std::vector<uint32_t> stores;  // The ordinals that PARTITION (...) selects, or empty for all.

  // The remaining members are used by the optimizer.
  std::vector<ColumnExpr*> references;  // Every reference to one of its columns.
  std::vector<uint32_t> used;           // The ordinals of the columns read, in ascending order.
  uint32_t slot_begin = 0, slot_end = 0;
  /// The values of other tables by which the plan of a derived table now looks up its rows.
  std::vector<Expression*> lookup_keys;

  TableMask mask() const { return TableMask{1} << ordinal; }
  /// Returns the slot of a column in the joined layout. The column must be in `used`, and slots
  /// must have been assigned.
  uint32_t SlotOf(uint32_t column_ordinal) const;
};

/// A join tree: inner-joined tables, which may be reordered, and the outer joins that follow them.
/// An EXISTS condition in WHERE can also become an entry of `outer_joins`, with kind kSemi, or
/// kAnti for NOT EXISTS.
struct JoinNest {
  struct Outer {
    /// The right operand of the join.
    std::unique_ptr<JoinNest> inner;
    std::vector<Expression*> on;  // The conjuncts of the join condition.
    JoinKind kind = JoinKind::kLeft;
  };
  std::vector<TableRef*> tables;
  std::vector<Outer> outer_joins;
  bool straight = false;  // True if the tables must be joined in the given order.
};

enum class AggregateKind : uint8_t {
  kCountStar,
  kCount,
  kSum,
  kAvg,
  kMin,
  kMax,
  kBitAnd,
  kBitOr,
  kBitXor,
  kStdPop,
  kStdSamp,
  kVarPop,
  kVarSamp,
  kGroupConcat,
  kJsonArrayAgg,
  kJsonObjectAgg,
  kCollect,  // ST_COLLECT
  /// ANY_VALUE
  kFirst,
  kGrouping,
};

struct SortKey {
  Expression* expression = nullptr;
  bool descending = false;
};

/// A bound call of an aggregate function.
struct Aggregate {
  AggregateKind kind = AggregateKind::kCount;
  bool distinct = false;
  std::vector<Expression*> args;
  std::vector<SortKey> order_by;  // Used by GROUP_CONCAT only.
  std::string separator;
  types::DataType type;
  /// The expressions that read the result. Each is given the result's slot once that is known.
  std::vector<SlotExpr*> references;
};

/// A bound call of a window function, with its window.
struct WindowCall {
  std::string name;  // The name of the window, for error messages.
  sql::AggregateFunction function = sql::AggregateFunction::kRowNumber;
  AggregateKind aggregate = AggregateKind::kCount;
  bool is_aggregate = false;
  std::vector<Expression*> args;
  std::vector<Expression*> partition_by;
  std::vector<SortKey> order_by;
  /// The specification with the frame clause, if any.
  const sql::WindowSpecification* frame_source = nullptr;
  Expression* frame_start_offset = nullptr;
  Expression* frame_end_offset = nullptr;
  // The following expressions are set for RANGE frames with offsets. `range_start` and `range_end`
  // compute a frame boundary from the ORDER BY key in slot 0. The others compare a key in slot 0
  // with a boundary in slot 1.
  Expression* range_start = nullptr;
  Expression* range_end = nullptr;
  Expression* range_start_less = nullptr;
  Expression* range_start_greater = nullptr;
  Expression* range_end_less = nullptr;
  Expression* range_end_greater = nullptr;
  types::DataType type;
  std::vector<SlotExpr*> references;
};

/// The EXPLAIN row for one table of a block.
struct ExplainStep {
  std::string table;
  std::string access;  // The type column, such as "const", "eq_ref", "ref", "range" or "ALL".
  std::string possible_keys, key, key_length, ref;
  double rows = 1;
  double filtered = 100;
  std::string extra;
};

/// A row count on which a plan is based. The plan is rebuilt once the count is very different.
struct CountAssumption {
  const catalog::TableDef* table = nullptr;
  const AccessPath* path = nullptr;  // Null for the whole table.
  std::optional<double> rows;        // Nullopt if the parameters had no values yet.
};

/// One bound SELECT.
struct QueryBlock {
  std::string role = "SIMPLE";  // The select_type in EXPLAIN.
  /// The rows of the EXPLAIN output, in join order.
  std::vector<ExplainStep> steps;
  /// The nesting level. The depth of a column reference is the level at which it is used minus the
  /// level of its table.
  uint32_t level = 0;
  uint32_t select_number = 1;
  /// For an operand of a set operation that removes duplicates, the number of the operation's first
  /// SELECT. Otherwise 0.
  uint32_t union_of = 0;
  std::deque<TableRef> tables;
  const Scope* scope = nullptr;  // For a SELECT, the names in its FROM clause.
  JoinNest joins;
  /// The conjuncts of WHERE and of the ON clauses of inner joins.
  std::vector<Expression*> conditions;
  /// Conditions of the form `column IN (subquery)` that WHERE implies. They are used only for index
  /// lookups and are never evaluated as filters (see bind/subquery/implied_conditions.cc).
  std::vector<Expression*> implied;

  bool grouped_syntax = false;  // True if the text has GROUP BY or an aggregate call.
  /// True while the select list, HAVING or ORDER BY of a SELECT is being bound, except inside the
  /// arguments of an aggregate.
  bool aggregates_allowed = false;
  bool windows_allowed = false;  // True for a query, but not for UPDATE or a standalone expression.
  bool grouped = false;
  bool rollup = false;
  std::vector<Expression*> group_by;
  std::vector<bool> group_descending;
  std::vector<int> group_outputs;  // For each key, the output column that GROUP BY named, or -1.
  bool sorted_groups = false;      // True if groups are returned in key order.
  std::deque<Aggregate> aggregates;
  /// The positions in `aggregates`, by HashAggregate().
  std::multimap<uint64_t, uint32_t> aggregates_by_hash;
  /// The columns whose first value in each group is stored in the slots after the aggregates.
  std::vector<ColumnExpr*> first_values;
  std::vector<Expression*> having;  // The conjuncts of HAVING.
  std::deque<WindowCall> windows;
  std::vector<const Expression*> any_values;  // The arguments of ANY_VALUE calls.

  std::vector<Expression*> output;  // The `visible` select items, and then the hidden sort keys.
  uint32_t visible = 0;
  bool distinct = false;
  struct OrderColumn {
    uint32_t output = 0;
    bool descending = false;
  };
  std::vector<OrderColumn> order_by;
  Expression* limit = nullptr;
  Expression* offset = nullptr;
  bool calc_found_rows = false;

  const PlanNode* root = nullptr;  // The root of its plan, or null before planning.
  std::vector<CountAssumption> assumptions;
  /// The number of slots in the joined layout.
  uint32_t joined_width = 0;
  bool single_group = false;  // True if there are aggregates but no GROUP BY.
};

}  // namespace sixfold::plan
