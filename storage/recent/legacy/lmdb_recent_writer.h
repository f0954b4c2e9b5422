// Implements RecentWriter for an LmdbRecentEnv. The versions between Begin() and Commit() are
// written in one LMDB transaction, or in several if they are large. Trim() deletes entries, and
// LMDB reuses their pages.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "storage/recent/env/recent_writer.h"
#include "storage/recent/env/watched_file.h"
#include "storage/recent/legacy/recent_entries.h"
#include "storage/recent/legacy/value_heap.h"

namespace sixfold::storage {

class LmdbRecentWriter final : public RecentWriter {
 public:
  /// Creates an empty environment in `directory`.
  static StatusOr<std::unique_ptr<LmdbRecentWriter>> Create(const std::string& directory,
                                                            size_t map_bytes);

  Status Begin(size_t log_bytes) override;
  Status Put(std::string_view key, const RecentVersion& version) override;
  StatusOr<std::optional<RecentVersion>> NewestBefore(std::string_view key, Lsn lsn) override;
  Status Commit() override;
  void Abort() override;
  std::vector<DigestChange> TakeDigestChanges() override {
    return std::exchange(committed_digest_changes_, {});
  }

  StatusOr<bool> Trim(Lsn up_to, size_t entries) override;
  StatusOr<bool> CopyTo(RecentWriter& target, Lsn above, size_t entries,
                        CopyPosition* position) const override;
  Status Verify() const override;

  std::shared_ptr<const RecentEnv> env() const override { return env_; }
  uint64_t commits() const override { return last_txn_id_; }
  size_t live_bytes() const override { return tree_bytes_ + heap_.bytes(); }
  size_t file_bytes() const override { return used_bytes_ + env_->values().size(); }
  size_t GrowthFor(size_t log_bytes) const override;
  bool IsWasteful(size_t full_bytes) const override;

 private:
  /// Holds the long keys of one bucket: suffix -> LSN (newest first) -> u8 flags, value.
  using Bucket = std::map<std::string, std::map<Lsn, std::string, std::greater<>>, std::less<>>;

  explicit LmdbRecentWriter(std::shared_ptr<LmdbRecentEnv> env);
  Status VerifyHeaders() const;
  Status BeginTransaction();
  /// Makes room for a version, and starts another transaction if the current one is large.
  Status ReserveFor(std::string_view key, std::string_view value);
  Status PutLongKey(std::string_view key, const RecentVersion& version);
  Status PutPlainKey(std::string_view stored_key, const RecentVersion& version);
  /// Stores an entry whose value is `head`, followed by `rest` and a checksum.
  Status PutEntry(std::string_view stored_key, std::string_view head, std::string_view rest);
  StatusOr<Bucket*> LoadBucket(std::string_view key);
  Status FlushBuckets();
  /// Works backward from *position (empty: from the last entry), and updates it.
  StatusOr<bool> TrimEntries(Lsn up_to, size_t entries, std::string* position);
  Status TrimEntry(RecentEntries& entry, Lsn up_to);
  StatusOr<bool> SeekInTransaction(std::string_view stored_key);

  const std::shared_ptr<LmdbRecentEnv> env_;
  ValueHeap heap_;
  std::vector<WatchedFile> files_;
  const char* lock_map_ = nullptr;  // LMDB's mapping of its lock file, or null if it is not known.
  size_t last_txn_id_ = 0;
  size_t tree_bytes_ = 0;
  size_t used_bytes_ = 0;
  std::vector<DigestChange> committed_digest_changes_;
  Lsn trim_target_;
  std::string trim_position_;

  // The current transaction. Long keys are collected in `buckets_`, so that each bucket is
  // rewritten only once.
  std::optional<LmdbWriteTxn> txn_;
  size_t reserve_bytes_ = 0;
  size_t txn_bytes_ = 0;
  std::optional<RecentEntries> entries_;  // Opened on demand.
  std::map<std::string, Bucket, std::less<>> buckets_;
  std::vector<DigestChange> digest_changes_;
};

}  // namespace sixfold::storage
