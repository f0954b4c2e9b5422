// Reads the recent layer at one LSN S: for each user key its newest version <= S, tombstones
// included. Keys whose versions are all newer are not there. One thread; the views it gives point
// into the map (long keys: into the cursor) and live until its read transaction is renewed.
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

class RecentCursor {
 public:
  /// `txn`, of `env`, is active at each call; both outlive the cursor.
  static StatusOr<std::unique_ptr<RecentCursor>> Open(const RecentEnv& env, LmdbReadTxn& txn);
  RecentCursor(const RecentCursor&) = delete;
  RecentCursor& operator=(const RecentCursor&) = delete;

  /// After the transaction was renewed, and to move to another S. Positions are lost.
  Status Renew(Lsn snapshot);

  /// The newest version <= S of one key. False: none here (the base knows more). Moves the cursor.
  StatusOr<bool> Get(std::string_view user_key, RecentVersion* version);

  /// To the first key >= target …
  Status SeekForward(std::string_view target);
  /// … or the last key < target ("": the last one).
  Status SeekBackward(std::string_view target);
  Status Next();
  Status Prev();
  bool valid() const { return valid_; }
  std::string_view key() const { return key_; }
  const RecentVersion& version() const { return version_; }

 private:
  RecentCursor(const RecentEnv& env, LmdbReadTxn& txn) : env_(env), txn_(txn), entries_(env) {}

  Status SettleForward(bool found);
  Status SettleBackward(bool found);
  Status LoadBucket();
  Status EmitPlain();
  void EmitBucket(size_t index);
  bool in_bucket() const { return !bucket_.empty(); }

  const RecentEnv& env_;
  LmdbReadTxn& txn_;
  RecentEntries entries_;
  Lsn snapshot_;
  KeyBuffer buffer_;

  bool valid_ = false;
  std::string_view key_;
  RecentVersion version_;

  // The bucket under the cursor: visible entries only; empty when the cursor is on a plain key.
  std::vector<BucketEntry> parsed_;
  std::vector<BucketEntry> bucket_;
  size_t bucket_index_ = 0;
  std::string long_key_;
};

}  // namespace sixfold::storage
