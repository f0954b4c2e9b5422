// Creates, loads and wraps the data key with which the kernel encrypts a cluster's directories on
// this host.
//
// Invariants
// 1. The wrapped key is durable in data_dir and on every mount before any directory is encrypted.
//    Any one of these copies is enough to load it.
// 2. A key is created only if there is no trace of another one, and no unencrypted data.
// 3. A wrapped key is stored only after the master key has unwrapped it successfully.
// 4. A valid copy is replaced only by a later generation of the same key.
// 5. A failure to load the key changes no file.
//
// The functions block on the disks and on the key service.
#pragma once

#include <optional>
#include <string>

#include "core/aws/encryption/stored_key.h"
#include "core/cluster/config/cluster_config.h"

namespace sixfold::encryption {

struct DataKey {
  std::string bytes;  // It is empty if only the kernel has the key.
  std::string id;     // The kernel's ID of the key.
  /// It is absent if a run-time cluster uses the key of the first cluster.
  std::optional<StoredKey> stored;
};

/// Returns the bytes of a new data key.
std::string GenerateDataKey();

/// Unwraps the cluster's data key. Fails with NotFound if the cluster has never had one.
StatusOr<DataKey> LoadDataKey(const ClusterConfig& cluster);
/// Returns the data key without its bytes if the cluster is still unlocked. Calls no key service.
std::optional<DataKey> DataKeyInKernel(const ClusterConfig& cluster);

/// Loads the data key, or else stores `initial` as the key of a new cluster. An error in `initial`
/// is returned only if a key has to be created.
StatusOr<DataKey> LoadOrCreateDataKey(const ClusterConfig& cluster,
                                      const StatusOr<std::string>& initial);
/// Returns the next generation of `key`, wrapped by the configured master key. Stores nothing.
StatusOr<DataKey> WrapDataKey(const ClusterConfig& cluster, DataKey key);
/// Verifies that the configured master key works, and that it unwraps `stored` if that is present.
/// Returns the ID of the master key that a rotation would use.
StatusOr<std::string> ProbeMasterKey(const ClusterConfig& cluster,
                                     const std::optional<StoredKey>& stored);
/// Writes one copy of a wrapped key, unless it is current. Fails if the file holds another key.
Status StoreKeyCopy(const std::string& path, const StoredKey& key);

/// Returns FailedPrecondition if the directories belong to an encrypted cluster. It is the check
/// for a cluster whose configuration has no `encryption`.
Status CheckNotEncrypted(const ClusterConfig& cluster);

}  // namespace sixfold::encryption
