#include "storage/backup/upload/retention.h"

#include "storage/backup/catalog/recovery_points.h"

namespace sixfold::storage::backup {

namespace {

/// A new export is worth its cost if the log that it replaces takes this share of the limit.
constexpr uint64_t kReplacedLogDivisor = 10;

uint64_t LogBytesAfter(const TimelineIndex& index, Lsn lsn) {
  uint64_t bytes = 0;
  for (const auto& [name, size] : index.log()) bytes += name.to > lsn ? size : 0;
  return bytes;
}

uint64_t StoredBytesOf(const TimelineIndex& index, const ExportManifest& manifest) {
  uint64_t bytes = 0;
  for (const ExportManifest::Chunk& chunk : manifest.chunks) {
    const auto stored = index.chunks().find(chunk.object);
    if (stored != index.chunks().end()) bytes += stored->second;
  }
  return bytes;
}

}  // namespace

StatusOr<RetentionResult> Retention::Run(const Head* current, int64_t now_us) {
  RetentionResult result;
  const int64_t cutoff_us = expiry_clock_.TimeAt(now_us) - options_.retention_us;
  RETURN_IF_ERROR(ExpireTimelines(current, cutoff_us, &result));
  RETURN_IF_ERROR(MeasureLocation());
  result.low_on_space = IsLowOnSpace(store_.used_bytes(), store_.limit_bytes());
  const uint64_t grace_ms =
      result.low_on_space ? options_.low_space_interval_ms : options_.retention_interval_ms;
  ASSIGN_OR_RETURN(const CollectionResult collected, collector_.Collect(grace_ms));
  result.volume_bytes = collected.stored_bytes;
  result.frees_space = collected.pending_bytes > 0;
  if (result.low_on_space) RETURN_IF_ERROR(MeasureLocation());
  const uint64_t releasable_bytes = collected.stored_bytes - collected.snapshot_bytes;
  result.pinned_bytes = store_.used_bytes() - std::min(store_.used_bytes(), releasable_bytes);
  if (current == nullptr || current->last_manifest.empty()) return result;

  result.earliest_us = std::min(cutoff_us, current->latest_us);
  ASSIGN_OR_RETURN(TimelineIndex index, TimelineIndex::Load(store_, current->timeline));
  result.damage = index.ObjectsOf(current->last_manifest, current->last_log).status();
  if (result.damage.ok()) result.damage = index.ReportedDamage();
  if (absl::IsDataLoss(result.damage)) return result;
  RETURN_IF_ERROR(result.damage);
  ASSIGN_OR_RETURN(const ExportManifest manifest, index.LoadManifest(current->last_manifest));
  result.export_bytes = manifest.Bytes();
  const uint64_t used_bytes = store_.used_bytes();
  const uint64_t needed_bytes = used_bytes - std::min(used_bytes, collected.pending_bytes);
  const uint64_t limit_bytes = store_.limit_bytes();
  const bool low_on_space = IsLowOnSpace(needed_bytes, limit_bytes);
  if (low_on_space) RETURN_IF_ERROR(ReleaseSpace(*current, index, &result));
  // The next export is at most about as large as the last one and the log after it.
  const uint64_t log_bytes = LogBytesAfter(index, current->last_manifest.lsn);
  const bool outgrows =
      low_on_space || IsSpaceWatched(StoredBytesOf(index, manifest) + log_bytes, limit_bytes);
  result.wants_export =
      !result.shortened &&
      (store_.refuses_log() || (outgrows && log_bytes > limit_bytes / kReplacedLogDivisor));
  return result;
}

Status Retention::MeasureLocation() {
  if (options_.limit_bytes == 0) return OkStatus();
  const uint64_t written = store_.written_bytes();
  ASSIGN_OR_RETURN(const auto objects, store_.List(""));
  uint64_t bytes = 0;
  for (const cloud::ObjectInfo& object : objects) bytes += object.bytes;
  store_.SetMeasured(bytes, written);
  return OkStatus();
}

Status Retention::ExpireTimelines(const Head* current, int64_t cutoff_us, RetentionResult* result) {
  ASSIGN_OR_RETURN(const auto heads, LoadHeads(store_, path_));
  for (const Head& head : heads) {
    if (current != nullptr && head.timeline >= current->timeline) break;
    const bool superseded = current != nullptr && current->restorable();
    if (superseded && (head.latest_us < cutoff_us || head.last_manifest.empty())) {
      RETURN_IF_ERROR(store_.Delete(head.timeline.head_name()));
    } else {
      result->earlier_timelines.push_back(head);
      if (options_.damage_check_interval_ms == 0) continue;
      ASSIGN_OR_RETURN(const bool lost, HasLostAllManifests(store_, head));
      if (lost) result->lost_timelines.insert(head.timeline);
    }
  }
  return OkStatus();
}

Status Retention::ReleaseSpace(const Head& current, const TimelineIndex& index,
                               RetentionResult* result) {
  std::vector<Head>& earlier = result->earlier_timelines;
  if (!earlier.empty() && current.restorable()) {
    RETURN_IF_ERROR(store_.Delete(earlier.front().timeline.head_name()));
    earlier.erase(earlier.begin());
    result->shortened = true;
    return OkStatus();
  }
  const std::vector<ManifestName> manifests = RetainedManifests(index, current);
  if (manifests.size() > 1 && manifests[1] <= current.last_manifest) {
    // The log normally passes the export's time within a round, but not if it has no space left.
    if (manifests[1].time_us > current.latest_us && !store_.refuses_log()) return OkStatus();
    result->earliest_us = std::max(result->earliest_us, manifests[1].time_us);
    result->shortened = true;
  }
  return OkStatus();
}

}  // namespace sixfold::storage::backup
