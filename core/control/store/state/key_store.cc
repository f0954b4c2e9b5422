#include "core/control/store/state/key_store.h"

#include <lmdb.h>
#include <unistd.h>

#include "core/base/disk/private_files.h"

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

/// Runs `body(txn, dbi)` in a transaction and commits if it returned 0.
template <typename Body>
int InTransaction(MDB_env* environment, unsigned flags, Body body) {
  MDB_txn* transaction = nullptr;
  int error = mdb_txn_begin(environment, nullptr, flags, &transaction);
  if (error != 0) return error;
  MDB_dbi dbi;
  error = mdb_dbi_open(transaction, nullptr, 0, &dbi);
  if (error == 0) error = body(transaction, dbi);
  if (error != 0) {
    mdb_txn_abort(transaction);
    return error;
  }
  return mdb_txn_commit(transaction);
}

}  // namespace

StatusOr<std::unique_ptr<KeyStore>> KeyStore::Open(const std::string& directory,
                                                   std::string_view what, size_t max_bytes) {
  RETURN_IF_ERROR(WithContext(CreatePrivateDirectories(directory), what));
  MDB_env* environment = nullptr;
  if (const int error = mdb_env_create(&environment); error != 0)
    return Internal("{}: create environment: {}", what, mdb_strerror(error));
  std::unique_ptr<KeyStore> store(new KeyStore(environment, what));
  int error = mdb_env_set_mapsize(environment, max_bytes);
  if (error == 0) error = mdb_env_open(environment, directory.c_str(), 0, 0600);
  if (error == 0) error = ExtendToLastPage(environment);
  if (error != 0) return store->Failure(error, "open " + directory);
  return store;
}

KeyStore::~KeyStore() { mdb_env_close(environment_); }

Status KeyStore::Failure(int error, std::string_view attempted) const {
  return Internal("{}: {}: {}", what_, attempted, mdb_strerror(error));
}

StatusOr<std::optional<std::string>> KeyStore::Get(std::string_view key) const {
  std::optional<std::string> found;
  const int error = InTransaction(environment_, MDB_RDONLY, [&](MDB_txn* transaction, MDB_dbi dbi) {
    MDB_val name = ToVal(key), value;
    const int got = mdb_get(transaction, dbi, &name, &value);
    if (got == 0) found = ToView(value);
    return got == MDB_NOTFOUND ? 0 : got;
  });
  if (error != 0) return Failure(error, "read " + std::string(key));
  return found;
}

Status KeyStore::Scan(
    std::string_view from,
    const std::function<bool(std::string_view key, std::string_view value)>& visit) const {
  const int error = InTransaction(environment_, MDB_RDONLY, [&](MDB_txn* transaction, MDB_dbi dbi) {
    MDB_cursor* cursor = nullptr;
    if (const int opened = mdb_cursor_open(transaction, dbi, &cursor); opened != 0) return opened;
    MDB_val key = ToVal(from), value;
    int got = mdb_cursor_get(cursor, &key, &value, MDB_SET_RANGE);
    while (got == 0 && visit(ToView(key), ToView(value)))
      got = mdb_cursor_get(cursor, &key, &value, MDB_NEXT);
    mdb_cursor_close(cursor);
    return got == MDB_NOTFOUND ? 0 : got;
  });
  return error == 0 ? OkStatus() : Failure(error, "scan");
}

Status KeyStore::Write(const Changes& changes) {
  const int error = InTransaction(environment_, 0, [&](MDB_txn* transaction, MDB_dbi dbi) {
    for (const auto& [key, value] : changes) {
      MDB_val name = ToVal(key), content = ToVal(value ? *value : std::string_view());
      const int changed = value ? mdb_put(transaction, dbi, &name, &content, 0)
                                : mdb_del(transaction, dbi, &name, nullptr);
      if (changed != 0 && changed != MDB_NOTFOUND) return changed;
    }
    return 0;
  });
  return error == 0 ? OkStatus() : Failure(error, "write");
}

}  // namespace sixfold::control
