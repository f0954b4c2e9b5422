// Gives one storage daemon of one cluster exclusive use of the directory that holds a copy of the
// volume.
//
// Two mechanisms work together:
// 1. The daemon holds flock() on the directory itself. The kernel releases it when the daemon ends,
//    and a duplicate of the directory is not locked.
// 2. The file `owner` in the directory names the data directory of the cluster that used it last.
//    While that cluster's sixfoldd runs, no other cluster may lock the directory. This covers the
//    time in which the daemon restarts or the copy is detached, without keeping the disk busy.
//
// `owner` has two lines: the device and inode numbers of the directory and of the data directory,
// then the path of the data directory. It is ignored if the numbers no longer match. A duplicate of
// the directory is therefore free, and so is the directory of a cluster whose data directory has
// moved.
#pragma once

#include <string>

#include "core/base/status.h"
#include "core/base/unique_fd.h"

namespace sixfold {

/// Locks `directory` for the cluster in `data_dir` until the descriptor is closed, and records that
/// cluster as its owner. Returns FailedPrecondition if another process or cluster uses it.
StatusOr<UniqueFd> LockDirectory(const std::string& directory, const std::string& data_dir);

/// Returns the error that LockDirectory() would return now. Changes nothing.
Status CheckDirectoryIsFree(const std::string& directory, const std::string& data_dir);

/// Returns the data directory of the cluster that used `directory` last, if that still exists and
/// is not `data_dir`. Otherwise returns an empty string.
std::string FindOtherOwner(const std::string& directory, const std::string& data_dir);

}  // namespace sixfold
