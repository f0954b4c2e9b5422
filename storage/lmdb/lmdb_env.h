// Thin RAII wrappers around LMDB. They enforce these rules:
//
// 1. An environment is open at most once in a process. LmdbEnv::Open() returns the existing object,
//    which it finds by the device and inode of the data file. The first caller decides whether it
//    is writable.
// 2. Environments are opened with MDB_NOTLS, so a read transaction belongs to an object and not to
//    a thread.
// 3. A map is given a very large size once and is never resized. This costs only address space.
// 4. An environment is never used after fork().
// 5. An environment stays open as long as any of its transactions exists.
// 6. Frozen layers (frozen_layers.h) are mapped when an environment is opened, and their pages are
//    never reused.
//
// LMDB errors become Status values. MDB_MAP_FULL, MDB_READERS_FULL and ENOSPC become
// ResourceExhausted. MDB_CORRUPTED, MDB_PAGE_NOTFOUND and similar errors become DataLoss.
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
#include "storage/lmdb/frozen_layers.h"
#include "storage/lmdb/map_guard.h"

struct MDB_env;
struct MDB_txn;
struct MDB_cursor;
struct MDB_val;

namespace sixfold::storage {

/// Converts an LMDB error code, which must not be MDB_SUCCESS, to a Status. `attempted` describes
/// the operation for the message.
Status LmdbStatus(int code, std::string_view attempted);

/// Runs LMDB calls that write in GuardedMapCall(). LMDB reports a short write as EIO, although that
/// is how a write ends on a disk that is filling up. Unlike a real I/O error, it leaves errno
/// untouched, and it is returned as ENOSPC.
template <typename Call>
int GuardedWrite(const Call& call) {
  return GuardedMapCall([&call] {
    errno = 0;
    const int code = call();
    return code == EIO && errno != EIO ? ENOSPC : code;
  });
}

/// These wrap the corresponding LMDB functions in GuardedMapCall() (see map_guard.h). They return
/// EIO if a mapped page cannot be read; a write transaction must then be aborted. The two that
/// return a value touch all its pages, so that the caller can read it safely.
int GuardedCursorGet(MDB_cursor* cursor, MDB_val* key, MDB_val* value, int operation);
int GuardedGet(MDB_txn* txn, unsigned table, MDB_val* key, MDB_val* value);
int GuardedCursorOpen(MDB_txn* txn, unsigned table, MDB_cursor** cursor);
int GuardedCursorRenew(MDB_txn* txn, MDB_cursor* cursor);
int GuardedPut(MDB_txn* txn, unsigned table, MDB_val* key, MDB_val* value, unsigned flags);
int GuardedDel(MDB_txn* txn, unsigned table, MDB_val* key, MDB_val* value);
int GuardedCursorPut(MDB_cursor* cursor, MDB_val* key, MDB_val* value, unsigned flags);
int GuardedCursorDel(MDB_cursor* cursor, unsigned flags);

/// The sort order of a table's keys.
enum class KeyOrder {
  kBytes,  // Keys are compared byte by byte.
  /// Keys are compared without their 8-byte version, and then by it: "a"+v sorts before "ab"+v.
  kVersioned,
};

/// The options for opening an LMDB environment.
struct LmdbOptions {
  bool writable = false;
  /// Skips syncing until EnableSync(). A crash before that may destroy the environment.
  bool sync_later = false;
  size_t map_bytes = size_t{64} << 30;
  unsigned max_tables = 8;
  unsigned max_readers = 8192;
};

/// A read transaction of any process, as listed in the environment's lock file.
struct LmdbReader {
  int pid = 0;
  uint64_t thread = 0;
  uint64_t txn_id = 0;
  auto operator<=>(const LmdbReader&) const = default;
};

/// An open LMDB environment.
class LmdbEnv {
 public:
  /// Opens the environment in `directory` (the files `data.mdb` and `lock.mdb`), or returns the one
  /// that this process already has open. A writable environment is created if it does not exist.
  /// Returns FailedPrecondition if it is already open read-only but is wanted for writing, and
  /// Unavailable if the open environment has faulted.
  static StatusOr<std::shared_ptr<LmdbEnv>> Open(const std::string& directory,
                                                 const LmdbOptions& options);
  ~LmdbEnv();
  LmdbEnv(const LmdbEnv&) = delete;
  LmdbEnv& operator=(const LmdbEnv&) = delete;

  MDB_env* get() const { return env_; }
  /// Returns the environment of a transaction.
  static const LmdbEnv& Of(MDB_txn* txn);
  const std::string& directory() const { return directory_; }
  bool writable() const { return options_.writable; }
  /// Returns the handle of the table `name`; an empty name means LMDB's unnamed table. A missing
  /// table is created only in the first `max_tables` transactions of a writable environment. After
  /// that, returns NotFound. Handles are cached. Must not be called while this thread has a write
  /// transaction open.
  StatusOr<unsigned> OpenTable(const char* name, KeyOrder order);
  /// Returns the id of the last committed write transaction.
  size_t last_txn_id() const;
  /// Returns the high-water mark of the data file, in bytes.
  size_t used_bytes() const;
  /// Returns the part of used_bytes() that lies beyond the frozen layers.
  size_t top_bytes() const;
  /// Preallocates at least `bytes` beyond used_bytes(). A full disk then causes ResourceExhausted
  /// here, instead of a failed commit.
  Status Reserve(size_t bytes);
  /// Ends `sync_later` mode: syncs all previous commits, and makes future commits durable.
  Status EnableSync();
  /// Returns true if a mapped page could not be read and was replaced by zeros. Nothing read from
  /// the environment can be trusted after that.
  bool faulted() const { return range_.faulted(); }
  /// Returns the file descriptor of the data file, which does not hold the frozen pages.
  int file() const;
  const FrozenLayers& layers() const { return layers_; }
  /// Reads pages from the files that hold them. Pages that LMDB has not written are zeros.
  Status ReadPages(uint64_t first, uint64_t pages, char* to) const;
  /// Returns the address at which the data file is mapped, or null if it is not known.
  const void* map() const { return map_; }
  /// Returns true if `address` is in the map. A key that a write transaction returns is outside the
  /// map if LMDB holds a changed copy of its page in memory.
  bool Maps(const void* address) const {
    return reinterpret_cast<uintptr_t>(address) - reinterpret_cast<uintptr_t>(map_) <
           options_.map_bytes;
  }
  /// Touches the meta pages, with which every write transaction starts. Returns an error if they
  /// cannot be read or the environment has faulted.
  Status Probe() const;
  /// Frees the reader slots of dead processes.
  void ClearDeadReaders();
  /// Returns the active read transactions of all processes.
  std::vector<LmdbReader> Readers() const;

 private:
  Status MapLayers(std::span<char> map);
  int OpenTableIn(unsigned txn_flags, const char* name, KeyOrder order, unsigned* table);
  LmdbEnv(std::string directory, LmdbOptions options)
      : directory_(std::move(directory)), options_(options) {}

  std::string directory_;
  LmdbOptions options_;
  MDB_env* env_ = nullptr;
  FrozenLayers layers_;
  /// The lock file, while only the start of its reader table is preallocated.
  UniqueFd partial_reader_table_;
  GuardedRange range_;
  char* map_ = nullptr;
  size_t reserved_bytes_ = 0;
  Mutex tables_mutex_;
  std::map<std::string, unsigned> tables_ ABSL_GUARDED_BY(tables_mutex_);
  std::string registry_key_;
};

/// A write transaction, which is aborted unless Commit() is called. It must be used
/// through the guarded functions above.
class LmdbWriteTxn {
 public:
  /// Begins a transaction. Blocks while the environment has another write transaction.
  static StatusOr<LmdbWriteTxn> Begin(std::shared_ptr<LmdbEnv> env);
  LmdbWriteTxn(LmdbWriteTxn&& other) noexcept
      : txn_(std::exchange(other.txn_, nullptr)), env_(std::move(other.env_)) {}
  ~LmdbWriteTxn();
  MDB_txn* get() const { return txn_; }
  /// Returns the environment, or null after Commit().
  const std::shared_ptr<LmdbEnv>& env() const { return env_; }
  /// Commits the transaction. If the environment has faulted, it aborts instead and returns an
  /// error, because the changes may be based on unreadable pages.
  Status Commit();

 private:
  LmdbWriteTxn(MDB_txn* txn, std::shared_ptr<LmdbEnv> env) : txn_(txn), env_(std::move(env)) {}
  MDB_txn* txn_;
  std::shared_ptr<LmdbEnv> env_;  // Null after Commit().
};

/// A read transaction that can be renewed repeatedly. Not thread-safe.
class LmdbReadTxn {
 public:
  /// Begins a transaction at the newest committed state. Returns ResourceExhausted if all reader
  /// slots belong to live processes.
  static StatusOr<std::unique_ptr<LmdbReadTxn>> Begin(std::shared_ptr<LmdbEnv> env);
  ~LmdbReadTxn();
  LmdbReadTxn(const LmdbReadTxn&) = delete;
  LmdbReadTxn& operator=(const LmdbReadTxn&) = delete;

  /// Moves to the newest committed state, unless the transaction is already there. Returns true if
  /// it has moved or had been released, in which case earlier views into the map are invalid.
  StatusOr<bool> Renew();
  /// Ends the transaction until the next Renew(), but keeps its slot in LMDB's reader table.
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
