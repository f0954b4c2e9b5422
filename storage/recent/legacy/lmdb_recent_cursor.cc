#include "storage/recent/legacy/lmdb_recent_cursor.h"

#include "core/base/check.h"

namespace sixfold::storage {
namespace {

constexpr int kStepsBeforeSeek = 4;

}  // namespace

StatusOr<std::unique_ptr<RecentCursor>> LmdbRecentCursor::Open(const LmdbRecentEnv& env,
                                                               LmdbReadTxn& txn) {
  std::unique_ptr<LmdbRecentCursor> cursor(new LmdbRecentCursor(env, txn));
  RETURN_IF_ERROR(cursor->entries_.Attach(txn.get()));
  return cursor;
}

Status LmdbRecentCursor::Renew(Lsn snapshot) {
  snapshot_ = snapshot;
  valid_ = false;
  bucket_.clear();
  return entries_.Attach(txn_.get());
}

StatusOr<bool> LmdbRecentCursor::Get(std::string_view user_key, RecentVersion* version) {
  DCHECK(txn_.active());
  DCHECK(!user_key.empty());
  valid_ = false;
  buffer_.SetVersioned(user_key, snapshot_);
  std::string_view from = buffer_.view();
  ASSIGN_OR_RETURN(bool found, entries_.Seek(from));
  if (!found || entries_.key().size() != from.size() ||
      WithoutVersion(entries_.key()) != WithoutVersion(from)) {
    return false;
  }
  if (!IsLongKey(user_key)) [[likely]] {
    RETURN_IF_ERROR(env_.Decode(entries_.payload(), VersionOf(entries_.key()), version));
    return true;
  }
  RETURN_IF_ERROR(LoadBucket());
  std::string_view suffix = SuffixOf(user_key);
  for (const BucketEntry& entry : bucket_) {
    if (entry.suffix != suffix) continue;
    ASSIGN_OR_RETURN(*version, DecodeRecentBucketPayload(entry.payload));
    bucket_.clear();
    return true;
  }
  bucket_.clear();
  return false;
}

Status LmdbRecentCursor::LoadBucket() {
  bucket_.clear();
  if (!ParseBucket(entries_.payload(), &parsed_))
    return env_.Failed(Corrupt("a bucket is malformed"));
  for (const BucketEntry& entry : parsed_) {
    ASSIGN_OR_RETURN(RecentVersion version, DecodeRecentBucketPayload(entry.payload));
    bool newer = version.lsn > snapshot_;
    bool shadowed = !bucket_.empty() && bucket_.back().suffix == entry.suffix;
    if (!newer && !shadowed) bucket_.push_back(entry);
  }
  return OkStatus();
}

Status LmdbRecentCursor::EmitPlain() {
  RETURN_IF_ERROR(env_.Decode(entries_.payload(), VersionOf(entries_.key()), &version_));
  valid_ = true;
  key_ = WithoutVersion(entries_.key());
  return OkStatus();
}

void LmdbRecentCursor::EmitBucket(size_t index) {
  valid_ = true;
  bucket_index_ = index;
  const BucketEntry& entry = bucket_[index];
  long_key_.assign(entries_.key().substr(0, kMaxPlainKeyBytes));
  long_key_.append(entry.suffix);
  key_ = long_key_;
  version_ = *DecodeRecentBucketPayload(entry.payload);
}

Status LmdbRecentCursor::SeekForward(std::string_view target) {
  DCHECK(txn_.active());
  valid_ = false;
  bucket_.clear();
  buffer_.SetVersioned(target, kMaxLsn);
  ASSIGN_OR_RETURN(bool found, entries_.Seek(buffer_.view()));
  if (found && IsLongKey(target) && entries_.key() == buffer_.view()) {
    RETURN_IF_ERROR(LoadBucket());
    std::string_view suffix = SuffixOf(target);
    for (size_t i = 0; i < bucket_.size(); ++i) {
      if (bucket_[i].suffix < suffix) continue;
      EmitBucket(i);
      return OkStatus();
    }
    bucket_.clear();
    ASSIGN_OR_RETURN(found, entries_.Next());
  }
  return SettleForward(found);
}

Status LmdbRecentCursor::SettleForward(bool found) {
  valid_ = false;
  while (found) {
    std::string_view key = WithoutVersion(entries_.key());
    if (key.empty()) {
      ASSIGN_OR_RETURN(found, entries_.Next());
    } else if (IsBucketKey(key)) {
      RETURN_IF_ERROR(LoadBucket());
      if (in_bucket()) {
        EmitBucket(0);
        return OkStatus();
      }
      ASSIGN_OR_RETURN(found, entries_.Next());
    } else if (VersionOf(entries_.key()) <= snapshot_) {
      return EmitPlain();
    } else {
      if (!end_.empty() && key >= end_) return OkStatus();
      // This version is too new. Seek to the key's newest visible version, or to the next key.
      buffer_.SetRawVersioned(key, snapshot_);
      ASSIGN_OR_RETURN(found, entries_.Seek(buffer_.view()));
    }
  }
  return OkStatus();
}

Status LmdbRecentCursor::Next() {
  DCHECK(valid_);
  if (in_bucket()) {
    if (bucket_index_ + 1 < bucket_.size()) {
      EmitBucket(bucket_index_ + 1);
      return OkStatus();
    }
    bucket_.clear();
    ASSIGN_OR_RETURN(bool found, entries_.Next());
    return SettleForward(found);
  }
  std::string_view key = key_;
  for (int i = 0; i < kStepsBeforeSeek; ++i) {
    ASSIGN_OR_RETURN(bool found, entries_.Next());
    if (!found || WithoutVersion(entries_.key()) != key) return SettleForward(found);
  }
  buffer_.SetRawVersioned(key, Lsn(0));
  ASSIGN_OR_RETURN(bool found, entries_.Seek(buffer_.view()));
  return SettleForward(found);
}

Status LmdbRecentCursor::SeekBackward(std::string_view target) {
  DCHECK(txn_.active());
  valid_ = false;
  bucket_.clear();
  if (target.empty()) {
    ASSIGN_OR_RETURN(bool found, entries_.Last());
    return SettleBackward(found);
  }
  buffer_.SetVersioned(target, kMaxLsn);
  ASSIGN_OR_RETURN(bool found, entries_.Seek(buffer_.view()));
  if (found && IsLongKey(target) && entries_.key() == buffer_.view()) {
    RETURN_IF_ERROR(LoadBucket());
    std::string_view suffix = SuffixOf(target);
    for (size_t i = bucket_.size(); i-- > 0;) {
      if (bucket_[i].suffix >= suffix) continue;
      EmitBucket(i);
      return OkStatus();
    }
    bucket_.clear();
  }
  ASSIGN_OR_RETURN(found, found ? entries_.Prev() : entries_.Last());
  return SettleBackward(found);
}

// On entry, the LMDB cursor is on the oldest version of a key, on a bucket, or on the state entry.
Status LmdbRecentCursor::SettleBackward(bool found) {
  valid_ = false;
  while (found) {
    std::string_view key = WithoutVersion(entries_.key());
    if (key.empty()) return OkStatus();
    if (IsBucketKey(key)) {
      RETURN_IF_ERROR(LoadBucket());
      if (in_bucket()) {
        EmitBucket(bucket_.size() - 1);
        return OkStatus();
      }
    } else if (VersionOf(entries_.key()) <= snapshot_) {
      buffer_.SetRawVersioned(key, snapshot_);
      ASSIGN_OR_RETURN(bool there, entries_.Seek(buffer_.view()));
      if (!there || WithoutVersion(entries_.key()) != key)
        return env_.Failed(Corrupt("entries are out of order"));
      return EmitPlain();
    } else {
      if (key < begin_) return OkStatus();
      buffer_.SetRawVersioned(key, kMaxLsn);
      ASSIGN_OR_RETURN(bool there, entries_.Seek(buffer_.view()));
      if (!there) return env_.Failed(Corrupt("entries are out of order"));
    }
    ASSIGN_OR_RETURN(found, entries_.Prev());
  }
  return OkStatus();
}

Status LmdbRecentCursor::Prev() {
  DCHECK(valid_);
  if (in_bucket()) {
    if (bucket_index_ > 0) {
      EmitBucket(bucket_index_ - 1);
      return OkStatus();
    }
    bucket_.clear();
    ASSIGN_OR_RETURN(bool found, entries_.Prev());
    return SettleBackward(found);
  }
  std::string_view key = key_;
  for (int i = 0; i < kStepsBeforeSeek; ++i) {
    ASSIGN_OR_RETURN(bool found, entries_.Prev());
    if (!found || WithoutVersion(entries_.key()) != key) return SettleBackward(found);
  }
  buffer_.SetRawVersioned(key, kMaxLsn);
  ASSIGN_OR_RETURN(bool found, entries_.Seek(buffer_.view()));
  if (!found) return env_.Failed(Corrupt("entries are out of order"));
  ASSIGN_OR_RETURN(found, entries_.Prev());
  return SettleBackward(found);
}

}  // namespace sixfold::storage
