#include "storage/node/checkpoint/copy_checkpoint.h"

#include <algorithm>

#include "storage/stream/record_assembler.h"

namespace sixfold::storage {

StatusOr<CheckpointBatch*> SharedRecentBatch::Open() {
  std::call_once(opened_, [this] { batch_ = CheckpointBatchFromRecent(recent_, from_, to_); });
  RETURN_IF_ERROR(batch_.status());
  return batch_->get();
}

void CopyCheckpoint::Run(const CheckpointFloors& floors, CheckpointPacer& pacer, size_t part,
                         BackgroundWorker& worker) {
  status = range != nullptr ? WriteFromRecent(floors, pacer, part, worker)
                            : WriteFromLog(floors, worker);
  range.reset();
  pacer.FinishPart();
}

Status CopyCheckpoint::WriteFromRecent(const CheckpointFloors& floors, CheckpointPacer& pacer,
                                       size_t part, BackgroundWorker& worker) {
  pacer.AwaitPart(part);
  ASSIGN_OR_RETURN(CheckpointBatch* const versions, range->Open());
  const std::unique_ptr<CheckpointBatch> batch = pacer.Pace(*versions, part);
  for (const DroppedPrefix& each : dropped) batch->AddDropped(each.prefix, each.lsn);
  for (const GroupChange& change : group_changes) batch->AddGroupChange(change);
  return Write(*batch, floors, worker);
}

Status CopyCheckpoint::WriteFromLog(const CheckpointFloors& floors, BackgroundWorker& worker) {
  RecordAssembler assembler;
  AssembledLog assembled;
  for (std::string_view rest = log; !rest.empty();) {
    ASSIGN_OR_RETURN(const BatchView batch, BatchView::Parse(rest));
    rest.remove_prefix(batch.bytes().size());
    RETURN_IF_ERROR(assembler.Add(batch, &assembled));
    to = batch.header().end_lsn;
  }
  // A large transaction that does not end in these batches is left for the next checkpoint.
  to = std::min(to, assembler.oldest_open_part());
  LogCheckpointBatch changes;
  for (const AssembledRecord& each : assembled.records) {
    if (each.lsn <= to) RETURN_IF_ERROR(changes.Add(each.lsn, each.record));
  }
  for (const GroupChange& change : assembled.group_changes) changes.AddGroupChange(change);
  return Write(changes, floors, worker);
}

Status CopyCheckpoint::Write(CheckpointBatch& batch, const CheckpointFloors& floors,
                             BackgroundWorker& worker) {
  if (to <= slot->base->applied_lsn()) return OkStatus();
  const auto result = slot->base->Checkpoint(batch, to, floors, &worker);
  if (result.ok()) rows_lost = result->rows_lost;
  base_failed = !result.ok() && !absl::IsResourceExhausted(result.status());
  return result.status();
}

}  // namespace sixfold::storage
