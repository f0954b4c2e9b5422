#include "storage/recent/legacy/lmdb_recent_env.h"

#include <lmdb.h>

#include <cstring>

#include "core/base/checksum.h"
#include "storage/lmdb/lmdb_val.h"
#include "storage/lmdb/version_key.h"
#include "storage/recent/legacy/lmdb_recent_cursor.h"
#include "storage/recent/legacy/lmdb_recent_history.h"

namespace sixfold::storage {
namespace {

// The state entry has the lowest possible key: the empty user key with the newest version.
constexpr char kStateKeyBytes[kVersionBytes] = {};
constexpr std::string_view kStateKey(kStateKeyBytes, kVersionBytes);
constexpr std::string_view kStatePayload = "recent layer, format 3";

class LmdbRecentRead final : public RecentRead {
 public:
  LmdbRecentRead(const LmdbRecentEnv& env, std::unique_ptr<LmdbReadTxn> txn)
      : env_(env), txn_(std::move(txn)) {}

  StatusOr<uint64_t> Renew() override {
    RETURN_IF_ERROR(txn_->Renew().status());
    // LMDB takes a transaction's id from the lock file, and its root from the meta pages.
    return std::min(txn_->id(), env_.tree()->last_txn_id());
  }
  void Release() override { txn_->Release(); }
  StatusOr<std::unique_ptr<RecentCursor>> NewCursor() override {
    return LmdbRecentCursor::Open(env_, *txn_);
  }

 private:
  const LmdbRecentEnv& env_;
  const std::unique_ptr<LmdbReadTxn> txn_;
};

}  // namespace

RecentVersion DecodeRecentValue(std::string_view payload, Lsn lsn) {
  RecentVersion version;
  version.lsn = lsn;
  version.tombstone = !payload.empty() && (payload[0] & kRecentTombstone) != 0;
  version.value = payload.empty() ? payload : payload.substr(1);
  return version;
}

StatusOr<RecentVersion> DecodeRecentBucketPayload(std::string_view payload) {
  if (payload.size() < 9)
    return Corrupt("recent layer bucket entry is too short ({} bytes)", payload.size());
  return DecodeRecentValue(payload.substr(8), Lsn(LoadFixed<uint64_t>(payload.data())));
}

StatusOr<std::unique_ptr<LmdbRecentEnv>> LmdbRecentEnv::Open(const std::string& directory,
                                                             LmdbOptions options) {
  std::unique_ptr<LmdbRecentEnv> env(new LmdbRecentEnv(directory));
  env->checksum_seed_ = Checksum64(directory);
  options.memory_only = true;
  ASSIGN_OR_RETURN(env->tree_, LmdbEnv::Open(directory, options));
  if (options.writable) RETURN_IF_ERROR(env->tree_->Reserve(size_t{1} << 20));
  ASSIGN_OR_RETURN(env->table_, env->tree_->OpenTable("", KeyOrder::kVersioned));
  ASSIGN_OR_RETURN(env->values_, MappedFile::Open(directory + "/values", options.writable));
  return env;
}

StatusOr<std::unique_ptr<LmdbRecentEnv>> LmdbRecentEnv::Create(const std::string& directory,
                                                               size_t map_bytes) {
  ASSIGN_OR_RETURN(auto env, Open(directory, {.writable = true, .map_bytes = map_bytes}));
  RETURN_IF_ERROR(env->PutStateEntry());
  return env;
}

StatusOr<std::unique_ptr<LmdbRecentEnv>> LmdbRecentEnv::OpenToRead(const std::string& directory) {
  ASSIGN_OR_RETURN(auto env, Open(directory, {}));
  RETURN_IF_ERROR(env->VerifyStateEntry());
  return env;
}

StatusOr<std::unique_ptr<RecentRead>> LmdbRecentEnv::BeginRead() const {
  ASSIGN_OR_RETURN(auto txn, LmdbReadTxn::Begin(tree_));
  return std::make_unique<LmdbRecentRead>(*this, std::move(txn));
}

StatusOr<std::unique_ptr<RecentHistory>> LmdbRecentEnv::ReadHistory(RecentRange range) const {
  return LmdbRecentHistory::Open(*this, std::move(range));
}

Status LmdbRecentEnv::PutStateEntry() const {
  std::string bytes(kStatePayload);
  PutFixed(&bytes, EntryChecksum(kStateKey, kStatePayload));
  ASSIGN_OR_RETURN(LmdbWriteTxn txn, LmdbWriteTxn::Begin(tree_));
  MDB_val key = ValOf(kStateKey), value = ValOf(bytes);
  if (int code = mdb_put(txn.get(), table_, &key, &value, 0))
    return LmdbStatus(code, "write the state entry");
  return txn.Commit();
}

Status LmdbRecentEnv::VerifyStateEntry() const {
  ASSIGN_OR_RETURN(const auto read, LmdbReadTxn::Begin(tree_));
  MDB_val key = ValOf(kStateKey), value;
  if (int code = GuardedGet(read->get(), table_, &key, &value))
    return Failed(LmdbStatus(code, "read the state entry"));
  std::string_view payload = ViewOf(value);
  RETURN_IF_ERROR(VerifyEntry(kStateKey, &payload));
  return payload == kStatePayload ? OkStatus() : Failed(Corrupt("its format is unknown"));
}

uint32_t LmdbRecentEnv::EntryChecksum(std::string_view stored_key, std::string_view payload) const {
  return static_cast<uint32_t>(Checksum64(payload, Checksum64(stored_key, checksum_seed_)));
}

uint32_t LmdbRecentEnv::ValueChecksum(std::string_view value) const {
  return static_cast<uint32_t>(Checksum64(value));
}

Status LmdbRecentEnv::VerifyEntry(std::string_view stored_key, std::string_view* value) const {
  if (stored_key.size() < kVersionBytes || stored_key.size() > kBucketKeyBytes + kVersionBytes ||
      value->size() < kEntryChecksumBytes) [[unlikely]] {
    return Failed(Corrupt("an entry has an impossible size"));
  }
  value->remove_suffix(kEntryChecksumBytes);
  if (LoadFixed<uint32_t>(value->data() + value->size()) != EntryChecksum(stored_key, *value))
      [[unlikely]] {
    return Failed(Corrupt("the checksum of an entry does not match"));
  }
  return OkStatus();
}

Status LmdbRecentEnv::Decode(std::string_view payload, Lsn lsn, RecentVersion* version) const {
  *version = DecodeRecentValue(payload, lsn);
  if (payload.empty() || (payload[0] & kRecentValueExternal) == 0) return OkStatus();
  ValueLocation place;
  if (version->value.size() != sizeof(place))
    return Failed(Corrupt("the version at LSN {} has an impossible size", lsn));
  std::memcpy(&place, version->value.data(), sizeof(place));
  if (const Status read = values_->Read(place.offset, place.bytes, &version->value); !read.ok())
    return Failed(read);
  if (ValueChecksum(version->value) != place.checksum) [[unlikely]]
    return Failed(Corrupt("the checksum of the value at LSN {} does not match", lsn));
  return OkStatus();
}

}  // namespace sixfold::storage
