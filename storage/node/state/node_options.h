// Defines the settings of a storage daemon. They do not change while it runs.
#pragma once

#include <array>
#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "core/base/uuid.h"
#include "storage/log/segment_log.h"
#include "storage/log/superblock.h"
#include "storage/node/apply/shared_memory.h"
#include "storage/node/checkpoint/checkpointer.h"
#include "storage/node/disk/log_archive.h"
#include "storage/node/state/scrub_options.h"
#include "storage/node/state/spread_options.h"

namespace sixfold::storage {

struct NodeOptions {
  std::string cluster_id;
  std::string az;
  /// The AZ's index in the configuration file. Its initial copies are 2*index+1 and 2*index+2.
  uint32_t az_index = 0;
  std::string data_dir;
  std::string address;         // For example "unix:/path/storage-az-a.sock".
  std::string tls_address;     // "tls:host:port" for other hosts, or empty.
  std::string control_socket;  // Empty if there is no control socket.
  /// The mounts when the daemon started. The first two hold the copies' directories, and the rest
  /// are data mounts (data_mounts.h).
  std::vector<std::string> mounts;
  std::vector<std::string> copy_directories;  // The directories of copies 0 and 1.
  /// For each copy, the number of this host's copies on its file system, itself included.
  std::array<uint32_t, 2> copies_on_file_system = {1, 1};
  /// The mounts are on another cluster's disks, whose last free space is left to that cluster.
  bool borrows_disks = false;
  /// Returns the mount of the clone `id` on the file system of one of this AZ's mounts.
  std::function<std::string(const std::string& mount, const std::string& id)> mount_of_clone;
  std::vector<std::string> peers;  // The addresses of the daemons of the other AZs.
  bool create = false;             // Formats empty mounts as the initial copies of `volume`.
  Uuid volume;                     // If this is nil, the superblocks determine the volume.
  /// If true, a copy that is created in the second slot is a log-only copy.
  bool creates_log_only = false;
  bool allow_network_filesystem = false;
  /// The ID of the key that must protect the cluster's directory on each mount (fscrypt.h). It is
  /// empty if the cluster is not encrypted.
  std::string data_key_id;
  bool records_log_extent = true;  // Only the simulator turns this off, for its older seeds.
  SegmentLogOptions log;
  CheckpointOptions checkpoint;
  RunOptions runs;
  ScrubOptions scrub;
  ArchiveOptions archive;
  uint64_t retain_log_bytes = 4ull << 30;  // The limit of LogRetention; 0 disables it.
  bool has_backup = false;  // LogRetention also retains the log that is not backed up yet.
  SharedMemoryOptions shared_memory;
  uint64_t group_bytes = 10ull << 30;  // A larger protection group is split.
  size_t open_groups_max = 512;        // The number of groups that stay open in each base store.
  uint64_t move_bytes_per_s = 64 << 20;
  uint64_t compaction_min_bytes = 8 << 20;  // No group is rewritten to free less than this.
  /// A process that holds a read transaction longer is killed.
  uint64_t read_hold_max_ms = 3'600'000;
  /// A copy that has been failed this long is replaced; 0 disables that.
  uint64_t replace_after_ms = 0;
  SpreadOptions spread;

  /// Marks the daemon as an additional node, and turns off what only a first node does.
  void MakeAdditional() {
    spread.additional = true;
    archive = {};
    retain_log_bytes = replace_after_ms = 0;
    has_backup = false;
  }

  /// Returns the role of a new copy in slot `number`. An existing copy keeps its role.
  CopyRole RoleOfNewCopy(uint32_t number) const {
    return creates_log_only && number == 1 ? CopyRole::kLogOnly : CopyRole::kFull;
  }
};

}  // namespace sixfold::storage
