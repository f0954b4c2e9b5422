// Chooses the cheapest strategy for changing a table from one definition to another, and checks
// that the ALGORITHM and LOCK clauses allow it.
//
// Operations that MySQL performs in place allow concurrent reads and writes. Operations for which
// MySQL copies the table allow concurrent reads. There are two differences from MySQL:
// - Generated columns are always stored, so adding a VIRTUAL column or a functional index rebuilds
//   the table.
// - Some operations allow concurrent writes although MySQL blocks them. LOCK=NONE is still rejected
//   for these, so that a migration tested on Sixfold also runs on MySQL.
#pragma once

#include "core/engine/exec/ddl/alter/alter_items.h"
#include "core/engine/txn/catalog/catalog_writer.h"

namespace sixfold::exec {

/// The strategies for executing an ALTER TABLE.
enum class AlterStrategy : uint8_t {
  kInstant,  // Changes only the definition.
  kBuild,    // Builds new indexes from the stored rows.
  kMove,     // Moves the rows of some partitions to new ones, in the statement's transaction.
  kRebuild,  // Fills a new table with converted rows and gives it the old table's name.
  kCopy,     // Works like kRebuild, but writes the rows in the statement's transaction.
};

/// The strategy and locking chosen for one ALTER TABLE.
struct AlterPlan {
  AlterStrategy strategy = AlterStrategy::kInstant;
  /// The concurrent access that is allowed while rows are processed.
  txn::BuildOptions build_options;
  bool reports_row_count = false;  // True if MySQL would copy the rows and report their number.
  /// The foreign keys that rows are checked against while they are copied.
  std::vector<catalog::ForeignKeyDef> checked_keys;
};

/// Returns the plan for `change`. Throws ER_ALTER_OPERATION_NOT_SUPPORTED (1845) or
/// ER_ALTER_OPERATION_NOT_SUPPORTED_REASON (1846) if the requested ALGORITHM or LOCK cannot be
/// used. Throws ER_WRONG_USAGE (1221) if ALGORITHM=INSTANT is combined with a LOCK other than
/// DEFAULT.
AlterPlan PlanAlteration(SessionContext& session, const Alteration& change);
/// Checks the ALGORITHM and LOCK clauses of EXCHANGE PARTITION, which always copies rows under an
/// exclusive lock. Throws ER_ALTER_OPERATION_NOT_SUPPORTED_REASON (1846) or ER_WRONG_USAGE (1221).
void CheckExchangeClauses(sql::DdlAlgorithm algorithm, sql::DdlLock lock);

}  // namespace sixfold::exec
