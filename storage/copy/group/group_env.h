// The LMDB environment of a protection group as its daemon has it: open for writing, and opened
// anew now and then.
//
// LMDB copies each page that a transaction changes into memory from malloc, and keeps that memory
// for later transactions until the environment is closed. With many groups it would add up to the
// size of the volume. Other processes notice nothing of the closing.
//
// Thread-safe. Whoever uses the environment keeps it open, and with it the memory, for so long.
#pragma once

#include <memory>
#include <string>

#include "core/base/mutex.h"
#include "core/base/status.h"
#include "storage/lmdb/lmdb_env.h"

namespace sixfold::storage {

/// Handles of a group's tables (base_group.h); the same whenever its environment is opened.
struct GroupTables {
  unsigned rows = 0;
  unsigned history = 0;
  unsigned tombstones = 0;
  unsigned meta = 0;

  static StatusOr<GroupTables> Open(LmdbEnv& env);
};

class GroupEnv {
 public:
  /// `options`: for opening it again.
  GroupEnv(std::shared_ptr<LmdbEnv> env, const LmdbOptions& options)
      : directory_(env->directory()), options_(options), kept_(std::move(env)), open_(kept_) {}

  /// Opens it where it is closed. DataLoss where its file is gone, or older than it was.
  StatusOr<std::shared_ptr<LmdbEnv>> Use();
  /// It is closed as soon as nobody uses it.
  void CloseWhenUnused();

 private:
  StatusOr<std::shared_ptr<LmdbEnv>> OpenAgain(size_t last_txn_id) const;

  const std::string directory_;
  const LmdbOptions options_;
  Mutex mutex_;
  std::shared_ptr<LmdbEnv> kept_ ABSL_GUARDED_BY(mutex_);  // null: it is closed, or to be
  std::weak_ptr<LmdbEnv> open_ ABSL_GUARDED_BY(mutex_);
  size_t last_txn_id_ ABSL_GUARDED_BY(mutex_) = 0;  // when it was last let go
};

}  // namespace sixfold::storage
