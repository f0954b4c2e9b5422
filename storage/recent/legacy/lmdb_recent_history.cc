#include "storage/recent/legacy/lmdb_recent_history.h"

namespace sixfold::storage {
namespace {

constexpr size_t kStepsPerTransaction = 256;

}  // namespace

StatusOr<std::unique_ptr<RecentHistory>> LmdbRecentHistory::Open(const LmdbRecentEnv& env,
                                                                 RecentRange range) {
  ASSIGN_OR_RETURN(auto txn, LmdbReadTxn::Begin(env.tree()));
  std::unique_ptr<LmdbRecentHistory> history(
      new LmdbRecentHistory(env, std::move(txn), std::move(range)));
  RETURN_IF_ERROR(history->RenewAt(history->range_.begin));
  return history;
}

StatusOr<bool> LmdbRecentHistory::Next(std::string_view* key,
                                       std::vector<RecentVersion>* versions) {
  versions->clear();
  while (!NextOfBucket(key, versions)) {
    if (valid_ && steps_ >= kStepsPerTransaction)
      RETURN_IF_ERROR(RenewAt(WithoutVersion(entries_.key())));
    if (!valid_ || (!range_.end.empty() && WithoutVersion(entries_.key()) >= range_.end)) {
      valid_ = false;
      txn_->Release();
      return false;
    }
    *key = WithoutVersion(entries_.key());
    RETURN_IF_ERROR(ReadStoredKey(*key, versions));
    if (!versions->empty()) break;
  }
  return true;
}

Status LmdbRecentHistory::ReadStoredKey(std::string_view stored,
                                        std::vector<RecentVersion>* versions) {
  if (stored.empty()) return Step();  // This is the state entry.
  if (IsBucketKey(stored)) {
    if (!ParseBucket(entries_.payload(), &bucket_))
      return env_.Failed(Corrupt("a bucket is malformed"));
    bucket_at_ = 0;
    long_key_ = stored;
    return Step();
  }
  while (valid_ && WithoutVersion(entries_.key()) == stored) {
    RecentVersion version;
    RETURN_IF_ERROR(env_.Decode(entries_.payload(), VersionOf(entries_.key()), &version));
    Collect(version, versions);
    RETURN_IF_ERROR(Step());
  }
  return OkStatus();
}

bool LmdbRecentHistory::NextOfBucket(std::string_view* key, std::vector<RecentVersion>* versions) {
  while (bucket_at_ < bucket_.size()) {
    const std::string_view suffix = bucket_[bucket_at_].suffix;
    while (bucket_at_ < bucket_.size() && bucket_[bucket_at_].suffix == suffix) {
      const auto version = DecodeRecentBucketPayload(bucket_[bucket_at_++].payload);
      if (version.ok()) Collect(*version, versions);
    }
    if (versions->empty()) continue;
    long_key_.resize(kMaxPlainKeyBytes);
    *key = long_key_.append(suffix);
    return true;
  }
  return false;
}

void LmdbRecentHistory::Collect(const RecentVersion& version,
                                std::vector<RecentVersion>* versions) const {
  if (version.lsn > range_.from && version.lsn <= range_.to) versions->push_back(version);
}

Status LmdbRecentHistory::RenewAt(std::string_view stored) {
  KeyBuffer first;
  first.SetRawVersioned(stored, kMaxLsn);
  steps_ = 0;
  RETURN_IF_ERROR(txn_->Renew().status());
  RETURN_IF_ERROR(entries_.Attach(txn_->get()));
  ASSIGN_OR_RETURN(valid_, entries_.Seek(first.view()));
  return OkStatus();
}

Status LmdbRecentHistory::Step() {
  ++steps_;
  ASSIGN_OR_RETURN(valid_, entries_.Next());
  return OkStatus();
}

}  // namespace sixfold::storage
