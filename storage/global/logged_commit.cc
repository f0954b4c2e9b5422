#include "storage/global/logged_commit.h"

#include <algorithm>

#include "storage/log/record_compression.h"
#include "storage/log/system_keys.h"

namespace sixfold::storage::global {
namespace {

Status AddRecordToCommit(const RecordView& record, LoggedCommit& commit) {
  commit.txn = record.header().txn;
  commit.changes_catalog |= record.changes_catalog();
  MutationCursor cursor = record.mutations();
  for (Mutation mutation; cursor.Next(&mutation);) {
    if (!IsLocalKey(mutation.key)) commit.mutations.push_back(mutation);
    if (mutation.key == kGlobalPositionKey) commit.position_row = mutation.value;
  }
  if (!cursor.ok()) return Corrupt("a log record of transaction {} is corrupt", commit.txn);
  if (record.dropped_count() == 0) return OkStatus();
  ASSIGN_OR_RETURN(const auto prefixes, record.DroppedPrefixes());
  for (const std::string_view prefix : prefixes) {
    if (!IsLocalKey(prefix)) commit.dropped_prefixes.push_back(prefix);
  }
  return OkStatus();
}

/// Returns the change that has the effect of `first` followed by `second`.
Mutation CombineMutations(const Mutation& first, const Mutation& second) {
  if (second.kind != MutationKind::kMax) return second;
  if (first.kind == MutationKind::kDelete) return {MutationKind::kPut, second.key, second.value};
  return {first.kind, second.key, std::max(first.value, second.value)};
}

}  // namespace

bool Follows(const BatchHeader& header, const LogPoint& point) {
  return header.prev_end == point.lsn &&
         (point.checksum == 0 || header.prev_checksum == point.checksum);
}

std::vector<Mutation> MergeMutations(std::span<const LoggedCommit> commits) {
  std::vector<Mutation> all;
  for (const LoggedCommit& commit : commits)
    all.insert(all.end(), commit.mutations.begin(), commit.mutations.end());
  if (!std::ranges::is_sorted(all, {}, &Mutation::key))
    std::ranges::stable_sort(all, {}, &Mutation::key);
  size_t merged = 0;
  for (const Mutation& mutation : all) {
    if (merged > 0 && all[merged - 1].key == mutation.key) {
      all[merged - 1] = CombineMutations(all[merged - 1], mutation);
    } else {
      all[merged++] = mutation;
    }
  }
  all.resize(merged);
  return all;
}

Status CommitAssembler::Add(std::string_view batches, Visitor visit) {
  while (!batches.empty()) {
    ASSIGN_OR_RETURN(const BatchView view, BatchView::Parse(batches));
    RETURN_IF_ERROR(AddBatch(view, visit));
    finished_records_.clear();
    batches.remove_prefix(view.bytes().size());
  }
  return OkStatus();
}

Status CommitAssembler::AddBatch(const BatchView& view, Visitor visit) {
  const BatchHeader& header = view.header();
  if (end_.lsn != Lsn() && !Follows(header, end_))
    return Corrupt("the log batch at LSN {} does not follow LSN {}", header.first_lsn, end_.lsn);
  end_ = {header.prev_end, header.prev_checksum};
  if (header.opens_epoch()) unfinished_.reset();
  LoggedBatch batch{
      .header = header, .clock_time_us = view.clock_time_us(), .reread = ResumePoint()};
  RETURN_IF_ERROR(view.ForEachRecord([&](const RecordView& record) {
    if (record.kind() != RecordKind::kCommit) return OkStatus();
    if (record.is_part()) return AddPart(record, batch);
    return AddRecordToCommit(record, batch.commits.emplace_back(LoggedCommit{record.lsn()}));
  }));
  end_ = {header.end_lsn, header.checksum};
  batch.resume = ResumePoint();
  return visit(batch);
}

Status CommitAssembler::AddPart(const RecordView& record, LoggedBatch& batch) {
  const RecordHeader& header = record.header();
  if (!unfinished_ || unfinished_->commit.txn != header.txn ||
      unfinished_->next_part != header.part) {
    unfinished_ = UnfinishedCommit{.start = end_, .commit = {.complete = header.part == 0}};
  }
  unfinished_->next_part = header.part + 1;
  ASSIGN_OR_RETURN(std::string expanded, ExpandRecord(record));
  std::string_view bytes = unfinished_->records.emplace_back(std::move(expanded));
  ASSIGN_OR_RETURN(const RecordView part, RecordView::Parse(&bytes, Lsn()));
  RETURN_IF_ERROR(AddRecordToCommit(part, unfinished_->commit));
  if (!record.is_last_part()) return OkStatus();
  unfinished_->commit.lsn = record.lsn();
  batch.commits.push_back(std::move(unfinished_->commit));
  finished_records_.push_back(std::move(unfinished_->records));
  unfinished_.reset();
  return OkStatus();
}

}  // namespace sixfold::storage::global
