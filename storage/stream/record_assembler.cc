#include "storage/stream/record_assembler.h"

#include <algorithm>

#include "core/base/sim_hooks.h"
#include "storage/log/record_compression.h"

namespace sixfold::storage {

void AssembledLog::Clear() {
  records.clear();
  group_changes.clear();
  parts.clear();
}

Status RecordAssembler::Add(const BatchView& batch, AssembledLog* out) {
  const BatchHeader& header = batch.header();
  if (options_.chain_start && end_.lsn != Lsn() && !Follows(header, end_))
    return Corrupt("the log batch at LSN {} does not follow LSN {}", header.first_lsn, end_.lsn);
  if (header.opens_epoch() && !SIM_BROKEN(kAnnulmentLost)) {
    if (!open_.empty()) SIM_MARK("an opening annuls open parts");
    open_.clear();
  }
  replay_from_ = header.first_lsn;
  RETURN_IF_ERROR(batch.ForEachRecord(
      [&](const RecordView& record) { return AddRecord(header, record, out); }));
  end_ = LogPoint::After(header);
  return OkStatus();
}

Status RecordAssembler::AddRecord(const BatchHeader& batch, const RecordView& record,
                                  AssembledLog* out) {
  if (record.lsn() > options_.last_lsn) return OkStatus();
  if (record.kind() == RecordKind::kCommit) {
    if (record.is_part() || record.is_last_part()) return AddPart(batch, record, out);
    out->records.push_back({record.lsn(), record});
  } else if (record.kind() == RecordKind::kGroupSplit) {
    ASSIGN_OR_RETURN(GroupSplitRecord split, GroupSplitRecord::Decode(record.payload()));
    out->group_changes.push_back({record.lsn(), split.group, std::move(split.key)});
  } else if (record.kind() == RecordKind::kGroupMerge) {
    ASSIGN_OR_RETURN(const GroupMergeRecord merge, GroupMergeRecord::Decode(record.payload()));
    out->group_changes.push_back({record.lsn(), merge.group, ""});
  }
  return OkStatus();
}

Status RecordAssembler::AddPart(const BatchHeader& batch, const RecordView& part,
                                AssembledLog* out) {
  OpenTransaction& open = open_[part.header().txn];
  if (open.parts.empty()) {
    if (replay_from_ != batch.first_lsn) SIM_MARK("a large transaction begins where another ends");
    open.first_batch = LogPoint::Before(batch);
    open.replay_from = replay_from_;
  }
  open.consecutive &= part.header().part == open.parts.size();
  ASSIGN_OR_RETURN(open.parts.emplace_back(), ExpandRecord(part));
  part_bytes_ += open.parts.back().size();
  if (!part.is_last_part()) return OkStatus();
  replay_from_ = std::min(replay_from_, open.replay_from);
  return Release(std::move(open_.extract(part.header().txn).mapped()), part, out);
}

Status RecordAssembler::Release(OpenTransaction transaction, const RecordView& last,
                                AssembledLog* out) {
  const bool complete = transaction.consecutive && transaction.parts.size() > 1;
  if (!complete && last.lsn() > options_.allow_incomplete_until) {
    return Corrupt("large transaction {} at LSN {} is missing some of its parts", last.header().txn,
                   last.lsn());
  }
  for (std::string& part : transaction.parts) {
    // Views into a moved string stay valid: parts are too long for the small-string buffer.
    std::string_view bytes = out->parts.emplace_back(std::move(part));
    ASSIGN_OR_RETURN(const RecordView record, RecordView::Parse(&bytes, Lsn()));
    out->records.push_back({last.lsn(), record, complete});
  }
  return OkStatus();
}

std::optional<LogPoint> RecordAssembler::first_open_batch() const {
  std::optional<LogPoint> first;
  for (const auto& [txn, open] : open_) {
    if (!first || open.first_batch.lsn < first->lsn) first = open.first_batch;
  }
  return first;
}

Lsn RecordAssembler::oldest_open_part() const {
  Lsn oldest = kMaxLsn;
  for (const auto& [txn, open] : open_) oldest = std::min(oldest, open.replay_from);
  return oldest;
}

}  // namespace sixfold::storage
