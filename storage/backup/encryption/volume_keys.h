// Keeps the data keys of the encrypted volumes in a backup location
// (docs/internals/formats/backup.md).
//
// Each volume has one random data key. It is stored in a key record, wrapped by one or more master
// keys. A volume is named by its VolumePath().
//
// Invariants
// 1. A volume is encrypted if and only if it has a key record, which is stored before any other
//    object of the volume.
// 2. The record has two copies. The first is created with PutIfAbsent(), so that processes which
//    start at the same time agree on one key.
// 3. The data key of a record never changes. Rewrapping replaces one copy at a time.
// 4. No function fails with DataLoss, which would make the backup replace the volume's objects.
//
// All functions block, and are thread-safe.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "core/aws/encryption/master_key.h"
#include "core/base/mutex.h"
#include "storage/backup/format/object_codec.h"

namespace sixfold::storage::backup {

/// Returns a master key. It is called for each use, so that a replaced key file takes effect.
using MasterKeyOpener = std::function<StatusOr<std::unique_ptr<encryption::MasterKey>>()>;

/// Holds the master keys that a process may use.
struct MasterKeys {
  MasterKeyOpener own;  // Wraps new data keys. It is null if the cluster is not encrypted.
  /// Returns further master keys that may unwrap a data key with this `master_key_id`. May be null.
  std::function<std::vector<MasterKeyOpener>(const std::string& master_key_id)> others;
};

struct KeyRecord {
  uint64_t id = 0;  // A random number that tells two data keys apart without unwrapping them.
  std::vector<encryption::WrappedKey> wrapped;  // Never empty. The newest one is last.

  std::string Encode() const;
  static StatusOr<KeyRecord> Decode(std::string_view body);
};

class VolumeKeys {
 public:
  /// `store` must outlive the object.
  VolumeKeys(ObjectStore& store, MasterKeys master_keys)
      : store_(store), master_keys_(std::move(master_keys)) {}

  /// Returns the volumes that have a key record, and whose paths start with `path`.
  StatusOr<std::vector<std::string>> ListVolumes(const std::string& path);
  /// Reads the key record, which needs no master key. Returns nullopt if there is none.
  StatusOr<std::optional<KeyRecord>> LoadRecord(const std::string& volume);

  /// Returns the data key, or nullopt if the volume is not encrypted. Fails with FailedPrecondition
  /// if no master key unwraps it.
  StatusOr<std::optional<std::string>> Find(const std::string& volume);
  /// Returns the data key if this object has already unwrapped it.
  std::optional<std::string> FindCached(const std::string& volume);
  /// Returns the data key, after creating it if the volume has none.
  StatusOr<std::string> FindOrCreate(const std::string& volume);

  /// Stores missing or damaged copies of a key that is in use again. If the location now has
  /// another key for the volume, that one is used from now on.
  Status Repair(const std::string& volume);
  /// Gives the volume the same key record as in `source`, unless it has one already. Fails with
  /// FailedPrecondition if the volume is encrypted only here.
  Status Import(const std::string& volume, VolumeKeys& source);
  /// Lets the master keys that open the volume in `source` open it here too, if both locations have
  /// the same data key.
  Status AddWrappings(const std::string& volume, VolumeKeys& source);
  /// Wraps the data key with `master_key`. Earlier wrappings remain only if
  /// `keep_previous` is true. Returns the ID of the master key.
  StatusOr<std::string> Rewrap(const std::string& volume, encryption::MasterKey& master_key,
                               bool keep_previous);
  /// Deletes the key record, which makes any remaining objects of the volume unreadable.
  Status Delete(const std::string& volume);

 private:
  struct OpenKey {
    KeyRecord record;
    std::string data_key;
  };

  StatusOr<std::string> Unwrap(const std::string& volume, const KeyRecord& record) const;
  /// Stores the copies of `record` that are missing or damaged, and returns the record in force.
  StatusOr<KeyRecord> Complete(const std::string& volume, KeyRecord record);
  std::optional<OpenKey> Cached(const std::string& volume);
  void Cache(const std::string& volume, OpenKey key);

  ObjectStore& store_;
  const MasterKeys master_keys_;

  Mutex mutex_;  // It is never held during a call to the store or to a master key.
  std::map<std::string, OpenKey> open_ ABSL_GUARDED_BY(mutex_);
};

}  // namespace sixfold::storage::backup
