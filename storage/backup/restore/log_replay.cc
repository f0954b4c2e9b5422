#include "storage/backup/restore/log_replay.h"

#include <algorithm>

#include "core/base/sim_hooks.h"
#include "storage/log/record_compression.h"
#include "storage/log/system_keys.h"

namespace sixfold::storage::backup {

namespace {

/// Presents the changes that the chunks of a manifest do not contain yet.
class ChangesAfterExport final : public CheckpointBatch {
 public:
  ChangesAfterExport(CheckpointBatch& all, const ExportManifest& manifest)
      : all_(all), manifest_(manifest) {
    for (const DroppedPrefix& dropped : all.dropped()) {
      if (!IsLocalKey(dropped.prefix)) AddDropped(dropped.prefix, dropped.lsn);
    }
  }

  StatusOr<std::unique_ptr<CheckpointKeyIterator>> Keys(std::string_view begin,
                                                        std::string_view end) override {
    ASSIGN_OR_RETURN(auto keys, all_.Keys(begin, end));
    return std::make_unique<Iterator>(std::move(keys), manifest_);
  }

 private:
  class Iterator final : public CheckpointKeyIterator {
   public:
    Iterator(std::unique_ptr<CheckpointKeyIterator> keys, const ExportManifest& manifest)
        : keys_(std::move(keys)), manifest_(manifest) {}

    StatusOr<bool> Next(std::string_view* key, std::vector<CheckpointVersion>* versions) override {
      do {
        ASSIGN_OR_RETURN(const bool more, keys_->Next(key, versions));
        if (!more) return false;
        const Lsn known =
            IsLocalKey(*key) ? kMaxLsn : manifest_.chunks[manifest_.IndexOf(*key)].lsn;
        std::erase_if(*versions, [&](const CheckpointVersion& each) { return each.lsn <= known; });
      } while (versions->empty());
      return true;
    }

   private:
    const std::unique_ptr<CheckpointKeyIterator> keys_;
    const ExportManifest& manifest_;
  };

  CheckpointBatch& all_;
  const ExportManifest& manifest_;
};

}  // namespace

LogReplay::LogReplay(BaseStore& base, const ExportManifest& manifest, Lsn target, size_t step_bytes)
    : base_(base),
      manifest_(manifest),
      target_(target),
      lowest_chunk_lsn_(SIM_BROKEN(kReplayStartsLate) ? manifest.HighestLsn()
                                                      : manifest.LowestLsn()),
      step_bytes_(step_bytes) {}

Status LogReplay::Add(LogObject object) {
  buffered_bytes_ += object.batches.size();
  ASSIGN_OR_RETURN(const auto batches,
                   ParseBatches(buffers_.emplace_back(std::move(object.batches))));
  for (const BatchView& batch : batches) RETURN_IF_ERROR(AddBatch(batch));
  if (buffered_bytes_ < step_bytes_ || last_batch_->end_lsn >= target_) return OkStatus();
  return Checkpoint(last_batch_->end_lsn);
}

Status LogReplay::AddBatch(const BatchView& batch) {
  const BatchHeader& header = batch.header();
  if (last_batch_ &&
      (header.prev_end != last_batch_->end_lsn || header.prev_checksum != last_batch_->checksum))
    return Corrupt("its batch at LSN {} does not continue the log before it", header.first_lsn);
  last_batch_ = header;
  if (header.opens_epoch()) parts_.clear();
  return batch.ForEachRecord([&](const RecordView& record) {
    if (record.kind() != RecordKind::kCommit || record.lsn() > target_) return OkStatus();
    return AddCommit(record);
  });
}

Status LogReplay::AddCommit(const RecordView& record) {
  if (record.is_last_part()) return AddLargeTransaction(record);
  if (record.is_part()) {
    ASSIGN_OR_RETURN(parts_[record.header().txn].emplace_back(), ExpandRecord(record));
    return OkStatus();
  }
  return record.lsn() <= lowest_chunk_lsn_ ? OkStatus() : changes_->Add(record.lsn(), record);
}

Status LogReplay::AddLargeTransaction(const RecordView& last) {
  std::vector<std::string> parts = std::move(parts_[last.header().txn]);
  parts_.erase(last.header().txn);
  // All chunks contain such a transaction, and its first parts may precede the stored log.
  if (last.lsn() <= lowest_chunk_lsn_) return OkStatus();
  if (parts.size() != last.header().part)
    return Corrupt("the large transaction at LSN {} lacks some of its parts", last.lsn());
  ASSIGN_OR_RETURN(parts.emplace_back(), ExpandRecord(last));
  for (std::string& part : parts) {
    std::string_view bytes = buffers_.emplace_back(std::move(part));
    ASSIGN_OR_RETURN(const RecordView record, RecordView::Parse(&bytes, Lsn()));
    RETURN_IF_ERROR(changes_->Add(last.lsn(), record));
  }
  return OkStatus();
}

Status LogReplay::Checkpoint(Lsn to) {
  ChangesAfterExport changes(*changes_, manifest_);
  RETURN_IF_ERROR(base_.Checkpoint(changes, to, CheckpointFloors()).status());
  changes_ = std::make_unique<LogCheckpointBatch>();
  buffers_.clear();
  buffered_bytes_ = 0;
  return OkStatus();
}

Status LogReplay::Finish() {
  if (!last_batch_ || last_batch_->end_lsn < target_)
    return Corrupt("the backed-up log ends before LSN {}", target_);
  return Checkpoint(target_);
}

}  // namespace sixfold::storage::backup
