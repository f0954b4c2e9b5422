// Keeps a writer that may have been replaced from running statements, whose results could be stale.
// storage/client/writer/epoch_lease.h describes the lease.
#pragma once

namespace sixfold::server {

class Session;

/// Waits until the writer's lease covers the time of the call. Returns at once on a reader and in a
/// single-host cluster. Throws ER_QUERY_INTERRUPTED (1317) if the session is killed, and
/// ER_READ_ONLY_MODE (1836) after `quorum_loss_timeout_ms` or if the writer has been fenced.
void AwaitWriterLease(Session& session);

}  // namespace sixfold::server
