#include "storage/recent/recent_env.h"

#include <lmdb.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>

#include "storage/recent/lmdb_val.h"
#include "storage/recent/version_key.h"

namespace sixfold::storage {
namespace {

constexpr uint32_t kRecentFormat = 2;
constexpr char kStateKey[kVersionBytes] = {};  // the empty user key

// Value of the environment's own entry.
struct StoredState {
  uint32_t version;
  uint32_t flags;
  uint8_t volume[16];
  uint64_t covered_from;
};
static_assert(sizeof(StoredState) == 32);

}  // namespace

RecentVersion DecodeRecentValue(std::string_view payload, Lsn lsn) {
  RecentVersion version;
  version.lsn = lsn;
  version.tombstone = !payload.empty() && (payload[0] & kRecentTombstone) != 0;
  version.value = payload.empty() ? payload : payload.substr(1);
  return version;
}

StatusOr<RecentVersion> DecodeRecentBucketPayload(std::string_view payload) {
  if (payload.size() < 9) return Corrupt("recent bucket entry of {} bytes", payload.size());
  return DecodeRecentValue(payload.substr(8), Lsn(LoadFixed<uint64_t>(payload.data())));
}

StatusOr<std::unique_ptr<RecentEnv>> RecentEnv::Open(const std::string& folder,
                                                     LmdbOptions options) {
  auto env = std::make_unique<RecentEnv>();
  options.memory_only = true;
  ASSIGN_OR_RETURN(env->tree_, LmdbEnv::Open(folder, options));
  if (options.writable) RETURN_IF_ERROR(env->tree_->Reserve(size_t{1} << 20));
  ASSIGN_OR_RETURN(env->table_, env->tree_->OpenTable("", KeyOrder::kVersioned));
  ASSIGN_OR_RETURN(env->values_, ValueFile::Open(folder, options.writable));
  return env;
}

StatusOr<std::unique_ptr<RecentEnv>> RecentEnv::OpenToWrite(const std::string& folder,
                                                            size_t map_bytes) {
  return Open(folder, {.writable = true, .map_bytes = map_bytes});
}

StatusOr<std::unique_ptr<RecentEnv>> RecentEnv::OpenToRead(const std::string& folder) {
  ASSIGN_OR_RETURN(auto env, Open(folder, {}));
  ASSIGN_OR_RETURN(const auto read, LmdbReadTxn::Begin(env->tree_));
  RETURN_IF_ERROR(env->ReadState(read->get()).status());
  return env;
}

Status RecentEnv::Remove(const std::string& folder) {
  for (const std::string& path :
       {folder + "/data.mdb", folder + "/lock.mdb", ValueFile::PathIn(folder)}) {
    if (::unlink(path.c_str()) != 0 && errno != ENOENT) return ErrnoStatus(errno, "remove " + path);
  }
  if (::rmdir(folder.c_str()) != 0 && errno != ENOENT)
    return ErrnoStatus(errno, "remove " + folder);
  return OkStatus();
}

StatusOr<RecentState> RecentEnv::ReadState(MDB_txn* txn) const {
  MDB_val key = ValOf({kStateKey, sizeof(kStateKey)}), value;
  if (int code = GuardedGet(txn, table_, &key, &value))
    return LmdbStatus(code, "read state of recent layer");
  StoredState stored;
  if (value.mv_size != sizeof(stored)) return Corrupt("state of recent layer is damaged");
  std::memcpy(&stored, value.mv_data, sizeof(stored));
  if (stored.version != kRecentFormat) {
    return FailedPrecondition("{} has format {}, not {}: it is of another release", tree_->folder(),
                              stored.version, kRecentFormat);
  }
  RecentState state{.covered_from = Lsn(stored.covered_from)};
  std::memcpy(state.volume.bytes.data(), stored.volume, sizeof(stored.volume));
  return state;
}

Status RecentEnv::PutState(MDB_txn* txn, const RecentState& state) const {
  StoredState stored{.version = kRecentFormat, .covered_from = state.covered_from.value()};
  std::memcpy(stored.volume, state.volume.bytes.data(), sizeof(stored.volume));
  MDB_val key = ValOf({kStateKey, sizeof(kStateKey)}), value{sizeof(stored), &stored};
  if (int code = mdb_put(txn, table_, &key, &value, 0)) return LmdbStatus(code, "put state");
  return OkStatus();
}

Status RecentEnv::Decode(std::string_view payload, Lsn lsn, RecentVersion* version) const {
  *version = DecodeRecentValue(payload, lsn);
  if (payload.empty() || (payload[0] & kRecentValueApart) == 0) return OkStatus();
  ValuePlace place;
  if (version->value.size() != sizeof(place)) return Corrupt("recent version {} is damaged", lsn);
  std::memcpy(&place, version->value.data(), sizeof(place));
  return values_->Read(place, &version->value);
}

}  // namespace sixfold::storage
