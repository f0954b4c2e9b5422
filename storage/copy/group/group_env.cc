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
  // Concurrent callers get the same environment.
  ASSIGN_OR_RETURN(auto env, Reopen(last_txn_id));
  lock.Lock();
  open_ = pinned_ = env;
  return env;
}

void GroupEnv::CloseWhenUnused() {
  std::shared_ptr<LmdbEnv> closing;  // Destroyed after the mutex is released.
  MutexLock lock(mutex_);
  closing = std::move(pinned_);
  if (closing != nullptr) last_txn_id_ = closing->last_txn_id();
}

/// Checks the file first, because LMDB would create an empty environment if it is missing or empty.
StatusOr<std::shared_ptr<LmdbEnv>> GroupEnv::Reopen(size_t last_txn_id) const {
  struct stat info = {};
  if (::stat((directory_ + "/data.mdb").c_str(), &info) != 0 && errno != ENOENT)
    return ErrnoStatus(errno, "open " + directory_);
  if (info.st_size == 0)
    return Corrupt("cannot reopen {}: data.mdb is missing or empty", directory_);
  ASSIGN_OR_RETURN(auto env, LmdbEnv::Open(directory_, options_));
  if (env->last_txn_id() < last_txn_id)
    return Corrupt("cannot reopen {}: data.mdb has lost committed transaction {}", directory_,
                   last_txn_id);
  RETURN_IF_ERROR(GroupTables::Open(*env).status());
  return env;
}

}  // namespace sixfold::storage
