#include "storage/copy/checkpoint/checkpoint_batch.h"

#include <algorithm>

#include "core/base/check.h"
#include "storage/copy/checkpoint/verified_checkpoint_batch.h"
#include "storage/lmdb/version_key.h"
#include "storage/recent/recent_layer.h"

namespace sixfold::storage {
namespace {

class RecentKeyIterator final : public CheckpointKeyIterator {
 public:
  explicit RecentKeyIterator(std::unique_ptr<RecentHistory> history)
      : history_(std::move(history)) {}

  StatusOr<bool> Next(std::string_view* key, std::vector<CheckpointVersion>* versions) override {
    versions->clear();
    ASSIGN_OR_RETURN(const bool found, history_->Next(key, &newest_first_));
    for (auto each = newest_first_.rbegin(); each != newest_first_.rend(); ++each) {
      const MutationKind kind = each->tombstone ? MutationKind::kDelete : MutationKind::kPut;
      versions->push_back({each->lsn, kind, each->value});
    }
    return found;
  }

 private:
  const std::unique_ptr<RecentHistory> history_;
  std::vector<RecentVersion> newest_first_;
};

class RecentCheckpointBatch final : public CheckpointBatch {
 public:
  RecentCheckpointBatch(std::shared_ptr<const RecentEnv> env, Lsn from, Lsn to)
      : env_(std::move(env)), from_(from), to_(to) {}

  StatusOr<std::unique_ptr<CheckpointKeyIterator>> Keys(std::string_view begin,
                                                        std::string_view end) override {
    ASSIGN_OR_RETURN(auto history,
                     env_->ReadHistory({std::string(begin), std::string(end), from_, to_}));
    return std::make_unique<RecentKeyIterator>(std::move(history));
  }

 private:
  const std::shared_ptr<const RecentEnv> env_;
  const Lsn from_;
  const Lsn to_;
};

}  // namespace

std::unique_ptr<CheckpointBatch> UnverifiedBatchFromRecent(const RecentLayer& recent, Lsn from,
                                                           Lsn to) {
  CHECK_LE(to, recent.applied());
  return std::make_unique<RecentCheckpointBatch>(recent.ShareEnv(), from, to);
}

StatusOr<std::unique_ptr<CheckpointBatch>> CheckpointBatchFromRecent(RecentLayer& recent, Lsn from,
                                                                     Lsn to) {
  if (from < recent.covered_from()) {
    return FailedPrecondition("cannot checkpoint from LSN {}: the recent layer starts at LSN {}",
                              from, recent.covered_from());
  }
  return VerifyCheckpointBatch(UnverifiedBatchFromRecent(recent, from, to),
                               recent.digests().Sum(from, to),
                               [&recent](const Status& cause) { recent.MarkCorrupt(cause); });
}

Status LogCheckpointBatch::Add(const DurableRecord& record) {
  MutationCursor mutations = record.mutations;
  Mutation mutation;
  while (mutations.Next(&mutation)) {
    if (mutation.key.empty() || mutation.key.size() > kMaxUserKeyBytes) {
      return Corrupt("log record at LSN {} has a key of {} bytes", record.lsn, mutation.key.size());
    }
    entries_.push_back({mutation.key, {record.lsn, mutation.kind, mutation.value}});
  }
  if (!mutations.ok()) return Corrupt("log record at LSN {} is corrupt", record.lsn);
  return OkStatus();
}

Status LogCheckpointBatch::Add(Lsn lsn, const RecordView& record) {
  RETURN_IF_ERROR(Add(DurableRecord{lsn, record.changes_catalog(), record.mutations()}));
  if (record.dropped_count() == 0) return OkStatus();
  ASSIGN_OR_RETURN(auto prefixes, record.DroppedPrefixes());
  for (std::string_view prefix : prefixes) AddDropped(prefix, lsn);
  return OkStatus();
}

class LogCheckpointBatch::SortedKeyIterator final : public CheckpointKeyIterator {
 public:
  SortedKeyIterator(const std::vector<Entry>& entries, size_t at, std::string_view end)
      : entries_(entries), at_(at), end_(end) {}

  StatusOr<bool> Next(std::string_view* key, std::vector<CheckpointVersion>* versions) override {
    versions->clear();
    if (at_ == entries_.size() || (!end_.empty() && entries_[at_].key >= end_)) return false;
    *key = entries_[at_].key;
    while (at_ < entries_.size() && entries_[at_].key == *key) {
      const CheckpointVersion& version = entries_[at_++].version;
      // The parts of one transaction share its LSN. The mutation in the later part wins.
      if (!versions->empty() && versions->back().lsn == version.lsn) versions->pop_back();
      versions->push_back(version);
    }
    return true;
  }

 private:
  const std::vector<Entry>& entries_;
  size_t at_;
  const std::string end_;
};

StatusOr<std::unique_ptr<CheckpointKeyIterator>> LogCheckpointBatch::Keys(std::string_view begin,
                                                                          std::string_view end) {
  std::call_once(sorted_, [this] {
    std::stable_sort(entries_.begin(), entries_.end(), [](const Entry& a, const Entry& b) {
      int order = a.key.compare(b.key);
      return order != 0 ? order < 0 : a.version.lsn < b.version.lsn;
    });
  });
  const auto first = std::partition_point(entries_.begin(), entries_.end(),
                                          [&](const Entry& entry) { return entry.key < begin; });
  return std::make_unique<SortedKeyIterator>(entries_,
                                             static_cast<size_t>(first - entries_.begin()), end);
}

}  // namespace sixfold::storage
