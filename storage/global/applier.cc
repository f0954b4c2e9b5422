#include "storage/global/applier.h"

#include <algorithm>

#include "core/base/check.h"
#include "core/base/log.h"
#include "core/base/sim_hooks.h"
#include "storage/backtrack/system_commit.h"
#include "storage/global/local_log.h"
#include "storage/log/system_keys.h"

namespace sixfold::storage::global {
namespace {

constexpr uint64_t kCheckpointRequestIntervalMs = 5'000;

/// Fails with OutOfRange if the sorted mutations show that the primary's own rows are incomplete.
Status RefuseMarkers(const std::vector<Mutation>& sorted) {
  for (const Mutation& mutation : sorted) {
    if (mutation.key > kSeedingMarkerKey) break;
    if (mutation.key == kSeedingMarkerKey || mutation.key == kBacktrackMarkerKey)
      return absl::OutOfRangeError("the primary's rows were replaced by seeding or a backtrack");
  }
  return OkStatus();
}

void RemovePrefix(std::string_view prefix, std::vector<Mutation>& sorted) {
  const auto begin = std::ranges::lower_bound(sorted, prefix, {}, &Mutation::key);
  const auto has_prefix = [&](const Mutation& row) { return row.key.starts_with(prefix); };
  sorted.erase(begin, std::find_if_not(begin, sorted.end(), has_prefix));
}

/// Adds the deletion of about `bytes` of the keys from `begin` on to `commit`. Returns the first
/// key that remains, or an empty string.
StatusOr<std::string> DeleteSomeRows(ReadView& view, const std::string& begin, uint64_t bytes,
                                     SystemCommit& commit) {
  const auto cursor = view.NewCursor(begin, "");
  RETURN_IF_ERROR(cursor->SeekForward(begin));
  while (cursor->Valid() && commit.bytes() < bytes) {
    if (cursor->row().key != kSeedingMarkerKey) commit.Delete(cursor->row().key);
    RETURN_IF_ERROR(cursor->Next());
  }
  std::string rest(cursor->Valid() ? cursor->row().key : "");
  RETURN_IF_ERROR(view.Verify());
  return rest;
}

}  // namespace

MemberState BeginSeeding(MemberState state, Lsn own_drops) {
  state.role.successor.clear();
  state.position = {.generation = state.position.generation, .seeding = true};
  state.seeding = Seeding{.own_drops = own_drops, .next_key = std::string(kLocalKeysEnd)};
  return state;
}

bool Applier::clearing() const {
  const std::optional<Seeding>& seeding = writer_.submitted().seeding;
  return seeding.has_value() && seeding->phase == Seeding::Phase::kClearing;
}

void Applier::Reseed() {
  dropped_.clear();
  const bool diverged = std::exchange(may_have_diverged_, false);
  writer_.Commit(BeginSeeding(writer_.submitted(), diverged ? kMaxLsn : Lsn()));
}

// A dropped table's rows stay readable in each copy until that copy removes them. Rows that this
// host no longer shows would not be deleted, and would reappear in the primary's table of that ID.
Status Applier::AwaitRemovalOfDroppedRows(Lsn own_drops) {
  if (own_drops == Lsn() || SIM_BROKEN(kDroppedRowsRevived)) return OkStatus();
  Status trimmed = parts_.log.CheckTrimmed(own_drops);
  if (!trimmed.ok() && parts_.clock.MonotonicMillis() >= next_checkpoint_ms_) {
    next_checkpoint_ms_ = parts_.clock.MonotonicMillis() + kCheckpointRequestIntervalMs;
    parts_.options.request_checkpoint();
  }
  return trimmed;
}

Status Applier::ContinueClearing() {
  CHECK(clearing());
  if (!writer_.settled()) return OkStatus();
  MemberState next = writer_.submitted();
  Seeding& seeding = *next.seeding;
  if (seeding.own_drops == kMaxLsn) {
    // The end of the earlier commits is known only now that all of them are durable.
    seeding.own_drops = writer_.durable_lsn();
    writer_.Commit(next);
    return OkStatus();
  }
  RETURN_IF_ERROR(AwaitRemovalOfDroppedRows(seeding.own_drops));
  seeding.own_drops = Lsn();
  ASSIGN_OR_RETURN(const auto view, parts_.reader.OpenView(parts_.reader.Progress().applied));
  SystemCommit commit;
  ASSIGN_OR_RETURN(seeding.next_key, DeleteSomeRows(*view, seeding.next_key,
                                                    parts_.options.message_bytes / 4, commit));
  if (seeding.next_key.empty()) {
    seeding.phase = Seeding::Phase::kCopying;
    seeding.next_key = kLocalKeysEnd;
  }
  writer_.Commit(next, commit.ToRequest(TxnId()));
  return OkStatus();
}

void Applier::BeginStream(const Position& start) {
  decoder_.emplace(start.resume);
  MemberState next = writer_.submitted();
  next.position = start;
  next.role.generation = start.generation;
  next.role.successor.clear();
  if (next != writer_.submitted()) writer_.Commit(next);
}

Status Applier::ApplyLog(std::string_view batches) {
  MemberState next = writer_.submitted();
  RETURN_IF_ERROR(
      decoder_->Add(batches, [&](const LoggedBatch& batch) { return ApplyBatch(batch, next); }));
  // Batches that change no rows advance the position too, because sessions wait for their LSNs.
  return next == writer_.submitted() ? OkStatus() : Commit(next, {}, Epoch());
}

Status Applier::ApplyBatch(const LoggedBatch& batch, MemberState& next) {
  Position& position = next.position;
  if (batch.header.volume != position.origin)
    return Corrupt("the log batch at LSN {} is of another volume", batch.header.first_lsn);
  if (batch.header.end_lsn <= position.applied) return OkStatus();
  std::span<const LoggedCommit> commits = batch.commits;
  while (!commits.empty() && commits.front().lsn <= position.applied) commits = commits.subspan(1);
  CommitRequest changes{.mutations = MergeMutations(commits)};
  for (const LoggedCommit& commit : commits) {
    if (!commit.complete)
      return absl::OutOfRangeError("the stream began inside a large transaction");
    if (!commit.changes_rows()) continue;
    changes.changes_catalog |= commit.changes_catalog;
    for (const std::string_view prefix : commit.dropped_prefixes)
      changes.dropped_prefixes.emplace_back(prefix);
    position.last_commit = commit.lsn;
    position.commit_time_us = batch.clock_time_us;
  }
  if (next.seeding && next.seeding->phase == Seeding::Phase::kCopying)
    dropped_.insert(dropped_.end(), changes.dropped_prefixes.begin(),
                    changes.dropped_prefixes.end());
  position.applied = batch.header.end_lsn;
  position.resume = batch.resume;
  if (changes.mutations.empty() && changes.dropped_prefixes.empty()) return OkStatus();
  return Commit(next, std::move(changes), batch.header.epoch);
}

Status Applier::ApplyChunk(const ChunkMessage& chunk) {
  MemberState next = writer_.submitted();
  const bool expected = next.seeding && next.seeding->phase == Seeding::Phase::kCopying &&
                        next.seeding->next_key == chunk.begin;
  if (!expected) return Corrupt("a chunk of rows does not continue the seeding");
  // After a reconnection, the log may repeat a part that has been applied already.
  if (chunk.lsn < next.position.applied)
    return Unavailable("a chunk of rows is older than the log that has been applied");
  CommitRequest changes;
  ASSIGN_OR_RETURN(changes.mutations, chunk.Mutations());
  for (const std::string& prefix : dropped_) RemovePrefix(prefix, changes.mutations);
  Seeding& seeding = *next.seeding;
  seeding.next_key = chunk.end;
  seeding.newest_chunk = std::max(seeding.newest_chunk, chunk.lsn);
  seeding.copied_bytes += chunk.rows.size();
  seeding.total_bytes = std::max(chunk.total_bytes, seeding.copied_bytes);
  if (chunk.end.empty()) seeding.phase = Seeding::Phase::kCatchingUp;
  return Commit(next, std::move(changes), chunk.epoch);
}

Status Applier::Commit(MemberState& next, CommitRequest changes, Epoch epoch) {
  if (Status refusal = RefuseMarkers(changes.mutations); !refusal.ok()) {
    SuspectDivergence();
    return refusal;
  }
  if (!writer_.RequireEpoch(epoch)) return writer_.error();
  if (next.seeding && next.seeding->phase == Seeding::Phase::kCatchingUp &&
      (next.position.applied >= next.seeding->newest_chunk || SIM_BROKEN(kSeedingEndsEarly))) {
    log::Info("seeding has copied {} bytes and ends at LSN {} of the primary",
              next.seeding->copied_bytes, next.position.applied);
    next.seeding.reset();
    next.position.seeding = false;
  }
  writer_.Commit(next, std::move(changes));
  return OkStatus();
}

}  // namespace sixfold::storage::global
