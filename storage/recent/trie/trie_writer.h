// Implements RecentWriter for a TrieEnv. Each version is appended to the log of versions and then
// linked into the trie, so there is nothing to undo after an error.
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
#include <string>
#include <vector>

#include "storage/recent/env/recent_writer.h"
#include "storage/recent/env/watched_file.h"
#include "storage/recent/trie/trie_path.h"

namespace sixfold::storage {

class TrieWriter final : public RecentWriter {
 public:
  /// Creates an empty environment in `directory`, which must not exist.
  static StatusOr<std::unique_ptr<TrieWriter>> Create(const std::string& directory);

  Status Begin(size_t) override { return VerifyHeader(); }
  Status Put(std::string_view key, const RecentVersion& version) override;
  StatusOr<std::optional<RecentVersion>> NewestBefore(std::string_view key, Lsn lsn) override;
  Status Commit() override;
  void Abort() override;
  std::vector<DigestChange> TakeDigestChanges() override {
    return std::exchange(digest_changes_, {});
  }

  StatusOr<bool> Trim(Lsn up_to, size_t entries) override;
  StatusOr<bool> CopyTo(RecentWriter& target, Lsn above, size_t entries,
                        CopyPosition* position) const override;
  Status Verify() const override;

  std::shared_ptr<const RecentEnv> env() const override { return env_; }
  uint64_t commits() const override { return commits_; }
  size_t live_bytes() const override { return end_.bytes() - trimmed_.bytes(); }
  size_t file_bytes() const override { return env_->index_file().size() + env_->log_file().size(); }
  size_t GrowthFor(size_t log_bytes) const override;
  bool IsWasteful(size_t full_bytes) const override;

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
