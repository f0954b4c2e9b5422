// An entry is a value of the store with its generation, which each change increases. A deleted key
// keeps an entry with an empty value, a tombstone. The stored form is
//
//   <generation> <ID of the deployment key>\n<the encrypted value>
//
// The encryption also authenticates the entry's key and generation.
#pragma once

#include <map>
#include <string>

#include "core/base/status.h"
#include "core/control/store/deployment_keys.h"
#include "core/control/store/store.h"

namespace sixfold::control {

struct StoreEntry {
  /// The limit for one value. etcd refuses requests of more than 1.5 MiB.
  static constexpr size_t kMaxBytes = 1 << 20;

  uint64_t generation = 0;
  std::string value;
  std::string sealed = {};  // The stored form. It differs for every write.
  uint64_t key_round = 0;   // OpenEntry() sets it to the round of the deployment key.
};

using StoreEntries = std::map<std::string, StoreEntry>;

/// Returns the generation of an entry, or 0 for null.
inline uint64_t GenerationOf(const StoreEntry* entry) {
  return entry != nullptr ? entry->generation : 0;
}

/// Returns the stored form of an entry. `keys` must have the key `key_id`.
std::string SealEntry(const std::string& key, const StoreEntry& entry, const DeploymentKeys& keys,
                      const std::string& key_id);

/// Decrypts an entry. Returns NotFound if its deployment key is missing, and DataLoss if it is
/// corrupt.
StatusOr<StoreEntry> OpenEntry(const std::string& key, const std::string& sealed,
                               const DeploymentKeys& keys);

/// Collects changes that take effect together. They are not visible before that.
class StoreTransaction {
 public:
  /// `current` must outlive the object.
  explicit StoreTransaction(const StoreEntries& current) : current_(current) {}

  /// Sets a value, unless the key already has it with at least `min_generation`.
  void Put(const std::string& key, std::string value, uint64_t min_generation = 0);
  void Delete(const std::string& key) { Put(key, ""); }

  /// See StoreWrite for these two.
  void ClaimCluster(const std::string& id, const std::string& volume) {
    write_.claimed_clusters[id] = volume;
  }
  void ReleaseCluster(const std::string& id) { write_.released_clusters.push_back(id); }

  const StoreEntries& changes() const { return changes_; }
  /// Returns the write without its versions, or FailedPrecondition if a value is too large.
  StatusOr<StoreWrite> Seal(const DeploymentKeys& keys, const std::string& key_id);

 private:
  const StoreEntries& current_;
  StoreEntries changes_;
  StoreWrite write_;
};

}  // namespace sixfold::control
