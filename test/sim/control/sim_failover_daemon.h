// SimFailoverDaemon runs the real TopologyStore, Election, WriterWatchdog and health check of one
// host against a SimDataPlane.
#pragma once

#include "core/cluster/topology/topology.h"
#include "core/control/cluster/failover/election.h"
#include "core/control/cluster/failover/writer_watchdog.h"
#include "core/control/cluster/health/storage_health.h"
#include "core/control/host/peers/topology_store.h"
#include "core/control/host/supervisor/instance.h"
#include "test/sim/control/sim_data_plane.h"

namespace sixfold::control {

class SimFailoverDaemon {
 public:
  /// `routes` is the host's topology file, which its proxy follows.
  SimFailoverDaemon(SimDeployment& deployment, SimDataPlane& data, size_t host,
                    sim::SimProcess& process, topology::Topology& routes);

  /// Combines the same verdicts as ClusterView does for a cluster whose proxy runs.
  bool ReportsWritable() const;
  Election& election() { return election_; }

 private:
  class ObservedInstance;

  std::unique_ptr<TopologyStore> OpenStore(topology::Topology& routes);
  std::vector<Instance*> OpenInstances();
  void Poll();
  bool ReachesAz(size_t az) const {
    return deployment_.DaemonAnswers(host_, deployment_.HostOfAz(az));
  }
  /// Runs `serve` on the host of an AZ, if its daemon can be reached, and delivers the reply.
  Call Send(size_t az, uint64_t timeout_ms, const std::function<void(const Call::Done&)>& serve,
            Call::Done done);
  std::optional<bool> PeerReaches(const std::string& host, const Instance& instance) const;

  SimDeployment& deployment_;
  SimDataPlane& data_;
  const size_t host_;
  sim::SimProcess& process_;
  const ClusterConfig config_ = deployment_.ConfigOn(host_);
  const std::unique_ptr<TopologyStore> store_;
  StorageHealth storage_{config_};
  uint64_t next_status_ms_ = 0;
  std::vector<std::unique_ptr<Instance>> owned_instances_;
  const std::vector<Instance*> instances_ = OpenInstances();
  Election election_{process_.loop(), process_.clock(), config_, *store_, storage_, instances_};
  WriterWatchdog watchdog_{process_.clock(), config_, *store_, storage_,
                           std::bind_front(&SimFailoverDaemon::PeerReaches, this)};
  TaskLoop::Timer poll_;
};

}  // namespace sixfold::control
