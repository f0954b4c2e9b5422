// Writes one environment (recent_env.h) of the recent layer: it adds and removes row versions, and
// copies them to another environment. It implements the encoding (docs/internals/formats/recent.md)
// and knows nothing about readers.
//
// Changes happen between Begin() and Commit(), in one LMDB transaction. After an error the caller
// calls Abort(). An error other than ResourceExhausted marks the environment as corrupt. Only the
// storage daemon's home thread (the thread of the event loop) may use it.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "storage/recent/recent_entries.h"
#include "storage/recent/value_heap.h"
#include "storage/recent/version_digests.h"
#include "storage/recent/watched_file.h"

namespace sixfold::storage {

class RecentWriter {
 public:
  /// Creates an empty environment in `directory`.
  static StatusOr<std::unique_ptr<RecentWriter>> Create(const std::string& directory,
                                                        size_t map_bytes);

  /// Begins a transaction, and reserves space for `reserve_bytes` of new pages.
  Status Begin(size_t reserve_bytes);
  /// Commits, and adds the transaction's versions to `digests` unless that is null.
  Status Commit(VersionDigests* digests);
  void Abort();

  /// Stores a version. It replaces a version of the same key and LSN.
  Status Put(std::string_view key, const RecentVersion& version);
  /// Returns the newest version of `key` below `lsn`. The view lives until the next change.
  StatusOr<std::optional<RecentVersion>> NewestBefore(std::string_view key, Lsn lsn);
  /// Deletes the versions at or below `up_to` among at most `entries` entries. It works backward
  /// from *position (empty: from the last entry) and updates it. Returns true when it is done.
  StatusOr<bool> Trim(Lsn up_to, size_t entries, std::string* position);

  // These are called between transactions.
  /// Releases the space of the large values at or below `lsn`, once Trim() is done.
  void ReleaseValues(Lsn lsn) { heap_.Retire(lsn); }
  /// Copies all versions into `target`, which must be empty.
  Status CopyTo(RecentWriter& target) const;
  /// Returns DataLoss if a file was deleted or replaced, or the tree is not as it was committed.
  Status Verify() const;

  const std::shared_ptr<RecentEnv>& env() const { return env_; }
  const std::string& directory() const { return env_->tree()->directory(); }
  /// Returns the id of the last LMDB transaction that was committed.
  size_t last_txn_id() const { return last_txn_id_; }
  /// Returns the bytes that the tree's pages take.
  size_t tree_bytes() const { return tree_bytes_; }
  /// Returns the bytes that the versions take.
  size_t live_bytes() const { return tree_bytes_ + heap_.bytes(); }
  /// Returns the bytes that the files take, which includes space that is free for reuse.
  size_t file_bytes() const { return used_bytes_ + env_->values().size(); }

 private:
  /// Holds the long keys of one bucket: suffix -> LSN (newest first) -> u8 flags, value.
  using Bucket = std::map<std::string, std::map<Lsn, std::string, std::greater<>>, std::less<>>;

  explicit RecentWriter(std::shared_ptr<RecentEnv> env);
  Status VerifyHeaders() const;
  Status PutLongKey(std::string_view key, const RecentVersion& version);
  Status PutPlainKey(std::string_view stored_key, const RecentVersion& version, unsigned put_flags);
  /// Stores an entry whose value is `head`, followed by `rest` and a checksum.
  Status PutEntry(std::string_view stored_key, std::string_view head, std::string_view rest,
                  unsigned put_flags);
  Status AppendEntry(const RecentEnv& source, const RecentEntries& entry, size_t* bytes);
  StatusOr<Bucket*> LoadBucket(std::string_view key);
  Status FlushBuckets();
  Status TrimEntry(RecentEntries& entry, Lsn up_to);
  StatusOr<bool> SeekInTransaction(std::string_view stored_key);
  void ChangeDigest(Lsn lsn, uint64_t amount);

  const std::shared_ptr<RecentEnv> env_;
  ValueHeap heap_;
  std::vector<WatchedFile> files_;
  const char* lock_map_ = nullptr;  // LMDB's mapping of its lock file, or null if it is not known.
  size_t last_txn_id_ = 0;
  size_t tree_bytes_ = 0;
  size_t used_bytes_ = 0;

  // The current transaction. Long keys are collected in `buckets_`, so that each bucket is
  // rewritten only once.
  std::optional<LmdbWriteTxn> txn_;
  std::optional<RecentEntries> entries_;  // Opened on demand.
  std::map<std::string, Bucket, std::less<>> buckets_;
  std::vector<DigestChange> digest_changes_;
};

}  // namespace sixfold::storage
