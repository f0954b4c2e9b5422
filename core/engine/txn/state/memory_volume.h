// MemoryVolume is a volume that exists only in the memory of one process. It replaces the storage
// daemons where durability is not needed: for temporary tables and in unit tests.
//
// It keeps every version of a row until DiscardOldVersions() is called.
//
// Threads: any thread may use the volume and its views; one mutex guards them. Commit() runs its
// callback inline.
#pragma once

#include <list>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/mutex.h"
#include "storage/client/volume.h"

namespace sixfold::txn {

class MemoryVolume final : public storage::VolumeReader, public storage::VolumeWriter {
 public:
  MemoryVolume() = default;

  // VolumeReader
  storage::VolumeProgress Progress() const override;
  bool WaitApplied(Lsn lsn, uint64_t timeout_us) override { return lsn <= durable(); }
  StatusOr<std::unique_ptr<storage::ReadView>> OpenView(Lsn lsn) override;
  StatusOr<std::unique_ptr<storage::SnapshotHold>> Hold(Lsn lsn, ConnectionId owner) override;

  // VolumeWriter
  void Commit(const storage::CommitRequest& request, storage::CommitCallback done) override;
  Lsn durable() const override;
  Epoch epoch() const override { return Epoch(1); }
  bool fenced() const override { return false; }
  bool writable() const override { return true; }

  /// Frees replaced versions and deleted rows once they are numerous or large enough to be worth a
  /// pass over all rows. No view may be open.
  void DiscardOldVersions();

  /// Makes later commits end with `outcome`. Only kDurable, the default, applies their changes.
  void set_outcome(storage::CommitOutcome outcome);
  /// Sets whether commits with an unknown outcome report an LSN. On a real volume, a large commit
  /// that times out early has none.
  void set_unknown_has_lsn(bool has) { unknown_has_lsn_ = has; }
  /// Makes OpenView() return Unavailable.
  void set_unreadable(bool unreadable) { unreadable_ = unreadable; }
  /// Makes TakeDecided() report the commits with an unknown outcome as durable. Does not apply
  /// their changes.
  void DecideUnknown();
  std::vector<storage::DecidedCommit> TakeDecided() override;
  /// Returns the number of durable commits.
  size_t commits() const;

 private:
  friend class MemoryView;
  friend class MemoryCursor;
  struct Version {
    Lsn lsn;
    /// False if this version deletes the row.
    bool live;
    std::string value;
  };
  /// Maps each key to its versions, oldest first. A list keeps the values that were returned to
  /// readers at a stable address.
  using Rows = std::map<std::string, std::list<Version>, std::less<>>;

  static const Version* Visible(const std::list<Version>& versions, Lsn lsn);
  void AddVersion(std::list<Version>* versions, Version version)
      ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);
  void Apply(const storage::Mutation& mutation, Lsn lsn) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);

  // Tests set these two while no other thread uses the volume.
  bool unknown_has_lsn_ = true;
  bool unreadable_ = false;

  mutable Mutex mutex_;
  Rows rows_ ABSL_GUARDED_BY(mutex_);
  size_t obsolete_bytes_ ABSL_GUARDED_BY(mutex_) =
      0;  // estimated size of what DiscardOldVersions() would free
  Lsn lsn_ ABSL_GUARDED_BY(mutex_){4096};
  Lsn catalog_lsn_ ABSL_GUARDED_BY(mutex_){4096};
  size_t commits_ ABSL_GUARDED_BY(mutex_) = 0;
  storage::CommitOutcome outcome_ ABSL_GUARDED_BY(mutex_) = storage::CommitOutcome::kDurable;
  std::vector<TxnId> unknown_ ABSL_GUARDED_BY(mutex_);
  std::vector<storage::DecidedCommit> decided_ ABSL_GUARDED_BY(mutex_);
};

}  // namespace sixfold::txn
