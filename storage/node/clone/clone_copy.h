// The copy of a clone that shares its files with one copy of this AZ. It has the same number, and
// is on the same disks. Must be used only on the home thread, except for PrepareMounts().
#pragma once

#include <string>

#include "core/cluster/topology/fork_messages.h"
#include "storage/log/lineage.h"
#include "storage/node/state/copy_set.h"
#include "storage/node/state/data_mounts.h"

namespace sixfold::storage {

class CloneCopy {
 public:
  /// Describes the clone's counterpart of `parent`, without touching a disk. `disk` and `options`
  /// must outlive this object.
  CloneCopy(Disk& disk, const NodeOptions& options, const CopySet& copies, const CopySlot& parent,
            const topology::ForkTarget& target);

  /// Returns ResourceExhausted if the disk has too little free space for the clone to run, and
  /// NotFound if sixfoldd has not created the clone's directory on a mount or has removed it.
  Status CheckMounts() const;
  /// Creates the directories of the copy, if CheckMounts() succeeds.
  Status CreateDirectories() const;
  /// Gives the clone's data mounts the labels of the parent's, and returns the options of its base
  /// store. Blocks.
  StatusOr<BaseOptions> PrepareMounts() const;
  /// Adds the log and the superblock to the cloned base store, which makes it a copy.
  Status Seed(const Lineage& lineage) const;
  /// Removes whatever a fork of the volume `parent` has left. Returns FailedPrecondition, and
  /// removes nothing, if the directory holds any other copy or one that a writer has opened.
  Status Remove(const Uuid& parent) const;

 private:
  std::string ClusterDirectory(size_t mount) const;

  Disk* disk_;
  const NodeOptions* options_;
  uint32_t number_;  // The index in its AZ, 0 or 1.
  CopyRole role_;
  AzLayout parent_;
  AzLayout layout_;
  std::vector<size_t> own_mounts_;  // The indexes of the copy's mounts. The first holds its log.
  std::string directory_;
  DataMounts data_mounts_;  // Those of the clone, with the labels of the parent's.
};

}  // namespace sixfold::storage
