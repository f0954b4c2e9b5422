// Chooses the index and key ranges for reading a table, given the tables that are already joined.
#pragma once

#include <span>

#include "core/plan/optimize/sargs.h"

namespace sixfold::txn {
class CatalogView;
}

namespace sixfold::plan {

/// A way to read a table, with its estimated row count and cost.
struct AccessChoice {
  AccessPath path;
  std::vector<AccessPath> merged;       // The paths of an index merge, which replace `path`.
  std::vector<size_t> exact_conjuncts;  // The conjuncts that the ranges fully enforce.
  /// True if the bounds are evaluated for each row of earlier tables.
  bool depends_on_tables = false;
  bool unpredictable = false;  // See Sarg::unpredictable.
  double rows = 1;             // The estimated rows for each evaluation of the bounds.
  double cost = 1;
};

/// The inputs for choosing an access path. `available` holds the tables that are already joined.
struct AccessRequest {
  const TableRef* table = nullptr;
  std::span<const Sarg> sargs;
  TableMask available = 0;
  double table_rows = 1;
  std::span<const uint32_t> used_columns;
  txn::CatalogView* statistics = nullptr;  // Null if there are no statistics.
  /// For each index, the number of rows that an index dive found in its constant ranges. The span
  /// is empty, or an entry is nullopt, if the rows were not counted.
  std::span<const std::optional<double>> counted_rows;
};

/// Returns the cheapest access path. If `dependent` is false, it uses only the sargs that do not
/// depend on other tables of the block. Otherwise it also uses those on the available tables.
AccessChoice ChooseAccess(const AccessRequest& request, bool dependent);
/// Returns the access path through `index` that uses as many sargs as possible, whether or not
/// another index is cheaper.
AccessChoice AccessThrough(const AccessRequest& request, uint32_t index, bool dependent);
/// Returns the key parts by which the entries of an index are ordered: its own parts, followed by
/// those of the clustered index.
std::vector<catalog::KeyPart> EntryParts(const catalog::TableDef& table, uint32_t index);
/// Returns the KeyPartAccess for `part`, without any predicates.
KeyPartAccess AccessTo(const catalog::TableDef& table, const catalog::KeyPart& part);
/// Returns true if the index may be used to find rows: it is stored, visible and allowed by hints.
bool IndexAllowed(const TableRef& table, uint32_t index);
/// Returns true if the index may be used to avoid a sort.
bool IndexAllowedForOrder(const TableRef& table, uint32_t index);

}  // namespace sixfold::plan
