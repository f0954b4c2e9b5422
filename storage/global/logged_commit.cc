#include "storage/global/logged_commit.h"

#include <algorithm>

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

Status CommitDecoder::Add(std::string_view batches, Visitor visit) {
  while (!batches.empty()) {
    ASSIGN_OR_RETURN(const BatchView view, BatchView::Parse(batches));
    RETURN_IF_ERROR(AddBatch(view, visit));
    batches.remove_prefix(view.bytes().size());
  }
  return OkStatus();
}

Status CommitDecoder::AddBatch(const BatchView& view, Visitor visit) {
  const BatchHeader& header = view.header();
  LoggedBatch batch{
      .header = header, .clock_time_us = view.clock_time_us(), .reread = LogPoint::Before(header)};
  if (!header.opens_epoch()) batch.reread = assembler_.first_open_batch().value_or(batch.reread);
  AssembledLog assembled;
  RETURN_IF_ERROR(assembler_.Add(view, &assembled));
  for (const AssembledRecord& each : assembled.records) {
    if (batch.commits.empty() || batch.commits.back().lsn != each.lsn)
      batch.commits.push_back({.lsn = each.lsn, .complete = each.complete});
    RETURN_IF_ERROR(AddRecordToCommit(each.record, batch.commits.back()));
  }
  batch.resume = assembler_.first_open_batch().value_or(end());
  return visit(batch);
}

}  // namespace sixfold::storage::global
