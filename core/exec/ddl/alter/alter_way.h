// The cheapest way from a table's definition to the next, and whether it is one that ALGORITHM and
// LOCK allow.
//
// What MySQL does in place is done while others read and change rows; what it copies, while they
// read. Generated columns are always stored here, so a new VIRTUAL one, and a functional key, take
// a rebuild where MySQL needs none. Some work goes on beside changes although MySQL has a lock for
// it; LOCK = NONE is refused for that as it is there, so that a migration tried here runs there.
#pragma once

#include "core/exec/ddl/alter/alter_items.h"
#include "core/txn/catalog/catalog_writer.h"

namespace sixfold::exec {

enum class AlterWay : uint8_t {
  kInstant,  // only the definition changes
  kBuild,    // new indexes are filled from the stored rows
  kMove,     // rows of some partitions go to new ones, within the statement's transaction
  kRebuild,  // a new table gets converted rows and takes the old one's name
  kCopy,     // the same within the statement's transaction
};

struct AlterPlan {
  AlterWay way = AlterWay::kInstant;
  txn::BuildOptions beside;
  bool tells_rows = false;  // MySQL would copy them, and say how many
  /// The foreign keys that rows are checked against on the way.
  std::vector<catalog::ForeignKeyDef> checked_keys;
};

/// Throws 1845 and 1846 for what cannot be done as it was asked, 1221 for a LOCK beside INSTANT.
AlterPlan PlanAlteration(SessionContext& session, const Alteration& change);
/// The same errors for EXCHANGE PARTITION, which has one way.
void RequireClausesOfExchange(sql::DdlAlgorithm algorithm, sql::DdlLock lock);

}  // namespace sixfold::exec
