// Combines the GTIDs that were applied from an external source with those of the cluster's own
// binary log, and provides the variables and functions that report them.
#pragma once

#include "core/engine/binlog/gtid_set.h"

namespace sixfold::txn {
class TransactionManager;
}

namespace sixfold::server {

class GlobalVariables;
class Instance;

struct GtidState {
  binlog::GtidSet executed;
  binlog::GtidSet purged;  // The executed GTIDs that are in no binary log file of this cluster.
  bool binlog_enabled = false;

  /// Returns the committed state. This also works on a reader. Throws storage errors.
  static GtidState Read(txn::TransactionManager& manager);
};

/// Makes gtid_executed, gtid_purged and gtid_mode show the state of the volume.
void ComputeGtidVariables(Instance& instance, GlobalVariables& globals);

/// Returns the GTIDs that SET GLOBAL gtid_purged = `text` adds. Throws
/// ER_MALFORMED_GTID_SET_SPECIFICATION (1772) or ER_CANT_SET_GTID_PURGED_DUE_SETS_CONSTRAINTS
/// (3546).
binlog::GtidSet GtidsAddedToPurged(std::string_view text, const GtidState& state);

}  // namespace sixfold::server
