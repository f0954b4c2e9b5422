// Writes one environment of the recent layer, and knows nothing about its readers. Each version is
// appended to the log of versions and then linked into the trie, so there is nothing to undo after
// an error.
//
// Versions are added between Begin() and Commit(). After an error the caller calls Abort(). An
// error other than ResourceExhausted marks the environment as corrupt. Only the thread of the
// storage daemon's event loop may use a writer.
//
// The writer keeps the path to the previous key, and searches only from the node where the next key
// leaves it. The mutations of a record are sorted, so a large transaction takes constant time for
// each new key.
//
// Trim() only notes how much of the log is no longer needed. The space is freed by copying the rest
// of the log to a new environment. IsWasteful() asks for that once it frees as much as it copies,
// so the copying never costs more than the original insertions did.
#pragma once

#include <deque>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "storage/recent/env/version_digests.h"
#include "storage/recent/env/watched_file.h"
#include "storage/recent/trie/trie_path.h"

namespace sixfold::storage {

class TrieWriter {
 public:
  /// The progress of CopyTo().
  struct CopyPosition {
    uint64_t copied = 0;    // The source's offset of the next version, or 0 before the first step.
    uint64_t seen_end = 0;  // The end of the source's versions at the previous step.
  };

  /// Creates an empty environment in `directory`, which must not exist.
  static StatusOr<std::unique_ptr<TrieWriter>> Create(const std::string& directory);

  Status Begin() { return VerifyHeader(); }
  /// Stores a version. The versions of a key arrive by ascending LSN, but may be repeated from any
  /// point. A version replaces one of the same key and LSN.
  Status Put(std::string_view key, const RecentVersion& version);
  /// Returns the newest version of `key` below `lsn`. The view lives until the next change.
  StatusOr<std::optional<RecentVersion>> NewestBefore(std::string_view key, Lsn lsn);
  /// Makes the versions since Begin() readable.
  Status Commit();
  /// Gives up after an error. Any of the versions since Begin() may remain.
  void Abort();
  /// Returns the changes to the digests that the versions stored since the last call have caused.
  std::vector<DigestChange> TakeDigestChanges() { return std::exchange(digest_changes_, {}); }

  // These are called outside Begin() and Commit().
  /// Discards the versions at or below `up_to`. They stay readable in this environment.
  void Trim(Lsn up_to);
  /// Copies about `entries` of the versions above `above` to `target`, and returns true when that
  /// has all of them. New versions may be added between the calls.
  StatusOr<bool> CopyTo(TrieWriter& target, Lsn above, size_t entries,
                        CopyPosition* position) const;
  /// Returns DataLoss if a file was deleted or replaced, or its header is not as it was committed.
  Status Verify() const;

  std::shared_ptr<const RecentEnv> env() const { return env_; }
  /// Returns the number of the last commit.
  uint64_t commits() const { return commits_; }
  /// Returns the bytes that the versions take, without the discarded ones.
  size_t live_bytes() const { return end_.bytes() - trimmed_.bytes(); }
  size_t file_bytes() const { return env_->index_file().size() + env_->log_file().size(); }
  /// Estimates by how much the files can grow for mutations that take `log_bytes` in the log.
  size_t GrowthFor(size_t log_bytes) const;
  /// Returns true if the files hold so much unused space that the versions should be copied to a
  /// new environment.
  bool IsWasteful() const;

 private:
  /// The state of the files at one moment.
  struct Extent {
    size_t index_bytes = TrieIndex::kRoot.target * kTrieUnitBytes + sizeof(TrieNode);
    size_t log_bytes = VersionLog::kStart;
    Lsn newest;  // The highest LSN in the log.

    size_t bytes() const { return index_bytes + log_bytes; }
  };

  explicit TrieWriter(std::shared_ptr<TrieEnv> env) : env_(std::move(env)), path_(*env_) {}
  Status VerifyHeader() const;
  /// Extends the files, so that they can take a version of `version_bytes` and one node.
  Status Reserve(size_t version_bytes);
  /// Moves the path to the place of `key`, and returns the first position at which `key` differs
  /// from *neighbor, a key below the last node that shares the most digits with it. If that is the
  /// key itself, the path ends at its newest version.
  StatusOr<uint32_t> Locate(std::string_view key, std::string_view* neighbor);
  Status AddKey(std::string_view key, const RecentVersion& version, uint32_t difference,
                std::string_view neighbor);
  Status AddVersion(const LoggedVersion& head, std::string_view key, const RecentVersion& version);
  StatusOr<VersionLinks> LinksAfter(const LoggedVersion& head) const;
  /// Appends a version to the log, and returns the slot that leads to it.
  TrieSlot Append(std::string_view key, const RecentVersion& version, const VersionLinks& links);

  const std::shared_ptr<TrieEnv> env_;
  std::vector<WatchedFile> files_;
  uint64_t commits_ = 0;
  std::vector<DigestChange> digest_changes_;

  TriePath path_;
  std::string path_key_;  // The key that the path leads to, or empty if the path is at the root.

  Extent end_;
  Extent trimmed_;            // No version before this point is needed.
  std::deque<Extent> marks_;  // Points between trimmed_ and end_ at which a trim can stop.
  size_t next_mark_bytes_ = 0;
};

}  // namespace sixfold::storage
