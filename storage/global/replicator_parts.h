// Defines the environment and the settings that the classes of the replicator share.
#pragma once

#include <cstdint>
#include <functional>

#include "core/base/clock.h"
#include "core/base/net/network.h"
#include "core/base/random.h"
#include "core/base/runtime/task_loop.h"
#include "core/cluster/topology/replicator.h"
#include "storage/client/volume.h"

namespace sixfold::storage::global {

class LocalLog;

/// The environment of the replicator, which the simulator replaces. It must outlive the replicator.
struct ReplicatorSeams {
  TaskLoop& loop;
  const Clock& clock;
  Random& random;
  Network& storage_network;  // Reaches the storage daemons of this cluster.
  Network& peer_network;     // Reaches the other members.
  VolumeReader& reader;
};

struct ReplicatorOptions {
  topology::ReplicatorSettings settings;
  VolumeOptions volume;
  Uuid volume_id;
  /// The approximate size of a message, and of a commit that deletes rows before seeding.
  uint64_t message_bytes = 512 << 10;
  /// The limit of the bytes that a secondary has not acknowledged. Divided by the round-trip time,
  /// it is the highest throughput.
  uint64_t window_bytes = 32 << 20;
  /// Asks the storage daemons for a checkpoint, without waiting for it.
  std::function<void()> request_checkpoint = [] {};
};

struct ReplicatorParts : ReplicatorSeams {
  const ReplicatorOptions& options;
  LocalLog& log;
};

}  // namespace sixfold::storage::global
