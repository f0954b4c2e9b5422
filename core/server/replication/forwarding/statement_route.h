// Decides where a statement of a session that forwards writes must run.
//
//   Changes, locking reads and CALL                              the writer
//   Other reads of permanent tables in a read-write transaction  the writer
//   Other reads of permanent tables                              the reader, after a wait
//   Temporary tables, system tables and session state            the reader
//   DDL, accounts, LOAD DATA, LOCK TABLES and XA                 refused
//
// All reads of a read-write transaction go to the writer, so that they share one snapshot and see
// the transaction's changes.
#pragma once

#include "core/server/dispatch/statement_request.h"

namespace sixfold::server {
class Session;
}

namespace sixfold::server::forwarding {

enum class Route {
  kReader,
  kConsistentRead,  // The reader, once it has caught up as far as the consistency level requires.
  kWriter,
  kBoth,  // The reader and then the writer, which each hold a part of the transaction.
};

/// Returns the route of a top-level statement. Never returns kConsistentRead unless
/// `reads_must_wait` is true. Throws ER_NOT_SUPPORTED_YET (1235) for a statement that cannot be
/// used with write forwarding.
Route ChooseRoute(Session& session, const StatementRequest& request, bool reads_must_wait);

}  // namespace sixfold::server::forwarding
