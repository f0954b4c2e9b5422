// What must hold of an AZ's mounts before anything on them is touched, and what lies there.
//
// Two kinds of trouble: a disk that cannot be used, which takes out the copies on it, and a mount
// that is not this AZ's (another cluster's, another volume's, a network file system), which is a
// mistake of the configuration and stops the daemon.
//
// A mount without the cluster's directory `sixfold-<cluster>` may be the mount point of a disk that
// is not mounted. No copy is built there until an operator says that the disk was replaced, which
// creates that directory.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "core/base/disk/disk.h"
#include "storage/node/disk/copy_slot.h"
#include "storage/node/state/node_options.h"

namespace sixfold::storage {

struct FoundCopy {
  CopyId id;       // none: an empty directory, or its superblock cannot be read
  Status trouble;  // not OK: its disk cannot be used as it is
};

struct FoundMounts {
  Uuid volume;  // nil where no copy says it and none is given
  std::vector<FoundCopy> copies;
};

/// Returns the superblock of the copy in `directory`, or nothing if no copy has been there. Returns
/// FailedPrecondition if the copy is not this AZ's, and NotFound if it has lost its superblock.
StatusOr<std::optional<Superblock>> FindCopy(Disk& disk, const NodeOptions& options,
                                             const std::string& directory);

/// Returns the configured mount that contains `directory`.
std::string MountOf(const NodeOptions& options, const std::string& directory);
/// Returns OK if the mount of `directory` has the cluster's directory, which shows that its disk is
/// mounted. Otherwise returns an error that tells the operator what to do.
Status CheckDiskIsMounted(Disk& disk, const NodeOptions& options, const std::string& directory);
/// Returns true if the copy is out of service because CheckDiskIsMounted() failed.
bool HasEmptyMount(const CopySlot& slot);
/// Creates the cluster's directory on the mount of `directory`, so that a copy may be built there.
Status AcceptEmptyDisk(Disk& disk, const std::string& directory);

/// Where a copy is built whose own disk stays away: beside the other one.
std::string SubstituteDirectory(const NodeOptions& options, size_t number);
/// Where copy `number` is: its own directory, unless a substitute took its place.
std::string DirectoryOfCopy(Disk& disk, const NodeOptions& options, size_t number);

/// Not OK: the configuration is wrong, the disks of both copies fail, or any cannot be used and the
/// copies are to be made (`create`).
StatusOr<FoundMounts> CheckMounts(Disk& disk, const NodeOptions& options);

/// Returns true if a mount or a file is absent or corrupt. A daemon whose copies are both in that
/// state still starts, so that the other AZs can serve and its status can report the cause.
bool IsAbsentOrCorrupt(const Status& trouble);
/// Not a disk's trouble but somebody's mistake.
bool IsMisconfigured(const Status& status);

}  // namespace sixfold::storage
