// Implements RecentCursor for an LmdbRecentEnv.
#pragma once

#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/ids.h"
#include "core/base/status.h"
#include "storage/lmdb/version_key.h"
#include "storage/recent/legacy/lmdb_recent_env.h"
#include "storage/recent/legacy/recent_entries.h"

namespace sixfold::storage {

class LmdbRecentCursor final : public RecentCursor {
 public:
  /// Opens a cursor. `txn` belongs to `env` and must be active during every call. Both must outlive
  /// the cursor.
  static StatusOr<std::unique_ptr<RecentCursor>> Open(const LmdbRecentEnv& env, LmdbReadTxn& txn);
  LmdbRecentCursor(const LmdbRecentCursor&) = delete;
  LmdbRecentCursor& operator=(const LmdbRecentCursor&) = delete;

  Status Renew(Lsn snapshot) override;
  StatusOr<bool> Get(std::string_view user_key, RecentVersion* version) override;
  Status SeekForward(std::string_view target) override;
  Status SeekBackward(std::string_view target) override;
  Status Next() override;
  Status Prev() override;
  StatusOr<std::string> UnchangedUntil(std::string_view from, std::string_view,
                                       Lsn) const override {
    return std::string(from);
  }

 private:
  LmdbRecentCursor(const LmdbRecentEnv& env, LmdbReadTxn& txn)
      : env_(env), txn_(txn), entries_(env) {}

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

  const LmdbRecentEnv& env_;
  LmdbReadTxn& txn_;
  RecentEntries entries_;
  KeyBuffer buffer_;

  // The bucket of long keys (version_key.h) under the cursor. `parsed_` has all its entries, and
  // `bucket_` has the visible ones. `bucket_` is empty when the cursor is on a plain key.
  std::vector<BucketEntry> parsed_;
  std::vector<BucketEntry> bucket_;
  size_t bucket_index_ = 0;
  std::string long_key_;
};

}  // namespace sixfold::storage
