#include "storage/backup/restore/log_replay.h"

#include <algorithm>

#include "core/base/check.h"
#include "core/base/sim_hooks.h"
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
      step_bytes_(step_bytes),
      // The first parts of a transaction that all chunks contain may precede the stored log.
      assembler_({.chain_start = LogPoint(),
                  .allow_incomplete_until = lowest_chunk_lsn_,
                  .last_lsn = target}) {}

Status LogReplay::Add(LogObject object) {
  buffered_bytes_ += object.batches.size();
  ASSIGN_OR_RETURN(const auto batches,
                   ParseBatches(buffers_.emplace_back(std::move(object.batches))));
  for (const BatchView& batch : batches) RETURN_IF_ERROR(AddBatch(batch));
  if (buffered_bytes_ < step_bytes_ || assembler_.end().lsn >= target_) return OkStatus();
  return Checkpoint(assembler_.end().lsn);
}

Status LogReplay::AddBatch(const BatchView& batch) {
  assembled_.records.clear();
  RETURN_IF_ERROR(assembler_.Add(batch, &assembled_));
  for (const AssembledRecord& each : assembled_.records) {
    if (each.lsn > lowest_chunk_lsn_) RETURN_IF_ERROR(changes_->Add(each.lsn, each.record));
  }
  return OkStatus();
}

Status LogReplay::Checkpoint(Lsn to) {
  CHECK_LE(to, target_);  // Invariant 1.
  ChangesAfterExport changes(*changes_, manifest_);
  RETURN_IF_ERROR(base_.Checkpoint(changes, to, CheckpointFloors()).status());
  changes_ = std::make_unique<LogCheckpointBatch>();
  assembled_.Clear();
  buffers_.clear();
  buffered_bytes_ = 0;
  return OkStatus();
}

Status LogReplay::Finish() {
  if (assembler_.end().lsn == Lsn() || assembler_.end().lsn < target_)
    return Corrupt("the backed-up log ends before LSN {}", target_);
  return Checkpoint(target_);
}

}  // namespace sixfold::storage::backup
