#include "storage/copy/group/group_env.h"

#include <sys/stat.h>

#include <cerrno>

namespace sixfold::storage {

StatusOr<GroupTables> GroupTables::Open(LmdbEnv& env) {
  GroupTables tables;
  ASSIGN_OR_RETURN(tables.rows, env.OpenTable("rows", KeyOrder::kBytes));
  ASSIGN_OR_RETURN(tables.history, env.OpenTable("history", KeyOrder::kVersioned));
  ASSIGN_OR_RETURN(tables.tombstones, env.OpenTable("tombstones", KeyOrder::kBytes));
  ASSIGN_OR_RETURN(tables.meta, env.OpenTable("meta", KeyOrder::kBytes));
  return tables;
}

StatusOr<std::shared_ptr<LmdbEnv>> GroupEnv::Use() {
  MutexLock lock(mutex_);
  if (auto env = open_.lock()) return env;
  const size_t last_txn_id = last_txn_id_;
  lock.Unlock();
  ASSIGN_OR_RETURN(auto env, OpenAgain(last_txn_id));  // two who do so at once get the same
  lock.Lock();
  open_ = kept_ = env;
  return env;
}

void GroupEnv::CloseWhenUnused() {
  std::shared_ptr<LmdbEnv> closing;  // after the lock is given back
  MutexLock lock(mutex_);
  closing = std::move(kept_);
  if (closing != nullptr) last_txn_id_ = closing->last_txn_id();
}

/// LMDB would make an empty environment where it finds no file, or one without bytes.
StatusOr<std::shared_ptr<LmdbEnv>> GroupEnv::OpenAgain(size_t last_txn_id) const {
  struct stat info = {};
  if (::stat((directory_ + "/data.mdb").c_str(), &info) != 0 && errno != ENOENT)
    return ErrnoStatus(errno, "open " + directory_);
  if (info.st_size == 0) return Corrupt("open {}: its file is gone", directory_);
  ASSIGN_OR_RETURN(auto env, LmdbEnv::Open(directory_, options_));
  if (env->last_txn_id() < last_txn_id)
    return Corrupt("open {}: its file has lost transaction {}", directory_, last_txn_id);
  RETURN_IF_ERROR(GroupTables::Open(*env).status());
  return env;
}

}  // namespace sixfold::storage
