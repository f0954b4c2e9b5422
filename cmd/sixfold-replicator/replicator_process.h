// ReplicatorProcess runs a Replicator on real sockets, and answers the control requests for it.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "core/base/net/posix_network.h"
#include "core/cluster/config/cluster_config.h"
#include "core/cluster/topology/control_socket.h"
#include "storage/access/cluster_volume.h"
#include "storage/global/replicator.h"

namespace sixfold::storage::global {

class ReplicatorProcess {
 public:
  /// `cluster` must outlive this object.
  explicit ReplicatorProcess(const ClusterConfig& cluster) : cluster_(cluster) {}

  /// Runs until a signal asks the process to stop. Fails if the settings cannot be used.
  Status Run();

 private:
  /// Reads the settings, and replaces the replicator if they have changed.
  Status Reload();
  /// Starts the replicator, unless it runs already or the volume is not readable yet.
  Status EnsureReplicator();
  VolumeOptions OptionsOfVolume() const;
  void RequestCheckpoint();
  void Serve(const std::string& request, const topology::ControlReply& reply);
  std::string Answer(const Status& result) const;

  const ClusterConfig& cluster_;
  EventLoop loop_;
  SystemClock clock_;
  SystemRandom random_;
  topology::ReplicatorSettings settings_;
  std::unique_ptr<TlsIdentity> tls_;  // Null unless the cluster has several hosts.
  std::unique_ptr<PosixNetwork> network_;
  ClusterVolume volume_;
  Status reader_error_;
  std::vector<topology::PendingCall> checkpoint_calls_;
  std::unique_ptr<Replicator> replicator_;
};

}  // namespace sixfold::storage::global
