// Creates, lists and copies snapshots. A snapshot is a small object that names a recovery point.
// It shares the chunks and the log of its timeline, and keeps them from being deleted
// (garbage_collector.h), also after its cluster is gone.
//
// A hold is a snapshot that expires. It protects the objects that a running job reads or writes.
//
// The functions block. One thread at a time for each object.
#pragma once

#include <string>
#include <vector>

#include "core/base/clock.h"
#include "storage/backup/catalog/timeline_index.h"

namespace sixfold::storage::backup {

/// Returns InvalidArgument unless `name` is a letter followed by at most 199 letters, digits,
/// hyphens and underscores.
Status CheckSnapshotName(std::string_view name);

/// Returns a manual snapshot. Fails with NotFound if it does not exist.
StatusOr<Snapshot> LoadSnapshot(ObjectStore& store, const std::string& name);

struct SnapshotListing {
  std::vector<Snapshot> snapshots;  // In the order of their names.
  std::vector<Status> damaged;      // One DataLoss error for each snapshot that cannot be read.
};
/// Returns the snapshots under kSnapshotsPrefix or kHoldsPrefix.
StatusOr<SnapshotListing> ListSnapshots(ObjectStore& store, const std::string& prefix);

/// Returns the snapshot called `name` if it was created with `token`, and nullopt if the name is
/// free. Fails with AlreadyExists otherwise.
StatusOr<std::optional<Snapshot>> FindRepeatedSnapshot(ObjectStore& store, const std::string& name,
                                                       const std::string& token);

/// Stores a manual snapshot whose objects are in `store`. Fails with AlreadyExists if the name is
/// in use, unless that snapshot has the same token, in which case it is returned instead.
StatusOr<Snapshot> CreateSnapshot(ObjectStore& store, const Snapshot& snapshot);

/// Creates a snapshot of a point in a restorable period, which retention may be shortening. Fails
/// with Unavailable if the point has expired, and otherwise like CreateSnapshot(). `hold_name` must
/// be unique among running jobs.
StatusOr<Snapshot> CreateSnapshotOfRetainedPoint(ObjectStore& store, const Clock& clock,
                                                 const std::string& hold_name,
                                                 const Snapshot& snapshot);

/// Returns DataLoss, naming the snapshot and an object, if no export can restore the snapshot
/// because objects are missing or known to be damaged.
Status CheckSnapshotObjects(ObjectStore& store, const Snapshot& snapshot);

/// Copies the objects of `point` that `to` lacks, verifying each of them.
Status CopyObjects(ObjectStore& from, ObjectStore& to, const RecoveryPoint& point,
                   const ProgressCallback& progress);

/// Keeps the objects of a recovery point from being deleted while it exists. A hold is an
/// optimization: it has no effect on a read-only store, and a job whose objects disappear fails.
class Hold {
 public:
  /// `name` must be unique among running jobs. The references must outlive the hold.
  Hold(ObjectStore& store, const Clock& clock, std::string name, const RecoveryPoint& point);
  ~Hold();
  Hold(const Hold&) = delete;
  Hold& operator=(const Hold&) = delete;

  /// Extends the hold if it is getting old. Call it at least once a minute.
  void Renew();
  /// Protects the objects of `point` instead.
  void MoveTo(const RecoveryPoint& point);
  /// Returns the result of the last attempt to store the hold.
  const Status& status() const { return status_; }

 private:
  ObjectStore& store_;
  const Clock& clock_;
  Snapshot snapshot_;
  Status status_;
};

}  // namespace sixfold::storage::backup
