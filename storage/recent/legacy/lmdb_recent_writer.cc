#include "storage/recent/legacy/lmdb_recent_writer.h"

#include <lmdb.h>

#include <cstring>

#include "core/base/check.h"
#include "core/base/sim_hooks.h"
#include "storage/lmdb/lmdb_val.h"
#include "storage/lmdb/version_key.h"

namespace sixfold::storage {
namespace {

// Values up to this size stay in the tree, where reading them costs no additional cache miss.
constexpr size_t kInTreeBytesMax = 256;
constexpr size_t kLmdbReserveBytes = size_t{4} << 20;
constexpr size_t kMaxTransactionBytes = size_t{32} << 20;
constexpr size_t kEntryBytes = 48;  // The page space that a small entry needs besides its data.
// A small entry can make LMDB copy a whole page, which is this many times larger.
constexpr size_t kPageBytesPerEntryByte = 128;
constexpr size_t kCopyTransactionBytes = size_t{1} << 20;
// Copying holds up commits, so unused space is released only when little has to be copied.
constexpr size_t kMaxBytesToCopy = size_t{32} << 20;

size_t TableBytes(MDB_txn* txn, unsigned table) {
  MDB_stat stat;
  mdb_stat(txn, table, &stat);
  return (stat.ms_branch_pages + stat.ms_leaf_pages + stat.ms_overflow_pages) * stat.ms_psize;
}

/// Returns true if LMDB's lock file has its magic number and a free writer mutex. A mutex that only
/// looks taken would block the daemon for ever. The layout is that of LMDB 0.9 (MDB_txninfo).
bool IsIdleLockFile(const char* map) {
  constexpr uint32_t kLmdbLockMagic = 0xBEEFC0DE;
  constexpr size_t kWriterMutexOffset = 64;
  return LoadFixed<uint32_t>(map) == kLmdbLockMagic &&
         LoadFixed<uint32_t>(map + kWriterMutexOffset) == 0;
}

uint64_t DigestOf(std::string_view key, const RecentVersion& version) {
  return VersionDigest(key, version.lsn, version.tombstone, version.value);
}

char FlagsOf(const RecentVersion& version) {
  return static_cast<char>(version.tombstone ? kRecentTombstone : 0);
}

/// Moves to the last entry at or before `position`, or to the last of all if that is empty.
StatusOr<bool> SeekLastUpTo(RecentEntries& entries, const std::string& position) {
  if (position.empty()) return entries.Last();
  ASSIGN_OR_RETURN(const bool found, entries.Seek(position));
  if (!found) return entries.Last();
  return entries.key() == position ? true : entries.Prev();
}

}  // namespace

LmdbRecentWriter::LmdbRecentWriter(std::shared_ptr<LmdbRecentEnv> env)
    : env_(std::move(env)),
      heap_(env_->values(), *env_->tree()),
      last_txn_id_(env_->tree()->last_txn_id()),
      used_bytes_(env_->tree()->used_bytes()) {}

StatusOr<std::unique_ptr<LmdbRecentWriter>> LmdbRecentWriter::Create(const std::string& directory,
                                                                     size_t map_bytes) {
  ASSIGN_OR_RETURN(auto env, LmdbRecentEnv::Create(directory, map_bytes));
  std::unique_ptr<LmdbRecentWriter> writer(new LmdbRecentWriter(std::move(env)));
  for (const std::string& path :
       {directory + "/data.mdb", directory + "/lock.mdb", directory + "/values"}) {
    ASSIGN_OR_RETURN(writer->files_.emplace_back(), WatchedFile::At(path));
  }
  // Finding a mapping is slow, and the simulator does not corrupt lock files.
  const char* const lock_map = sim::kSimulated ? nullptr : MapOf(directory + "/lock.mdb").data();
  if (lock_map != nullptr && IsIdleLockFile(lock_map)) writer->lock_map_ = lock_map;
  return writer;
}

Status LmdbRecentWriter::Verify() const {
  for (const WatchedFile& file : files_) RETURN_IF_ERROR(file.Check());
  return VerifyHeaders();
}

Status LmdbRecentWriter::VerifyHeaders() const {
  const LmdbEnv& tree = *env_->tree();
  if (tree.last_txn_id() != last_txn_id_ || tree.used_bytes() != used_bytes_)
    return env_->Failed(Corrupt("its meta pages were overwritten"));
  if (lock_map_ != nullptr && !IsIdleLockFile(lock_map_))
    return env_->Failed(Corrupt("its lock file was overwritten"));
  return OkStatus();
}

size_t LmdbRecentWriter::GrowthFor(size_t log_bytes) const {
  return 3 * log_bytes + std::min(tree_bytes_, log_bytes * kPageBytesPerEntryByte);
}

/// LMDB's files never shrink, and a large transaction can leave them much larger than needed.
bool LmdbRecentWriter::IsWasteful(size_t full_bytes) const {
  return file_bytes() > 3 * full_bytes + kMaxBytesToCopy && live_bytes() <= kMaxBytesToCopy;
}

Status LmdbRecentWriter::Begin(size_t log_bytes) {
  // Keys share pages with others, which are copied before they are written.
  reserve_bytes_ = kLmdbReserveBytes + std::min(log_bytes, kMaxTransactionBytes) * 3;
  return BeginTransaction();
}

Status LmdbRecentWriter::BeginTransaction() {
  CHECK(!txn_.has_value());
  RETURN_IF_ERROR(VerifyHeaders());
  RETURN_IF_ERROR(env_->tree()->Reserve(reserve_bytes_));
  auto txn = LmdbWriteTxn::Begin(env_->tree());
  if (!txn.ok()) return env_->Failed(txn.status());
  // LMDB takes the id, and with it the choice of the meta page, from the lock file.
  if (mdb_txn_id(txn->get()) != last_txn_id_ + 1)
    return env_->Failed(Corrupt("its lock file was overwritten"));
  txn_.emplace(*std::move(txn));
  txn_bytes_ = 0;
  return OkStatus();
}

Status LmdbRecentWriter::Commit() {
  RETURN_IF_ERROR(FlushBuckets());
  const size_t tree_bytes = TableBytes(txn_->get(), env_->table());
  entries_.reset();
  if (const Status committed = txn_->Commit(); !committed.ok()) return env_->Failed(committed);
  txn_.reset();
  tree_bytes_ = tree_bytes;
  last_txn_id_ = env_->tree()->last_txn_id();
  used_bytes_ = env_->tree()->used_bytes();
  std::ranges::copy(digest_changes_, std::back_inserter(committed_digest_changes_));
  digest_changes_.clear();
  return OkStatus();
}

void LmdbRecentWriter::Abort() {
  entries_.reset();
  txn_.reset();
  buckets_.clear();
  digest_changes_.clear();
}

Status LmdbRecentWriter::ReserveFor(std::string_view key, std::string_view value) {
  if (txn_bytes_ > kMaxTransactionBytes) {
    RETURN_IF_ERROR(Commit());
    RETURN_IF_ERROR(BeginTransaction());
  }
  txn_bytes_ += key.size() + value.size() + kEntryBytes;
  if (value.size() <= kLmdbReserveBytes) return OkStatus();
  return env_->tree()->Reserve(reserve_bytes_ + value.size());
}

StatusOr<bool> LmdbRecentWriter::SeekInTransaction(std::string_view stored_key) {
  if (!entries_.has_value()) RETURN_IF_ERROR(entries_.emplace(*env_).Attach(txn_->get()));
  return entries_->Seek(stored_key);
}

Status LmdbRecentWriter::Put(std::string_view key, const RecentVersion& version) {
  RETURN_IF_ERROR(ReserveFor(key, version.value));
  AddDigestChange(&digest_changes_, version.lsn, DigestOf(key, version));
  if (IsLongKey(key)) [[unlikely]]
    return PutLongKey(key, version);
  KeyBuffer stored;
  stored.SetVersioned(key, version.lsn);
  // The seek verifies the place. A corrupt key would otherwise mislead LMDB into storing a valid
  // entry out of order, where readers miss it without noticing.
  ASSIGN_OR_RETURN(const bool found, SeekInTransaction(stored.view()));
  if (found && entries_->key() == stored.view()) {
    // A slice is applied again, or a later part of a large transaction changes the same key.
    RecentVersion replaced;
    RETURN_IF_ERROR(env_->Decode(entries_->payload(), version.lsn, &replaced));
    AddDigestChange(&digest_changes_, version.lsn, -DigestOf(key, replaced));
  }
  return PutPlainKey(stored.view(), version);
}

Status LmdbRecentWriter::PutLongKey(std::string_view key, const RecentVersion& version) {
  ASSIGN_OR_RETURN(Bucket * bucket, LoadBucket(key));
  std::string& payload = (*bucket)[std::string(SuffixOf(key))][version.lsn];
  if (!payload.empty())
    AddDigestChange(&digest_changes_, version.lsn,
                    -DigestOf(key, DecodeRecentValue(payload, version.lsn)));
  payload.assign(1, FlagsOf(version)).append(version.value);
  return OkStatus();
}

Status LmdbRecentWriter::PutPlainKey(std::string_view stored_key, const RecentVersion& version) {
  const std::string_view value = version.value;
  char flags = FlagsOf(version);
  if (value.size() <= kInTreeBytesMax || value.size() > ValueHeap::kValueBytesMax)
    return PutEntry(stored_key, {&flags, 1}, value);
  ASSIGN_OR_RETURN(const uint64_t offset, heap_.Allocate(value.size(), version.lsn));
  txn_->OrderAfterReaders();
  std::memcpy(env_->values().data() + offset, value.data(), value.size());
  const ValueLocation place{offset, static_cast<uint32_t>(value.size()),
                            env_->ValueChecksum(value)};
  flags |= kRecentValueExternal;
  return PutEntry(stored_key, {&flags, 1}, {reinterpret_cast<const char*>(&place), sizeof(place)});
}

/// Stores `head`, `rest` and their checksum.
Status LmdbRecentWriter::PutEntry(std::string_view stored_key, std::string_view head,
                                  std::string_view rest) {
  const size_t payload_bytes = head.size() + rest.size();
  MDB_val key = ValOf(stored_key), room{payload_bytes + kEntryChecksumBytes, nullptr};
  const int code = GuardedPut(txn_->get(), env_->table(), &key, &room, MDB_RESERVE);
  if (code != MDB_SUCCESS) return env_->Failed(LmdbStatus(code, "write an entry"));
  txn_->OrderAfterReaders();
  char* const to = static_cast<char*>(room.mv_data);
  std::ranges::copy(rest, std::ranges::copy(head, to).out);
  StoreFixed(to + payload_bytes, env_->EntryChecksum(stored_key, {to, payload_bytes}));
  return OkStatus();
}

StatusOr<LmdbRecentWriter::Bucket*> LmdbRecentWriter::LoadBucket(std::string_view key) {
  const std::string_view prefix = key.substr(0, kMaxPlainKeyBytes);
  if (const auto known = buckets_.find(prefix); known != buckets_.end()) return &known->second;
  Bucket& bucket = buckets_[std::string(prefix)];
  KeyBuffer stored;
  stored.SetVersioned(key, kMaxLsn);
  ASSIGN_OR_RETURN(const bool found, SeekInTransaction(stored.view()));
  if (!found || entries_->key() != stored.view()) return &bucket;
  std::vector<BucketEntry> entries;
  if (!ParseBucket(entries_->payload(), &entries))
    return env_->Failed(Corrupt("a bucket is malformed"));
  for (const BucketEntry& entry : entries) {
    const auto version = DecodeRecentBucketPayload(entry.payload);
    if (!version.ok()) return env_->Failed(version.status());
    bucket[std::string(entry.suffix)][version->lsn] = entry.payload.substr(sizeof(uint64_t));
  }
  return &bucket;
}

Status LmdbRecentWriter::FlushBuckets() {
  for (const auto& [prefix, bucket] : buckets_) {
    std::string value;
    for (const auto& [suffix, versions] : bucket) {
      for (const auto& [lsn, bytes] : versions) {
        std::string payload;
        PutFixed(&payload, lsn.value());
        payload += bytes;
        AppendBucketEntry(&value, suffix, payload);
      }
    }
    const std::string stored_key = prefix + '\0' + std::string(kVersionBytes, '\0');
    if (!value.empty()) {
      RETURN_IF_ERROR(PutEntry(stored_key, value, {}));
      continue;
    }
    MDB_val key = ValOf(stored_key);
    const int code = GuardedDel(txn_->get(), env_->table(), &key, nullptr);
    if (code != MDB_SUCCESS && code != MDB_NOTFOUND)
      return env_->Failed(LmdbStatus(code, "delete a bucket"));
  }
  buckets_.clear();
  return OkStatus();
}

StatusOr<std::optional<RecentVersion>> LmdbRecentWriter::NewestBefore(std::string_view key,
                                                                      Lsn lsn) {
  std::optional<RecentVersion> version;
  if (IsLongKey(key)) {
    ASSIGN_OR_RETURN(const Bucket* bucket, LoadBucket(key));
    const auto versions = bucket->find(SuffixOf(key));
    if (versions == bucket->end()) return version;
    const auto older = versions->second.upper_bound(lsn);  // Versions are ordered newest first.
    if (older != versions->second.end()) version = DecodeRecentValue(older->second, older->first);
    return version;
  }
  KeyBuffer stored;
  stored.SetVersioned(key, lsn - 1);
  ASSIGN_OR_RETURN(const bool found, SeekInTransaction(stored.view()));
  if (found && WithoutVersion(entries_->key()) == key) {
    RETURN_IF_ERROR(
        env_->Decode(entries_->payload(), VersionOf(entries_->key()), &version.emplace()));
  }
  return version;
}

StatusOr<bool> LmdbRecentWriter::Trim(Lsn up_to, size_t entries) {
  if (std::exchange(trim_target_, up_to) != up_to) {
    trim_position_.clear();
    env_->tree()->ClearDeadReaders();
  }
  RETURN_IF_ERROR(Begin(0));
  std::string position = trim_position_;
  ASSIGN_OR_RETURN(const bool done, TrimEntries(up_to, entries, &position));
  RETURN_IF_ERROR(Commit());
  trim_position_ = std::move(position);
  if (done) heap_.Retire(up_to);
  return done;
}

/// Works backward, so that the oldest versions of a key go first. What a step leaves of a key is
/// then its newest version, which hides nothing that the base store has.
StatusOr<bool> LmdbRecentWriter::TrimEntries(Lsn up_to, size_t entries, std::string* position) {
  RecentEntries entry(*env_);
  RETURN_IF_ERROR(entry.Attach(txn_->get()));
  ASSIGN_OR_RETURN(bool found, SeekLastUpTo(entry, *position));
  for (size_t seen = 0; found && seen < entries; ++seen) {
    RETURN_IF_ERROR(TrimEntry(entry, up_to));
    ASSIGN_OR_RETURN(found, entry.Prev());
  }
  *position = found ? entry.key() : std::string_view();
  return !found;
}

Status LmdbRecentWriter::TrimEntry(RecentEntries& entry, Lsn up_to) {
  const std::string_view key = WithoutVersion(entry.key());
  if (!IsBucketKey(key))
    return !key.empty() && VersionOf(entry.key()) <= up_to ? entry.Delete() : OkStatus();
  ASSIGN_OR_RETURN(Bucket * bucket, LoadBucket(key));
  for (auto versions = bucket->begin(); versions != bucket->end();) {
    std::erase_if(versions->second, [&](const auto& version) { return version.first <= up_to; });
    versions = versions->second.empty() ? bucket->erase(versions) : std::next(versions);
  }
  return OkStatus();
}

/// Copies everything in one step, because the tree cannot tell which versions arrived in between.
StatusOr<bool> LmdbRecentWriter::CopyTo(RecentWriter& target, Lsn above, size_t,
                                        CopyPosition*) const {
  ASSIGN_OR_RETURN(const auto history, env_->ReadHistory({.from = above}));
  std::string_view key;
  std::vector<RecentVersion> versions;
  ASSIGN_OR_RETURN(bool found, history->Next(&key, &versions));
  while (found) {
    RETURN_IF_ERROR(target.Begin(kCopyTransactionBytes));
    for (size_t bytes = 0; found && bytes < kCopyTransactionBytes;) {
      for (auto version = versions.rbegin(); version != versions.rend(); ++version) {
        RETURN_IF_ERROR(target.Put(key, *version));
        bytes += key.size() + version->value.size() + kEntryBytes;
      }
      ASSIGN_OR_RETURN(found, history->Next(&key, &versions));
    }
    RETURN_IF_ERROR(target.Commit());
  }
  return true;
}

}  // namespace sixfold::storage
