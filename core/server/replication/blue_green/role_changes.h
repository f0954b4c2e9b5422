// The changes to a volume that accompany a new role in a blue/green deployment. None of them is
// written to the binary log. All functions require the writer, and throw SqlError.
#pragma once

#include <string>

#include "core/cluster/messages/blue_green.h"
#include "core/engine/replication/source_settings.h"

namespace sixfold::txn {
class Transaction;
class TransactionManager;
}  // namespace sixfold::txn

namespace sixfold::server {

class Server;

/// Returns the settings with which the standby replicates from production.
replication::SourceSettings SourceOfStandby(const messages::BlueGreenRoles& roles, bool uses_tls);

/// Returns true if the account with which the standby logs in exists.
bool HasReplicationAccount(Server& server);
/// Creates or replaces that account, or drops it if `password` is empty.
void SetReplicationAccount(Server& server, const std::string& password);

/// Discards the work that a new clone shares with its source, which completes it: the prepared XA
/// transactions, and the durable calls that have not been sent.
void DiscardUnfinishedWork(txn::TransactionManager& transactions);

/// Records that the events which are due at `now_us` have run, as they have on the cluster that was
/// production until now.
void SkipDueEvents(txn::Transaction& transaction, int64_t now_us);

}  // namespace sixfold::server
