#include "storage/backup/catalog/recovery_points.h"

#include <fmt/ranges.h>

#include <algorithm>

#include "core/base/check.h"
#include "core/base/log.h"
#include "core/base/sim_hooks.h"
#include "core/base/utc_time.h"
#include "storage/backup/catalog/needed_objects.h"

namespace sixfold::storage::backup {

namespace {

/// Returns a head that claims only what the names of the timeline's objects show. It cannot be
/// continued, because it does not know from where the log is complete.
StatusOr<Head> DeriveHead(ObjectStore& store, const TimelineId& timeline) {
  ASSIGN_OR_RETURN(const TimelineIndex index, TimelineIndex::Load(store, timeline));
  Head head{.timeline = timeline, .complete_from = kMaxLsn};
  if (index.log().empty() || index.manifests().empty()) return head;
  head.last_log = index.log().rbegin()->first;
  head.last_manifest = index.manifests().rbegin()->first;
  head.earliest_us = index.manifests().begin()->first.time_us;
  head.latest_us = std::max(head.last_log.last_commit_us, head.last_manifest.time_us);
  return head;
}

/// Returns the end of the last batch in a log object whose commits are not later than `time_us`.
StatusOr<Lsn> LsnAtTime(const TimelineIndex& index, const LogName& name, int64_t time_us) {
  ASSIGN_OR_RETURN(const LogObject object, index.LoadLog(name));
  ASSIGN_OR_RETURN(const auto batches, ParseBatches(object.batches));
  for (const BatchView& batch : batches) {
    ASSIGN_OR_RETURN(const int64_t commit_us, CommitTimeOf(batch));
    if (commit_us > time_us) return batch.header().prev_end;
  }
  return name.to;
}

/// Returns the point at `lsn`, after checking that all its objects exist.
StatusOr<RecoveryPoint> MakePoint(TimelineIndex& index, const Head& head,
                                  const ManifestName& manifest, const LogName& last_log, Lsn lsn,
                                  int64_t time_us) {
  CHECK_GE(lsn, manifest.lsn);
  RecoveryPoint point{head.timeline, manifest, last_log,
                      lsn,           Epoch(),  head.clocks.ClockTimeOf(time_us)};
  point.commit_us = time_us;
  RETURN_IF_ERROR(index.CheckObjects(manifest, last_log));
  ASSIGN_OR_RETURN(const LogObject object, index.LoadLog(last_log));
  ASSIGN_OR_RETURN(const auto batches, ParseBatches(object.batches));
  point.epoch = batches.back().header().epoch;
  // The log may insert rows or only update them, so its compressed size stands for the growth.
  ASSIGN_OR_RETURN(const ExportManifest contents, index.LoadManifest(manifest));
  point.bytes = CopyBytesOfRows(contents.Bytes());
  for (const auto& [name, bytes] : index.log()) {
    if (name.to > manifest.lsn && name.from < lsn) point.bytes += bytes;
  }
  return point;
}

/// Returns the first log object at or after the manifest's LSN that satisfies `reaches`, or else
/// the last object. Later objects may be missing, unless they are needed to be sure of the result.
template <typename Predicate>
StatusOr<LogName> FindLogObject(TimelineIndex& index, const Head& head,
                                const ManifestName& manifest, Predicate reaches) {
  const auto matches = [&](const LogName& name) {
    return name.to >= manifest.lsn && reaches(name);
  };
  const auto found =
      std::ranges::find_if(index.log(), [&](const auto& entry) { return matches(entry.first); });
  const LogName last = found == index.log().end() ? head.last_log : found->first;
  // The listing may have omitted an earlier match.
  ASSIGN_OR_RETURN(const auto chain, index.LogChain(manifest.log_from, last));
  const auto first = std::ranges::find_if(chain, matches);
  return first == chain.end() ? last : *first;
}

/// Calls `attempt` with the retained manifests that satisfy `eligible`, newest first, until it does
/// not fail with DataLoss. Otherwise returns the first error, or `none` if no manifest is eligible.
template <typename T>
StatusOr<T> WithIntactExport(const TimelineIndex& index, const Head& head, Status none,
                             const std::function<bool(const ManifestName&)>& eligible,
                             const std::function<StatusOr<T>(const ManifestName&)>& attempt,
                             const WarningCallback& warn = nullptr) {
  const std::vector<ExportSpan> spans = RetainedSpans(index, head);
  Status damage;
  for (auto span = spans.rbegin(); span != spans.rend(); ++span) {
    if (!eligible(span->manifest)) continue;
    // The log between the two exports may have been released, and is then about to be deleted.
    if (!damage.ok() && !span->Reaches(*std::prev(span))) break;
    StatusOr<T> result = attempt(span->manifest);
    if (result.ok() && !damage.ok() && warn != nullptr)
      warn(OlderExportWarning(damage, span->manifest));
    if (!absl::IsDataLoss(result.status())) return result;
    damage.Update(result.status());
  }
  return damage.ok() ? none : damage;
}

using ManifestAndLog = std::pair<ManifestName, LogName>;

/// Returns the manifest and the last log object for a time, after checking the objects between.
StatusOr<ManifestAndLog> FindObjectsAtTime(TimelineIndex& index, const Head& head, int64_t time_us,
                                           const WarningCallback& warn = nullptr) {
  const auto reaches = [&](const LogName& name) { return name.last_commit_us >= time_us; };
  return WithIntactExport<ManifestAndLog>(
      index, head,
      Corrupt("the manifest for {} is missing from {}manifests",
              FormatUtcTime(head.clocks.ClockTimeOf(time_us)), head.timeline.prefix()),
      [&](const ManifestName& manifest) { return manifest.time_us <= time_us; },
      [&](const ManifestName& manifest) -> StatusOr<ManifestAndLog> {
        ASSIGN_OR_RETURN(const LogName last_log, FindLogObject(index, head, manifest, reaches));
        RETURN_IF_ERROR(index.CheckObjects(manifest, last_log));
        return ManifestAndLog(manifest, last_log);
      },
      warn);
}

StatusOr<RecoveryPoint> PointInTimeline(ObjectStore& store, const Head& head, int64_t time_us,
                                        const WarningCallback& warn) {
  ASSIGN_OR_RETURN(TimelineIndex index, TimelineIndex::Load(store, head.timeline));
  ASSIGN_OR_RETURN(const ManifestAndLog objects, FindObjectsAtTime(index, head, time_us, warn));
  const auto& [manifest, last_log] = objects;
  ASSIGN_OR_RETURN(const Lsn lsn, LsnAtTime(index, last_log, time_us));
  return MakePoint(index, head, manifest, last_log, std::max(lsn, manifest.lsn), time_us);
}

/// Returns the last time of `times` that can be restored, or the time before them. The end of
/// `times` cannot be restored. All of them have the same exports, so the restorable ones are first.
StatusOr<int64_t> LastIntactTime(TimelineIndex& index, const Head& head, const Period& times) {
  int64_t intact_us = times.from_us - 1;
  for (int64_t damaged_us = times.to_us; damaged_us - intact_us > 1;) {
    const int64_t middle_us = intact_us + (damaged_us - intact_us) / 2;
    const Status status = FindObjectsAtTime(index, head, middle_us).status();
    if (!absl::IsDataLoss(status)) RETURN_IF_ERROR(status);
    (status.ok() ? intact_us : damaged_us) = middle_us;
  }
  return intact_us;
}

Status UnrestorableTimeError(const ObjectStore& store, const std::vector<Head>& heads,
                             int64_t clock_us, std::string_view reason) {
  return MakeStatus(StatusCode::kOutOfRange,
                    "the backup in {} cannot restore {}{}; the restorable times are: {}",
                    store.url(), FormatUtcTime(clock_us), reason, DescribePeriods(heads));
}

/// Returns an empty string if the batches around `point` confirm `clocks`, and otherwise the reason
/// to refuse its time. A derived head has no clock segments, and older releases recorded none.
StatusOr<std::string> FindUnrecordedStep(ObjectStore& store, const RecoveryPoint& point,
                                         const ClockHistory& clocks) {
  ASSIGN_OR_RETURN(const auto object, LoadObject<LogObject>(store, point.timeline.prefix() +
                                                                       point.last_log.ToString()));
  ASSIGN_OR_RETURN(const auto batches, ParseBatches(object.batches));
  const auto time_of = [](const BatchView& batch) { return batch.header().commit_time_us; };
  const auto next = std::ranges::upper_bound(batches, point.commit_us, {}, time_of);
  const BatchView& nearest = next == batches.begin() ? *next : *std::prev(next);
  if (const int64_t us = time_of(nearest);
      us != 0 && us - nearest.clock_time_us() != clocks.OffsetAt(us))
    return "the writer's clock has jumped, and the backup has lost its record of that. Use "
           "--latest or --snapshot";
  if (next == batches.end() || clocks.segments().empty()) return "";
  // After a clock had been ahead, an older release kept dating its commits in the future.
  const ClockSegment& first = clocks.segments().front();
  const Period future{first.reading.clock_us + kClockSkewUs, first.commit_us - 1};
  const int64_t before_us =
      next == batches.begin() ? object.previous.last_commit_us : time_of(nearest);
  if (before_us == point.commit_us || !future.Contains(time_of(*next))) return "";
  return "that time is ambiguous, because the writer's clock jumped over it. The nearest safe time "
         "is " +
         FormatUtcTime(before_us);
}

}  // namespace

StatusOr<std::optional<Head>> LoadHead(ObjectStore& store, const TimelineId& timeline) {
  const std::string name = timeline.head_name();
  const StatusOr<std::string> stored = store.Get(name);
  if (absl::IsNotFound(stored.status())) return std::optional<Head>();
  if (!absl::IsDataLoss(stored.status())) RETURN_IF_ERROR(stored.status());
  const StatusOr<std::string> body = stored.ok() ? UnsealObject(name, *stored) : stored;
  StatusOr<Head> head = body.ok() ? Head::Decode(*body) : body.status();
  if (absl::IsDataLoss(head.status())) {
    log::Warning("cannot use backup object {}/{}: {}; using the timeline's other objects instead",
                 store.url(), name, MessageOf(head.status()));
    head = DeriveHead(store, timeline);
  }
  if (!head.ok()) return WithContext(head.status(), "backup object " + name);
  return std::optional(*std::move(head));
}

StatusOr<std::vector<TimelineId>> ListTimelines(ObjectStore& store, const std::string& path) {
  ASSIGN_OR_RETURN(const auto objects, store.List(kHeadsPrefix + path));
  std::vector<TimelineId> timelines;
  for (const cloud::ObjectInfo& object : objects) {
    const auto timeline = TimelineId::Parse(object.name.substr(std::strlen(kHeadsPrefix)));
    if (timeline && timeline->head_name() == object.name) timelines.push_back(*timeline);
  }
  return timelines;
}

StatusOr<std::vector<Head>> LoadHeads(ObjectStore& store, const std::string& path) {
  ASSIGN_OR_RETURN(const auto timelines, ListTimelines(store, path));
  std::vector<Head> heads;
  for (const TimelineId& timeline : timelines) {
    ASSIGN_OR_RETURN(auto head, LoadHead(store, timeline));
    if (head) heads.push_back(*std::move(head));
  }
  return heads;
}

StatusOr<std::vector<Head>> DeriveMissingHeads(ObjectStore& store,
                                               const std::vector<Snapshot>& snapshots) {
  ASSIGN_OR_RETURN(const auto objects, store.List(kVolumesPrefix));
  std::set<TimelineId> timelines;
  for (const cloud::ObjectInfo& object : objects) {
    if (const auto timeline = TimelineId::Parse(object.name.substr(std::strlen(kVolumesPrefix))))
      timelines.insert(*timeline);
  }
  ASSIGN_OR_RETURN(const auto with_head, ListTimelines(store, ""));
  for (const TimelineId& timeline : with_head) timelines.erase(timeline);
  std::vector<Head> heads;
  for (const TimelineId& timeline : timelines) {
    ASSIGN_OR_RETURN(const Head head, DeriveHead(store, timeline));
    const auto ends_log = [&](const Snapshot& each) {
      return each.point.timeline == timeline && each.point.last_log.to >= head.last_log.to;
    };
    if (std::ranges::none_of(snapshots, ends_log)) heads.push_back(head);
  }
  return heads;
}

TimeMap TimeMapOf(std::span<const Head> heads, std::optional<int64_t> now_us) {
  const Head none;
  const Head* newest = &none;
  std::vector<Period> periods;
  int64_t earliest_us = kTimeMaxUs;
  for (const Head& head : heads) {
    if (head.last_manifest.empty()) continue;
    newest = &head;
    earliest_us = std::min(earliest_us, head.earliest_us);
    std::ranges::copy(head.Periods(), std::back_inserter(periods));
  }
  const Period extent{earliest_us, std::max(newest->earliest_us, newest->latest_us)};
  return {newest->clocks, extent, std::move(periods), now_us};
}

std::string DescribePeriods(const std::vector<Head>& heads) {
  std::vector<std::string> periods;
  for (const Period& period : TimeMapOf(heads).SafePeriods())
    periods.push_back(FormatUtcTime(period.from_us) + " to " + FormatUtcTime(period.to_us));
  return periods.empty() ? "none" : fmt::format("{}", fmt::join(periods, ", "));
}

std::string OlderExportWarning(const Status& damage, const ManifestName& used) {
  return fmt::format("{}; the same data is restored from the export at LSN {} and more log instead",
                     MessageOf(damage), used.lsn);
}

std::string_view DescribeCause(Gap::Cause cause) {
  switch (cause) {
    case Gap::Cause::kBacktrack:
      return "a backtrack was in progress";
    case Gap::Cause::kSeeding:
      return "the cluster was copying the rows of its global database's primary";
    case Gap::Cause::kReleased:
      return "that part of the backup was deleted for lack of space";
    case Gap::Cause::kDamaged:
      return "an object of the backup is damaged or missing";
  }
  return "a newer release has excluded that time";
}

StatusOr<TimelineDamage> FindDamage(TimelineIndex& index, const Head& head) {
  TimelineDamage damage;
  const std::vector<Period> retained = head.RetainedPeriods();
  if (head.last_manifest.empty() || retained.empty() || SIM_BROKEN(kDamageAdvertised))
    return damage;
  std::vector<ExportSpan> spans = RetainedSpans(index, head);
  // The times before the first span have lost their manifest.
  const int64_t first_us = spans.empty() ? Gap::kNoEnd : spans.front().times.from_us;
  if (retained.front().from_us < first_us)
    spans.push_back({.times = {retained.front().from_us, first_us - 1}, .next_us = first_us});
  for (const ExportSpan& span : spans) {
    if (span.manifest > head.last_manifest) continue;
    const Period times{span.times.from_us,
                       std::clamp(head.latest_us, span.times.from_us, span.times.to_us)};
    const Status status = FindObjectsAtTime(index, head, times.to_us).status();
    if (status.ok()) continue;
    if (!absl::IsDataLoss(status)) return status;
    ASSIGN_OR_RETURN(const int64_t intact_us, LastIntactTime(index, head, times));
    damage.gaps.push_back({Gap::Cause::kDamaged, intact_us, span.next_us});
    damage.error.Update(status);
  }
  return damage;
}

StatusOr<bool> IsRetained(ObjectStore& store, const RecoveryPoint& point) {
  ASSIGN_OR_RETURN(const auto head, LoadHead(store, point.timeline));
  if (!head) return false;
  if (point.manifest == head->last_manifest && !head->closed()) return true;
  ASSIGN_OR_RETURN(const TimelineIndex index, TimelineIndex::Load(store, point.timeline));
  // The point may have an older export than usual, and then needs the log of the later ones too.
  const std::vector<ExportSpan> spans = RetainedSpans(index, *head);
  auto span = std::ranges::find(spans, point.manifest, &ExportSpan::manifest);
  if (span == spans.end()) return false;
  while (std::next(span) != spans.end() && span->Reaches(*std::next(span))) ++span;
  return std::min(point.commit_us, head->latest_us) <= span->times.to_us;
}

StatusOr<RecoveryPoint> PointAtCommitTime(ObjectStore& store, const std::vector<Head>& heads,
                                          int64_t time_us, const WarningCallback& warn) {
  std::string reason;
  for (auto head = heads.rbegin(); head != heads.rend(); ++head) {
    if (head->last_manifest.empty() || time_us < head->earliest_us || time_us > head->latest_us)
      continue;
    const Gap* const gap = head->GapAt(time_us);
    if (gap == nullptr) return PointInTimeline(store, *head, time_us, warn);
    reason = fmt::format(", because {}", DescribeCause(gap->cause));
  }
  const int64_t clock_us = heads.empty() ? time_us : heads.back().clocks.ClockTimeOf(time_us);
  return UnrestorableTimeError(store, heads, clock_us, reason);
}

StatusOr<RecoveryPoint> PointAtTime(ObjectStore& store, const std::vector<Head>& heads,
                                    int64_t clock_us, const WarningCallback& warn,
                                    std::optional<int64_t> now_us) {
  const StatusOr<int64_t> commit_us = TimeMapOf(heads, now_us).CommitTimeAt(clock_us);
  if (absl::IsOutOfRange(commit_us.status()))
    return UnrestorableTimeError(store, heads, clock_us, "");
  const auto refuse = [&](std::string_view reason) {
    return MakeStatus(StatusCode::kOutOfRange, "cannot restore to {}: {}", FormatUtcTime(clock_us),
                      reason);
  };
  if (!commit_us.ok()) return refuse(MessageOf(commit_us.status()));
  ASSIGN_OR_RETURN(RecoveryPoint point, PointAtCommitTime(store, heads, *commit_us, warn));
  point.time_us = clock_us;
  // The listing may show a log object whose clock segments no head has yet.
  if (point.last_log.to > std::ranges::find(heads, point.timeline, &Head::timeline)->last_log.to)
    return point;
  ASSIGN_OR_RETURN(const std::string reason, FindUnrecordedStep(store, point, heads.back().clocks));
  if (!reason.empty()) return refuse(reason);
  return point;
}

StatusOr<RecoveryPoint> LatestPoint(ObjectStore& store, const Head& head,
                                    const WarningCallback& warn) {
  CHECK(head.restorable());
  if (const int64_t last_us = head.Periods().back().to_us; last_us < head.latest_us) {
    if (warn != nullptr) {
      warn(fmt::format("the times from {} to {} cannot be restored, because {}",
                       FormatUtcTime(head.clocks.ClockTimeOf(last_us + 1)),
                       FormatUtcTime(head.clocks.ClockTimeOf(head.latest_us)),
                       DescribeCause(head.GapAt(last_us + 1)->cause)));
    }
    return PointInTimeline(store, head, last_us, warn);
  }
  ASSIGN_OR_RETURN(TimelineIndex index, TimelineIndex::Load(store, head.timeline));
  return WithIntactExport<RecoveryPoint>(
      index, head, MissingObject(store, head.timeline.prefix() + head.last_manifest.ToString()),
      [&](const ManifestName& manifest) { return manifest <= head.last_manifest; },
      [&](const ManifestName& manifest) {
        return MakePoint(index, head, manifest, head.last_log,
                         std::max(head.last_log.to, manifest.lsn), head.latest_us);
      },
      warn);
}

StatusOr<RecoveryPoint> PointAtLsn(ObjectStore& store, const Head& head, Lsn lsn) {
  CHECK_LE(lsn, head.last_log.to);
  ASSIGN_OR_RETURN(TimelineIndex index, TimelineIndex::Load(store, head.timeline));
  const auto reaches = [&](const LogName& name) { return name.to >= lsn; };
  return WithIntactExport<RecoveryPoint>(
      index, head,
      MakeStatus(StatusCode::kOutOfRange, "the backup has no export at or below LSN {}", lsn),
      [&](const ManifestName& manifest) { return manifest.lsn <= lsn; },
      [&](const ManifestName& manifest) -> StatusOr<RecoveryPoint> {
        ASSIGN_OR_RETURN(const LogName last_log, FindLogObject(index, head, manifest, reaches));
        return MakePoint(index, head, manifest, last_log, lsn, head.latest_us);
      });
}

}  // namespace sixfold::storage::backup
