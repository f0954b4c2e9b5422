// Lists the objects of one timeline, and finds those that a recovery point needs.
//
// A listing is only a hint. It may omit objects that were written recently, and it may contain
// overlapping log objects from two uploaders or from an upload that was repeated. Each log object
// names its predecessor, which tells a late listing from a missing object.
//
// The functions block. One thread at a time.
#pragma once

#include <map>
#include <set>
#include <vector>

#include "storage/backup/format/backup_objects.h"
#include "storage/backup/format/object_codec.h"

namespace sixfold::storage::backup {

/// Receives the progress of a long task in the units of its phase. An error cancels the task.
using ProgressCallback =
    std::function<Status(std::string_view phase, uint64_t done, uint64_t total)>;

class TimelineIndex {
 public:
  /// Lists the timeline. `store` must outlive the index.
  static StatusOr<TimelineIndex> Load(ObjectStore& store, const TimelineId& timeline);
  /// Returns the index of `objects`, all of which must belong to the timeline.
  static TimelineIndex FromListing(ObjectStore& store, const TimelineId& timeline,
                                   const std::vector<cloud::ObjectInfo>& objects);

  // These map the listed objects to their stored sizes.
  const std::map<LogName, uint64_t>& log() const { return log_; }
  const std::map<ManifestName, uint64_t>& manifests() const { return manifests_; }
  const std::map<ChunkName, uint64_t>& chunks() const { return chunks_; }

  const std::vector<ClockJumpName>& clock_jumps() const { return clock_jumps_; }

  /// Returns log objects, in order, that cover the log from `from` to the end of `last` without a
  /// gap. The result includes `last`. Fails with DataLoss, naming an object, if one is missing.
  StatusOr<std::vector<LogName>> LogChain(Lsn from, const LogName& last);

  /// Returns the full names of all objects that a restore from `manifest` to the end of `last_log`
  /// reads. Fails with DataLoss, naming an object, if one is missing.
  StatusOr<std::vector<std::string>> ObjectsOf(const ManifestName& manifest,
                                               const LogName& last_log);

  StatusOr<LogObject> LoadLog(const LogName& name) const;
  StatusOr<ExportManifest> LoadManifest(const ManifestName& name) const;
  /// Returns the rows of a chunk in the row transfer format, after verifying their hash.
  StatusOr<std::string> LoadChunk(const ExportManifest::Chunk& chunk) const;

  /// Returns the DataLoss error that a job has reported with ReportDamage(), or OK.
  Status ReportedDamage() const;

 private:
  TimelineIndex(ObjectStore& store, const TimelineId& timeline)
      : store_(&store), prefix_(timeline.prefix()) {}

  /// Adds an object to `listed` if the store has it, and fails with DataLoss otherwise.
  template <typename Name>
  Status Require(const Name& name, std::map<Name, uint64_t>* listed);
  /// Returns the object that holds the log immediately before `name`.
  StatusOr<LogName> Predecessor(const LogName& name);

  ObjectStore* store_;
  std::string prefix_;
  std::map<LogName, uint64_t> log_;
  std::map<ManifestName, uint64_t> manifests_;
  std::map<ChunkName, uint64_t> chunks_;
  std::vector<ClockJumpName> clock_jumps_;
  bool has_damage_report_ = false;
};

/// Records that the latest state of a timeline cannot be restored. The backup process then starts a
/// new timeline, because its exports would otherwise keep reusing a damaged chunk.
Status ReportDamage(ObjectStore& store, const TimelineId& timeline, const Status& damage);

/// Returns true if the timeline has a damage report or no listed manifest. Unlike loading an
/// index, this takes only two small requests. Errors of the store count as false.
bool ShowsSignsOfDamage(ObjectStore& store, const TimelineId& timeline);

/// Returns true if all manifests of a restorable timeline are gone, so that no time is left.
StatusOr<bool> HasLostAllManifests(ObjectStore& store, const Head& head);

}  // namespace sixfold::storage::backup
