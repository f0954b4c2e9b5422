// TableAccess: what is read of a table and through which index. A TableScan has one, and an
// IndexJoin, which opens it for each row of its outer side.
//
// AccessPath: how the rows are found through the index. Each used key part has predicates that all
// hold; a predicate is a list of intervals of which one holds (col IN (…), col < 3 OR col > 7).
// Once the constants, or the outer row of a join, are known they become disjoint key ranges in key
// order (core/exec/operators/scan/key_ranges.h).
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "core/catalog/definitions.h"
#include "core/txn/transaction.h"
#include "core/types/data_type.h"

namespace sixfold::plan {

class Expression;
class FunctionCall;
class SubqueryExpr;

/// An interval of one column, with bounds still to be evaluated; null: no bound. NULLs are inside
/// only where is_null says so, or null_safe finds one.
struct IntervalSpec {
  Expression* lower = nullptr;
  Expression* upper = nullptr;  // the same expression as lower: equality
  bool lower_inclusive = true;
  bool upper_inclusive = true;
  bool is_null = false;
  bool not_null = false;   // col IS NOT NULL
  bool null_safe = false;  // col <=> expr
  /// col IN (subquery): its rows are the values.
  SubqueryExpr* in_subquery = nullptr;
  /// Multi-valued keys: the elements this gives (core/types/key_array.h) are the values.
  Expression* elements = nullptr;
  bool all_elements = false;  // a row has them all, so looking for one is enough
  /// GEOMETRY: the boxes around the column's and this one's value meet. Only through SPATIAL keys.
  Expression* meets = nullptr;
  /// col LIKE pattern: the texts that begin as the pattern does.
  FunctionCall* like = nullptr;
  /// col NOT IN (…), col <> …: all values but NULL and these.
  std::vector<Expression*> excluded;
  /// A branch of an OR that names no column: all values, NULL too, where it is true; else none.
  Expression* all_if = nullptr;

  bool equality() const {
    return is_null || elements != nullptr || (lower != nullptr && lower == upper);
  }
};

struct KeyPartAccess {
  uint32_t column = 0;
  types::DataType type;
  uint32_t prefix_length = 0;  // catalog::KeyPart's
  bool descending = false;
  std::vector<std::vector<IntervalSpec>> predicates;
  /// One value: further parts may follow, and order within it is that of the next parts.
  bool single_value = false;
};

/// Of each group of rows that are equal in the first parts of the index only the first is read, and
/// where it is asked for those with the least and the greatest value of the next part.
struct GroupEnds {
  std::vector<uint32_t> columns;  // of those parts; none: all rows are one group
  uint32_t next_column = 0;
  bool least = false, greatest = false;
};

struct AccessPath {
  uint32_t index = 0;
  bool backward = false;
  bool ordered = false;              // its order is made use of
  std::vector<KeyPartAccess> parts;  // none: the whole index
  /// What is known of a partitioned table's partitioning columns: other partitions are not read.
  std::vector<KeyPartAccess> partition_parts;
  bool unique_point = false;  // one value for each part of a unique index: at most one row
  bool covering = false;
  bool repeats_rows = false;  // the index may lead to a row more than once
  /// Instead of a range: the rows that a FULLTEXT key has for this MATCH; ordered: the best first.
  const FunctionCall* match = nullptr;
  uint32_t match_index = 0;
  std::optional<GroupEnds> group_ends;

  /// Returns true if the path reads intervals or several values of a key, rather than one value or
  /// the whole index.
  bool IsRange() const { return !parts.empty() && !parts.back().single_value; }
  /// Every expression that is evaluated for the ranges of `parts`.
  void ForEachBound(const std::function<void(Expression*)>& visit) const;
};

struct TableAccess {
  std::string alias;
  catalog::TablePtr table;
  std::vector<uint32_t> columns;  // ordinals wanted; into slots slot_begin …
  uint32_t slot_begin = 0;
  uint32_t width = 0;  // of the block's rows
  AccessPath path;
  std::vector<uint32_t> stores;  // PARTITION (…): ordinals; empty: all
  txn::LockMode lock = txn::LockMode::kNone;
  txn::LockWait wait = txn::LockWait::kWait;
  /// Of an UPDATE: under READ COMMITTED, locked rows that do not match are not waited for.
  bool semi_consistent = false;
  bool one_at_a_time = false;  // locking reads that may stop early

  /// As EXPLAIN FORMAT=TREE says it.
  std::string Describe() const;
};

}  // namespace sixfold::plan
