// Opens a backup location with the master keys that a cluster and a job's request provide. All
// changes to a location pass through its OwnedStore.
#pragma once

#include <memory>
#include <string>

#include "storage/backup/catalog/owned_store.h"
#include "storage/backup/encryption/encrypted_store.h"
#include "storage/backup/jobs/job_json.h"

namespace sixfold::storage::backup {

class BackupLocation {
 public:
  /// Does not access the location. Fails with InvalidArgument if `url` is not a backup location.
  static StatusOr<BackupLocation> Open(const std::string& url, const ClusterConfig& cluster,
                                       MasterKeys master_keys, StoreUse use);

  EncryptedStore& store() const { return *store_; }
  OwnedStore& ownership() const { return *owned_; }

 private:
  BackupLocation() = default;

  std::unique_ptr<ObjectStore> stored_objects_;
  std::unique_ptr<OwnedStore> owned_;
  std::unique_ptr<EncryptedStore> store_;
};

/// Returns the use of a location by a process that works on the cluster's own volume.
StoreUse UseOfOwnVolume(const ClusterConfig& cluster);

/// Returns only the master key of the cluster's configuration.
MasterKeys MasterKeysOf(const ClusterConfig& cluster);
/// Also returns the keys in the members `encryption` and `master_keys` of a request, and the key in
/// KMS that a key record names.
MasterKeys MasterKeysOfJob(const ClusterConfig& cluster, const BackupJobRequest& request);

/// Returns the members `encrypted` and `master_key_id` for the backup of a timeline's volume.
StatusOr<messages::BackupEncryption> DescribeEncryption(EncryptedStore& store,
                                                        const TimelineId& timeline);

/// Returns FailedPrecondition if the backup of the timeline's volume is encrypted and `cluster` is
/// not. Its rows must then not be written to the directories of `cluster`.
Status CheckStaysEncrypted(EncryptedStore& store, const TimelineId& timeline,
                           const ClusterConfig& cluster);

}  // namespace sixfold::storage::backup
