// One environment `recent-<n>` of a recent layer, as its writer or a reader has it open: LMDB's
// tree of versions, and the file with the values that lie beside it (docs/formats/recent.md).
// Thread-safe.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>

#include "core/base/ids.h"
#include "core/base/status.h"
#include "core/base/uuid.h"
#include "storage/recent/lmdb_env.h"
#include "storage/recent/value_file.h"

namespace sixfold::storage {

struct RecentVersion {
  std::string_view value;
  Lsn lsn;
  bool tombstone = false;
};

/// A version is stored as u8 flags, bytes. In a bucket u64 LSN stands before it.
inline constexpr uint8_t kRecentTombstone = 1;
inline constexpr uint8_t kRecentValueApart = 2;  // the bytes are a ValuePlace; never in a bucket

/// Of a version whose value is in `payload` itself.
RecentVersion DecodeRecentValue(std::string_view payload, Lsn lsn);
StatusOr<RecentVersion> DecodeRecentBucketPayload(std::string_view payload);

/// What an environment says of itself.
struct RecentState {
  Uuid volume;
  Lsn covered_from;
};

class RecentEnv {
 public:
  /// Creates what is missing; a new one has no state yet.
  static StatusOr<std::unique_ptr<RecentEnv>> OpenToWrite(const std::string& folder,
                                                          size_t map_bytes);
  /// FailedPrecondition where its daemon writes another format.
  static StatusOr<std::unique_ptr<RecentEnv>> OpenToRead(const std::string& folder);
  /// Who has it open keeps it.
  static Status Remove(const std::string& folder);

  const std::shared_ptr<LmdbEnv>& tree() const { return tree_; }
  unsigned table() const { return table_; }
  ValueFile& values() const { return *values_; }
  /// A page could not be read and shows zeros (map_guard.h).
  bool faulted() const { return tree_->faulted() || values_->faulted(); }

  /// FailedPrecondition where it is of another format.
  StatusOr<RecentState> ReadState(MDB_txn* txn) const;
  Status PutState(MDB_txn* txn, const RecentState& state) const;
  /// What is stored at a plain key. The view lives as long as the transaction that gave `payload`.
  Status Decode(std::string_view payload, Lsn lsn, RecentVersion* version) const;

 private:
  static StatusOr<std::unique_ptr<RecentEnv>> Open(const std::string& folder, LmdbOptions options);

  std::shared_ptr<LmdbEnv> tree_;
  unsigned table_ = 0;
  std::unique_ptr<ValueFile> values_;
};

}  // namespace sixfold::storage
