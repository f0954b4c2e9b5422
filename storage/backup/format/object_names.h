// Defines the names of the objects in a backup location (docs/internals/formats/backup.md).
//
// clang-format off
//   heads/<timeline>                                       the extent of a timeline
//   volumes/<timeline>/log/<from>-<to>-<commit time>       a range of the log
//   volumes/<timeline>/chunks/<time>-<nonce>               the rows of a key range
//   volumes/<timeline>/manifests/<time>-<log from>-<lsn>   a list of chunks that covers all keys
//   volumes/<timeline>/damage                              the error of a failed verification
//   volumes/<timeline>/damaged/<name>                      the object <name> could not be read
//   snapshots/<name>                                       a manual snapshot
//   holds/<name>                                           a snapshot that protects a running job
//   keys/<cluster>/<volume>/<copy>                         the wrapped key of an encrypted volume
//   owners/<ID of a data directory>                        the place from which it may write
// clang-format on
//
// Numbers in names have 20 decimal digits, so that names sort in numeric order.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "core/base/ids.h"
#include "core/base/uuid.h"

namespace sixfold::storage::backup {

inline constexpr char kHeadsPrefix[] = "heads/";
inline constexpr char kVolumesPrefix[] = "volumes/";
inline constexpr char kSnapshotsPrefix[] = "snapshots/";
inline constexpr char kHoldsPrefix[] = "holds/";
inline constexpr char kKeysPrefix[] = "keys/";
inline constexpr char kOwnersPrefix[] = "owners/";

/// Identifies a timeline: one uninterrupted range of a volume's log, with the exports of its rows.
/// A backup starts a new timeline when it cannot continue the log that it has stored.
struct TimelineId {
  std::string cluster;
  Uuid volume;
  uint64_t number = 0;  // A later timeline of a volume has a higher number.

  /// Parses the path() at the start of `text`, which may continue after a "/".
  static std::optional<TimelineId> Parse(std::string_view text);
  /// Returns "<cluster>/<volume>/<number>".
  std::string path() const;
  std::string head_name() const { return kHeadsPrefix + path(); }
  /// Returns the common prefix of the names of the timeline's log, chunks and manifests.
  std::string prefix() const { return kVolumesPrefix + path() + "/"; }

  auto operator<=>(const TimelineId&) const = default;
};

/// Returns "<cluster>/<volume>/", the common start of the paths of a volume's timelines.
std::string VolumePath(std::string_view cluster, const Uuid& volume);
/// Returns the VolumePath() at the start of `text`.
std::optional<std::string> ParseVolumePath(std::string_view text);

/// Returns the part of a full name that follows TimelineId::prefix(), or an empty string if the
/// object belongs to no timeline.
std::string_view NameInTimeline(std::string_view name);
/// These two functions convert between the full names of an object of a timeline and of its damage
/// mark. They return an empty string for any other name.
std::string DamageMarkOf(std::string_view name);
std::string ObjectOfDamageMark(std::string_view mark);

// The following names are relative to TimelineId::prefix().

/// Names the object with which a verification tells the backup process to start a new timeline.
inline constexpr char kDamageReportName[] = "damage";
/// Precedes the name of an object in the name of its damage mark, which is an empty object.
inline constexpr std::string_view kDamageMarkPrefix = "damaged/";
/// Older releases recorded steps of the clock in empty objects, which are no longer read.
inline constexpr std::string_view kObsoleteClockPrefix = "clock/";

/// Names the object that holds the batches in (from, to].
struct LogName {
  Lsn from;
  Lsn to;
  int64_t last_commit_us = 0;  // The highest commit time up to `to`.

  static std::optional<LogName> Parse(std::string_view name);
  std::string ToString() const;
  bool empty() const { return to == Lsn(); }

  auto operator<=>(const LogName&) const = default;
};

/// Names the manifest of one export.
struct ManifestName {
  /// The end of the export. This and later times can be restored from it.
  int64_t time_us = 0;
  Lsn log_from;  // A restore must read the log from here.
  Lsn lsn;       // The highest LSN of any chunk, and therefore the lowest that can be restored.

  static std::optional<ManifestName> Parse(std::string_view name);
  std::string ToString() const;
  bool empty() const { return time_us == 0; }

  auto operator<=>(const ManifestName&) const = default;
};

/// Names the object that holds one chunk of rows.
struct ChunkName {
  int64_t time_us = 0;  // The time of the upload.
  uint64_t nonce = 0;

  static std::optional<ChunkName> Parse(std::string_view name);
  std::string ToString() const;
  bool empty() const { return time_us == 0; }

  auto operator<=>(const ChunkName&) const = default;
};

}  // namespace sixfold::storage::backup
