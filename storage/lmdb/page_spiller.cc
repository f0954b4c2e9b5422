#include "storage/lmdb/page_spiller.h"

#include <fcntl.h>
#include <lmdb.h>

#include <algorithm>
#include <cerrno>
#include <utility>

#include "core/base/sim_hooks.h"
#include "storage/lmdb/lmdb_env.h"

namespace sixfold::storage {
namespace {

constexpr size_t kMinSpillBytes = sim::kSimulated ? 32 << 10 : 4 << 20;
// LMDB sorts the list of all spilled pages at each spill, so spills must grow with that list.
constexpr size_t kSpillGrowthDivisor = 32;
constexpr size_t kMoreThanLmdbHoldsBytes = size_t{1} << 30;

/// LMDB has no call that spills. However, it spills in advance to make room for a put. This
/// announces a huge put of duplicate values to a temporary table. The first value exists already,
/// so LMDB refuses the put after it has made room, and reads no further value.
int SpillDirtyPages(MDB_txn* txn) {
  MDB_dbi table = 0;
  if (int code = mdb_dbi_open(txn, "spill", MDB_CREATE | MDB_DUPSORT | MDB_DUPFIXED, &table))
    return code;
  MDB_cursor* cursor = nullptr;  // If a call fails, the end of the transaction closes it.
  if (int code = mdb_cursor_open(txn, table, &cursor)) return code;
  char byte = 0;
  MDB_val key{1, &byte};
  MDB_val values[2] = {{1, &byte}, {kMoreThanLmdbHoldsBytes, nullptr}};
  if (int code = mdb_cursor_put(cursor, &key, values, 0)) return code;
  const int code = mdb_cursor_put(cursor, &key, values, MDB_MULTIPLE | MDB_NODUPDATA);
  if (code != MDB_SUCCESS && code != MDB_KEYEXIST) return code;
  mdb_cursor_close(cursor);
  return mdb_drop(txn, table, /*del=*/1);
}

/// Waits for the previous write-back, and starts the next. The kernel reports a failed write only
/// once, so the commit's sync would not see an error that is ignored here.
Status WriteBackSpilledPages(const LmdbEnv& env) {
  constexpr unsigned kWaitAndStart = SYNC_FILE_RANGE_WAIT_BEFORE | SYNC_FILE_RANGE_WRITE;
  if (sim::kSimulated || ::sync_file_range(env.file(), 0, 0, kWaitAndStart) == 0) return OkStatus();
  return errno == ENOSYS ? OkStatus() : ErrnoStatus(errno, "write " + env.directory());
}

}  // namespace

Status PageSpiller::SpillIfDue() {
  if (held_bytes_ < std::max(kMinSpillBytes, spilled_bytes_ / kSpillGrowthDivisor))
    return OkStatus();
  SIM_MARK("a transaction spills its pages");
  spilled_bytes_ += std::exchange(held_bytes_, 0);
  const LmdbEnv& env = LmdbEnv::Of(txn_);
  if (int code = GuardedWrite([this] { return SpillDirtyPages(txn_); }))
    return LmdbStatus(code, "write " + env.directory());
  return WriteBackSpilledPages(env);
}

}  // namespace sixfold::storage
