// An environment of the recent layer (recent_env.h) in the format of the previous release: an LMDB
// tree of row versions, and a file with the values that are too large for the tree
// (docs/internals/formats/recent-lmdb.md). The files of this directory are needed only while a
// cluster is below the feature level kRecentTrie. Thread-safe.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>

#include "core/base/ids.h"
#include "core/base/status.h"
#include "storage/lmdb/lmdb_env.h"
#include "storage/recent/env/mapped_file.h"
#include "storage/recent/env/recent_env.h"

namespace sixfold::storage {

/// The location and checksum of a value in the file `values`.
struct [[gnu::packed]] ValueLocation {
  uint64_t offset;
  uint32_t bytes;
  uint32_t checksum;  // The result of LmdbRecentEnv::ValueChecksum().
};
static_assert(sizeof(ValueLocation) == 16);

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
class LmdbRecentEnv final : public RecentEnv {
 public:
  /// Creates an environment that holds only its state entry, a fixed entry whose checksum
  /// identifies the environment.
  static StatusOr<std::unique_ptr<LmdbRecentEnv>> Create(const std::string& directory,
                                                         size_t map_bytes);
  /// Opens an environment for reading. Returns DataLoss if the state entry is corrupt or belongs to
  /// another environment.
  static StatusOr<std::unique_ptr<LmdbRecentEnv>> OpenToRead(const std::string& directory);

  RecentFormat format() const override { return RecentFormat::kLmdb; }
  StatusOr<std::unique_ptr<RecentRead>> BeginRead() const override;
  StatusOr<std::unique_ptr<RecentHistory>> ReadHistory(RecentRange range) const override;
  std::shared_ptr<LmdbEnv> lmdb() const override { return tree_; }

  const std::shared_ptr<LmdbEnv>& tree() const { return tree_; }
  unsigned table() const { return table_; }
  MappedFile& values() const { return *values_; }

  uint32_t EntryChecksum(std::string_view stored_key, std::string_view payload) const;
  uint32_t ValueChecksum(std::string_view value) const;
  /// Verifies an entry as LMDB returned it, and removes the checksum from the end of *value.
  Status VerifyEntry(std::string_view stored_key, std::string_view* value) const;
  /// Decodes the verified payload of a plain key. The view lives as long as `payload` does.
  Status Decode(std::string_view payload, Lsn lsn, RecentVersion* version) const;

 private:
  explicit LmdbRecentEnv(const std::string& directory) : RecentEnv(directory) {}
  bool HasUnreadablePage() const override { return tree_->faulted() || values_->faulted(); }
  static StatusOr<std::unique_ptr<LmdbRecentEnv>> Open(const std::string& directory,
                                                       LmdbOptions options);
  Status PutStateEntry() const;
  Status VerifyStateEntry() const;

  std::shared_ptr<LmdbEnv> tree_;
  unsigned table_ = 0;
  std::unique_ptr<MappedFile> values_;
  uint64_t checksum_seed_ = 0;
};

}  // namespace sixfold::storage
