// Builds base stores from a backup.
//
// The result depends only on the recovery point and the options. Hosts that restore separately
// therefore get the same rows and the same protection groups. The functions block.
#pragma once

#include <memory>

#include "storage/backup/catalog/recovery_points.h"
#include "storage/copy/base_store.h"

namespace sixfold::storage::backup {

struct RestoreOptions {
  uint64_t group_bytes = uint64_t{10} << 30;  // Protection groups start at about half this size.
  size_t replay_step_bytes = 256 << 20;       // The log that is applied in one checkpoint.
  /// The keys that the base store is to hold. Chunks without any of them are not read.
  KeySet keys = KeySet::All();
  /// The value of the placement row, if the new volume is spread over several storage nodes.
  std::string placement;
  WarningCallback warn;  // It is told if an older export replaces a damaged one.
};

/// Builds a durable base store whose applied LSN is that of `point`. `base.directory` must not
/// exist. If the point's export is damaged, it starts again from an older one. Fails with DataLoss,
/// naming a missing or damaged object, if no export is left. After a failure, the caller must
/// delete the directory.
StatusOr<std::unique_ptr<BaseStore>> RestoreBase(ObjectStore& store, const RecoveryPoint& point,
                                                 BaseOptions base, const RestoreOptions& options,
                                                 const ProgressCallback& progress);

/// Returns FailedPrecondition if a backtrack, or the seeding of a secondary cluster, was in
/// progress at the restored point. Only some of the rows have been replaced then.
Status CheckRowsComplete(const BaseStore& base);

/// Copies a restored base store page by page. `copied` is called with the bytes of each step.
Status DuplicateBase(const BaseStore& from, const BaseOptions& to, BackgroundWorker& worker,
                     const std::function<Status(uint64_t bytes)>& copied);

}  // namespace sixfold::storage::backup
