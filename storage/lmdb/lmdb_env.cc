#include "storage/lmdb/lmdb_env.h"

#include <fcntl.h>
#include <lmdb.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <atomic>
#include <cerrno>
#include <cstdio>
#include <cstring>
#include <map>

#include "core/base/check.h"
#include "core/base/mutex.h"
#include "core/base/sim_hooks.h"
#include "core/base/unique_fd.h"
#include "storage/lmdb/free_list.h"
#include "storage/lmdb/lmdb_metas.h"
#include "storage/lmdb/spill_list.h"

#if defined(__SANITIZE_THREAD__)
extern "C" void __tsan_acquire(void* address);
extern "C" void __tsan_release(void* address);
#endif

namespace sixfold::storage {
namespace {

// The packaged LMDB is not instrumented, so these functions tell ThreadSanitizer about the ordering
// that its transactions provide. Readers see what was committed before they began, and a page is
// rewritten only after its readers have ended.
void OrderAfter([[maybe_unused]] MDB_env* env) {
#if defined(__SANITIZE_THREAD__)
  __tsan_acquire(env);
#endif
}
void OrderBefore([[maybe_unused]] MDB_env* env) {
#if defined(__SANITIZE_THREAD__)
  __tsan_release(env);
#else
  // LMDB frees the slot of a reader with a plain store, which must not overtake its reads.
  std::atomic_thread_fence(std::memory_order_release);
#endif
}

constexpr size_t kReserveStepBytes = size_t{1} << 20;

/// The open environments. This is global, because LMDB allows only one handle for each environment
/// in a process.
struct EnvRegistry {
  Mutex mutex;
  // An expired pointer means that the environment is about to be closed.
  std::map<std::string, std::weak_ptr<LmdbEnv>> open ABSL_GUARDED_BY(mutex);
  ConditionVariable closed;

  /// Returns the open environment with this identity, or null. If it is being closed, waits for
  /// that. Otherwise the close would release the file locks of the newly opened environment, which
  /// protect its readers.
  std::shared_ptr<LmdbEnv> Find(const std::string& identity) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex) {
    for (auto known = open.find(identity); known != open.end(); known = open.find(identity)) {
      if (auto found = known->second.lock()) return found;
      closed.Wait(mutex);
    }
    return nullptr;
  }
};

EnvRegistry& Registry() {
  static EnvRegistry* registry = new EnvRegistry;
  return *registry;
}

/// Returns the device and inode of the data file, or an empty string if the file does not exist.
/// The inode number is not reused while an environment has the file open.
StatusOr<std::string> FileIdentity(const std::string& directory) {
  struct stat info;
  std::string path = directory + "/data.mdb";
  if (::stat(path.c_str(), &info) == 0) return fmt::format("{}:{}", info.st_dev, info.st_ino);
  if (errno == ENOENT) return std::string();
  return ErrnoStatus(errno, "stat " + path);
}

int CompareVersioned(const MDB_val* a, const MDB_val* b) {
  size_t a_bytes = a->mv_size < 8 ? 0 : a->mv_size - 8;
  size_t b_bytes = b->mv_size < 8 ? 0 : b->mv_size - 8;
  size_t common = a_bytes < b_bytes ? a_bytes : b_bytes;
  int order = std::memcmp(a->mv_data, b->mv_data, common);
  if (order != 0) return order;
  if (a_bytes != b_bytes) return a_bytes < b_bytes ? -1 : 1;
  return std::memcmp(static_cast<const char*>(a->mv_data) + a_bytes,
                     static_cast<const char*>(b->mv_data) + b_bytes, 8);
}

/// Touches the pages of a value. LMDB returns a null value if corruption makes a page look like one
/// that holds only keys.
int TouchValue(const MDB_val& value) {
  if (value.mv_data == nullptr) return MDB_CORRUPTED;
  TouchPages(value.mv_data, value.mv_size);
  return MDB_SUCCESS;
}

/// LMDB maps its reader table as a sparse file, and touching a hole on a full disk raises SIGBUS.
Status AllocateReaderTable(int file, const std::string& directory, unsigned readers) {
  constexpr off_t kReaderBytes = 64, kHeaderBytes = 128;
  const off_t bytes = kHeaderBytes + kReaderBytes * readers;
  const std::string path = directory + "/lock.mdb";
  struct stat info;
  if (::fstat(file, &info) != 0) return ErrnoStatus(errno, "stat " + path);
  if (info.st_blocks * 512 >= bytes) return OkStatus();
  const bool failed = ::fallocate(file, FALLOC_FL_KEEP_SIZE, 0, bytes) != 0;
  // A table that an earlier release has used already has the pages that a few readers need.
  if (failed && errno == ENOSPC && info.st_blocks == 0) return ErrnoStatus(errno, "create " + path);
  return OkStatus();
}

/// Preallocates the reader table. A new branch (frozen_layers.h) should cost next to no space, so
/// it gets only the start of the table, and the file is returned for allocating the rest later.
/// The environment must not be open in this process: closing the file would release its locks.
StatusOr<UniqueFd> CreateReaderTable(const std::string& directory, unsigned max_readers) {
  constexpr unsigned kReadersOfNewBranch = 1022;
  const std::string path = directory + "/lock.mdb";
  UniqueFd file(::open(path.c_str(), O_RDWR | O_CREAT | O_CLOEXEC, 0600));
  if (!file.valid()) return ErrnoStatus(errno, "open " + path);
  const bool new_branch = !HasPrivatePages(directory).value_or(true);
  const unsigned readers = new_branch ? std::min(max_readers, kReadersOfNewBranch) : max_readers;
  RETURN_IF_ERROR(AllocateReaderTable(file.get(), directory, readers));
  return new_branch ? std::move(file) : UniqueFd();
}

/// Makes a guarded call return EIO. Outside a guarded call this returns, and LMDB aborts the
/// process.
void OnLmdbAssertion(MDB_env*, const char*) { LeaveGuardedMapCall(); }

}  // namespace

Status LmdbStatus(int code, std::string_view attempted) {
  DCHECK(code != MDB_SUCCESS);
  const char* text = mdb_strerror(code);
  switch (code) {
    case MDB_MAP_FULL:
    case MDB_TXN_FULL:
    case MDB_READERS_FULL:
    case ENOSPC:
      return ResourceExhausted("{}: {}", attempted, text);
    case MDB_CORRUPTED:
    case MDB_PAGE_NOTFOUND:
    case MDB_PANIC:
    case MDB_INVALID:
    case MDB_INCOMPATIBLE:
    case MDB_CURSOR_FULL:
    case MDB_PAGE_FULL:
    case MDB_BAD_TXN:  // after one of those
      return Corrupt("{}: {}", attempted, text);
    case MDB_VERSION_MISMATCH:
      return FailedPrecondition("{}: {}", attempted, text);
    default:
      if (code > 0) return ErrnoStatus(code, attempted);
      return Internal("{}: {}", attempted, text);
  }
}

StatusOr<std::shared_ptr<LmdbEnv>> LmdbEnv::Open(const std::string& directory,
                                                 const LmdbOptions& wanted) {
  // LMDB adopts the page size of the kernel, but the code that reads and trims its files does not.
  if (::getpagesize() != 4096)
    return FailedPrecondition("this kernel has pages of {} bytes; use one with pages of 4096 bytes",
                              ::getpagesize());
  LmdbOptions options = wanted;
#if defined(SIXFOLD_SIM)
  // A simulated daemon and its readers share one process, so the first caller opens it for writing
  // on behalf of all.
  options.writable |= ::access((directory + "/data.mdb").c_str(), F_OK) == 0;
  // It has few readers, and clearing a large table at each of its many opens is slow.
  options.max_readers = std::min(options.max_readers, 126u);
#endif
  if (options.writable && ::mkdir(directory.c_str(), 0700) != 0 && errno != EEXIST) {
    return ErrnoStatus(errno, "create " + directory);
  }
  EnvRegistry& registry = Registry();
  MutexLock lock(registry.mutex);
  ASSIGN_OR_RETURN(std::string identity, FileIdentity(directory));
  if (auto found = registry.Find(identity)) {
    lock.Unlock();  // `found` may now be the last owner, and the destructor takes the mutex.
    if (options.writable && !found->writable()) {
      return FailedPrecondition("open {}: this process has it open for reading only", directory);
    }
    if (found->faulted()) return Unavailable("open {}: a page cannot be read", directory);
    return found;
  }
  std::shared_ptr<LmdbEnv> env(new LmdbEnv(directory, options));
  if (int code = mdb_env_create(&env->env_)) return LmdbStatus(code, "create environment");
  mdb_env_set_mapsize(env->env_, options.map_bytes);
  mdb_env_set_maxdbs(env->env_, options.max_tables + 1);  // PageSpiller needs a temporary table.
  mdb_env_set_maxreaders(env->env_, options.max_readers);
  mdb_env_set_assert(env->env_, OnLmdbAssertion);
  mdb_env_set_userctx(env->env_, env.get());
  if (options.writable) RETURN_IF_ERROR(CheckLmdbMetas(directory + "/data.mdb", options.map_bytes));
  if (options.writable && !sim::kSimulated) {
    ASSIGN_OR_RETURN(env->partial_reader_table_, CreateReaderTable(directory, options.max_readers));
  }
  unsigned flags = MDB_NOTLS | MDB_NORDAHEAD;
  if (!options.writable) flags |= MDB_RDONLY;
  if (options.sync_later) flags |= MDB_NOSYNC;
  if (int code = mdb_env_open(env->env_, directory.c_str(), flags, 0600)) {
    return LmdbStatus(code, "open " + directory);
  }
  CHECK_EQ(mdb_env_get_maxkeysize(env->env_), 511);
  // Reserve only space beyond the used part of the file, so that holes in that part remain.
  env->reserved_bytes_ = env->used_bytes();
  const std::span<char> map = MapOf(directory + "/data.mdb");
  env->map_ = map.data();
  RETURN_IF_ERROR(env->MapLayers(map));
  ASSIGN_OR_RETURN(env->registry_key_, FileIdentity(directory));
  if (!map.empty()) env->range_.Set(map.data(), map.size());
  registry.open[env->registry_key_] = env;
  return env;
}

Status LmdbEnv::MapLayers(std::span<char> map) {
  ASSIGN_OR_RETURN(layers_, FrozenLayers::Open(directory_, file()));
  RETURN_IF_ERROR(layers_.MapOver(map));
  return layers_.CheckTopFile();
}

const LmdbEnv& LmdbEnv::Of(MDB_txn* txn) {
  return *static_cast<const LmdbEnv*>(mdb_env_get_userctx(mdb_txn_env(txn)));
}

LmdbEnv::~LmdbEnv() {
  if (env_ == nullptr) return;
  EnvRegistry& registry = Registry();
  const auto close_env = [&] {
    range_.Clear();
    mdb_env_close(env_);
    partial_reader_table_.Reset();
    registry.closed.NotifyAll();
  };
  if (registry_key_.empty()) {  // Open() has failed, and still holds the registry's mutex.
    close_env();
    return;
  }
  MutexLock lock(registry.mutex);
  auto found = registry.open.find(registry_key_);
  if (found != registry.open.end() && found->second.expired()) registry.open.erase(found);
  close_env();
}

int LmdbEnv::OpenTableIn(unsigned txn_flags, const char* name, KeyOrder order, unsigned* table) {
  MDB_txn* txn = nullptr;
  if (int code = mdb_txn_begin(env_, nullptr, txn_flags, &txn)) return code;
  const char* const known_as = *name == '\0' ? nullptr : name;
  const unsigned flags = txn_flags == MDB_RDONLY ? 0 : MDB_CREATE;
  int code = GuardedMapCall([&] { return mdb_dbi_open(txn, known_as, flags, table); });
  if (code == MDB_SUCCESS && order == KeyOrder::kVersioned)
    code = mdb_set_compare(txn, *table, CompareVersioned);
  if (code == MDB_SUCCESS) return mdb_txn_commit(txn);
  mdb_txn_abort(txn);
  return code;
}

StatusOr<unsigned> LmdbEnv::OpenTable(const char* name, KeyOrder order) {
  MutexLock lock(tables_mutex_);
  if (auto known = tables_.find(name); known != tables_.end()) return known->second;
  RETURN_IF_ERROR(Probe());
  MDB_dbi table = 0;
  int code = OpenTableIn(MDB_RDONLY, name, order, &table);
  // Tables are created in the first transactions of a new environment. In an environment that has
  // been used, a missing table is corruption and must not be created again.
  const bool fresh = writable() && last_txn_id() < options_.max_tables;
  if (code == MDB_NOTFOUND && fresh) code = OpenTableIn(0, name, order, &table);
  if (code == MDB_NOTFOUND) return NotFound("table {} does not exist in {}", name, directory_);
  if (code != MDB_SUCCESS)
    return LmdbStatus(code, fmt::format("open table {} of {}", name, directory_));
  tables_[name] = table;
  return table;
}

size_t LmdbEnv::last_txn_id() const {
  MDB_envinfo info;
  mdb_env_info(env_, &info);
  return info.me_last_txnid;
}

size_t LmdbEnv::used_bytes() const {
  MDB_envinfo info;
  mdb_env_info(env_, &info);
  return (info.me_last_pgno + 1) * 4096;
}

size_t LmdbEnv::top_bytes() const { return used_bytes() - layers_.end_page() * 4096; }

int LmdbEnv::file() const {
  mdb_filehandle_t file;
  mdb_env_get_fd(env_, &file);
  return file;
}

Status LmdbEnv::ReadPages(uint64_t first, uint64_t pages, char* to) const {
  const uint64_t end = (first + pages) * 4096;
  for (uint64_t at = first * 4096; at < end;) {
    const FrozenLayers::Location from = layers_.Locate(at / 4096, file());
    const size_t wanted = std::min(first + pages, from.end_page) * 4096 - at;
    const ssize_t got = ::pread(from.file, to, wanted, static_cast<off_t>(at));
    if (got < 0 && errno == EINTR) continue;
    if (got < 0) return ErrnoStatus(errno, "read " + directory_);
    if (got == 0) std::memset(to, 0, wanted);
    const size_t bytes = got == 0 ? wanted : static_cast<size_t>(got);
    at += bytes;
    to += bytes;
  }
  return OkStatus();
}

Status LmdbEnv::Reserve(size_t bytes) {
  if (partial_reader_table_.valid())
    RETURN_IF_ERROR(
        AllocateReaderTable(partial_reader_table_.get(), directory_, options_.max_readers));
  size_t wanted = used_bytes() + bytes;
  if (wanted <= reserved_bytes_) return OkStatus();
  size_t target = (wanted / kReserveStepBytes + 1) * kReserveStepBytes;
  if (target > options_.map_bytes) {
    return ResourceExhausted(
        "cannot reserve {} bytes for {}: the maximum map size would be exceeded", bytes,
        directory_);
  }
  if (sim::kSimulated) return OkStatus();
  // FALLOC_FL_KEEP_SIZE is needed because LMDB treats the file size as the end of its data.
  const auto from = static_cast<off_t>(reserved_bytes_);
  if (::fallocate(file(), FALLOC_FL_KEEP_SIZE, from, static_cast<off_t>(target) - from) != 0) {
    if (errno == EOPNOTSUPP) return OkStatus();
    return ErrnoStatus(errno, "reserve space for " + directory_);
  }
  reserved_bytes_ = target;
  return OkStatus();
}

Status LmdbEnv::EnableSync() {
  if (int code = mdb_env_sync(env_, 1)) return LmdbStatus(code, "sync " + directory_);
  if (int code = mdb_env_set_flags(env_, MDB_NOSYNC, 0)) return LmdbStatus(code, "set flags");
  return OkStatus();
}

std::vector<LmdbReader> LmdbEnv::Readers() const {
  std::vector<LmdbReader> readers;
  // LMDB prints one line for each reader: the pid, the thread, and the transaction id or "-" if the
  // slot is idle.
  const auto line = [](const char* text, void* context) {
    LmdbReader reader;
    unsigned long thread = 0, txn_id = 0;
    if (std::sscanf(text, "%d %lx %lu", &reader.pid, &thread, &txn_id) != 3) return 0;
    reader.thread = thread;
    reader.txn_id = txn_id;
    static_cast<std::vector<LmdbReader>*>(context)->push_back(reader);
    return 0;
  };
  mdb_reader_list(env_, line, &readers);
  return readers;
}

void LmdbEnv::ClearDeadReaders() {
  int dead = 0;
  mdb_reader_check(env_, &dead);
}

int GuardedCursorGet(MDB_cursor* cursor, MDB_val* key, MDB_val* value, int operation) {
  return GuardedMapCall([=] {
    *value = MDB_val{0, nullptr};
    const int code = mdb_cursor_get(cursor, key, value, static_cast<MDB_cursor_op>(operation));
    return code == MDB_SUCCESS ? TouchValue(*value) : code;
  });
}

int GuardedGet(MDB_txn* txn, unsigned table, MDB_val* key, MDB_val* value) {
  return GuardedMapCall([=] {
    *value = MDB_val{0, nullptr};
    const int code = mdb_get(txn, table, key, value);
    return code == MDB_SUCCESS ? TouchValue(*value) : code;
  });
}

int GuardedCursorOpen(MDB_txn* txn, unsigned table, MDB_cursor** cursor) {
  return GuardedMapCall([=] {
    // Read the table's metadata first. A fault inside mdb_cursor_open() would leak the cursor.
    MDB_stat stat;
    if (int code = mdb_stat(txn, table, &stat)) return code;
    return mdb_cursor_open(txn, table, cursor);
  });
}

int GuardedCursorRenew(MDB_txn* txn, MDB_cursor* cursor) {
  return GuardedMapCall([=] { return mdb_cursor_renew(txn, cursor); });
}

int GuardedPut(MDB_txn* txn, unsigned table, MDB_val* key, MDB_val* value, unsigned flags) {
  return GuardedWrite([=] { return mdb_put(txn, table, key, value, flags); });
}

int GuardedDel(MDB_txn* txn, unsigned table, MDB_val* key, MDB_val* value) {
  return GuardedWrite([=] { return mdb_del(txn, table, key, value); });
}

int GuardedCursorPut(MDB_cursor* cursor, MDB_val* key, MDB_val* value, unsigned flags) {
  return GuardedWrite([=] { return mdb_cursor_put(cursor, key, value, flags); });
}

int GuardedCursorDel(MDB_cursor* cursor, unsigned flags) {
  return GuardedWrite([=] { return mdb_cursor_del(cursor, flags); });
}

Status LmdbEnv::Probe() const {
  constexpr size_t kMetaBytes = 2 * 4096;
  const void* const map = range_.begin();
  const int code = GuardedMapCall([map] {
    if (map != nullptr) TouchPages(map, kMetaBytes);
    return 0;
  });
  return code == 0 && !faulted() ? OkStatus() : LmdbStatus(EIO, "read " + directory_);
}

StatusOr<LmdbWriteTxn> LmdbWriteTxn::Begin(std::shared_ptr<LmdbEnv> env) {
  CHECK(env->writable(), "{}", env->directory());
  // A fault inside mdb_txn_begin() would leave LMDB's write lock held.
  RETURN_IF_ERROR(env->Probe());
  MDB_txn* txn = nullptr;
  if (int code = mdb_txn_begin(env->get(), nullptr, 0, &txn))
    return LmdbStatus(code, "begin write");
  OrderAfter(env->get());
  LmdbWriteTxn write(txn, env);
  if (env->layers().empty() || SIM_BROKEN(kFrozenPagesReused)) return write;
  ASSIGN_OR_RETURN(const auto read, LmdbReadTxn::Begin(std::move(env)));
  RETURN_IF_ERROR(RemoveFrozenPagesFromFreeList(*read));
  return write;
}

LmdbWriteTxn::~LmdbWriteTxn() {
  if (txn_ == nullptr) return;
  const SpillListRelease release(txn_);
  mdb_txn_abort(txn_);
}

Status LmdbWriteTxn::Commit() {
  CHECK(txn_ != nullptr);
  const std::shared_ptr<LmdbEnv> env = std::move(env_);
  const SpillListRelease release(txn_);
  OrderBefore(mdb_txn_env(txn_));
  if (env->faulted()) {
    mdb_txn_abort(std::exchange(txn_, nullptr));
    return LmdbStatus(EIO, "commit to " + env->directory());
  }
#if defined(SIXFOLD_SIM)
  if (sim::commit_watch != nullptr) sim::commit_watch->Before(env->directory());
#endif
  volatile bool returned = false;
  const int code = GuardedWrite([this, &returned] {
    const int result = mdb_txn_commit(txn_);
    returned = true;
    return result;
  });
  MDB_txn* const txn = std::exchange(txn_, nullptr);
  if (!returned) mdb_txn_abort(txn);
#if defined(SIXFOLD_SIM)
  if (sim::commit_watch != nullptr && !sim::commit_watch->After(env->directory()))
    return Unavailable("simulated power failure");
#endif
  if (code != MDB_SUCCESS) return LmdbStatus(code, "commit to " + env->directory());
  return env->layers().CheckTopFile();
}

StatusOr<std::unique_ptr<LmdbReadTxn>> LmdbReadTxn::Begin(std::shared_ptr<LmdbEnv> env) {
  std::unique_ptr<LmdbReadTxn> read(new LmdbReadTxn(std::move(env)));
  const auto begin = [&read] {
    return GuardedMapCall(
        [&] { return mdb_txn_begin(read->env_->get(), nullptr, MDB_RDONLY, &read->txn_); });
  };
  int code = begin();
  if (code == MDB_READERS_FULL) {
    read->env_->ClearDeadReaders();
    code = begin();
  }
  if (code != MDB_SUCCESS) return LmdbStatus(code, "begin read of " + read->env_->directory());
  OrderAfter(read->env_->get());
  read->active_ = true;
  return read;
}

LmdbReadTxn::~LmdbReadTxn() {
  if (txn_ == nullptr) return;
  OrderBefore(env_->get());
  mdb_txn_abort(txn_);
}

StatusOr<bool> LmdbReadTxn::Renew() {
  if (env_->faulted()) return LmdbStatus(EIO, "read of " + env_->directory());
  if (active_) {
    if (env_->last_txn_id() == mdb_txn_id(txn_)) return false;
    Release();
  }
  if (int code = GuardedMapCall([this] { return mdb_txn_renew(txn_); })) {
    return LmdbStatus(code, "renew read of " + env_->directory());
  }
  OrderAfter(env_->get());
  active_ = true;
  return true;
}

void LmdbReadTxn::Release() {
  if (!active_) return;
  OrderBefore(env_->get());
  mdb_txn_reset(txn_);
  active_ = false;
}

size_t LmdbReadTxn::id() const { return mdb_txn_id(txn_); }

}  // namespace sixfold::storage
