#include "storage/copy/stretch.h"

#include <lmdb.h>

#include <algorithm>

#include "core/base/check.h"
#include "storage/recent/lmdb_val.h"
#include "storage/recent/recent_layer.h"
#include "storage/recent/version_key.h"

namespace sixfold::storage {
namespace {

/// While a read transaction stands, no page that the layer's writer frees is used again, and it
/// frees about one for each row that it applies: so this one moves on every few entries, and ends
/// with the last. The versions of the stretch are in each of them, as nothing above `from` is
/// trimmed.
class RecentKeys final : public StretchKeys {
 public:
  RecentKeys(const RecentEnv& env, std::unique_ptr<LmdbReadTxn> txn, MDB_cursor* cursor, Lsn from,
             Lsn to, std::string_view end)
      : env_(env), txn_(std::move(txn)), cursor_(cursor), from_(from), to_(to), end_(end) {}
  ~RecentKeys() override { mdb_cursor_close(cursor_); }

  Status BeginAt(std::string_view begin) {
    KeyBuffer first;
    first.SetRawVersioned(begin, kMaxLsn);
    return Seek(first);
  }

  StatusOr<bool> Next(std::string_view* key, std::vector<StretchVersion>* versions) override {
    versions->clear();
    while (true) {
      if (NextOfBucket(key, versions)) return true;
      if (steps_ >= kStepsATransaction) RETURN_IF_ERROR(Renew());
      if (!there_ || (!end_.empty() && WithoutVersion(stored_) >= end_)) return End();
      std::string_view plain = WithoutVersion(stored_);
      if (plain.empty()) {
        RETURN_IF_ERROR(Step());
        continue;
      }
      if (IsBucketKey(plain)) {
        if (!ParseBucket(payload_, &bucket_)) return Corrupt("recent bucket is damaged");
        bucket_at_ = 0;
        bucket_prefix_ = plain.substr(0, kMaxPlainKeyBytes);
        RETURN_IF_ERROR(Step());
        continue;
      }
      while (there_ && WithoutVersion(stored_) == plain) {
        RecentVersion version;
        RETURN_IF_ERROR(env_.Decode(payload_, VersionOf(stored_), &version));
        Take(version, versions);
        RETURN_IF_ERROR(Step());
      }
      if (versions->empty()) continue;
      std::reverse(versions->begin(), versions->end());
      *key = plain;
      return true;
    }
  }

 private:
  static constexpr size_t kStepsATransaction = 256;

  void Take(const RecentVersion& version, std::vector<StretchVersion>* versions) {
    if (version.lsn <= from_ || version.lsn > to_) return;
    versions->push_back({version.lsn,
                         version.tombstone ? MutationKind::kDelete : MutationKind::kPut,
                         version.value});
  }

  bool NextOfBucket(std::string_view* key, std::vector<StretchVersion>* versions) {
    while (bucket_at_ < bucket_.size()) {
      std::string_view suffix = bucket_[bucket_at_].suffix;
      while (bucket_at_ < bucket_.size() && bucket_[bucket_at_].suffix == suffix) {
        auto version = DecodeRecentBucketPayload(bucket_[bucket_at_++].payload);
        if (version.ok()) Take(*version, versions);
      }
      if (versions->empty()) continue;
      std::reverse(versions->begin(), versions->end());
      long_key_.assign(bucket_prefix_).append(suffix);
      *key = long_key_;
      return true;
    }
    return false;
  }

  /// Between two keys.
  Status Renew() {
    steps_ = 0;
    if (!there_) return OkStatus();
    KeyBuffer next;
    next.SetRawVersioned(WithoutVersion(stored_), kMaxLsn);
    RETURN_IF_ERROR(txn_->Renew().status());
    if (int code = mdb_cursor_renew(txn_->get(), cursor_))
      return LmdbStatus(code, "renew recent cursor");
    return Seek(next);
  }
  bool End() {
    there_ = false;
    txn_->Release();
    return false;
  }
  Status Seek(const KeyBuffer& stored) {
    MDB_val key = ValOf(stored.view()), value;
    return Arrived(mdb_cursor_get(cursor_, &key, &value, MDB_SET_RANGE), key, value);
  }
  Status Step() {
    ++steps_;
    MDB_val key, value;
    const int code = mdb_cursor_get(cursor_, &key, &value, MDB_NEXT);
    return Arrived(code, key, value);
  }
  Status Arrived(int code, const MDB_val& key, const MDB_val& value) {
    there_ = code == MDB_SUCCESS;
    if (there_) {
      stored_ = ViewOf(key);
      payload_ = ViewOf(value);
      if (stored_.size() < kVersionBytes) return Corrupt("recent key of {} bytes", stored_.size());
    }
    if (!there_ && code != MDB_NOTFOUND) return LmdbStatus(code, "read recent layer");
    return OkStatus();
  }

  const RecentEnv& env_;
  std::unique_ptr<LmdbReadTxn> txn_;
  MDB_cursor* cursor_;
  Lsn from_;
  Lsn to_;
  const std::string end_;
  size_t steps_ = 0;  // since the transaction was renewed
  bool there_ = false;
  std::string_view stored_;
  std::string_view payload_;
  std::vector<BucketEntry> bucket_;
  size_t bucket_at_ = 0;
  std::string bucket_prefix_;
  std::string long_key_;
};

class RecentStretch final : public Stretch {
 public:
  RecentStretch(RecentLayer& recent, Lsn from, Lsn to) : recent_(recent), from_(from), to_(to) {}

  StatusOr<std::unique_ptr<StretchKeys>> Keys(std::string_view begin,
                                              std::string_view end) override {
    ASSIGN_OR_RETURN(auto txn, LmdbReadTxn::Begin(recent_.env().tree()));
    MDB_cursor* cursor = nullptr;
    if (int code = mdb_cursor_open(txn->get(), recent_.env().table(), &cursor))
      return LmdbStatus(code, "open recent cursor");
    auto keys =
        std::make_unique<RecentKeys>(recent_.env(), std::move(txn), cursor, from_, to_, end);
    RETURN_IF_ERROR(keys->BeginAt(begin));
    return keys;
  }

 private:
  RecentLayer& recent_;
  const Lsn from_;
  const Lsn to_;
};

}  // namespace

StatusOr<std::unique_ptr<Stretch>> StretchFromRecent(RecentLayer& recent, Lsn from, Lsn to) {
  if (from < recent.covered_from()) {
    return FailedPrecondition("drain from {}: the recent layer starts at {}", from,
                              recent.covered_from());
  }
  CHECK_LE(to, recent.applied());
  return std::make_unique<RecentStretch>(recent, from, to);
}

Status RecordStretch::Add(const DurableRecord& record) {
  MutationCursor mutations = record.mutations;
  Mutation mutation;
  while (mutations.Next(&mutation)) {
    if (mutation.key.empty() || mutation.key.size() > kMaxUserKeyBytes) {
      return Corrupt("record at {} has a key of {} bytes", record.lsn, mutation.key.size());
    }
    entries_.push_back({mutation.key, {record.lsn, mutation.kind, mutation.value}});
  }
  if (!mutations.ok()) return Corrupt("record at {} is damaged", record.lsn);
  return OkStatus();
}

Status RecordStretch::Add(Lsn lsn, const RecordView& record) {
  RETURN_IF_ERROR(Add(DurableRecord{lsn, record.changes_catalog(), record.mutations()}));
  if (record.dropped_count() == 0) return OkStatus();
  ASSIGN_OR_RETURN(auto prefixes, record.DroppedPrefixes());
  for (std::string_view prefix : prefixes) AddDropped(prefix, lsn);
  return OkStatus();
}

class RecordStretch::SortedKeys final : public StretchKeys {
 public:
  SortedKeys(const std::vector<Entry>& entries, size_t at, std::string_view end)
      : entries_(entries), at_(at), end_(end) {}

  StatusOr<bool> Next(std::string_view* key, std::vector<StretchVersion>* versions) override {
    versions->clear();
    if (at_ == entries_.size() || (!end_.empty() && entries_[at_].key >= end_)) return false;
    *key = entries_[at_].key;
    while (at_ < entries_.size() && entries_[at_].key == *key) {
      const StretchVersion& version = entries_[at_++].version;
      // Parts of one transaction share its LSN; a later part's mutation of the key stands.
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

StatusOr<std::unique_ptr<StretchKeys>> RecordStretch::Keys(std::string_view begin,
                                                           std::string_view end) {
  std::call_once(sorted_, [this] {
    std::stable_sort(entries_.begin(), entries_.end(), [](const Entry& a, const Entry& b) {
      int order = a.key.compare(b.key);
      return order != 0 ? order < 0 : a.version.lsn < b.version.lsn;
    });
  });
  const auto first = std::partition_point(entries_.begin(), entries_.end(),
                                          [&](const Entry& entry) { return entry.key < begin; });
  return std::make_unique<SortedKeys>(entries_, static_cast<size_t>(first - entries_.begin()), end);
}

}  // namespace sixfold::storage
