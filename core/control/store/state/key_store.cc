#include "core/control/store/state/key_store.h"

#include <lmdb.h>
#include <unistd.h>

#include <map>

#include "core/base/disk/disk_guard.h"
#include "core/base/disk/private_files.h"
#include "core/base/log.h"
#include "core/base/mutex.h"

namespace sixfold::control {
namespace {

MDB_val ToVal(std::string_view text) { return {text.size(), const_cast<char*>(text.data())}; }
std::string_view ToView(const MDB_val& value) {
  return {static_cast<const char*>(value.mv_data), value.mv_size};
}

/// Reading beyond the end of a truncated file raises SIGBUS, whereas LMDB reports a page of zeros
/// as corrupt. A short file is not an error by itself, because its last pages may be unused.
int ExtendToLastPage(MDB_env* environment) {
  MDB_envinfo info{};
  MDB_stat statistics{};
  int fd = -1;
  mdb_env_info(environment, &info);
  mdb_env_stat(environment, &statistics);
  mdb_env_get_fd(environment, &fd);
  const auto bytes = static_cast<off_t>((info.me_last_pgno + 1) * statistics.ms_psize);
  return ::lseek(fd, 0, SEEK_END) >= bytes || ::ftruncate(fd, bytes) == 0 ? 0 : errno;
}

using LmdbTransaction = std::unique_ptr<MDB_txn, decltype(&mdb_txn_abort)>;

constexpr size_t kMaxUnwrittenKeys = 100'000;

}  // namespace

struct KeyStore::Environment {
  ~Environment() {
    snapshot.reset();
    mdb_env_close(handle);
  }

  Status ToStatus(int error, std::string_view attempted) const {
    return error == 0 ? OkStatus() : Internal("{}: {}: {}", what, attempted, mdb_strerror(error));
  }

  Status Open(const std::string& directory, size_t max_bytes) {
    int error = mdb_env_create(&handle);
    if (error == 0) error = mdb_env_set_mapsize(handle, max_bytes);
    if (error == 0) error = mdb_env_open(handle, directory.c_str(), MDB_NOTLS | MDB_NOLOCK, 0600);
    if (error == 0) error = ExtendToLastPage(handle);
    if (error == 0) error = RenewSnapshot();
    MutexLock lock(mutex);
    if (error == 0) error = mdb_dbi_open(snapshot.get(), nullptr, 0, &table);
    return ToStatus(error, "open " + directory);
  }

  int RenewSnapshot() {
    MDB_txn* begun = nullptr;
    if (const int error = mdb_txn_begin(handle, nullptr, MDB_RDONLY, &begun); error != 0)
      return error;
    LmdbTransaction other(begun, mdb_txn_abort);
    MutexLock lock(mutex);
    snapshot.swap(other);
    return 0;
  }

  Status Commit(const Changes& changes) {
    MDB_txn* begun = nullptr;
    RETURN_IF_ERROR(ToStatus(mdb_txn_begin(handle, nullptr, 0, &begun), "write"));
    LmdbTransaction transaction(begun, mdb_txn_abort);
    for (const auto& [key, value] : changes) {
      MDB_val name = ToVal(key), content = ToVal(value ? *value : std::string_view());
      const int error =
          value ? mdb_put(begun, table, &name, &content, 0) : mdb_del(begun, table, &name, nullptr);
      if (error != MDB_NOTFOUND) RETURN_IF_ERROR(ToStatus(error, "write"));
    }
    const int error = mdb_txn_commit(transaction.release());
    return ToStatus(error != 0 ? error : RenewSnapshot(), "write");
  }

  Status CommitUnwritten() {
    MutexLock lock(mutex);
    const Changes changes(unwritten.begin(), unwritten.end());
    lock.Unlock();
    if (!changes.empty()) RETURN_IF_ERROR(Commit(changes));
    lock.Lock();
    for (const auto& [key, value] : changes)
      if (unwritten.at(key) == value) unwritten.erase(key);
    return OkStatus();
  }

  std::string what;
  MDB_env* handle = nullptr;
  MDB_dbi table = 0;
  Mutex mutex;  // It is never held during a write to the disk.
  LmdbTransaction snapshot ABSL_GUARDED_BY(mutex){nullptr, mdb_txn_abort};
  /// The changes of WriteLater(), which take precedence over the snapshot.
  std::map<std::string, std::optional<std::string>, std::less<>> unwritten ABSL_GUARDED_BY(mutex);
};

StatusOr<std::unique_ptr<KeyStore>> KeyStore::Open(const std::string& directory,
                                                   std::string_view what, size_t max_bytes) {
  RETURN_IF_ERROR(WithContext(CreatePrivateDirectories(directory), what));
  return AccessDisk(
      directory, [=, what = std::string(what)]() -> StatusOr<std::unique_ptr<KeyStore>> {
        auto environment = std::make_shared<Environment>();
        environment->what = what;
        RETURN_IF_ERROR(environment->Open(directory, max_bytes));
        return std::unique_ptr<KeyStore>(new KeyStore(directory, std::move(environment)));
      });
}

KeyStore::~KeyStore() {
  // The environment is closed by the last write that refers to it.
  AccessDiskLater(directory_,
                  std::bind_front(&Environment::CommitUnwritten, std::move(environment_)))
      .IgnoreError();
  AwaitDisk(directory_).IgnoreError();
}

StatusOr<std::optional<std::string>> KeyStore::Get(std::string_view key) const {
  std::optional<std::string> found;
  RETURN_IF_ERROR(Scan(key, [&](std::string_view first, std::string_view value) {
    if (first == key) found = value;
    return false;
  }));
  return found;
}

Status KeyStore::Scan(
    std::string_view from,
    const std::function<bool(std::string_view key, std::string_view value)>& visit) const {
  Environment& lmdb = *environment_;
  MutexLock lock(lmdb.mutex);
  MDB_cursor* cursor = nullptr;
  RETURN_IF_ERROR(lmdb.ToStatus(mdb_cursor_open(lmdb.snapshot.get(), lmdb.table, &cursor), "read"));
  MDB_val key = ToVal(from), value;
  int got = mdb_cursor_get(cursor, &key, &value, MDB_SET_RANGE);
  auto change = lmdb.unwritten.lower_bound(from);
  const auto end = lmdb.unwritten.end();
  while (got == 0 || (got == MDB_NOTFOUND && change != end)) {
    const int order = change == end ? -1 : got != 0 ? 1 : ToView(key).compare(change->first);
    if (order < 0 && !visit(ToView(key), ToView(value))) break;
    if (order >= 0 && change->second && !visit(change->first, *change->second)) break;
    if (order >= 0) ++change;
    if (order <= 0) got = mdb_cursor_get(cursor, &key, &value, MDB_NEXT);
  }
  mdb_cursor_close(cursor);
  return lmdb.ToStatus(got == MDB_NOTFOUND ? 0 : got, "read");
}

Status KeyStore::Write(const Changes& changes) {
  RETURN_IF_ERROR(CheckResponds());
  Changes undo = changes;
  for (auto& [key, value] : undo) {
    ASSIGN_OR_RETURN(value, Get(key));
  }
  const Status written =
      AccessDisk(directory_, std::bind_front(&Environment::Commit, environment_, changes));
  if (absl::IsUnavailable(written)) WriteLater(undo).IgnoreError();
  RETURN_IF_ERROR(written);
  MutexLock lock(environment_->mutex);
  for (const auto& [key, value] : changes) environment_->unwritten.erase(key);
  return OkStatus();
}

Status KeyStore::WriteLater(const Changes& changes, std::function<void()> on_durable) {
  MutexLock lock(environment_->mutex);
  const bool fits = environment_->unwritten.size() < kMaxUnwrittenKeys;
  for (const auto& [key, value] : changes)
    if (fits) environment_->unwritten[key] = value;
  lock.Unlock();
  const auto commit = [environment = environment_,
                       notify = fits ? std::move(on_durable) : nullptr] {
    RETURN_IF_ERROR(environment->CommitUnwritten());
    if (notify) notify();
    return OkStatus();
  };
  if (const Status queued = AccessDiskLater(directory_, commit); !queued.ok())
    log::Warning("{}", MessageOf(queued));
  return fits ? OkStatus()
              : ResourceExhausted("too many changes wait for the disk of {}", directory_);
}

Status KeyStore::Sync() {
  return AccessDisk(directory_, std::bind_front(&Environment::CommitUnwritten, environment_));
}

}  // namespace sixfold::control
