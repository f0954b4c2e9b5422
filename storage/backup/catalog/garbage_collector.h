// Deletes the objects of a backup that nothing needs any more.
//
// Invariants:
// 1. An object is kept while a head's restorable period, a snapshot or an unexpired hold needs it.
//    The period is shortened in the stored head first, so no advertised time ever loses an object.
// 2. An object is deleted only if it has been unneeded in every pass for the grace period. This
//    covers snapshots and manifests that are being written or are not listed yet.
// 3. If a snapshot cannot be read, nothing is deleted, because its objects are unknown.
// 4. An expired hold counts for another grace period, in which a job with another clock renews it.
//
// The functions block. One thread at a time.
#pragma once

#include <map>
#include <string>

#include "core/base/clock.h"
#include "storage/backup/catalog/timeline_index.h"

namespace sixfold::storage::backup {

/// Maps the name of each unneeded object to the start of its grace period. These are monotonic
/// times in milliseconds, so that a step of the system clock cannot end a grace period.
using PendingDeletions = std::map<std::string, uint64_t>;

struct CollectionResult {
  uint64_t stored_bytes = 0;    // The size of the objects that remain.
  uint64_t pending_bytes = 0;   // The part of them that only waits for the grace period.
  uint64_t snapshot_bytes = 0;  // The part of them that snapshots and holds need.
  std::vector<Snapshot> roots;  // The snapshots and holds of the location.
};

class GarbageCollector {
 public:
  /// Collects the timelines whose paths start with `path`, which must end with "/". The references
  /// must outlive the collector. `pending` continues the grace periods of an earlier collector.
  GarbageCollector(ObjectStore& store, const Clock& clock, std::string path,
                   PendingDeletions pending = {})
      : store_(store), clock_(clock), path_(std::move(path)), pending_(std::move(pending)) {}

  /// Runs one pass. With a grace period of zero, it deletes all unneeded objects at once, which is
  /// safe only for timelines that are no longer being written.
  StatusOr<CollectionResult> Collect(uint64_t grace_ms);
  const PendingDeletions& pending() const { return pending_; }

 private:
  /// The state of one call of Collect().
  struct Pass {
    uint64_t started_ms = 0;
    uint64_t grace_ms = 0;
    PendingDeletions pending;
  };

  /// Returns true if `name` has been unneeded for the grace period. Otherwise it remains pending.
  bool HasGraceEnded(const std::string& name, Pass* pass) const;
  /// Returns the snapshots and the unexpired holds, and deletes the expired holds.
  StatusOr<std::vector<Snapshot>> LoadRoots(Pass* pass);

  ObjectStore& store_;
  const Clock& clock_;
  const std::string path_;
  PendingDeletions pending_;
};

}  // namespace sixfold::storage::backup
