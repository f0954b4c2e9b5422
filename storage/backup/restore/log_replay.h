// Applies backed-up log to a base store that holds the chunks of an export.
//
// Invariants:
// 1. A change is applied only if its LSN is above that of the chunk that holds its key, and not
//    above the target. Large transactions that are unfinished at the target are dropped.
// 2. Every batch must continue the previous one by position and checksum. Object names are never
//    trusted for that.
//
// Local keys (storage/log/system_keys.h), splits and merges are not applied. The functions block.
#pragma once

#include <deque>
#include <memory>

#include "storage/backup/format/backup_objects.h"
#include "storage/copy/base_store.h"
#include "storage/stream/record_assembler.h"

namespace sixfold::storage::backup {

class LogReplay {
 public:
  /// The references must outlive the replay. A checkpoint is written after about `step_bytes` of
  /// log.
  LogReplay(BaseStore& base, const ExportManifest& manifest, Lsn target, size_t step_bytes);

  /// Applies the next log object. Fails with DataLoss if it does not continue the log.
  Status Add(LogObject object);

  /// Writes the remaining changes. The base store's applied LSN is then exactly the target. Fails
  /// with DataLoss if the log has not reached it.
  Status Finish();

 private:
  Status AddBatch(const BatchView& batch);
  Status Checkpoint(Lsn to);

  BaseStore& base_;
  const ExportManifest& manifest_;
  const Lsn target_;
  const Lsn lowest_chunk_lsn_;
  const size_t step_bytes_;

  RecordAssembler assembler_;
  AssembledLog assembled_;
  std::unique_ptr<LogCheckpointBatch> changes_ = std::make_unique<LogCheckpointBatch>();
  std::deque<std::string> buffers_;  // `changes_` points into them and into `assembled_`.
  size_t buffered_bytes_ = 0;
};

}  // namespace sixfold::storage::backup
