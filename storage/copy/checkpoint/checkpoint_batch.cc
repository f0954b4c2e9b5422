#include "storage/copy/checkpoint/checkpoint_batch.h"

#include <algorithm>

#include "core/base/check.h"
#include "storage/copy/checkpoint/verified_checkpoint_batch.h"
#include "storage/lmdb/version_key.h"
#include "storage/recent/recent_entries.h"
#include "storage/recent/recent_layer.h"

namespace sixfold::storage {
namespace {

/// Iterates over the recent layer. While a read transaction is open, LMDB cannot reuse the pages
/// that the writer frees, which is about one for each applied row. The iterator therefore renews
/// its transaction every few hundred entries and releases it at the end. Every transaction sees all
/// versions of the batch, because nothing above `from` is trimmed.
class RecentKeyIterator final : public CheckpointKeyIterator {
 public:
  RecentKeyIterator(const RecentEnv& env, std::unique_ptr<LmdbReadTxn> txn, Lsn from, Lsn to,
                    std::string_view end)
      : env_(env), txn_(std::move(txn)), entries_(env), from_(from), to_(to), end_(end) {}

  Status BeginAt(std::string_view begin) {
    KeyBuffer first;
    first.SetRawVersioned(begin, kMaxLsn);
    return Seek(first);
  }

  StatusOr<bool> Next(std::string_view* key, std::vector<CheckpointVersion>* versions) override {
    versions->clear();
    while (true) {
      if (NextOfBucket(key, versions)) return true;
      if (steps_ >= kStepsPerTransaction) RETURN_IF_ERROR(Renew());
      if (!valid_ || (!end_.empty() && WithoutVersion(entries_.key()) >= end_)) return End();
      std::string_view plain = WithoutVersion(entries_.key());
      if (plain.empty()) {
        RETURN_IF_ERROR(Step());
        continue;
      }
      if (IsBucketKey(plain)) {
        if (!ParseBucket(entries_.payload(), &bucket_))
          return Corrupt("recent layer bucket is corrupt");
        bucket_at_ = 0;
        bucket_prefix_ = plain.substr(0, kMaxPlainKeyBytes);
        RETURN_IF_ERROR(Step());
        continue;
      }
      while (valid_ && WithoutVersion(entries_.key()) == plain) {
        RecentVersion version;
        RETURN_IF_ERROR(env_.Decode(entries_.payload(), VersionOf(entries_.key()), &version));
        CollectVersion(version, versions);
        RETURN_IF_ERROR(Step());
      }
      if (versions->empty()) continue;
      std::reverse(versions->begin(), versions->end());
      *key = plain;
      return true;
    }
  }

 private:
  static constexpr size_t kStepsPerTransaction = 256;

  void CollectVersion(const RecentVersion& version, std::vector<CheckpointVersion>* versions) {
    if (version.lsn <= from_ || version.lsn > to_) return;
    versions->push_back({version.lsn,
                         version.tombstone ? MutationKind::kDelete : MutationKind::kPut,
                         version.value});
  }

  bool NextOfBucket(std::string_view* key, std::vector<CheckpointVersion>* versions) {
    while (bucket_at_ < bucket_.size()) {
      std::string_view suffix = bucket_[bucket_at_].suffix;
      while (bucket_at_ < bucket_.size() && bucket_[bucket_at_].suffix == suffix) {
        auto version = DecodeRecentBucketPayload(bucket_[bucket_at_++].payload);
        if (version.ok()) CollectVersion(*version, versions);
      }
      if (versions->empty()) continue;
      std::reverse(versions->begin(), versions->end());
      long_key_.assign(bucket_prefix_).append(suffix);
      *key = long_key_;
      return true;
    }
    return false;
  }

  /// Renews the read transaction. The cursor must be on the first entry of a key.
  Status Renew() {
    steps_ = 0;
    if (!valid_) return OkStatus();
    KeyBuffer next;
    next.SetRawVersioned(WithoutVersion(entries_.key()), kMaxLsn);
    RETURN_IF_ERROR(txn_->Renew().status());
    return Seek(next);
  }
  bool End() {
    valid_ = false;
    txn_->Release();
    return false;
  }
  Status Seek(const KeyBuffer& stored) {
    RETURN_IF_ERROR(entries_.Attach(txn_->get()));
    ASSIGN_OR_RETURN(valid_, entries_.Seek(stored.view()));
    return OkStatus();
  }
  Status Step() {
    ++steps_;
    ASSIGN_OR_RETURN(valid_, entries_.Next());
    return OkStatus();
  }

  const RecentEnv& env_;
  std::unique_ptr<LmdbReadTxn> txn_;
  RecentEntries entries_;
  Lsn from_;
  Lsn to_;
  const std::string end_;
  size_t steps_ = 0;  // Steps since the transaction was renewed.
  bool valid_ = false;
  std::vector<BucketEntry> bucket_;
  size_t bucket_at_ = 0;
  std::string bucket_prefix_;
  std::string long_key_;
};

class RecentCheckpointBatch final : public CheckpointBatch {
 public:
  RecentCheckpointBatch(std::shared_ptr<const RecentEnv> env, Lsn from, Lsn to)
      : env_(std::move(env)), from_(from), to_(to) {}

  StatusOr<std::unique_ptr<CheckpointKeyIterator>> Keys(std::string_view begin,
                                                        std::string_view end) override {
    ASSIGN_OR_RETURN(auto txn, LmdbReadTxn::Begin(env_->tree()));
    auto keys = std::make_unique<RecentKeyIterator>(*env_, std::move(txn), from_, to_, end);
    RETURN_IF_ERROR(keys->BeginAt(begin));
    return keys;
  }

 private:
  const std::shared_ptr<const RecentEnv> env_;
  const Lsn from_;
  const Lsn to_;
};

}  // namespace

StatusOr<std::unique_ptr<CheckpointBatch>> CheckpointBatchFromRecent(RecentLayer& recent, Lsn from,
                                                                     Lsn to) {
  if (from < recent.covered_from()) {
    return FailedPrecondition("cannot checkpoint from LSN {}: the recent layer starts at LSN {}",
                              from, recent.covered_from());
  }
  CHECK_LE(to, recent.applied());
  return VerifyCheckpointBatch(std::make_unique<RecentCheckpointBatch>(recent.ShareEnv(), from, to),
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
