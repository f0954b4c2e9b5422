// Executes the statements of a source: DDL, account statements, and data changes in statement
// format. A statement runs with the session settings that the source logged, and fires triggers.
//
// It is not committed, so that the caller can add the position to the same transaction. The table
// maintenance and FLUSH statements are exceptions: they commit by themselves, and may be repeated.
#pragma once

#include "core/engine/binlog/decode/source_transaction.h"
#include "core/engine/replication/replication_filter.h"

namespace sixfold::server {

class ApplierSession;

/// Executes `query` unless `filter` excludes it, and returns which it did. Throws the statement's
/// errors, and ER_REPLICA_FATAL_ERROR (13117) for a statement that a replica cannot repeat.
replication::FilterResult ApplySourceStatement(ApplierSession& session,
                                               const replication::ReplicationFilter& filter,
                                               const binlog::SourceDialect& dialect,
                                               const binlog::QueryEvent& query);

}  // namespace sixfold::server
