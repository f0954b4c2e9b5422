// Runs the real StoreReplica, Operations, ClusterFleet, reconcilers and tasks of one host on
// stand-ins for the directories, the jobs and the processes of the clusters. As on a real disk, the
// directories are found by the cluster's ID, whichever volume they hold.
#pragma once

#include "core/base/disk/temporary_directory.h"
#include "core/control/fleet/lifecycle/cluster_definition.h"
#include "core/control/fleet/lifecycle/cluster_fleet.h"
#include "core/control/fleet/lifecycle/cluster_record.h"
#include "core/control/fleet/lifecycle/local_cluster.h"
#include "core/control/fleet/lifecycle/volume_origin.h"
#include "core/control/store/deployment_keys.h"
#include "core/control/store/etcd_store.h"
#include "core/control/store/operations/operations.h"
#include "core/control/store/spec/spec_catalog.h"
#include "core/control/store/spec/stored_spec.h"
#include "core/control/store/state/control_state.h"
#include "core/control/store/store_replica.h"
#include "test/sim/control/memory_store.h"
#include "test/sim/control/sim_deployment.h"

namespace sixfold::control {

inline constexpr char kOnlyRequestedDeletions[] = "a volume is deleted only on request";
inline constexpr const char* kSimOrigins[] = {"empty", "restored", "cloned"};

/// Holds what one host has under one cluster ID.
struct SimClusterFiles {
  std::string data_dir;  // The volume that owns data_dir, or empty if there is none.
  std::string config;
  bool used = false;   // See DataDirState::kUsed.
  std::string copies;  // The volume that has copies on the mounts, or empty.
  bool has_commits = false;
  std::optional<RuntimeStart> processes;
};

/// Holds the state of a host that survives its daemon.
struct SimHostFiles {
  TemporaryDirectory directory{"control-sim", "/dev/shm"};
  std::unique_ptr<ControlState> state = ControlState::Open(directory / "control").value();
  MemoryStore store;  // The store of a single host, or else this host's copy.
  std::string keys;
  std::map<std::string, SimClusterFiles> clusters;
};

/// Records what the operator has asked for and has been told about one volume.
struct VolumeHistory {
  bool created = false;  // Its creation has succeeded.
  bool removed = false;  // Copies with commits have been removed.
  /// The deletions that have their final snapshot or need none, and have not been declined.
  std::set<std::string> deletions;
};

struct SimFleetWorld {
  SimDeployment& deployment;
  std::vector<SimHostFiles> hosts{deployment.hosts()};
  std::map<std::string, VolumeHistory> volumes = {};
  bool steps_fail = false;  // If true, jobs and the work on the mounts fail at random.
};

class SimFleet final : public ClusterFleet {
 public:
  SimFleet(SimFleetWorld& shared, size_t host, sim::SimProcess& process, StoreReplica& store,
           Operations& operations);

  std::vector<std::string> Hosts() const override;
  std::set<std::string> UnreachableHosts() const override;
  StatusOr<SpecCatalog::Cluster> FindSpec(const std::string& id) const override;
  StatusOr<DefinedCluster> Place(const ClusterRecord& record, const ClusterOverrides&) override {
    return DefinedCluster{.stored = {.volume = record.volume}};
  }
  void ForgetPassword(const std::string&) override {}
  StatusOr<ClusterReadiness> Readiness(const std::string& id) const override;
  std::unique_ptr<VolumeStep> StartFinalSnapshot(OperationContext& operation,
                                                 const std::string& name,
                                                 ResultCallback<JsonObject> done) override;
  JsonObject Summarize(const ClusterRecord&) const override { return {}; }

 private:
  class Local;

  std::unique_ptr<LocalCluster> OpenLocal(const ClusterRecord& record) override;
  /// Runs `done` after a random time, but not while the host's disk hangs.
  std::unique_ptr<VolumeStep> StartStep(StatusCallback done);
  void RemoveCopies(const std::string& id);

  SimFleetWorld& shared_;
  SimDeployment& deployment_ = shared_.deployment;
  const size_t index_;
  mutable std::map<std::string, SpecCatalog::Cluster> specs_;  // By their stored values.
};

struct SimFleetDaemon {
  SimFleetDaemon(SimFleetWorld& shared, size_t host, sim::SimProcess& process);

  DeploymentKeys keys;
  EtcdStore etcd;
  StoreReplica store;
  std::optional<SimFleet> fleet;
  std::unique_ptr<Operations> operations;
};

}  // namespace sixfold::control
