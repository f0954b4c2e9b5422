#include "storage/stream/record_assembler.h"

#include "core/base/sim_hooks.h"
#include "storage/log/record_compression.h"

namespace sixfold::storage {

Status RecordAssembler::Add(const BatchView& batch, std::vector<Ready>* out,
                            std::vector<std::string>* buffers) {
  if (batch.header().opens_epoch() && !SIM_BROKEN(kAnnulmentLost)) {
    if (!parked_.empty()) SIM_MARK("an opening annuls open parts");
    parked_.clear();
  }
  // A replay must start here to get all parts of the transactions that this batch ends or begins.
  Lsn begin = batch.header().first_lsn;
  return batch.ForEachRecord([&](const RecordView& record) -> Status {
    if (record.kind() == RecordKind::kGroupSplit) {
      ASSIGN_OR_RETURN(GroupSplitRecord split, GroupSplitRecord::Decode(record.payload()));
      group_changes_.push_back({record.lsn(), split.group, std::move(split.key)});
    }
    if (record.kind() == RecordKind::kGroupMerge) {
      ASSIGN_OR_RETURN(const GroupMergeRecord merge, GroupMergeRecord::Decode(record.payload()));
      group_changes_.push_back({record.lsn(), merge.group, ""});
    }
    if (record.kind() != RecordKind::kCommit) return OkStatus();
    if (!record.is_part()) {
      out->push_back({record.lsn(), record});
      return OkStatus();
    }
    if (record.is_last_part()) {
      const auto parked = parked_.find(record.header().txn);
      if (parked != parked_.end()) begin = std::min(begin, parked->second.position);
      return FinishLarge(record, out, buffers);
    }
    Parked& parked = parked_[record.header().txn];
    if (parked.parts.empty()) {
      if (begin != batch.header().first_lsn)
        SIM_MARK("a large transaction begins where another ends");
      parked.position = begin;
    }
    ASSIGN_OR_RETURN(parked.parts.emplace_back(), ExpandRecord(record));
    return OkStatus();
  });
}

Status RecordAssembler::FinishLarge(const RecordView& last, std::vector<Ready>* out,
                                    std::vector<std::string>* buffers) {
  auto node = parked_.extract(last.header().txn);
  if (node.empty() || node.mapped().parts.size() != last.header().part) {
    return Corrupt("large transaction {} at LSN {} is missing some of its parts", last.header().txn,
                   last.lsn());
  }
  std::vector<std::string>& parts = node.mapped().parts;
  ASSIGN_OR_RETURN(parts.emplace_back(), ExpandRecord(last));
  for (size_t i = 0; i < parts.size(); ++i) {
    // Views into the moved string stay valid: parts are too long for the small-string buffer.
    buffers->push_back(std::move(parts[i]));
    std::string_view bytes = buffers->back();
    ASSIGN_OR_RETURN(RecordView record, RecordView::Parse(&bytes, Lsn()));
    out->push_back({last.lsn(), record, i == 0, i + 1 == parts.size()});
  }
  return OkStatus();
}

Lsn RecordAssembler::oldest_open_part() const {
  Lsn oldest = kMaxLsn;
  for (const auto& [txn, parked] : parked_) oldest = std::min(oldest, parked.position);
  return oldest;
}

}  // namespace sixfold::storage
