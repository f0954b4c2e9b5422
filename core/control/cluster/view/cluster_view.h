// ClusterView is the read model of a cluster. It combines what the other parts last observed into
// the cluster's health and description. It changes nothing and sends no requests.
//
// All methods run on the event loop's thread.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "core/cluster/config/cluster_config.h"
#include "core/control/cluster/health/health.h"
#include "core/control/cluster/view/cluster_description.h"

namespace sixfold::control {

class Backtracks;
class BackupMonitor;
class CertificateKeeper;
class TopologyStore;
class ControlGroups;
class Election;
class EndpointSockets;
class EtcdMonitor;
class EngineUpgrade;
class Instance;
class Maintenance;
class NodeMonitor;
class PeerHosts;
class ReaderScaling;
class StorageDaemons;
class Supervisor;
class VolumeCreation;

class ClusterView {
 public:
  struct Sources {
    const ClusterConfig& config;
    const Supervisor& supervisor;
    const ControlGroups& groups;
    const EndpointSockets& sockets;
    const StorageDaemons& storage;
    const VolumeCreation& volume;
    const PeerHosts& peers;
    const TopologyStore& store;
    const Election& election;
    const Backtracks& backtracks;
    const Maintenance& maintenance;
    const ReaderScaling& scaling;
    const BackupMonitor& backup;
    const CertificateKeeper& certificates;
    std::string metrics_address;
    std::string console_address;
    const std::string& rds_api_url;
    std::function<PauseStatus()> describe_pause = [] { return PauseStatus(); };
    std::function<EncryptionStatus()> describe_encryption = [] { return EncryptionStatus(); };
    const NodeMonitor* nodes = nullptr;
    const EtcdMonitor* etcd = nullptr;  // Null on a single host.
    const EngineUpgrade* engine_upgrade = nullptr;
  };

  /// The sources must outlive the view.
  explicit ClusterView(Sources sources) : sources_(std::move(sources)) {}

  /// Evaluates the health from the most recent reports of all processes (docs/concepts/health.md).
  /// A paused cluster is healthy and writable, because it resumes for the next client.
  Health CheckHealth() const;
  /// Evaluates the health without regard to a pause.
  Health CheckProcesses() const;
  PauseStatus DescribePause() const { return sources_.describe_pause(); }
  /// Returns the state of the whole cluster.
  ClusterDescription Describe() const;
  BackupStatus DescribeBackup() const;
  /// Returns all storage nodes, or none if each AZ has only one.
  std::vector<NodeDescription> DescribeNodes() const;
  /// Returns the id of the writer, or an empty string if there is none.
  const std::string& writer() const;
  const Sources& sources() const { return sources_; }

 private:
  InstanceDescription DescribeInstance(const Instance& instance) const;
  StorageDescription DescribeStorage(size_t az_index) const;
  VolumeDescription DescribeVolume() const;
  HostDescription DescribeHost(const HostConfig& host) const;

  const Sources sources_;
};

}  // namespace sixfold::control
