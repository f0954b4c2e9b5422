#include "storage/backup/catalog/needed_objects.h"

#include <algorithm>

#include "storage/backup/format/spec_names.h"

namespace sixfold::storage::backup {

namespace {

/// Returns the range from the first to the last time of `periods` that lies within `bounds`.
std::optional<Period> ExtentWithin(const std::vector<Period>& periods, const Period& bounds) {
  std::optional<Period> extent;
  for (const Period& period : periods) {
    const Period both = period.Within(bounds);
    if (!both.empty()) extent = Period{extent.value_or(both).from_us, both.to_us};
  }
  return extent;
}

}  // namespace

std::vector<ExportSpan> RetainedSpans(const TimelineIndex& index, const Head& head) {
  std::set<ManifestName> all;
  for (const auto& [name, bytes] : index.manifests()) all.insert(name);
  if (!head.last_manifest.empty()) all.insert(head.last_manifest);
  const std::vector<Period> retained = head.RetainedPeriods();
  std::vector<ExportSpan> spans;
  for (auto manifest = all.begin(); manifest != all.end(); ++manifest) {
    // A manifest that the head does not name yet replaces nothing.
    const bool is_replaced = *manifest < head.last_manifest;
    const int64_t next_us = is_replaced ? std::next(manifest)->time_us : Gap::kNoEnd;
    const Period served{manifest->time_us, is_replaced ? next_us - 1 : next_us};
    if (const auto times = ExtentWithin(retained, served))
      spans.push_back({*manifest, *times, next_us});
  }
  return spans;
}

std::optional<LogName> FindLogAtTime(const TimelineIndex& index, const ManifestName& manifest,
                                     int64_t time_us) {
  for (const auto& [name, bytes] : index.log()) {
    if (name.to >= manifest.lsn && name.last_commit_us >= time_us) return name;
  }
  return std::nullopt;
}

Status NeededObjects::AddPeriods(const Head& head) {
  has_head_ = true;
  specs_.insert(kSpecName);
  for (const ExportSpan& span : RetainedSpans(index_, head)) {
    RETURN_IF_ERROR(AddManifest(span.manifest));
    const auto last = FindLogAtTime(index_, span.manifest, span.times.to_us);
    // The latest point also reads the batches without commits at the end of the log.
    const Lsn end = span.times.to_us >= head.latest_us ? head.last_log.to : Lsn();
    log_ranges_.emplace_back(span.manifest.log_from, last ? std::max(last->to, end) : kMaxLsn);
  }
  if (head.closed()) return OkStatus();
  if (head.last_manifest.empty()) log_ranges_.emplace_back(Lsn(), kMaxLsn);
  // Newer chunks may belong to an export that has not written its manifest yet.
  chunks_since_us_ = std::min(chunks_since_us_, head.last_manifest.time_us);
  return OkStatus();
}

Status NeededObjects::AddPoint(const RecoveryPoint& point) {
  log_ranges_.emplace_back(point.manifest.log_from, point.last_log.to);
  specs_.insert(SpecNameOf(point));
  return AddManifest(point.manifest);
}

Status NeededObjects::AddManifest(const ManifestName& name) {
  if (!manifests_.insert(name).second) return OkStatus();
  const auto chunks = index_.ChunksOf(name);
  if (absl::IsDataLoss(chunks.status())) {
    chunks_since_us_ = 0;  // It is damaged or still being copied, so any chunk may be its own.
    return OkStatus();
  }
  RETURN_IF_ERROR(chunks.status());
  chunks_.insert(chunks->begin(), chunks->end());
  return OkStatus();
}

bool NeededObjects::ContainsLog(const LogName& log) const {
  return std::ranges::any_of(log_ranges_, [&](const auto& range) {
    return log.to >= range.first && log.from < range.second;
  });
}

bool NeededObjects::Contains(std::string_view name) const {
  if (name == kDamageReportName) return has_head_;
  if (name.starts_with(kDamageMarkPrefix)) name.remove_prefix(kDamageMarkPrefix.size());
  if (name.starts_with(kSpecName)) return specs_.contains(name);
  if (name.starts_with(kObsoleteClockPrefix)) return false;
  if (const auto manifest = ManifestName::Parse(name)) return manifests_.contains(*manifest);
  if (const auto chunk = ChunkName::Parse(name)) return ContainsChunk(*chunk);
  const auto log = LogName::Parse(name);
  return !log || ContainsLog(*log);
}

uint64_t NeededObjects::Bytes() const {
  uint64_t total = 0;
  for (const auto& [name, bytes] : index_.log()) total += ContainsLog(name) ? bytes : 0;
  for (const auto& [name, bytes] : index_.chunks()) total += ContainsChunk(name) ? bytes : 0;
  for (const auto& [name, bytes] : index_.manifests())
    total += manifests_.contains(name) ? bytes : 0;
  return total;
}

}  // namespace sixfold::storage::backup
