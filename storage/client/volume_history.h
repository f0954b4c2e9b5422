// The interface through which an instance reads the past of the volume.
//
// The backtrack window is the part of the log above the window floor, an LSN that the writer stores
// in the volume (storage/log/system_keys.h). Every copy retains all row versions that were replaced
// above the floor, so the volume can be read at any LSN in the window without registering a
// snapshot.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string_view>

#include "storage/client/volume.h"

namespace sixfold::storage {

/// A position in the log and the time at which it was committed.
struct CommitPoint {
  Lsn lsn;
  int64_t time_us = 0;  // A commit time (storage/log/time/clock_history.h).
};

/// Reads the backtrack window. In each function, `now` is an LSN that this host has applied. All
/// functions fail with FailedPrecondition if the volume has no window. Thread-safe.
class VolumeHistory {
 public:
  /// Receives one key, which is valid during the call. Returns false to stop.
  using KeyVisitor = std::function<StatusOr<bool>(std::string_view key)>;

  virtual ~VolumeHistory() = default;

  /// Returns the earliest point that can be read.
  virtual StatusOr<CommitPoint> Earliest(Lsn now) = 0;

  /// Returns the highest LSN, at most `now`, whose commits all have a commit time of at most
  /// `time_us`. Fails with OutOfRange if that time precedes Earliest().
  virtual StatusOr<Lsn> LsnAt(int64_t time_us, Lsn now) = 0;

  /// Opens a view of the volume as it was at `lsn`. It supports everything that other views do. Its
  /// reads fail with OutOfRange once the window floor has passed `lsn`.
  virtual StatusOr<std::unique_ptr<ReadView>> OpenPastView(Lsn lsn) = 0;

  /// Visits in ascending order the keys in [begin, end) that a commit in (since, now] has inserted,
  /// updated or deleted. It may also visit some keys that have not changed. An empty `end` means no
  /// upper bound. The cost depends on the number of changes, not on the size of the volume.
  virtual Status VisitChangedKeys(Lsn since, Lsn now, std::string_view begin, std::string_view end,
                                  const KeyVisitor& visit) = 0;

  /// Returns the bytes that the retained row versions occupy in the copy that is being read.
  virtual StatusOr<uint64_t> Bytes() = 0;
};

}  // namespace sixfold::storage
