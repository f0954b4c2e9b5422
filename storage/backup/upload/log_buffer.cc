#include "storage/backup/upload/log_buffer.h"

#include <algorithm>

#include "core/base/check.h"

namespace sixfold::storage::backup {

LogBuffer LogBuffer::StartingAt(Lsn start, Lsn complete_from) {
  LogBuffer buffer;
  buffer.position_ = start;
  buffer.skip_until_ = complete_from;
  return buffer;
}

StatusOr<LogBuffer> LogBuffer::After(const LogName& name, const LogObject& object) {
  ASSIGN_OR_RETURN(const auto batches, ParseBatches(object.batches));
  LogBuffer buffer;
  buffer.position_ = batches.back().header().end_lsn;
  buffer.last_checksum_ = batches.back().header().checksum;
  buffer.name_.last_commit_us = name.last_commit_us;
  buffer.object_.previous = name;
  buffer.object_.open_transactions = object.open_transactions;
  return buffer;
}

bool LogBuffer::IsNext(const BatchView& batch) const {
  if (!last_checksum_) return batch.header().prev_end <= position_;
  return batch.header().prev_end == position_ && batch.header().prev_checksum == *last_checksum_;
}

Status LogBuffer::Append(const BatchView& batch) {
  CHECK(IsNext(batch));
  const BatchHeader& header = batch.header();
  ASSIGN_OR_RETURN(const int64_t commit_us, CommitTimeOf(batch));
  if (header.prev_end <= skip_until_ && object_.open_transactions.empty()) object_.batches.clear();
  if (object_.batches.empty()) {
    name_.from = object_.replay_from = header.prev_end;
    for (const auto& [txn, position] : object_.open_transactions)
      object_.replay_from = std::min(object_.replay_from, position);
  }
  RETURN_IF_ERROR(TrackLargeTransactions(batch));
  object_.batches.append(batch.bytes());
  name_.to = position_ = header.end_lsn;
  name_.last_commit_us = std::max(name_.last_commit_us, commit_us);
  last_checksum_ = header.checksum;
  return OkStatus();
}

Status LogBuffer::TrackLargeTransactions(const BatchView& batch) {
  if (batch.header().opens_epoch()) object_.open_transactions.clear();
  if ((batch.header().flags & kBatchParts) == 0) return OkStatus();
  return batch.ForEachRecord([&](const RecordView& record) {
    if (record.kind() != RecordKind::kCommit || !record.is_part()) return OkStatus();
    if (record.is_last_part()) {
      object_.open_transactions.erase(record.header().txn);
    } else {
      object_.open_transactions.try_emplace(record.header().txn, name_.from);
    }
    return OkStatus();
  });
}

std::pair<LogName, LogObject> LogBuffer::Take() {
  CHECK_GT(bytes(), 0u);
  LogObject next{.previous = name_, .open_transactions = object_.open_transactions};
  skip_until_ = Lsn();
  return {name_, std::exchange(object_, std::move(next))};
}

}  // namespace sixfold::storage::backup
