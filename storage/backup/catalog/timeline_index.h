// Lists the objects of one timeline, and finds those that a recovery point needs.
//
// A listing is only a hint. It may omit objects that were written recently, and it may contain
// overlapping log objects from two uploaders or from an upload that was repeated. Each log object
// names its predecessor, which tells a late listing from a missing object.
//
// An index that cannot read an object remembers that, and stores a damage mark for other processes.
// They read a marked object before they rely on it, so a mark does not outlast a repair.
//
// The functions block. One thread at a time.
#pragma once

#include <map>
#include <set>
#include <span>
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
  /// Returns the index of `objects`, all of which must belong to the timeline. Such an index stores
  /// no damage marks.
  static TimelineIndex FromListing(ObjectStore& store, const TimelineId& timeline,
                                   const std::vector<cloud::ObjectInfo>& objects);

  // These map the listed objects to their stored sizes.
  const std::map<LogName, uint64_t>& log() const { return log_; }
  const std::map<ManifestName, uint64_t>& manifests() const { return manifests_; }
  const std::map<ChunkName, uint64_t>& chunks() const { return chunks_; }

  /// Returns log objects, in order, that cover the log from `from` to the end of `last` without a
  /// gap. The result includes `last`. Fails with DataLoss, naming an object, if one is missing or
  /// known to be damaged.
  StatusOr<std::vector<LogName>> LogChain(Lsn from, const LogName& last);
  /// Returns the chunks of a manifest. The result is valid as long as the index.
  StatusOr<std::span<const ChunkName>> ChunksOf(const ManifestName& manifest);
  /// Returns DataLoss if a chunk is missing or known to be damaged.
  Status CheckChunk(const ChunkName& chunk);

  /// Checks the objects that a restore from `manifest` to the end of `last_log` reads. Fails like
  /// LogChain().
  Status CheckObjects(const ManifestName& manifest, const LogName& last_log);
  /// Returns the full names of these objects, of which the manifest is the last.
  StatusOr<std::vector<std::string>> ObjectsOf(const ManifestName& manifest,
                                               const LogName& last_log);
  /// Returns the newest listed manifest, up to `newest`, for which CheckObjects() succeeds. If
  /// there is none, it fails with the error of `newest`.
  StatusOr<ManifestName> FindIntactManifest(const ManifestName& newest, const LogName& last_log);

  StatusOr<LogObject> LoadLog(const LogName& name) const;
  StatusOr<ExportManifest> LoadManifest(const ManifestName& name) const;
  /// Returns the rows of a chunk in the row transfer format, after verifying their hash.
  StatusOr<std::string> LoadChunk(const ExportManifest::Chunk& chunk) const;

  /// Returns the DataLoss error that a job has reported with ReportDamage(), or OK.
  Status ReportedDamage() const;

 private:
  TimelineIndex(ObjectStore& store, const TimelineId& timeline)
      : store_(&store), prefix_(timeline.prefix()) {}

  /// Adds an object to `listed` if the store has it. Fails with DataLoss if it is missing or known
  /// to be damaged.
  template <typename Name>
  Status Require(const Name& name, std::map<Name, uint64_t>* listed);
  /// Returns the object that holds the log immediately before `name`.
  StatusOr<LogName> Predecessor(const LogName& name);
  /// Records the outcome of reading the object with this relative name.
  void RecordRead(const std::string& name, const Status& status) const;

  ObjectStore* store_;
  std::string prefix_;
  std::map<LogName, uint64_t> log_;
  std::map<ManifestName, uint64_t> manifests_;
  std::map<ChunkName, uint64_t> chunks_;
  std::map<ManifestName, std::vector<ChunkName>> chunks_of_;
  bool has_damage_report_ = false;
  bool stores_marks_ = false;
  // These two have relative names.
  std::set<std::string> marked_;  // The objects that have a damage mark and were not read yet.
  mutable std::map<std::string, Status> damaged_;
};

/// Stores the damage mark of an object, if that is possible.
void MarkDamaged(ObjectStore& store, const std::string& name);
/// Works like LoadBody(), and marks the object if it is damaged or missing.
StatusOr<std::string> LoadBodyOrMark(ObjectStore& store, const std::string& name);

/// Records that the latest state of a timeline cannot be restored although its objects are intact.
/// The backup process then starts a new timeline, which reuses none of them.
Status ReportDamage(ObjectStore& store, const TimelineId& timeline, const Status& damage);

/// Returns the names of the timeline's damage report and damage marks, and also its prefix if it
/// has no listed manifest. Unlike loading an index, this takes only three small requests.
StatusOr<std::set<std::string>> ListSignsOfDamage(ObjectStore& store, const TimelineId& timeline);

}  // namespace sixfold::storage::backup
