// Implements RecentHistory for an LmdbRecentEnv.
//
// While a read transaction is open, LMDB cannot reuse the pages that the writer frees, which is
// about one for each applied row. The iterator therefore renews its transaction every few hundred
// entries and releases it at the end. Every transaction sees all versions of the range, because
// they are not trimmed. The bounds of the range must not fall inside a bucket (version_key.h).
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "storage/lmdb/version_key.h"
#include "storage/recent/legacy/recent_entries.h"

namespace sixfold::storage {

class LmdbRecentHistory final : public RecentHistory {
 public:
  static StatusOr<std::unique_ptr<RecentHistory>> Open(const LmdbRecentEnv& env, RecentRange range);

  StatusOr<bool> Next(std::string_view* key, std::vector<RecentVersion>* versions) override;

 private:
  LmdbRecentHistory(const LmdbRecentEnv& env, std::unique_ptr<LmdbReadTxn> txn, RecentRange range)
      : env_(env), txn_(std::move(txn)), entries_(env), range_(std::move(range)) {}

  /// Moves past the entries of the current stored key. Collects the versions of a plain key, or
  /// loads a bucket.
  Status ReadStoredKey(std::string_view stored, std::vector<RecentVersion>* versions);
  bool NextOfBucket(std::string_view* key, std::vector<RecentVersion>* versions);
  void Collect(const RecentVersion& version, std::vector<RecentVersion>* versions) const;
  /// Renews the read transaction, and moves to the first entry at or after a stored key.
  Status RenewAt(std::string_view stored);
  Status Step();

  const LmdbRecentEnv& env_;
  const std::unique_ptr<LmdbReadTxn> txn_;
  RecentEntries entries_;
  const RecentRange range_;
  size_t steps_ = 0;  // The steps since the transaction was renewed.
  bool valid_ = false;
  std::vector<BucketEntry> bucket_;
  size_t bucket_at_ = 0;
  std::string long_key_;
};

}  // namespace sixfold::storage
