#include "storage/backup/restore/base_restore.h"

#include "storage/backup/restore/log_replay.h"
#include "storage/copy/transfer/base_image.h"
#include "storage/log/system_keys.h"
#include "storage/placement/placement.h"

namespace sixfold::storage::backup {

namespace {

constexpr size_t kDuplicateStepBytes = 64 << 20;
constexpr Lsn kPlacementLsn{1};  // It precedes every commit.

/// Returns group boundaries among the boundaries of the chunks.
std::vector<std::string> ChooseSplitKeys(const ExportManifest& manifest,
                                         const RestoreOptions& options) {
  std::vector<std::string> keys;
  uint64_t bytes = 0;
  for (const ExportManifest::Chunk& chunk : manifest.chunks) {
    bytes += chunk.bytes;
    if (bytes < options.group_bytes / 2 || chunk.end.empty() ||
        chunk.end.size() > kMaxSplitKeyBytes)
      continue;
    if (options.keys.Contains(chunk.end)) keys.push_back(chunk.end);
    bytes = 0;
  }
  return keys;
}

Status WritePlacement(std::string_view placement, BaseStore& base) {
  const Mutation put{MutationKind::kPut, kPlacementKey, placement};
  std::string encoded;
  EncodeRecord({}, std::span(&put, 1), {}, &encoded);
  std::string_view bytes = encoded;
  ASSIGN_OR_RETURN(const RecordView record, RecordView::Parse(&bytes, Lsn()));
  LogCheckpointBatch batch;
  RETURN_IF_ERROR(batch.Add(kPlacementLsn, record));
  return base.Checkpoint(batch, kPlacementLsn, CheckpointFloors()).status();
}

/// Prepares an empty base store for its part of a volume that is spread over several nodes.
Status ApplyPlacement(const RestoreOptions& options, BaseStore& base) {
  if (options.keys != KeySet::All()) {
    RETURN_IF_ERROR(base.StoreHeldRanges(HeldRanges(options.keys)));
    RETURN_IF_ERROR(base.InstallMap());
  }
  return options.placement.empty() ? OkStatus() : WritePlacement(options.placement, base);
}

/// Loads each chunk that has keys which `base` holds. The chunk's other rows become leftovers
/// (held_ranges.h), which the storage daemon removes.
Status LoadChunks(const TimelineIndex& index, const ExportManifest& manifest, BaseStore& base,
                  const ProgressCallback& progress) {
  std::vector<size_t> needed;
  uint64_t done = 0, total = 0;
  for (size_t i = 0; i < manifest.chunks.size(); ++i) {
    const ExportManifest::Chunk& chunk = manifest.chunks[i];
    const KeySet keys({std::string(manifest.BeginOf(i)), chunk.end});
    if (chunk.object.empty() || keys.Intersect(base.map().held().keys()).empty()) continue;
    needed.push_back(i);
    total += chunk.bytes;
  }
  for (const size_t i : needed) {
    const ExportManifest::Chunk& chunk = manifest.chunks[i];
    RETURN_IF_ERROR(progress("loading rows", done, total));
    ASSIGN_OR_RETURN(const std::string rows, index.LoadChunk(chunk));
    RETURN_IF_ERROR(base.ReplaceRows(manifest.BeginOf(i), chunk.end, rows));
    done += chunk.bytes;
  }
  return OkStatus();
}

StatusOr<std::unique_ptr<BaseStore>> RestoreFromExport(ObjectStore& store, TimelineIndex& index,
                                                       const RecoveryPoint& point,
                                                       const BaseOptions& base_options,
                                                       const RestoreOptions& options,
                                                       const ProgressCallback& progress) {
  ASSIGN_OR_RETURN(const ExportManifest manifest, index.LoadManifest(point.manifest));
  if (point.lsn < manifest.HighestLsn())
    return InvalidArgument("cannot restore LSN {} from a newer export", point.lsn);
  ASSIGN_OR_RETURN(const auto chain, index.LogChain(point.manifest.log_from, point.last_log));
  ASSIGN_OR_RETURN(std::unique_ptr<BaseStore> base, BaseStore::Open(base_options));
  if (base->applied_lsn() != Lsn())
    return FailedPrecondition("cannot restore into {}: it holds data", base_options.directory);
  RETURN_IF_ERROR(ApplyPlacement(options, *base));
  RETURN_IF_ERROR(LoadChunks(index, manifest, *base, progress));

  LogReplay replay(*base, manifest, point.lsn, options.replay_step_bytes);
  for (size_t i = 0; i < chain.size(); ++i) {
    RETURN_IF_ERROR(progress("applying the log", i, chain.size()));
    ASSIGN_OR_RETURN(LogObject object, index.LoadLog(chain[i]));
    RETURN_IF_ERROR(WithContext(replay.Add(std::move(object)),
                                fmt::format("cannot apply backup object {}/{}{}", store.url(),
                                            point.timeline.prefix(), chain[i].ToString())));
  }
  RETURN_IF_ERROR(replay.Finish());
  return base;
}

}  // namespace

StatusOr<std::unique_ptr<BaseStore>> RestoreBase(ObjectStore& store, const RecoveryPoint& point,
                                                 BaseOptions base_options,
                                                 const RestoreOptions& options,
                                                 const ProgressCallback& progress) {
  ASSIGN_OR_RETURN(TimelineIndex index, TimelineIndex::Load(store, point.timeline));
  // The groups follow the planned export, so that they do not depend on which host meets damage.
  const StatusOr<ExportManifest> planned = index.LoadManifest(point.manifest);
  if (!absl::IsDataLoss(planned.status())) RETURN_IF_ERROR(planned.status());
  if (planned.ok()) base_options.split_keys = ChooseSplitKeys(*planned, options);
  for (RecoveryPoint attempt = point;;) {
    auto base = RestoreFromExport(store, index, attempt, base_options, options, progress);
    if (!absl::IsDataLoss(base.status())) return base;
    ASSIGN_OR_RETURN(const ManifestName older,
                     index.FindIntactManifest(attempt.manifest, point.last_log));
    if (older == attempt.manifest) return base;  // The error is not that of a single object.
    if (options.warn != nullptr) options.warn(OlderExportWarning(base.status(), older));
    RETURN_IF_ERROR(BaseStore::Wipe(base_options.directory));
    attempt.manifest = older;
  }
}

Status CheckRowsComplete(const BaseStore& base) {
  std::string marker;
  ASSIGN_OR_RETURN(const bool seeding, base.GetNewest(kSeedingMarkerKey, &marker));
  if (seeding) {
    return FailedPrecondition(
        "the cluster was copying the rows of its global database's primary at that time; restore "
        "to a time before or after that, or restore the primary");
  }
  ASSIGN_OR_RETURN(const bool in_backtrack, base.GetNewest(kBacktrackMarkerKey, &marker));
  if (!in_backtrack) return OkStatus();
  return FailedPrecondition(
      "the cluster was being backtracked at that time; restore to a time before or after the "
      "backtrack");
}

Status DuplicateBase(const BaseStore& from, const BaseOptions& to, BackgroundWorker& worker,
                     const std::function<Status(uint64_t bytes)>& copied) {
  ASSIGN_OR_RETURN(const auto image, BaseImage::Of(from));
  ASSIGN_OR_RETURN(const auto import, BaseImport::Begin(to, image->lsn()));
  while (true) {
    ASSIGN_OR_RETURN(const bool more, import->Copy(*image, kDuplicateStepBytes, worker));
    if (!more) return import->Finish().status();
    RETURN_IF_ERROR(copied(kDuplicateStepBytes));
  }
}

}  // namespace sixfold::storage::backup
