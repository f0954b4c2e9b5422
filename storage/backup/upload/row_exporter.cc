#include "storage/backup/upload/row_exporter.h"

#include <algorithm>

#include "core/base/check.h"
#include "core/base/log.h"
#include "storage/backup/catalog/timeline_index.h"
#include "storage/backup/source/agreed_hash.h"
#include "storage/backup/upload/head_ownership.h"
#include "storage/copy/transfer/base_compare.h"

namespace sixfold::storage::backup {

namespace {

/// A storage daemon provides no rows during a checkpoint, so this many refusals are not an error.
constexpr size_t kExpectedRefusals = 60;
/// Clients count as writing if the newest commit in the backup is younger than this.
constexpr int64_t kRecentCommitUs = 10'000'000;
constexpr uint64_t kPauseFactorDuringWrites = 4;

/// Returns the manifest of `head` with only those chunks marked reusable whose objects are intact,
/// or a manifest without rows if there is none.
StatusOr<ExportManifest> LoadReusableChunks(ObjectStore& store, const Head& head) {
  ExportManifest nothing{.chunks = {{}}};
  if (head.last_manifest.empty()) return nothing;
  ASSIGN_OR_RETURN(TimelineIndex index, TimelineIndex::Load(store, head.timeline));
  StatusOr<ExportManifest> manifest = index.LoadManifest(head.last_manifest);
  if (absl::IsDataLoss(manifest.status())) return nothing;
  RETURN_IF_ERROR(manifest.status());
  for (ExportManifest::Chunk& chunk : manifest->chunks) {
    if (chunk.object.empty()) continue;
    const Status intact = index.CheckChunk(chunk.object);
    if (!absl::IsDataLoss(intact)) RETURN_IF_ERROR(intact);
    if (!intact.ok()) chunk.lsn = Lsn();
  }
  return manifest;
}

bool IsLostChunk(const ExportManifest::Chunk& chunk) {
  return chunk.lsn == Lsn() && !chunk.object.empty();
}

/// Returns the LSN from which a restore must read the log to get all commits above `lsn`.
StatusOr<Lsn> FindReplayStart(ObjectStore& store, const Head& head, Lsn lsn) {
  ASSIGN_OR_RETURN(TimelineIndex index, TimelineIndex::Load(store, head.timeline));
  ASSIGN_OR_RETURN(const auto chain, index.LogChain(std::max(lsn, kFirstLogLsn), head.last_log));
  ASSIGN_OR_RETURN(const LogObject first, index.LoadLog(chain.front()));
  return std::max(first.replay_from, head.last_manifest.log_from);
}

/// Returns the first time that an export serves. The log of `head` must cover all its chunks. No
/// commit in them follows this time, even if the writer's clock is ahead of ours.
int64_t ManifestTime(const Head& head, const ManifestName& previous, int64_t now_us) {
  const int64_t last_commit_us = head.last_log.last_commit_us;
  if (!previous.empty()) return std::max(last_commit_us, previous.time_us + 1);
  // The times since the last commit may belong to an earlier timeline, if there is one.
  if (head.gap_us == 0 && last_commit_us != 0) return last_commit_us;
  return std::max(now_us, last_commit_us);
}

}  // namespace

RowExporter::RowExporter(const Dependencies& dependencies, const Head& head, bool throttled)
    : with_(dependencies),
      start_(head),
      throttled_until_ms_(
          throttled ? with_.clock.MonotonicMillis() + with_.options.export_interval_ms : 0),
      jobs_(dependencies.worker) {
  // A log that goes back to the creation of the volume needs no rows to start from. If that log has
  // no space, the rows may still fit.
  if (head.last_manifest.empty() && head.complete_from == Lsn() && !head.last_log.empty())
    manifest_.chunks.emplace_back();
  UpdateNodes();
}

void RowExporter::UpdateNodes() {
  if (with_.options.list_additional_nodes != nullptr)
    with_.source.SetAdditionalNodes(with_.options.list_additional_nodes());
}

void RowExporter::MeasureOnly() {
  resumes_ = false;
  if (!measures_only()) before_measuring_.emplace(manifest_.chunks.size(), stored_bytes_);
}

void RowExporter::Tick(const Head& head) {
  const uint64_t now_ms = with_.clock.MonotonicMillis();
  if (busy_ || result_ || now_ms < next_step_ms_) return;
  if (std::exchange(resumes_, false)) {
    manifest_.chunks.resize(before_measuring_->first);
    stored_bytes_ = before_measuring_->second;
    measured_bytes_ = 0;
    before_measuring_.reset();
    error_ = OkStatus();
  }
  if (covers_all_keys() && (measures_only() || !IsReachedBy(head))) return;
  busy_ = true;
  step_started_ms_ = now_ms;
  const bool clients_write =
      with_.writer_clock.NowUs() - kRecentCommitUs < head.last_log.last_commit_us;
  pause_factor_ = clients_write ? kPauseFactorDuringWrites : 1;
  if (covers_all_keys()) return StoreManifest(head);
  previous_ ? HashNextRange() : LoadPrevious();
}

void RowExporter::Fail(const Status& error) {
  if (error_.ok())
    log::Warning("the backup cannot export the rows, retrying: {}", MessageOf(error));
  error_ = error;
  RetryLater();
}

void RowExporter::OnDaemonRefused(const Status& reason) {
  if (with_.source.spread() && ++nodes_asked_ < with_.source.DaemonsByCheckpoint().size())
    return HashNextRange();
  failures_ < kExpectedRefusals ? RetryLater() : Fail(reason);
}

void RowExporter::RetryLater() {
  ++failures_;
  nodes_asked_ = 0;
  UpdateNodes();
  busy_ = false;
  next_step_ms_ = with_.clock.MonotonicMillis() + with_.options.retry_delay_ms;
}

void RowExporter::LoadPrevious() {
  jobs_.Run([&store = with_.store, head = start_] { return LoadReusableChunks(store, head); },
            [this](StatusOr<ExportManifest> previous) {
              if (!previous.ok()) return Fail(previous.status());
              previous_ = *std::move(previous);
              busy_ = false;
            });
}

Compare RowExporter::NextRange() const {
  Compare range{.max_bytes = with_.options.chunk_bytes, .urgent = !IsThrottled()};
  range.begin = manifest_.BeginOf(manifest_.chunks.size());
  // Small neighbors are combined, so that growth and deletions do not fragment the export.
  const auto& chunks = previous_->chunks;
  size_t last = previous_->IndexOf(range.begin);
  for (uint64_t bytes = chunks[last].bytes; last + 1 < chunks.size(); ++last) {
    bytes += chunks[last + 1].bytes;
    if (bytes > with_.options.chunk_bytes / 2) break;
    if (IsLostChunk(chunks[last]) || IsLostChunk(chunks[last + 1])) break;  // It may be repaired.
  }
  range.end = chunks[last].end;
  return range;
}

void RowExporter::HashNextRange() {
  const std::vector<size_t> daemons = with_.source.DaemonsByCheckpoint();
  if (daemons.empty()) return Fail(Unavailable("no storage daemon is reachable"));
  size_t turn = failures_ + nodes_asked_;
  if (with_.source.spread()) turn += std::ranges::find(daemons, last_daemon_) - daemons.begin();
  const size_t daemon = daemons[turn % daemons.size()];
  const Compare range = NextRange();
  with_.source.CompareRange(
      daemon, range, jobs_.Guard([this, daemon, range](StatusOr<CompareReply> reply) {
        reply.ok() ? OnHashed(daemon, range, *reply) : OnDaemonRefused(reply.status());
      }));
}

void RowExporter::OnHashed(size_t daemon, const Compare& range, const CompareReply& reply) {
  if (const Lsn needed = std::max(start_.complete_from, start_.last_manifest.lsn);
      reply.at < needed) {
    const Status too_old = Unavailable("the last checkpoint of a storage daemon is too old");
    if (!with_.source.spread()) return Fail(too_old);
    with_.source.HastenCheckpoint(daemon, needed);
    return OnDaemonRefused(too_old);
  }
  const StatusOr<ComparedCopy> copy = AgreedHash(reply);
  if (!copy.ok()) return Fail(copy.status());
  last_daemon_ = daemon;
  step_started_ms_ = with_.clock.MonotonicMillis();  // The daemon has paced its own part.
  ExportManifest::Chunk chunk{.end = reply.end, .lsn = reply.at, .hash = copy->hash};
  const size_t index = previous_->IndexOf(range.begin);
  const ExportManifest::Chunk& old = previous_->chunks[index];
  const bool unchanged =
      previous_->BeginOf(index) == range.begin && old.end == chunk.end && old.hash == chunk.hash;
  if (unchanged) chunk.object = old.object;
  if (unchanged && old.lsn != Lsn()) {
    chunk.bytes = old.bytes;
    stored_bytes_ += old.bytes;
    return AddChunk(std::move(chunk));
  }
  const Compare rows{
      .session = reply.session, .copy = copy->copy, .begin = range.begin, .end = chunk.end};
  with_.source.CompareRange(daemon, rows, jobs_.Guard([this, chunk](StatusOr<CompareReply> reply) {
    reply.ok() ? StoreChunk(chunk, std::move(reply->rows)) : OnDaemonRefused(reply.status());
  }));
}

void RowExporter::StoreChunk(ExportManifest::Chunk chunk, std::string rows) {
  chunk.bytes = rows.size();
  // The garbage collector keeps the chunks that are not older than the last manifest.
  const bool repairs = !chunk.object.empty();
  if (!repairs) {
    chunk.object = {std::max(with_.writer_clock.ReachedUs(), start_.last_manifest.time_us),
                    with_.random.Next64()};
  }
  const auto store = [&store = with_.store, name = timeline().prefix() + chunk.object.ToString(),
                      hash = chunk.hash, measures_only = measures_only(), repairs,
                      rows = std::make_shared<std::string>(std::move(rows))]() -> StatusOr<size_t> {
    const StatusOr<uint64_t> actual = HashOfChunk(*rows);
    if (!actual.ok() || *actual != hash)
      return Unavailable("the rows from a storage daemon do not match their hash");
    const std::string object = SealObject(name, *rows);
    if (measures_only) return object.size();
    RETURN_IF_ERROR(store.Put(name, object));
    if (repairs) {
      log::Info("repaired backup object {}/{}", store.url(), name);
      store.Delete(DamageMarkOf(name)).IgnoreError();  // A mark of an intact object has no effect.
    }
    return object.size();
  };
  jobs_.Run(store, [this, chunk](StatusOr<size_t> bytes) {
    if (!bytes.ok()) return Fail(bytes.status());
    stored_bytes_ += *bytes;
    if (measures_only()) measured_bytes_ += *bytes;
    AddChunk(chunk);
  });
}

void RowExporter::AddChunk(ExportManifest::Chunk chunk) {
  CHECK(!covers_all_keys());
  CHECK_GE(chunk.lsn, std::max(start_.complete_from, start_.last_manifest.lsn));  // Invariant 1.
  manifest_.chunks.push_back(std::move(chunk));
  failures_ = nodes_asked_ = 0;
  if (!measures_only()) error_ = OkStatus();
  if (measures_only() && covers_all_keys())
    log::Warning("an export of {} MiB does not fit in {}", stored_bytes_ >> 20, with_.store.url());
  busy_ = false;
  const uint64_t now_ms = with_.clock.MonotonicMillis();
  if (IsThrottled()) next_step_ms_ = now_ms + pause_factor_ * (now_ms - step_started_ms_);
}

void RowExporter::StoreManifest(const Head& head) {
  CHECK(covers_all_keys() && !measures_only() && IsReachedBy(head));  // Invariant 2.
  const int64_t time_us = ManifestTime(head, start_.last_manifest, with_.writer_clock.NowUs());
  const auto store = [&store = with_.store, &clock = with_.clock, &options = with_.options, head,
                      time_us, manifest = manifest_]() -> StatusOr<ManifestName> {
    ASSIGN_OR_RETURN(const Lsn log_from, FindReplayStart(store, head, manifest.LowestLsn()));
    const ManifestName name{time_us, log_from, manifest.HighestLsn()};
    // A process that has taken over may have deleted the chunks.
    RETURN_IF_ERROR(CheckOwnership(store, clock, options, head));
    RETURN_IF_ERROR(StoreObject(store, head.timeline.prefix() + name.ToString(), manifest));
    return name;
  };
  jobs_.Run(store, [this](StatusOr<ManifestName> name) {
    if (!name.ok()) return Fail(name.status());
    log::Info("finished an export at LSN {} (bytes of rows: {}, chunks: {})", name->lsn,
              manifest_.Bytes(), manifest_.chunks.size());
    result_ = *name;
  });
}

}  // namespace sixfold::storage::backup
