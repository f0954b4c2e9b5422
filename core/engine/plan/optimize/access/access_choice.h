// Chooses the access path for a table, that is, the index and the key ranges through which it is
// read, given the tables that are already joined. Sargs and conjuncts are defined in sargs.h.
#pragma once

#include <span>

#include "core/engine/plan/advice/plan_advisor.h"
#include "core/engine/plan/optimize/access/disjunctions.h"
#include "core/engine/plan/optimize/access/sargs.h"

namespace sixfold::txn {
class CatalogView;
}

namespace sixfold::plan {

/// The most branches that an index merge has.
inline constexpr size_t kMaxMergedPaths = 256;

/// A way to read a table, with its estimated row count and cost.
struct AccessChoice {
  AccessPath path;
  /// The positions of the conjuncts from which the key ranges are derived.
  std::vector<size_t> used_conjuncts;
  /// The positions of the conjuncts that the key ranges fully enforce.
  std::vector<size_t> exact_conjuncts;
  /// True if the bounds of the key ranges read columns of tables that are joined earlier, and are
  /// therefore evaluated for each of their rows.
  bool depends_on_tables = false;
  bool unpredictable = false;  // See Sarg::unpredictable.
  double rows = 1;             // The estimated rows for each evaluation of the bounds.
  double cost = 1;
  double ranges = 1;  // The estimated number of key ranges.
  /// The number of leading key parts that are certain to have one value in each range.
  uint32_t exact_points = 0;

  /// Replaces the estimate of the rows, and adjusts the cost to it.
  void SetRows(double new_rows);
};

/// The inputs for choosing an access path. `available` holds the tables that are already joined.
struct AccessRequest {
  const TableRef* table = nullptr;
  std::span<const Sarg> sargs;
  TableMask available = 0;
  double table_rows = 1;
  /// The ordinals of the columns that the query reads.
  std::span<const uint32_t> used_columns;
  /// The source of index statistics, or null if there are none.
  txn::CatalogView* statistics = nullptr;
  /// For each index, the number of rows in its constant key ranges, as estimated by probing the
  /// index (an index dive). The span is empty, or an entry is nullopt, if the index was not probed.
  std::span<const std::optional<double>> counted_rows;
  std::span<const Disjunction> disjunctions;
  const Corrections* corrections = nullptr;
  /// While a branch of a disjunction is planned, its sargs replace those of the whole disjunction.
  const Disjunction* branch_of = nullptr;
  std::span<const Sarg> branch_sargs;

  /// Returns the request for one branch of `disjunction`.
  AccessRequest ForBranch(const Disjunction& disjunction, const Disjunction::Branch& branch) const;
};

/// Returns the cheapest access path through the ranges of one index. If `dependent` is false, it
/// uses only the sargs that do not depend on other tables of the block. Otherwise it also uses
/// those on the available tables.
AccessChoice ChooseAccess(const AccessRequest& request, bool dependent);
/// Returns the access path through `index` that uses as many sargs as possible, whether or not
/// another index is cheaper.
AccessChoice AccessThrough(const AccessRequest& request, uint32_t index, bool dependent);
/// Returns a path that uses only the key parts [first, end) of `index`. Its estimates assume one
/// value for each earlier part, and use no counts.
AccessChoice AccessThroughParts(const AccessRequest& request, uint32_t index, uint32_t first,
                                uint32_t end = UINT32_MAX);
/// Returns true if `column` is part of any index.
bool IsIndexed(const catalog::TableDef& table, uint32_t column);
/// Returns the key parts (indexed columns) by which the entries of an index are ordered: its own,
/// followed by those of the clustered index.
std::vector<catalog::KeyPart> EntryParts(const catalog::TableDef& table, uint32_t index);
/// Returns the KeyPartAccess for `part`, without any predicates.
KeyPartAccess AccessTo(const catalog::TableDef& table, const catalog::KeyPart& part);
/// Returns true if the index may be used to find rows: it is stored, visible and allowed by hints.
bool IndexAllowed(const TableRef& table, uint32_t index);
/// Returns true if the index may be used to avoid a sort.
bool IndexAllowedForOrder(const TableRef& table, uint32_t index);

}  // namespace sixfold::plan
