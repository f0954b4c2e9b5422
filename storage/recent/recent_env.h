// The recent layer holds an AZ's newest row versions (recent_layer.h). An environment is one set of
// its files, which the storage daemon writes and database instances read. The directory
// `recent-<n>` holds an LMDB tree of row versions, and a file with the values that are too large
// for the tree (docs/internals/formats/recent.md). Every entry has a checksum that is valid only in
// this environment, and that also protects its value. Thread-safe.
#pragma once

#include <atomic>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>

#include "core/base/ids.h"
#include "core/base/status.h"
#include "storage/lmdb/lmdb_env.h"
#include "storage/recent/value_file.h"

namespace sixfold::storage {

/// A decoded row version of the recent layer.
struct RecentVersion {
  std::string_view value;
  Lsn lsn;
  bool tombstone = false;
};

/// The flags of a version. A version is stored as a u8 of flags followed by its bytes. In a bucket
/// of long keys (version_key.h), a u64 LSN precedes it.
inline constexpr uint8_t kRecentTombstone = 1;
/// The bytes are a ValueLocation. This flag is never used in a bucket.
inline constexpr uint8_t kRecentValueExternal = 2;
/// The value of every LMDB entry ends with a u32 checksum.
inline constexpr size_t kEntryChecksumBytes = 4;

/// Decodes a version whose value is in `payload` itself.
RecentVersion DecodeRecentValue(std::string_view payload, Lsn lsn);
/// Decodes the payload of a bucket entry. Returns DataLoss if it is too short.
StatusOr<RecentVersion> DecodeRecentBucketPayload(std::string_view payload);

/// The tree and the value file of one environment.
class RecentEnv {
 public:
  /// Creates an environment that holds only its state entry, a fixed entry whose checksum
  /// identifies the environment. Replaces whatever is at `directory`.
  static StatusOr<std::unique_ptr<RecentEnv>> Create(const std::string& directory,
                                                     size_t map_bytes);
  /// Opens an environment for reading. Returns DataLoss if the state entry is corrupt or belongs to
  /// another environment.
  static StatusOr<std::unique_ptr<RecentEnv>> OpenToRead(const std::string& directory);
  /// Removes the files. Processes that have them open can continue to read them.
  static Status Remove(const std::string& directory);

  const std::shared_ptr<LmdbEnv>& tree() const { return tree_; }
  unsigned table() const { return table_; }
  ValueFile& values() const { return *values_; }
  /// Returns true if this process has found corruption, or a page that cannot be read.
  bool faulted() const {
    return corrupt_.load(std::memory_order_relaxed) || tree_->faulted() || values_->faulted();
  }
  /// Classifies an error of this environment. Lack of space is returned unchanged. Anything else
  /// marks the environment as corrupt and becomes DataLoss.
  Status Failed(const Status& error) const;

  uint32_t EntryChecksum(std::string_view stored_key, std::string_view payload) const;
  uint32_t ValueChecksum(std::string_view value) const;
  /// Verifies an entry as LMDB returned it, and removes the checksum from the end of *value.
  Status VerifyEntry(std::string_view stored_key, std::string_view* value) const;
  /// Decodes the verified payload of a plain key. The view lives as long as `payload` does.
  Status Decode(std::string_view payload, Lsn lsn, RecentVersion* version) const;

 private:
  static StatusOr<std::unique_ptr<RecentEnv>> Open(const std::string& directory,
                                                   LmdbOptions options);
  Status PutStateEntry() const;
  Status VerifyStateEntry() const;

  std::shared_ptr<LmdbEnv> tree_;
  unsigned table_ = 0;
  std::unique_ptr<ValueFile> values_;
  uint64_t checksum_seed_ = 0;
  mutable std::atomic<bool> corrupt_ = false;
};

}  // namespace sixfold::storage
