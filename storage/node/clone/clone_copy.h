// The copy of a clone that shares its files with one copy of this AZ. It has the same number, and
// is on the same disks. Must be used only on the home thread, except for base_options().
#pragma once

#include <string>

#include "core/topology/fork_messages.h"
#include "storage/log/lineage.h"
#include "storage/node/disk/copy_slot.h"
#include "storage/node/state/data_mounts.h"
#include "storage/node/state/node_options.h"

namespace sixfold::storage {

class CloneCopy {
 public:
  /// Returns the clone's counterpart of `parent`, without changing a disk. Returns InvalidArgument
  /// if `target` lacks one of the mounts. `disk` and `options` must outlive the result.
  static StatusOr<CloneCopy> Of(Disk& disk, const NodeOptions& options, const CopySlot& parent,
                                const topology::ForkTarget& target);

  const BaseOptions& base_options() const { return base_; }
  /// Returns ResourceExhausted if the disk has too little free space for the clone to run, and
  /// NotFound if sixfoldd has not created the clone's directory on the mount or has removed it.
  Status CheckMount() const;
  /// Creates the directories of the copy, if CheckMount() succeeds.
  Status CreateDirectories() const;
  /// Adds the log and the superblock to the cloned base store, which makes it a copy.
  Status Seed(const Lineage& lineage) const;
  /// Removes whatever a fork of the volume `parent` has left. Returns FailedPrecondition, and
  /// removes nothing, if the directory holds any other copy or one that a writer has opened.
  Status Remove(const Uuid& parent) const;

 private:
  CloneCopy(Disk& disk, const NodeOptions& options) : disk_(&disk), options_(&options) {}

  Disk* disk_;
  const NodeOptions* options_;
  uint32_t number_ = 0;  // The index in its AZ, 0 or 1.
  std::string cluster_id_;
  std::string parent_directory_;
  std::string cluster_directory_;
  std::string directory_;
  std::optional<DataMounts> data_mounts_;
  BaseOptions base_;
};

}  // namespace sixfold::storage
