// Reads the recent layer (the AZ's newest row versions, in shared memory) at the LSN of an MVCC
// read snapshot. For each user key it yields the newest version at or below the snapshot, which may
// be a tombstone. Keys that have only newer versions are skipped.
//
// Not thread-safe. The returned views point into the map, or into the cursor for a long key, and
// are valid until the read transaction is renewed.
#pragma once

#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/ids.h"
#include "core/base/status.h"
#include "storage/lmdb/version_key.h"
#include "storage/recent/recent_entries.h"
#include "storage/recent/recent_env.h"

namespace sixfold::storage {

/// A cursor for point reads and scans of the recent layer.
class RecentCursor {
 public:
  /// Opens a cursor. `txn` belongs to `env` and must be active during every call. Both must outlive
  /// the cursor.
  static StatusOr<std::unique_ptr<RecentCursor>> Open(const RecentEnv& env, LmdbReadTxn& txn);
  RecentCursor(const RecentCursor&) = delete;
  RecentCursor& operator=(const RecentCursor&) = delete;

  /// Sets the snapshot and invalidates the position. Must also be called after the transaction has
  /// been renewed.
  Status Renew(Lsn snapshot);

  /// Lets the cursor become invalid as soon as it leaves [begin, end), instead of searching all
  /// remaining keys for one that the snapshot sees. It may still return keys outside the range. An
  /// empty `end` means no upper bound. The bounds must outlive the cursor.
  void set_range(std::string_view begin, std::string_view end) {
    begin_ = begin;
    end_ = end;
  }

  /// Stores the version of a key that the snapshot sees in `*version`. Returns false if the recent
  /// layer has none, in which case the caller consults the base store. Invalidates the position.
  StatusOr<bool> Get(std::string_view user_key, RecentVersion* version);

  /// Moves to the first key at or after `target`.
  Status SeekForward(std::string_view target);
  /// Moves to the last key before `target`, or to the last key if `target` is empty.
  Status SeekBackward(std::string_view target);
  Status Next();
  Status Prev();
  bool valid() const { return valid_; }
  std::string_view key() const { return key_; }
  const RecentVersion& version() const { return version_; }

 private:
  RecentCursor(const RecentEnv& env, LmdbReadTxn& txn) : env_(env), txn_(txn), entries_(env) {}

  /// These move from the entry under the LMDB cursor to the nearest key that has a visible version.
  /// `found` is false if the LMDB cursor is not on an entry.
  Status SettleForward(bool found);
  Status SettleBackward(bool found);
  Status LoadBucket();
  /// Makes the entry under the LMDB cursor, which is not a bucket, the current row.
  Status EmitPlain();
  /// Makes `bucket_[index]` the current row.
  void EmitBucket(size_t index);
  bool in_bucket() const { return !bucket_.empty(); }

  const RecentEnv& env_;
  LmdbReadTxn& txn_;
  RecentEntries entries_;
  Lsn snapshot_;
  std::string_view begin_;
  std::string_view end_;
  KeyBuffer buffer_;

  bool valid_ = false;
  std::string_view key_;
  RecentVersion version_;

  // The bucket of long keys (version_key.h) under the cursor. `parsed_` has all its entries, and
  // `bucket_` has the visible ones. `bucket_` is empty when the cursor is on a plain key.
  std::vector<BucketEntry> parsed_;
  std::vector<BucketEntry> bucket_;
  size_t bucket_index_ = 0;
  std::string long_key_;
};

}  // namespace sixfold::storage
