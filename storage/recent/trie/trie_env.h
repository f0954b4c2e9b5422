// An environment of the recent layer (recent_env.h) that consists of two append-only files: the row
// versions (version_log.h), and a trie that orders their keys (trie_index.h). See also
// docs/internals/formats/recent.md.
//
// No space is reused, so the writer need not know about readers.
// A reader may see versions that are not committed yet. They are above its snapshot.
// Thread-safe.
#pragma once

#include <memory>
#include <string>

#include "storage/recent/env/mapped_file.h"
#include "storage/recent/env/recent_env.h"
#include "storage/recent/trie/trie_index.h"
#include "storage/recent/trie/version_log.h"

namespace sixfold::storage {

class TrieEnv final : public RecentEnv {
 public:
  /// Creates the directory and two empty files, which a TrieWriter then formats.
  static StatusOr<std::unique_ptr<TrieEnv>> Create(const std::string& directory);
  /// Opens an environment for reading. Returns DataLoss if the header is corrupt or belongs to
  /// another environment.
  static StatusOr<std::unique_ptr<TrieEnv>> OpenToRead(const std::string& directory);

  uint64_t commits() const override { return index_.header().commits.load(); }
  std::unique_ptr<RecentCursor> NewCursor() const override;
  StatusOr<std::unique_ptr<RecentHistory>> ReadHistory(RecentRange range) const override;
  Status Sample(std::string_view begin, std::string_view end, size_t keys,
                KeySample* sample) const override;

  /// Stores the newest version of `key` at or below `snapshot` in `*version`. Returns false if
  /// there is none.
  StatusOr<bool> Find(std::string_view key, Lsn snapshot, RecentVersion* version) const;

  const TrieIndex& index() const { return index_; }
  const VersionLog& log() const { return log_; }
  MappedFile& index_file() const { return *index_file_; }
  MappedFile& log_file() const { return *log_file_; }

  // These mark the environment as corrupt, and return the error for a failed check.
  [[gnu::cold, gnu::noinline]] Status CorruptSlot() const;
  [[gnu::cold, gnu::noinline]] Status CorruptVersion() const;

 private:
  static StatusOr<std::unique_ptr<TrieEnv>> Open(const std::string& directory, bool writable);
  TrieEnv(const std::string& directory, std::unique_ptr<MappedFile> index_file,
          std::unique_ptr<MappedFile> log_file);
  bool HasUnreadablePage() const override { return index_file_->faulted() || log_file_->faulted(); }

  const std::unique_ptr<MappedFile> index_file_;
  const std::unique_ptr<MappedFile> log_file_;
  const TrieIndex index_;
  const VersionLog log_;
};

}  // namespace sixfold::storage
