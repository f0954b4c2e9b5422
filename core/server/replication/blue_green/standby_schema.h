// Decides which schema changes the standby of a blue/green deployment accepts, and describes the
// tables so that sixfoldd can compare the two clusters.
#pragma once

#include <string>

#include "core/cluster/messages/blue_green.h"
#include "core/engine/catalog/definitions.h"

namespace sixfold::sql {
struct Statement;
}
namespace sixfold::txn {
class TransactionManager;
}

namespace sixfold::server {

class Session;

/// Throws ER_OPTION_PREVENTS_STATEMENT (1290) if a DDL statement adds, removes or moves rows or
/// their values. Replication would not notice that, and a switchover would then lose data.
void RequireRowsUnchanged(const sql::Statement& tree);

/// Checks that an ALTER TABLE on the standby has kept every value, and that replicated statements
/// still affect the same rows. A comparison at the switchover would miss a change that was undone.
class StandbyAlterCheck {
 public:
  /// Create it before a DDL statement runs. It does nothing unless that alters a standby.
  StandbyAlterCheck(Session& session, const sql::Statement& tree);
  /// Call it after the statement and before its commit. Throws like RequireRowsUnchanged().
  void Verify() const;

 private:
  Session& session_;
  const sql::Statement& tree_;
  catalog::TablePtr before_;
};

/// Returns one page of the tables whose names follow `after`, in the order of their names. Throws
/// SqlError if the catalog is unreadable.
messages::TableLayoutsResult ListTableLayouts(txn::TransactionManager& transactions,
                                              const std::string& after);

}  // namespace sixfold::server
