#include "storage/global/log_scans.h"

namespace sixfold::storage::global {
namespace {

constexpr uint64_t kLogScanFetchBytes = 1 << 20;

}  // namespace

StatusOr<bool> LogScan::Poll(CommitDecoder::Visitor visit) {
  if (piece_ != nullptr) {
    if (!piece_->done) return false;
    const auto piece = std::move(piece_);
    if (absl::IsOutOfRange(piece->status)) {
      if (decoder_.end().lsn != Lsn()) return piece->status;
      recycled_ = requested_;  // The report of the oldest batch was outdated.
    }
    RETURN_IF_ERROR(decoder_.Add(piece->batches, visit));
  }
  const Lsn end = decoder_.end().lsn;
  if (end >= until_) return true;
  requested_ = end == Lsn() ? log_.LowestStartAbove(recycled_) : end;
  if (requested_ != kMaxLsn) piece_ = log_.Fetch(requested_, kLogScanFetchBytes);
  return false;
}

bool PositionSearch::Poll() {
  const StatusOr<bool> ended = scan_.Poll([this](const LoggedBatch& batch) -> Status {
    for (const LoggedCommit& commit : batch.commits) {
      if (found_.has_value() || commit.position_row.empty()) continue;
      ASSIGN_OR_RETURN(const Position position, DecodePositionRow(commit.position_row));
      if (!position.HasRowsOf(wanted_)) continue;
      found_ = Position{.origin = batch.header.volume,
                        .last_commit = commit.lsn,
                        .applied = commit.lsn,
                        .resume = batch.reread,
                        .commit_time_us = wanted_.commit_time_us};
    }
    return OkStatus();
  });
  return found_.has_value() || ended.value_or(true);
}

bool LostCommitCount::Poll() {
  const StatusOr<bool> ended = scan_.Poll([this](const LoggedBatch& batch) {
    Count(batch);
    return OkStatus();
  });
  readable_ = ended.ok();
  return ended.value_or(true);
}

void LostCommitCount::Count(const LoggedBatch& batch) {
  for (const LoggedCommit& commit : batch.commits) {
    if (commit.lsn <= after_ || !commit.changes_rows()) continue;
    if (!std::exchange(changes_rows_, true)) loss_.first_commit_time_us = batch.clock_time_us;
    drops_ |= !commit.dropped_prefixes.empty();
    loss_.last_commit_time_us = batch.clock_time_us;
    if (commit.txn != TxnId()) ++loss_.commits;  // The writer's own records have no transaction.
  }
}

void LostCommitCount::Describe(topology::LostCommits& loss) const {
  if (!readable_) return;
  loss.commits = loss_.commits;
  loss.first_commit_time_us = loss_.first_commit_time_us;
  loss.last_commit_time_us = loss_.last_commit_time_us;
}

}  // namespace sixfold::storage::global
