#include "storage/backup/restore/row_sizes.h"

#include <algorithm>

#include "core/base/checksum.h"
#include "storage/log/record_compression.h"

namespace sixfold::storage::backup {

namespace {

constexpr uint64_t kSampleCount = 16'384;  // The approximate limit.
constexpr uint64_t kMinBytesPerSample = 4'096;
constexpr uint64_t kRowOverheadBytes = 32;  // A base store needs about this much more for each row.

void ErasePrefix(std::string_view prefix, RowSizes* sizes) {
  auto entry = sizes->lower_bound(std::string(prefix));
  while (entry != sizes->end() && entry->first.starts_with(prefix)) entry = sizes->erase(entry);
}

/// Samples each row with a probability that is proportional to its size. The choice depends on a
/// hash of the key, so a row that is updated many times counts once.
class RowSampler {
 public:
  RowSampler(const ExportManifest& manifest, const RecoveryPoint& point)
      : after_(manifest.LowestLsn()),
        target_(point.lsn),
        bytes_per_sample_(std::max(point.bytes / kSampleCount, kMinBytesPerSample)) {
    for (size_t i = 0; i < manifest.chunks.size(); ++i)
      chunks_.emplace(manifest.BeginOf(i), manifest.chunks[i].bytes);
  }

  Status AddLog(const LogObject& object) {
    ASSIGN_OR_RETURN(const auto batches, ParseBatches(object.batches));
    for (const BatchView& batch : batches)
      RETURN_IF_ERROR(batch.ForEachRecord(std::bind_front(&RowSampler::AddRecord, this)));
    return OkStatus();
  }

  RowSizes Finish() && {
    for (const auto& [key, bytes] : chunks_) samples_[key] += bytes;
    return std::move(samples_);
  }

 private:
  /// The parts of a large transaction count even if it does not commit.
  Status AddRecord(const RecordView& record) {
    if (record.kind() != RecordKind::kCommit || record.lsn() <= after_ || record.lsn() > target_)
      return OkStatus();
    if (!record.is_compressed()) return AddChanges(record);
    ASSIGN_OR_RETURN(const std::string expanded, ExpandRecord(record));
    std::string_view bytes = expanded;
    ASSIGN_OR_RETURN(const RecordView part, RecordView::Parse(&bytes, Lsn()));
    return AddChanges(part);
  }

  Status AddChanges(const RecordView& record) {
    MutationCursor mutations = record.mutations();
    for (Mutation mutation; mutations.Next(&mutation);) AddMutation(mutation);
    if (!mutations.ok()) return Corrupt("the record at LSN {} is malformed", record.lsn());
    if (record.dropped_count() == 0) return OkStatus();
    ASSIGN_OR_RETURN(const auto prefixes, record.DroppedPrefixes());
    for (const std::string_view prefix : prefixes) {
      ErasePrefix(prefix, &chunks_);
      ErasePrefix(prefix, &samples_);
    }
    return OkStatus();
  }

  void AddMutation(const Mutation& mutation) {
    const uint64_t bytes = mutation.key.size() + mutation.value.size() + kRowOverheadBytes;
    const bool sampled = mutation.kind != MutationKind::kDelete &&
                         Checksum64(mutation.key) % bytes_per_sample_ < bytes;
    if (sampled) {
      samples_[std::string(mutation.key)] = std::max(bytes, bytes_per_sample_);
    } else {
      samples_.erase(std::string(mutation.key));
    }
  }

  const Lsn after_;
  const Lsn target_;
  const uint64_t bytes_per_sample_;
  RowSizes chunks_;
  RowSizes samples_;
};

}  // namespace

StatusOr<RowSizes> EstimateRowSizes(ObjectStore& store, const RecoveryPoint& point,
                                    const ProgressCallback& progress) {
  ASSIGN_OR_RETURN(TimelineIndex index, TimelineIndex::Load(store, point.timeline));
  ASSIGN_OR_RETURN(const ExportManifest manifest, index.LoadManifest(point.manifest));
  ASSIGN_OR_RETURN(const auto chain, index.LogChain(point.manifest.log_from, point.last_log));
  RowSampler sampler(manifest, point);
  for (size_t i = 0; i < chain.size(); ++i) {
    RETURN_IF_ERROR(progress("measuring the rows", i, chain.size()));
    ASSIGN_OR_RETURN(const LogObject object, index.LoadLog(chain[i]));
    RETURN_IF_ERROR(sampler.AddLog(object));
  }
  return std::move(sampler).Finish();
}

}  // namespace sixfold::storage::backup
