#include "storage/backup/upload/retention.h"

#include <deque>

#include "storage/backup/catalog/recovery_points.h"
#include "storage/backup/upload/head_ownership.h"

namespace sixfold::storage::backup {

namespace {

/// A new export is worth its cost if the log that it replaces takes this share of the limit.
constexpr uint64_t kReplacedLogDivisor = 10;
/// History is released when the room falls below the first share of the limit, until it reaches the
/// second one.
constexpr uint64_t kMinRoomPercent = 10;
constexpr uint64_t kRestoredRoomPercent = 15;
/// If another program has taken the disk's reserve, history is released only if all of it would
/// give back this share of what is missing.
constexpr int64_t kUsefulReleaseDivisor = 4;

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

/// Returns the bytes to release. `pending_bytes` will be free soon in any case.
uint64_t BytesToRelease(const LocationSpace& space, uint64_t pending_bytes,
                        uint64_t refused_bytes) {
  const uint64_t lowest = space.limit_bytes() / 100 * kMinRoomPercent;
  const int64_t room = space.room_bytes + static_cast<int64_t>(pending_bytes);
  if (room >= static_cast<int64_t>(std::max(lowest, refused_bytes))) return 0;
  const uint64_t wanted = std::max(space.limit_bytes() / 100 * kRestoredRoomPercent, refused_bytes);
  return static_cast<uint64_t>(static_cast<int64_t>(wanted) - room);
}

/// Returns the commit time that is `age_us` old, by measured time. The stored head may lack the
/// clock segment of `now_us`.
int64_t CommitTimeOfAge(const RetentionRequest& request, int64_t age_us) {
  if (!request.claim) return request.now_us - age_us;
  return request.claim->clocks.CommitTimeBefore(request.now_us, age_us);
}

}  // namespace

StatusOr<RetentionResult> Retention::Run(const RetentionRequest& request) {
  RetentionResult result;
  const int64_t cutoff_us = CommitTimeOfAge(request, options_.retention_us);
  ASSIGN_OR_RETURN(result.earlier_timelines, ExpireTimelines(request, cutoff_us));
  ASSIGN_OR_RETURN(const CollectionResult collected, Collect(&result));
  if (!request.claim) return result;

  std::vector<Head> heads = result.earlier_timelines;
  if (request.current && !request.current->last_manifest.empty()) {
    Head& current = heads.emplace_back(*request.current);
    // A writer whose clock is behind continues directly after the last commit, however old it is.
    const int64_t limit_us =
        std::max(current.last_log.last_commit_us, current.last_manifest.time_us);
    current.earliest_us =
        std::max(current.earliest_us, std::min({cutoff_us, limit_us, current.latest_us}));
    current.clocks.ForgetBefore(heads.front().earliest_us);
  }
  std::deque<TimelineIndex> indexes;
  Timelines timelines;
  for (Head& head : heads) {
    ASSIGN_OR_RETURN(TimelineIndex index, TimelineIndex::Load(store_, head.timeline));
    const bool ended = head.timeline < request.claim->timeline;
    timelines.push_back({std::move(head), &indexes.emplace_back(std::move(index)), ended});
    if (!ended) RETURN_IF_ERROR(ExamineCurrent(timelines.back(), &result));
  }
  RETURN_IF_ERROR(ReleaseSpace(request, collected, &timelines, &result));
  RETURN_IF_ERROR(RecordGaps(*request.claim, timelines, &result));
  result.wants_export |= store_.refuses_log() && !result.frees_space;
  return result;
}

Status Retention::MeasureLocation() {
  if (options_.measure_disk == nullptr) return OkStatus();
  const uint64_t written = store_.written_bytes();
  ASSIGN_OR_RETURN(const auto objects, store_.List(""));
  uint64_t bytes = 0;
  for (const cloud::ObjectInfo& object : objects) bytes += object.bytes;
  store_.SetMeasured(bytes, written);
  return OkStatus();
}

StatusOr<std::vector<Head>> Retention::ExpireTimelines(const RetentionRequest& request,
                                                       int64_t cutoff_us) {
  ASSIGN_OR_RETURN(const auto heads, LoadHeads(store_, path_));
  const bool superseded = request.current && request.current->restorable();
  std::vector<Head> earlier;
  for (const Head& head : heads) {
    if (request.claim && head.timeline >= request.claim->timeline) break;
    if (superseded && (head.latest_us < cutoff_us || head.last_manifest.empty())) {
      RETURN_IF_ERROR(store_.Delete(head.timeline.head_name()));
    } else {
      earlier.push_back(head);
    }
  }
  return earlier;
}

StatusOr<CollectionResult> Retention::Collect(RetentionResult* result) {
  RETURN_IF_ERROR(MeasureLocation());
  const bool low = store_.MeasureSpace().low() || store_.refused_bytes() != 0;
  ASSIGN_OR_RETURN(
      CollectionResult collected,
      collector_.Collect(low ? options_.low_space_interval_ms : options_.retention_interval_ms));
  if (store_.last_space().watched()) RETURN_IF_ERROR(MeasureLocation());
  const uint64_t used_bytes = store_.MeasureSpace().used_bytes;
  result->pending_deletions = collector_.pending();
  result->volume_bytes = collected.stored_bytes;
  result->frees_space = collected.pending_bytes > 0;
  result->pinned_bytes =
      used_bytes - std::min(used_bytes, collected.stored_bytes - collected.snapshot_bytes);
  return collected;
}

Status Retention::ExamineCurrent(HistoryThinner::Timeline& timeline, RetentionResult* result) {
  const Head& head = timeline.head;
  TimelineIndex& index = *timeline.index;
  const auto intact = index.FindIntactManifest(head.last_manifest, head.last_log);
  if (!absl::IsDataLoss(intact.status())) RETURN_IF_ERROR(intact.status());
  timeline.kept_from = intact.value_or(head.last_manifest);
  result->timeline_damage = index.LogChain(head.last_manifest.log_from, head.last_log).status();
  if (result->timeline_damage.ok()) result->timeline_damage = index.ReportedDamage();
  if (absl::IsDataLoss(result->timeline_damage)) return OkStatus();
  RETURN_IF_ERROR(result->timeline_damage);
  result->export_damage = index.CheckObjects(head.last_manifest, head.last_log);
  if (absl::IsDataLoss(result->export_damage)) return OkStatus();
  RETURN_IF_ERROR(result->export_damage);

  ASSIGN_OR_RETURN(const ExportManifest manifest, index.LoadManifest(head.last_manifest));
  result->export_bytes = manifest.Bytes();
  // The next export is at most about as large as the last one and the log after it.
  const uint64_t log_bytes = LogBytesAfter(index, head.last_manifest.lsn);
  const LocationSpace space = store_.last_space();
  const bool outgrows =
      space.low() || StoredBytesOf(index, manifest) + log_bytes > space.limit_bytes() / 3;
  result->wants_export = outgrows && log_bytes > space.limit_bytes() / kReplacedLogDivisor;
  return OkStatus();
}

Status Retention::ReleaseSpace(const RetentionRequest& request, const CollectionResult& collected,
                               Timelines* timelines, RetentionResult* result) {
  const LocationSpace space = store_.MeasureSpace();
  uint64_t refused_bytes = store_.refused_bytes();
  if (!space.watched() && refused_bytes == 0) {
    store_.SetReleasable(collected.pending_bytes);
    return OkStatus();
  }
  // Until the current timeline has an export, the last one before it holds the latest state.
  const auto newest = std::find_if(timelines->rbegin(), timelines->rend(), [](const auto& each) {
    return !each.ended || each.head.restorable();
  });
  if (newest != timelines->rend() && newest->ended && request.shortage != Shortage::kLastExport)
    newest->kept_from = newest->head.last_manifest;
  HistoryThinner thinner(*timelines, collected.roots,
                         CommitTimeOfAge(request, options_.old_point_age_us));
  ASSIGN_OR_RETURN(result->releasable_bytes, thinner.ReleasableBytes());
  store_.SetReleasable(collected.pending_bytes + result->releasable_bytes);

  const int64_t room = space.room_bytes + static_cast<int64_t>(collected.pending_bytes);
  // Nothing is released for an object that would not fit even then.
  if (room + static_cast<int64_t>(result->releasable_bytes) < static_cast<int64_t>(refused_bytes))
    refused_bytes = 0;
  const uint64_t bytes = BytesToRelease(space, collected.pending_bytes, refused_bytes);
  if (bytes == 0 || static_cast<int64_t>(result->releasable_bytes) < -room / kUsefulReleaseDivisor)
    return OkStatus();
  ASSIGN_OR_RETURN(uint64_t freed, thinner.Release(bytes, /*including_old_point=*/false));
  // If nothing was freed, the releasable bytes are those of the old point. It goes only for the
  // reserve, or for an export that is known to fit without it but not beside it.
  const bool blocks_export =
      request.shortage != Shortage::kOrdinary && refused_bytes != 0 &&
      !FitsWithLog(request.new_timeline_bytes + result->releasable_bytes, space.limit_bytes());
  const int64_t required =
      blocks_export ? static_cast<int64_t>(refused_bytes) : -space.margin_bytes;
  if (freed == 0 && room < required) {
    ASSIGN_OR_RETURN(freed, thinner.Release(bytes, /*including_old_point=*/true));
  }
  result->frees_space |= freed > 0;
  *timelines = thinner.timelines();
  return OkStatus();
}

Status Retention::RecordGaps(const Head& claim, Timelines& timelines, RetentionResult* result) {
  for (size_t i = 0; i < timelines.size(); ++i) {
    Head& head = timelines[i].head;
    ASSIGN_OR_RETURN(const TimelineDamage damage, FindDamage(*timelines[i].index, head));
    head.SetDamage(damage.gaps);
    result->period_damage.Update(damage.error);
    if (!timelines[i].ended) {
      result->current = head;
    } else if (head != result->earlier_timelines[i]) {
      const Status owned = CheckOwnership(store_, clock_, options_, claim);
      if (absl::IsAborted(owned)) continue;  // The uploader notices that too, and stands by.
      RETURN_IF_ERROR(owned);
      RETURN_IF_ERROR(StoreObject(store_, head.timeline.head_name(), head));
      result->earlier_timelines[i] = head;
    }
  }
  return OkStatus();
}

}  // namespace sixfold::storage::backup
