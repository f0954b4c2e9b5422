// Defines the bodies of the objects in a backup location. docs/internals/formats/backup.md gives
// their layouts. Decode() treats its input as untrusted, and fails with DataLoss if it is
// malformed.
//
// A backup has two ingredients. An export stores the rows as chunks, each of which covers a key
// range at its own LSN. The log holds every later commit. A restore loads the chunks, and applies
// to each of them the commits above its LSN.
//
// Unless noted otherwise, times are commit times (storage/log/time/clock_history.h).
#pragma once

#include <map>
#include <string>
#include <vector>

#include "core/base/status.h"
#include "storage/backup/format/object_names.h"
#include "storage/log/batch.h"
#include "storage/log/time/time_map.h"

namespace sixfold::storage::backup {

/// A range of the durable log.
struct LogObject {
  LogName previous;  // The object that this one continues. Empty at the start of a timeline.
  /// Reading from here yields all parts of the large transactions that end in this object.
  Lsn replay_from;
  /// The large transactions that are unfinished at the end of this object, each with the start of
  /// the object that holds its first part.
  std::map<TxnId, Lsn> open_transactions;
  std::string batches;  // Whole batches without their padding.

  std::string Encode() const;
  static StatusOr<LogObject> Decode(std::string_view body);
};

/// Parses concatenated batches. The views point into `bytes`. Fails with DataLoss if one is
/// corrupt.
StatusOr<std::vector<BatchView>> ParseBatches(std::string_view bytes);

/// Returns the commit time of a batch, or 0 if it has no commit record.
StatusOr<int64_t> CommitTimeOf(const BatchView& batch);

/// One export: a list of chunks whose key ranges cover all keys except the local ones.
struct ExportManifest {
  struct Chunk {
    /// The exclusive end of the key range, which begins where the previous chunk ends. It is empty
    /// for the last chunk.
    std::string end;
    Lsn lsn;             // The chunk holds the rows as of this LSN.
    uint64_t hash = 0;   // The hash of the rows, as the scrub computes it.
    uint64_t bytes = 0;  // The uncompressed size.
    ChunkName object;    // Empty if the range has no rows.
  };

  std::vector<Chunk> chunks;

  /// Returns the first key of a chunk's range.
  std::string_view BeginOf(size_t chunk) const;
  /// Returns the index of the chunk whose range contains `key`, which must not be a local key.
  size_t IndexOf(std::string_view key) const;
  Lsn LowestLsn() const;
  Lsn HighestLsn() const;
  uint64_t Bytes() const;

  std::string Encode() const;
  static StatusOr<ExportManifest> Decode(std::string_view body);
};

/// A range of times within a timeline that cannot be restored. It includes neither end.
struct Gap {
  /// The values are stored in heads.
  enum class Cause : uint8_t {
    kBacktrack = 1,  // Only some of the rows were rewound.
    kSeeding = 2,    // A secondary cluster had only some of the rows of its primary.
    kReleased = 3,   // The objects were given up for lack of space.
    kDamaged = 4,    // An object is damaged or missing. A repair ends such a gap.
  };
  static constexpr int64_t kNoEnd = INT64_MAX;

  Cause cause = Cause::kReleased;
  int64_t after_us = 0;
  int64_t before_us = kNoEnd;

  bool Contains(int64_t time_us) const { return after_us < time_us && time_us < before_us; }
  bool operator==(const Gap&) const = default;
};

/// The extent of a timeline. It is the only object that is ever replaced, and it is written after
/// the objects that it names.
struct Head {
  TimelineId timeline;
  /// The timeline's log is complete for rows that are exported at this LSN or later. Zero means
  /// that the log goes back to the creation of the volume.
  Lsn complete_from;
  int64_t gap_us = 0;  // The clock time at which the previous timeline broke off, or 0.
  LogName last_log;
  ManifestName last_manifest;  // Empty until the first export has finished.
  int64_t earliest_us = 0;     // Objects that only earlier times need may be deleted.
  /// The log holds every commit that was acknowledged before this time.
  int64_t latest_us = 0;
  uint64_t uploader = 0;  // The random ID of the process that maintains the timeline; 0 if unknown.
  std::vector<Gap> gaps;  // Those with the same cause do not overlap.
  ClockHistory clocks;    // It also covers the earlier timelines of the volume.
  std::string renamed_to;  // The cluster's ID, if that is not the storage ID in `timeline`.

  /// Returns the ID that the cluster had when it wrote the head.
  const std::string& cluster_id() const {
    return renamed_to.empty() ? timeline.cluster : renamed_to;
  }
  /// Returns the times that can be restored, in ascending order.
  std::vector<Period> Periods() const;
  bool restorable() const { return !Periods().empty(); }
  /// Returns the times whose objects must be kept, which include the future unless closed().
  std::vector<Period> RetainedPeriods() const;
  /// Returns a gap that contains the time, preferably a released one, or null.
  const Gap* GapAt(int64_t time_us) const;
  /// Adds a gap, and merges it with those of the same cause that it overlaps.
  void AddGap(Gap gap);
  /// Replaces the gaps that have the cause kDamaged.
  void SetDamage(const std::vector<Gap>& damage);
  /// Returns true if the end of the timeline has been released, so that it cannot be continued.
  bool closed() const;
  /// Returns true if this head replaces one that is damaged or missing (recovery_points.h).
  bool derived() const { return complete_from == kMaxLsn; }

  std::string Encode() const;
  static StatusOr<Head> Decode(std::string_view body);
  bool operator==(const Head&) const = default;
};

/// Returns the disk space that a copy needs for these rows. LMDB adds about a quarter.
inline uint64_t CopyBytesOfRows(uint64_t row_bytes) { return row_bytes + row_bytes / 4; }

/// Identifies a state of a volume, and the objects from which it can be restored.
struct RecoveryPoint {
  TimelineId timeline;
  ManifestName manifest;
  LogName last_log;  // The object that contains `lsn`.
  Lsn lsn;
  Epoch epoch;            // At least the epoch of the commit at `lsn`.
  int64_t time_us = 0;    // The clock time.
  uint64_t bytes = 0;     // An estimate of the disk space that one restored copy needs.
  int64_t commit_us = 0;  // The commit time. Snapshots and restore plans do not store it.
};

/// A recovery point whose objects are exempt from retention.
struct Snapshot {
  std::string name;
  std::string token;       // Identifies the request that created it, so that it can be repeated.
  int64_t expires_us = 0;  // A clock time, or zero for a manual snapshot, which never expires.
  RecoveryPoint point;

  std::string Encode() const;
  static StatusOr<Snapshot> Decode(std::string_view body);
};

}  // namespace sixfold::storage::backup
