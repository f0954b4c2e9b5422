// Defines the settings of a storage daemon. They do not change while it runs.
#pragma once

#include <array>
#include <cstdint>
#include <string>
#include <vector>

#include "core/base/uuid.h"
#include "storage/log/segment_log.h"
#include "storage/node/apply/shared_memory.h"
#include "storage/node/checkpoint/drainer.h"
#include "storage/node/disk/log_archive.h"
#include "storage/node/state/scrub_options.h"

namespace sixfold::storage {

struct NodeOptions {
  std::string cluster_id;
  std::string az;
  uint32_t az_index = 0;  // in the YAML: founding copies are 2*index+1 and 2*index+2
  std::string data_dir;
  std::string address;                        // "unix:/…/storage-az-a.sock"
  std::string tls_address;                    // for other hosts: "tls:host:port"; "" for none
  std::string control_socket;                 // "" for none
  std::vector<std::string> mounts;            // checked; copy n lies under mounts[n % size]
  std::vector<std::string> copy_directories;  // of copies 0 and 1
  /// For each copy, the number of this host's copies on its file system, itself included.
  std::array<uint32_t, 2> copies_on_file_system = {1, 1};
  std::vector<std::string> peers;  // addresses of the other AZs' daemons
  bool create = false;             // format empty mounts as founding copies …
  Uuid volume;                     // … of this volume; else nil: whatever the superblocks say
  bool allow_network_filesystem = false;
  bool records_log_extent = true;  // Only the simulator turns this off, for its older seeds.
  SegmentLogOptions log;
  DrainOptions drain;
  ScrubOptions scrub;
  ArchiveOptions archive;
  uint64_t retain_log_bytes = 4ull << 30;  // The limit of LogRetention; 0 disables it.
  SharedMemoryOptions shared_memory;
  uint64_t group_bytes = 10ull << 30;     // a larger protection group is split
  uint64_t read_hold_max_ms = 3'600'000;  // then the process that holds it is killed
  uint64_t replace_after_ms = 0;          // a copy that is out so long is built anew; 0: never
};

}  // namespace sixfold::storage
