// Defines the interfaces through which a storage daemon accesses the clock, random numbers, disks,
// the network and threads. They are called seams because the deterministic simulator (test/sim)
// substitutes its own implementations there.
#pragma once

#include <functional>
#include <memory>

#include "core/base/clock.h"
#include "core/base/disk/disk.h"
#include "core/base/net/network.h"
#include "core/base/random.h"
#include "core/base/runtime/background_worker.h"
#include "core/base/runtime/task_loop.h"
#include "core/base/status.h"

namespace sixfold {
class EventLoop;
}  // namespace sixfold

namespace sixfold::storage {

/// Holds the dependencies of a storage daemon (StorageNode) on its environment.
struct NodeSeams {
  TaskLoop& loop;
  Disk& disk;
  Network& network;
  const Clock& clock;
  Random& random;
  /// Watches the control socket. It may be null if the daemon has no control socket.
  EventLoop* sockets = nullptr;
  /// Creates a worker for background jobs. If it is empty, each worker gets its own thread.
  std::function<std::unique_ptr<BackgroundWorker>()> make_worker = {};
  /// Called once when the daemon must be restarted to rebuild its shared memory.
  std::function<void(const Status& cause)> restart = {};
};

}  // namespace sixfold::storage
