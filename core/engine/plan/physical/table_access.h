// Defines how a plan reads a base table.
//
// A TableAccess specifies the columns to read, the index and the locks. A TableScan has one, and so
// does an IndexJoin, which opens it for each row of its left side. The columns are stored in slots,
// which are the positions of a joined row (see plan_node.h).
//
// An AccessPath specifies how the index finds the rows. Each key part (column of the index) that it
// uses has predicates, all of which must hold. A predicate is a list of intervals, one of which
// must contain the value, as in `col IN (...)` or `col < 3 OR col > 7`. Once the constants and the
// left row of a join are known, the predicates become disjoint key ranges in key order
// (core/engine/exec/operators/scan/key_ranges.h).
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "core/engine/catalog/definitions.h"
#include "core/engine/txn/transaction.h"
#include "core/engine/types/data_type.h"

namespace sixfold::plan {

class Expression;
class FunctionCall;
class SubqueryExpr;

/// An interval of one column, whose bounds are evaluated at execution time. A null bound leaves
/// that end open. A bounded interval contains NULL only if `null_safe` is set and the bound is
/// NULL.
struct IntervalSpec {
  Expression* lower = nullptr;
  Expression* upper = nullptr;  // For an equality, this is the same pointer as `lower`.
  bool lower_inclusive = true;
  bool upper_inclusive = true;
  /// col IS NULL
  bool is_null = false;
  bool not_null = false;   // col IS NOT NULL
  bool null_safe = false;  // col <=> expr
  /// True for an equality that ignores trailing spaces, although the collation of the column does
  /// not.
  bool ignores_trailing_spaces = false;
  /// For col IN (subquery), the subquery that returns the values.
  SubqueryExpr* in_subquery = nullptr;
  /// For a multi-valued index, the expression whose elements are the values
  /// (core/engine/types/key_array.h).
  Expression* elements = nullptr;
  bool all_elements = false;  // True if a row must have all elements, so one lookup is enough.
  /// For a SPATIAL index, the geometry whose bounding box must intersect that of the column.
  Expression* intersects = nullptr;
  /// For col LIKE pattern, the call. The interval holds the strings with the pattern's fixed
  /// prefix.
  FunctionCall* like = nullptr;
  /// For col NOT IN (...) and col <> ..., the values that are excluded in addition to NULL.
  std::vector<Expression*> excluded;
  /// A constant branch of an OR. The interval holds all values, including NULL, if the expression
  /// is true, and is empty otherwise.
  Expression* all_if = nullptr;

  /// Returns true if the interval selects individual values rather than a range.
  bool equality() const {
    return is_null || elements != nullptr || (lower != nullptr && lower == upper);
  }
};

/// The predicates on one key part of an index.
struct KeyPartAccess {
  uint32_t column = 0;
  types::DataType type;
  uint32_t prefix_length = 0;  // Copied from catalog::KeyPart.
  bool descending = false;
  std::vector<std::vector<IntervalSpec>> predicates;
  /// True if the part is restricted to one value. The following parts can then be used too, and
  /// they determine the order of the rows.
  bool single_value = false;
};

/// Describes the rows that a loose index scan takes from each range: the first row that satisfies
/// the conditions, and the rows with the minimum or maximum of a column.
struct RangeEnds {
  uint32_t equal_parts = 0;  // The number of key parts that have one value in each range.
  uint32_t next_column = 0;  // The column that follows them.
  bool least = false, greatest = false;
};

/// Describes a skip scan or a loose index scan. Rows that are equal in the first parts of the index
/// form a group. The scan seeks from group to group, and reads the same ranges of the following
/// parts in each.
struct GroupScan {
  std::vector<uint32_t> columns;  // The columns of the first parts. If empty, there is one group.
  std::vector<KeyPartAccess> parts;  // The predicates on the following parts.
  std::optional<RangeEnds> ends;     // Set for a loose index scan.
};

/// Specifies the index, the key ranges and the direction in which a table is read.
struct AccessPath {
  /// The position in TableDef::indexes.
  uint32_t index = 0;
  bool backward = false;
  bool ordered = false;              // True if the plan relies on the order of the rows.
  std::vector<KeyPartAccess> parts;  // If empty, the whole index is read.
  /// The predicates on the partitioning columns, which are used for partition pruning.
  std::vector<KeyPartAccess> partition_parts;
  /// True if every part of a unique index has one value, so that at most one row matches.
  bool unique_point = false;
  /// True if the index contains every column that is read.
  bool covering = false;
  bool repeats_rows = false;  // True if the index may return a row more than once.
  /// If set, the rows come from a search of the FULLTEXT index `match_index` instead of from key
  /// ranges. If `ordered` is also set, the most relevant rows come first.
  const FunctionCall* match = nullptr;
  uint32_t match_index = 0;
  /// The predicates of each branch of an OR. The union of their ranges is read instead of the wider
  /// ranges of `parts`. If there are any, `table` is set.
  std::vector<std::vector<KeyPartAccess>> alternatives;
  const catalog::TableDef* table = nullptr;
  std::optional<GroupScan> groups;
  /// The paths of an index merge, which returns the union or the intersection of their rows. The
  /// other members are then unused.
  std::vector<AccessPath> branches;
  bool is_intersection = false;

  /// Returns true if the path reads all rows in some ranges of one index.
  bool ReadsRanges() const { return match == nullptr && !groups && branches.empty(); }
  bool IsFullScan() const { return ReadsRanges() && parts.empty(); }
  bool IsLooseScan() const { return groups && groups->ends; }

  /// Returns true if the path reads intervals or several values of a key, rather than one value or
  /// the whole index.
  bool IsRange() const {
    return groups || !branches.empty() || !alternatives.empty() ||
           (!parts.empty() && !parts.back().single_value);
  }
  /// Calls `visit` for every expression that is evaluated to compute the key ranges.
  void ForEachBound(const std::function<void(Expression*)>& visit) const;
};

/// The estimates for one run of the node that reads a table. The names identify them in Corrections
/// (plan_advisor.h).
struct ExpectedRows {
  double reads = 0;  // The number of times that the path is read, or 0 if it is not monitored.
  double rows_per_read = 0;
  std::string reads_name, rows_name;
};

/// Specifies one read of a base table: its columns, access path, partitions and locks.
struct TableAccess {
  std::string alias;
  catalog::TablePtr table;
  std::vector<uint32_t> columns;  // The ordinals to read into the slots from `slot_begin`.
  uint32_t slot_begin = 0;
  uint32_t width = 0;  // The number of slots in the block's rows.
  AccessPath path;
  std::vector<uint32_t> stores;  // The ordinals that PARTITION (...) selects, or empty for all.
  txn::LockMode lock = txn::LockMode::kNone;
  txn::LockWait wait = txn::LockWait::kWait;
  /// True for UPDATE, which under READ COMMITTED does not wait for locked rows that do not match.
  bool semi_consistent = false;
  bool one_at_a_time = false;  // True if a locking read may stop early and must not read ahead.
  /// The reads of an index merge. For a union, `columns` includes the clustered key. The branches
  /// of an intersection read only that key.
  std::vector<TableAccess> branches;
  ExpectedRows expected;

  /// Returns the line that EXPLAIN FORMAT=TREE shows for this access.
  std::string Describe() const;
};

/// Returns the ordinals of the columns of the clustered key, or that of the implicit row ID.
std::vector<uint32_t> RowKeyColumns(const catalog::TableDef& table);

}  // namespace sixfold::plan
