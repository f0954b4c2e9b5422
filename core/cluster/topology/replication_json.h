// Declares the JSON keys of the replication status, which regions also pass on to each other.
#pragma once

#include "core/cluster/messages/json_struct.h"
#include "core/cluster/topology/global_status.h"
#include "core/cluster/topology/replicator.h"

namespace sixfold::topology {

JSON_STRUCT(ReplicationPosition) { JSON_REQUIRED(generation, lsn, commit_time_us); }
JSON_STRUCT(SeedingProgress) { JSON_REQUIRED(copied_bytes, total_bytes); }
JSON_STRUCT(LostCommits) {
  JSON_REQUIRED(fork, bytes, commits, first_commit_time_us, last_commit_time_us);
}
JSON_STRUCT(SecondaryStatus) {
  JSON_REQUIRED(name, connected, seeding, applied_lsn, lag_us, round_trip_us, log_bytes, sent_bytes,
                last_contact_us);
}
JSON_STRUCT(ReplicatorStatus) {
  JSON_REQUIRED(role, state, generation, source, successor, error, durable_lsn, connected, position,
                source_lsn, last_contact_us, lag_us, received_bytes, secondaries);
  JSON_OPTIONAL(seeding, fork, loss);
}
JSON_STRUCT(GlobalInstanceStatus) {
  JSON_OPTIONAL(id, writer, durable_lsn, applied_lsn, replica_lag_us);
}

}  // namespace sixfold::topology
