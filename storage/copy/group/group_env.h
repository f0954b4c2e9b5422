// Holds the storage daemon's writable LMDB environment of one protection group, and reopens it from
// time to time to release memory.
//
// LMDB copies each page that a transaction changes into heap memory, and keeps that memory for
// later transactions until the environment is closed. With many groups, this would add up to the
// size of the volume. Closing the environment does not affect other processes.
//
// Thread-safe. The environment and its memory stay alive as long as any caller holds a pointer to
// it.
#pragma once

#include <memory>
#include <string>

#include "core/base/mutex.h"
#include "core/base/status.h"
#include "storage/lmdb/lmdb_env.h"

namespace sixfold::storage {

/// The handles of a group's tables (see base_group.h). They are the same each time the environment
/// is opened.
struct GroupTables {
  unsigned rows = 0;
  unsigned history = 0;
  unsigned tombstones = 0;
  unsigned meta = 0;

  /// Opens the four tables, and creates them in a new writable environment.
  static StatusOr<GroupTables> Open(LmdbEnv& env);
};

/// An LMDB environment that can be closed while it is idle and is reopened on demand.
class GroupEnv {
 public:
  /// `options` are used to reopen the environment.
  GroupEnv(std::shared_ptr<LmdbEnv> env, const LmdbOptions& options)
      : directory_(env->directory()), options_(options), pinned_(std::move(env)), open_(pinned_) {}

  /// Returns the environment, and reopens it if it is closed. Returns DataLoss if its file has
  /// disappeared or is older than it was.
  StatusOr<std::shared_ptr<LmdbEnv>> Use();
  /// Closes the environment as soon as its last user has released it.
  void CloseWhenUnused();

 private:
  StatusOr<std::shared_ptr<LmdbEnv>> Reopen(size_t last_txn_id) const;

  const std::string directory_;
  const LmdbOptions options_;
  Mutex mutex_;
  /// Keeps the environment open. Null if it is closed or about to be.
  std::shared_ptr<LmdbEnv> pinned_ ABSL_GUARDED_BY(mutex_);
  std::weak_ptr<LmdbEnv> open_ ABSL_GUARDED_BY(mutex_);
  /// The last committed transaction when CloseWhenUnused() was called.
  size_t last_txn_id_ ABSL_GUARDED_BY(mutex_) = 0;
};

}  // namespace sixfold::storage
