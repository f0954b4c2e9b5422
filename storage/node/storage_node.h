// The storage daemon of one AZ. This class creates the daemon's parts, connects them, and drives
// them from one timer, which slows down while the daemon is idle.
//
//   CopySet         the AZ's two copies, each with a log and a base store
//   ServingState    the recent layer, the copy that readers use, and checkpoints
//   SessionSet      the connections of writers and peers
//   RequestHandler  the storage protocol
//   ControlHandler  the control socket
//   CopySwitch      takes copies offline and brings them back
//   DiskBalancer    moves protection groups between the mounts of a copy
//   GroupCompactor  rewrites protection groups that waste space
//   PeerCatchUp     fetches missing log and base stores from other copies
//   VolumeForker    creates the copies of a clone
//   LayerMonitor    measures and flattens the files that are shared with clones
//   PlacementService  moves key ranges between the nodes of an AZ
//   LogScrub        finds and repairs corruption in the logs
//   BaseScrub       finds and repairs corruption in the base stores
//   JobScheduler    shares the checkpoint thread between checkpoints and background jobs
//
// The recent layer holds the newest row versions in shared memory, and a base store holds a copy's
// checkpointed rows on disk. The writer sends each batch of commits once. It is appended to both
// logs and acknowledged, applied to the recent layer when it is durable, and later checkpointed
// into the base stores. While the recent layer is full, acknowledgements are delayed, which applies
// backpressure to the writer.
//
// Everything runs on one home thread (the thread of the event loop), except for background jobs
// such as checkpoints.
#pragma once

#include <functional>
#include <memory>
#include <string>

#include "core/base/net/network.h"
#include "core/base/runtime/poll_timer.h"
#include "core/base/runtime/task_loop.h"
#include "storage/node/disk/fault_disk.h"
#include "storage/node/request_handler.h"
#include "storage/node/state/copy_set.h"
#include "storage/node/state/node_options.h"
#include "storage/node/state/node_seams.h"
#include "storage/node/state/serving_state.h"
#include "storage/node/state/session_set.h"

namespace sixfold::topology {
class ControlServer;
}

namespace sixfold::storage {

class BaseScrub;
class ControlHandler;
class CopySwitch;
class DiskBalancer;
class DiskCommands;
class DiskSpaceMonitor;
class GroupCompactor;
class HistoryScrub;
class JobScheduler;
class LayerMonitor;
class LogOnlyKeeper;
class LogRetention;
class LogScrub;
class LossDeclarer;
class PeerCatchUp;
class PeerLinks;
class PlacementService;
class VolumeForker;
struct NodeStatus;

class StorageNode {
 public:
  using Seams = NodeSeams;

  /// Checks the mounts, opens or formats the copies, and starts listening. Returns an error, before
  /// it changes any file, if the mounts do not match the configuration. Also returns an error if
  /// the disks of both copies fail, or if the shared memory or a socket cannot be opened.
  static StatusOr<std::unique_ptr<StorageNode>> Open(const Seams& seams,
                                                     const NodeOptions& options);
  ~StorageNode();

  /// Prepares an orderly stop by recording the VDL in the superblocks, and then calls `done`. The
  /// log itself has only the VDL from before its last batch. Without this call, the next daemon
  /// could not serve the last commit until a writer confirms it.
  void RecordDurableLsn(std::function<void()> done);

  /// Returns the daemon's status (status_json.h). It refers to the copies, and is valid only until
  /// the event loop continues.
  NodeStatus CollectStatus() const;
  /// Returns the reply to the `status` command of the control socket.
  std::string StatusJson() const;
  DiskCommands& disks() { return *disks_; }
  LossDeclarer& loss_declarer() { return *loss_declarer_; }
  PlacementService& placement() { return *placement_; }
  VolumeForker& forker() { return *forker_; }
  /// Returns the address at which the daemon listens for clients on this host.
  std::string address() const { return listener_->address(); }

 private:
  StorageNode(const Seams& seams, const NodeOptions& options);
  void CreateMaintenanceParts();
  void CreateScheduler();
  Status Listen();
  void Tick();
  /// Returns true if the parts have nothing to do but to watch for faults and for scheduled work.
  bool IsIdle() const;
  void WatchDiskSpace();

  FaultDisk fault_disk_;  // Wraps the caller's disk. seams_.disk refers to it.
  const Seams seams_;
  const NodeOptions options_;
  CopySet copies_;
  ServingState serving_;

  // These are created once the copies are open.
  std::unique_ptr<PeerLinks> links_;
  std::unique_ptr<LogOnlyKeeper> log_only_;
  std::unique_ptr<PeerCatchUp> catch_up_;
  std::unique_ptr<LogRetention> retention_;
  std::unique_ptr<PlacementService> placement_;
  std::unique_ptr<LogScrub> log_scrub_;
  std::unique_ptr<BaseScrub> base_scrub_;
  std::unique_ptr<HistoryScrub> history_scrub_;
  std::unique_ptr<CopySwitch> switch_;
  std::unique_ptr<LossDeclarer> loss_declarer_;
  std::unique_ptr<VolumeForker> forker_;
  std::unique_ptr<LayerMonitor> layers_;
  std::unique_ptr<DiskSpaceMonitor> disk_space_;
  std::unique_ptr<DiskBalancer> balancer_;
  std::unique_ptr<GroupCompactor> compactor_;
  std::unique_ptr<DiskCommands> disks_;
  std::unique_ptr<JobScheduler> scheduler_;

  std::unique_ptr<ControlHandler> control_handler_;
  std::unique_ptr<topology::ControlServer> control_;  // Null if there is no control socket.
  std::unique_ptr<Listener> listener_;
  std::unique_ptr<Listener> tls_listener_;  // Null if the cluster has no other hosts.
  SessionSet sessions_;
  RequestHandler requests_;
  PollTimer tick_;
};

}  // namespace sixfold::storage
