#include "storage/backup/format/backup_objects.h"

#include <algorithm>

#include "core/base/bytes.h"
#include "core/base/check.h"
#include "storage/log/system_keys.h"

namespace sixfold::storage::backup {

namespace {

/// These tags take the place of a gap's cause in a head.
constexpr uint8_t kClockSegmentTag = 128;
constexpr uint8_t kRenamedTag = 129;

void PutLsn(std::string* out, Lsn lsn) { PutFixed(out, lsn.value()); }
Lsn ReadLsn(ByteReader& reader) { return Lsn(reader.Fixed<uint64_t>()); }

void PutLogName(std::string* out, const LogName& name) {
  PutLsn(out, name.from);
  PutLsn(out, name.to);
  PutFixed(out, name.last_commit_us);
}

LogName ReadLogName(ByteReader& reader) {
  return {ReadLsn(reader), ReadLsn(reader), reader.Fixed<int64_t>()};
}

void PutManifestName(std::string* out, const ManifestName& name) {
  PutFixed(out, name.time_us);
  PutLsn(out, name.log_from);
  PutLsn(out, name.lsn);
}

ManifestName ReadManifestName(ByteReader& reader) {
  return {reader.Fixed<int64_t>(), ReadLsn(reader), ReadLsn(reader)};
}

StatusOr<TimelineId> ReadTimeline(ByteReader& reader) {
  const auto timeline = TimelineId::Parse(reader.LengthPrefixed());
  if (!timeline) return Corrupt("its timeline is malformed");
  return *timeline;
}

Status CheckFullyRead(const ByteReader& reader) {
  return reader.ok() && reader.empty() ? OkStatus() : Corrupt("its body is malformed");
}

/// Returns true if the ranges ascend and the last one, and only that, has no upper bound.
bool CoversAllKeys(const ExportManifest& manifest) {
  if (manifest.chunks.empty() || !manifest.chunks.back().end.empty()) return false;
  for (size_t i = 0; i + 1 < manifest.chunks.size(); ++i) {
    if (manifest.chunks[i].end <= manifest.BeginOf(i)) return false;
  }
  return true;
}

/// Reads a gap, a clock segment or the cluster's ID.
Status ReadHeadEntry(ByteReader& reader, Head* head) {
  const auto tag = reader.Fixed<uint8_t>();
  if (tag == kRenamedTag) {
    head->renamed_to = reader.LengthPrefixed();
    return OkStatus();
  }
  if (tag == kClockSegmentTag) {
    const std::optional<ClockSegment> segment = ClockSegment::Decode(reader);
    if (!segment) return Corrupt("one of its clock segments is malformed");
    head->clocks.Add(*segment);
    return OkStatus();
  }
  const Gap gap{Gap::Cause{tag}, reader.Fixed<int64_t>(), reader.Fixed<int64_t>()};
  if (gap.after_us >= gap.before_us) return Corrupt("one of its gaps is malformed");
  head->gaps.push_back(gap);
  return OkStatus();
}

/// Removes the times of `gap` from ascending periods.
void SubtractGap(const Gap& gap, std::vector<Period>* periods) {
  std::vector<Period> rest;
  for (const Period& period : *periods) {
    if (period.from_us <= gap.after_us)
      rest.push_back({period.from_us, std::min(period.to_us, gap.after_us)});
    if (gap.before_us != Gap::kNoEnd && gap.before_us <= period.to_us)
      rest.push_back({std::max(period.from_us, gap.before_us), period.to_us});
  }
  *periods = std::move(rest);
}

}  // namespace

std::string LogObject::Encode() const {
  std::string body;
  PutLogName(&body, previous);
  PutLsn(&body, replay_from);
  PutVarint(&body, open_transactions.size());
  for (const auto& [txn, position] : open_transactions) {
    PutFixed(&body, txn.value());
    PutLsn(&body, position);
  }
  PutLengthPrefixed(&body, batches);
  return body;
}

StatusOr<LogObject> LogObject::Decode(std::string_view body) {
  ByteReader reader(body);
  LogObject object;
  object.previous = ReadLogName(reader);
  object.replay_from = ReadLsn(reader);
  for (uint64_t left = reader.Varint(); left > 0 && reader.ok(); --left) {
    const TxnId txn(reader.Fixed<uint64_t>());
    object.open_transactions[txn] = ReadLsn(reader);
  }
  object.batches = reader.LengthPrefixed();
  RETURN_IF_ERROR(CheckFullyRead(reader));
  if (object.batches.empty()) return Corrupt("it contains no log");
  return object;
}

StatusOr<std::vector<BatchView>> ParseBatches(std::string_view bytes) {
  std::vector<BatchView> batches;
  while (!bytes.empty()) {
    ASSIGN_OR_RETURN(const BatchView batch, BatchView::Parse(bytes));
    bytes.remove_prefix(batch.bytes().size());
    batches.push_back(batch);
  }
  return batches;
}

StatusOr<int64_t> CommitTimeOf(const BatchView& batch) {
  int64_t time_us = 0;
  RETURN_IF_ERROR(batch.ForEachRecord([&](const RecordView& record) {
    if (record.kind() == RecordKind::kCommit) time_us = std::max(time_us, record.header().wall_us);
    return OkStatus();
  }));
  // Releases before data format 3 stored times only in the records.
  return time_us == 0 || batch.header().commit_time_us == 0 ? time_us
                                                            : batch.header().commit_time_us;
}

std::string_view ExportManifest::BeginOf(size_t chunk) const {
  return chunk == 0 ? kLocalKeysEnd : chunks[chunk - 1].end;
}

size_t ExportManifest::IndexOf(std::string_view key) const {
  const auto ends_before = [&](const Chunk& chunk) { return chunk.end <= key; };
  return std::partition_point(chunks.begin(), chunks.end() - 1, ends_before) - chunks.begin();
}

Lsn ExportManifest::LowestLsn() const {
  Lsn lowest = kMaxLsn;
  for (const Chunk& chunk : chunks) lowest = std::min(lowest, chunk.lsn);
  return lowest;
}

Lsn ExportManifest::HighestLsn() const {
  Lsn highest;
  for (const Chunk& chunk : chunks) highest = std::max(highest, chunk.lsn);
  return highest;
}

uint64_t ExportManifest::Bytes() const {
  uint64_t bytes = 0;
  for (const Chunk& chunk : chunks) bytes += chunk.bytes;
  return bytes;
}

std::string ExportManifest::Encode() const {
  std::string body;
  PutVarint(&body, chunks.size());
  for (const Chunk& chunk : chunks) {
    PutLengthPrefixed(&body, chunk.end);
    PutLsn(&body, chunk.lsn);
    PutFixed(&body, chunk.hash);
    PutFixed(&body, chunk.bytes);
    PutFixed(&body, chunk.object.time_us);
    PutFixed(&body, chunk.object.nonce);
  }
  return body;
}

StatusOr<ExportManifest> ExportManifest::Decode(std::string_view body) {
  ByteReader reader(body);
  ExportManifest manifest;
  for (uint64_t left = reader.Varint(); left > 0 && reader.ok(); --left) {
    Chunk& chunk = manifest.chunks.emplace_back();
    chunk.end = reader.LengthPrefixed();
    chunk.lsn = ReadLsn(reader);
    chunk.hash = reader.Fixed<uint64_t>();
    chunk.bytes = reader.Fixed<uint64_t>();
    chunk.object = {reader.Fixed<int64_t>(), reader.Fixed<uint64_t>()};
  }
  RETURN_IF_ERROR(CheckFullyRead(reader));
  if (!CoversAllKeys(manifest)) return Corrupt("its chunks do not cover all keys");
  return manifest;
}

std::vector<Period> Head::Periods() const {
  if (last_manifest.empty() || earliest_us > latest_us) return {};
  std::vector<Period> periods = {{earliest_us, latest_us}};
  for (const Gap& gap : gaps) SubtractGap(gap, &periods);
  return periods;
}

std::vector<Period> Head::RetainedPeriods() const {
  std::vector<Period> periods = {{earliest_us, Gap::kNoEnd}};
  for (const Gap& gap : gaps) {
    if (gap.cause == Gap::Cause::kReleased) SubtractGap(gap, &periods);
  }
  return periods;
}

const Gap* Head::GapAt(int64_t time_us) const {
  const Gap* found = nullptr;
  for (const Gap& gap : gaps) {
    if (gap.Contains(time_us) && (found == nullptr || gap.cause == Gap::Cause::kReleased))
      found = &gap;
  }
  return found;
}

void Head::AddGap(Gap gap) {
  CHECK_LT(gap.after_us, gap.before_us);
  const auto overlaps = [added = gap](const Gap& other) {
    return other.cause == added.cause && other.after_us < added.before_us &&
           added.after_us < other.before_us;
  };
  for (const Gap& other : gaps) {
    if (!overlaps(other)) continue;
    gap.after_us = std::min(gap.after_us, other.after_us);
    gap.before_us = std::max(gap.before_us, other.before_us);
  }
  std::erase_if(gaps, overlaps);
  const auto key = [](const Gap& each) { return std::pair(each.after_us, each.cause); };
  gaps.insert(std::ranges::upper_bound(gaps, key(gap), {}, key), gap);
}

void Head::SetDamage(const std::vector<Gap>& damage) {
  std::erase_if(gaps, [](const Gap& gap) { return gap.cause == Gap::Cause::kDamaged; });
  for (const Gap& gap : damage) AddGap(gap);
}

bool Head::closed() const {
  return std::ranges::any_of(gaps, [](const Gap& gap) {
    return gap.cause == Gap::Cause::kReleased && gap.before_us == Gap::kNoEnd;
  });
}

std::string Head::Encode() const {
  std::string body;
  PutLengthPrefixed(&body, timeline.path());
  PutLsn(&body, complete_from);
  PutFixed(&body, gap_us);
  PutLogName(&body, last_log);
  PutManifestName(&body, last_manifest);
  PutFixed(&body, earliest_us);
  PutFixed(&body, latest_us);
  PutFixed(&body, uploader);
  for (const Gap& gap : gaps) {
    PutFixed(&body, static_cast<uint8_t>(gap.cause));
    PutFixed(&body, gap.after_us);
    PutFixed(&body, gap.before_us);
  }
  for (const ClockSegment& segment : clocks.segments()) {
    PutFixed(&body, kClockSegmentTag);
    segment.EncodeTo(&body);
  }
  if (!renamed_to.empty()) {
    PutFixed(&body, kRenamedTag);
    PutLengthPrefixed(&body, renamed_to);
  }
  return body;
}

StatusOr<Head> Head::Decode(std::string_view body) {
  ByteReader reader(body);
  Head head;
  ASSIGN_OR_RETURN(head.timeline, ReadTimeline(reader));
  head.complete_from = ReadLsn(reader);
  head.gap_us = reader.Fixed<int64_t>();
  head.last_log = ReadLogName(reader);
  head.last_manifest = ReadManifestName(reader);
  head.earliest_us = reader.Fixed<int64_t>();
  head.latest_us = reader.Fixed<int64_t>();
  head.uploader = reader.Fixed<uint64_t>();
  while (reader.ok() && !reader.empty()) RETURN_IF_ERROR(ReadHeadEntry(reader, &head));
  RETURN_IF_ERROR(CheckFullyRead(reader));
  return head;
}

std::string Snapshot::Encode() const {
  std::string body;
  PutLengthPrefixed(&body, name);
  PutLengthPrefixed(&body, token);
  PutFixed(&body, expires_us);
  PutLengthPrefixed(&body, point.timeline.path());
  PutManifestName(&body, point.manifest);
  PutLogName(&body, point.last_log);
  PutLsn(&body, point.lsn);
  PutFixed(&body, point.epoch.value());
  PutFixed(&body, point.time_us);
  PutFixed(&body, point.bytes);
  return body;
}

StatusOr<Snapshot> Snapshot::Decode(std::string_view body) {
  ByteReader reader(body);
  Snapshot snapshot;
  snapshot.name = reader.LengthPrefixed();
  snapshot.token = reader.LengthPrefixed();
  snapshot.expires_us = reader.Fixed<int64_t>();
  RecoveryPoint& point = snapshot.point;
  ASSIGN_OR_RETURN(point.timeline, ReadTimeline(reader));
  point.manifest = ReadManifestName(reader);
  point.last_log = ReadLogName(reader);
  point.lsn = ReadLsn(reader);
  point.epoch = Epoch(reader.Fixed<uint64_t>());
  point.time_us = reader.Fixed<int64_t>();
  point.bytes = reader.Fixed<uint64_t>();
  RETURN_IF_ERROR(CheckFullyRead(reader));
  return snapshot;
}

}  // namespace sixfold::storage::backup
