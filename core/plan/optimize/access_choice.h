// Chooses the index for a table, given which other tables are already joined.
#pragma once

#include <span>

#include "core/plan/optimize/sargs.h"

namespace sixfold::txn {
class CatalogView;
}

namespace sixfold::plan {

struct AccessChoice {
  AccessPath path;
  std::vector<AccessPath> merged;       // index merge: instead of `path`
  std::vector<size_t> exact_conjuncts;  // decided by the ranges alone
  bool depends_on_tables = false;       // on rows of tables before: read anew for each
  bool unpredictable = false;           // see Sarg
  double rows = 1;                      // per evaluation of the bounds
  double cost = 1;
};

struct AccessQuestion {
  const TableRef* table = nullptr;
  std::span<const Sarg> sargs;
  TableMask available = 0;
  double table_rows = 1;
  std::span<const uint32_t> used_columns;
  txn::CatalogView* statistics = nullptr;  // null: none
  /// By index, of its ranges by constants; empty, or nothing: not counted.
  std::span<const std::optional<double>> counted_rows;
};

/// All sargs that are known then; `dependent` false: only those on constants.
AccessChoice ChooseAccess(const AccessQuestion& question, bool dependent);
/// The access through this index with what it can use; cost as if nothing were better.
AccessChoice AccessThrough(const AccessQuestion& question, uint32_t index, bool dependent);
/// The parts that the entries of an index are ordered by: its own, then the clustered index's.
std::vector<catalog::KeyPart> EntryParts(const catalog::TableDef& table, uint32_t index);
/// Without predicates.
KeyPartAccess AccessTo(const catalog::TableDef& table, const catalog::KeyPart& part);
bool IndexAllowed(const TableRef& table, uint32_t index);
/// To be read in place of a sort.
bool IndexAllowedForOrder(const TableRef& table, uint32_t index);

}  // namespace sixfold::plan
