// Stores the attributes of a snapshot: its tags, and the keys of its cluster's configuration that
// describe its data. They are a JSON object beside the snapshot, so that they outlive the cluster
// (docs/internals/formats/backup.md). A restore does not depend on them.
//
// The name of the object includes a checksum of the snapshot's token. It can therefore be written
// before the snapshot, even if another job is creating a snapshot with the same name.
#pragma once

#include "storage/backup/catalog/snapshot_store.h"
#include "storage/backup/jobs/backup_location.h"
#include "storage/backup/jobs/job_json.h"

namespace sixfold::storage::backup {

/// Returns the attributes that a new snapshot of this cluster has, without tags.
Json AttributesOfCluster(const ClusterConfig& cluster);
/// Returns the attributes of a snapshot. Missing or malformed ones count as an empty object.
StatusOr<Json> LoadAttributes(ObjectStore& store, const Snapshot& snapshot);
Status StoreAttributes(ObjectStore& store, const Snapshot& snapshot, const Json& attributes);
Status DeleteAttributes(ObjectStore& store, const Snapshot& snapshot);
/// Describes a snapshot together with its attributes. The result always has `tags`.
StatusOr<messages::SnapshotDescription> DescribeSnapshot(EncryptedStore& store,
                                                         const Snapshot& snapshot);

}  // namespace sixfold::storage::backup
