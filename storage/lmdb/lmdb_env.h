// Thin ownership around LMDB, with its house rules in one place:
//  1. One environment is open once per process: LmdbEnv::Open gives the open one again (found by
//     device and inode of its file). The first opener decides whether it may be written.
//  2. Environments are opened with MDB_NOTLS: a read transaction belongs to an object, not a
//  thread.
//  3. Maps are sized once, hugely, and never resized: address space only.
//  4. Nothing of an environment is used after fork().
//  5. An environment is never closed while a transaction of it lives (each keeps it open).
//
// LMDB's errors become Status: MAP_FULL, ENOSPC and READERS_FULL are ResourceExhausted, CORRUPTED,
// PAGE_NOTFOUND and the like DataLoss.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/base/mutex.h"
#include "core/base/status.h"
#include "storage/lmdb/map_guard.h"

struct MDB_env;
struct MDB_txn;
struct MDB_cursor;
struct MDB_val;

namespace sixfold::storage {

/// The Status of a failed LMDB call. `code` is not MDB_SUCCESS.
Status LmdbStatus(int code, std::string_view attempted);

/// LMDB's calls on a map that may fail under them: EIO then, and a write transaction can only be
/// aborted. All pages of a value that was read can be read afterwards.
int GuardedCursorGet(MDB_cursor* cursor, MDB_val* key, MDB_val* value, int operation);
int GuardedGet(MDB_txn* txn, unsigned table, MDB_val* key, MDB_val* value);
int GuardedCursorOpen(MDB_txn* txn, unsigned table, MDB_cursor** cursor);
int GuardedCursorRenew(MDB_txn* txn, MDB_cursor* cursor);
int GuardedPut(MDB_txn* txn, unsigned table, MDB_val* key, MDB_val* value, unsigned flags);
int GuardedDel(MDB_txn* txn, unsigned table, MDB_val* key, MDB_val* value);
int GuardedCursorPut(MDB_cursor* cursor, MDB_val* key, MDB_val* value, unsigned flags);
int GuardedCursorDel(MDB_cursor* cursor, unsigned flags);

/// How keys of a table compare.
enum class KeyOrder {
  kBytes,      // as bytes
  kVersioned,  // all but the last 8 bytes as bytes, then those 8: "a"+v sorts before "ab"+v
};

struct LmdbOptions {
  bool writable = false;
  bool memory_only = false;  // MDB_NOSYNC | MDB_WRITEMAP, for environments in shared memory
  bool sync_later = false;   // nothing is durable before SyncFromNowOn(): a crash may ruin it all
  size_t map_bytes = size_t{64} << 30;
  unsigned max_tables = 8;
  unsigned max_readers = 8192;
};

/// A read transaction of some process, as the environment's lock file has it.
struct LmdbReader {
  int pid = 0;
  uint64_t thread = 0;
  uint64_t txn_id = 0;
  auto operator<=>(const LmdbReader&) const = default;
};

class LmdbEnv {
 public:
  /// Opens the environment in `directory` (data.mdb, lock.mdb), or gives the one this process has
  /// open. A writable one creates what is missing.
  static StatusOr<std::shared_ptr<LmdbEnv>> Open(const std::string& directory,
                                                 const LmdbOptions& options);
  ~LmdbEnv();
  LmdbEnv(const LmdbEnv&) = delete;
  LmdbEnv& operator=(const LmdbEnv&) = delete;

  MDB_env* get() const { return env_; }
  /// Where a transaction takes place.
  static const LmdbEnv& Of(MDB_txn* txn);
  const std::string& directory() const { return directory_; }
  bool writable() const { return options_.writable; }
  /// Opens table `name` ("" is the unnamed one), creating it where the environment is writable and
  /// new: max_tables is how many it gets, in its first transactions.
  /// Handles are cached. Never call it inside a write transaction of the same thread.
  StatusOr<unsigned> OpenTable(const char* name, KeyOrder order);
  /// The id of the last committed write transaction.
  size_t last_txn_id() const;
  /// Bytes of the data file in use (its high-water mark).
  size_t used_bytes() const;
  /// Makes sure the file system gives at least `bytes` beyond what is in use: a full disk becomes
  /// an error here instead of a signal (memory_only) or a failed commit.
  Status Reserve(size_t bytes);
  /// With sync_later: makes durable what was committed, and what will be.
  Status SyncFromNowOn();
  /// A page of its map could not be read and shows zeros: nothing read from it counts any more.
  bool faulted() const { return range_.faulted(); }
  /// The descriptor of its data file.
  int file() const;
  /// Where its data file is mapped; null: not known.
  const void* map() const { return map_; }
  /// Tries the pages that every write transaction begins with.
  Status Probe() const;
  /// Frees the reader slots of dead processes.
  void ClearDeadReaders();
  /// The read transactions under way.
  std::vector<LmdbReader> Readers() const;

 private:
  int OpenTableIn(unsigned txn_flags, const char* name, KeyOrder order, unsigned* table);
  LmdbEnv(std::string directory, LmdbOptions options)
      : directory_(std::move(directory)), options_(options) {}

  std::string directory_;
  LmdbOptions options_;
  MDB_env* env_ = nullptr;
  GuardedRange range_;
  char* map_ = nullptr;
  size_t reserved_bytes_ = 0;
  Mutex tables_mutex_;
  std::map<std::string, unsigned> tables_ ABSL_GUARDED_BY(tables_mutex_);
  std::string registry_key_;
};

/// A write transaction: aborted unless committed. It does not commit what was made of pages that
/// could not be read; its calls are made through Guarded…, but in memory_only environments.
class LmdbWriteTxn {
 public:
  static StatusOr<LmdbWriteTxn> Begin(std::shared_ptr<LmdbEnv> env);
  LmdbWriteTxn(LmdbWriteTxn&& other) noexcept
      : txn_(std::exchange(other.txn_, nullptr)), env_(std::move(other.env_)) {}
  ~LmdbWriteTxn();
  MDB_txn* get() const { return txn_; }
  Status Commit();
  /// To be called between an MDB_RESERVE put into a MDB_WRITEMAP environment and the write into
  /// the room it returned: LMDB may only just have seen that the page's last reader ended.
  void OrderAfterReaders() const;

 private:
  LmdbWriteTxn(MDB_txn* txn, std::shared_ptr<LmdbEnv> env) : txn_(txn), env_(std::move(env)) {}
  MDB_txn* txn_;
  std::shared_ptr<LmdbEnv> env_;  // until it is committed
};

/// A read transaction that is renewed over and over. Not thread-safe.
class LmdbReadTxn {
 public:
  static StatusOr<std::unique_ptr<LmdbReadTxn>> Begin(std::shared_ptr<LmdbEnv> env);
  ~LmdbReadTxn();
  LmdbReadTxn(const LmdbReadTxn&) = delete;
  LmdbReadTxn& operator=(const LmdbReadTxn&) = delete;

  /// Moves on to the newest committed state; a no-op where it is there already. True when views
  /// into the map ended (the state changed or the transaction had been released).
  StatusOr<bool> Renew();
  /// Gives the snapshot back and keeps the reader slot.
  void Release();
  bool active() const { return active_; }
  MDB_txn* get() const { return txn_; }
  size_t id() const;
  LmdbEnv& env() const { return *env_; }

 private:
  explicit LmdbReadTxn(std::shared_ptr<LmdbEnv> env) : env_(std::move(env)) {}

  std::shared_ptr<LmdbEnv> env_;
  MDB_txn* txn_ = nullptr;
  bool active_ = false;
};

}  // namespace sixfold::storage
