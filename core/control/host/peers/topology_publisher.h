// TopologyPublisher owns the cluster store (local on a single host, etcd on several) and writes
// each new topology record to the file from which this host's proxy and instances read it. It also
// tells the other hosts of a new writer.
//
// All methods run on the event loop's thread.
#pragma once

#include <atomic>
#include <memory>

#include "core/base/clock.h"
#include "core/base/runtime/event_loop.h"
#include "core/cluster/config/cluster_config.h"
#include "core/cluster/topology/memory_file.h"
#include "core/cluster/topology/topology.h"
#include "core/control/host/peers/topology_store.h"

namespace sixfold::control {

class EtcdTopologyStore;
class PeerHosts;

class TopologyPublisher {
 public:
  /// Starts from the record in the file, if there is one. The arguments must outlive the object.
  TopologyPublisher(EventLoop& loop, const Clock& clock, const ClusterConfig& config,
                    PeerHosts& peers, const ClusterConfig& deployment);
  TopologyPublisher(const TopologyPublisher&) = delete;

  /// Publishes the record again if the last attempt has failed.
  void Poll(uint64_t now_ms);
  /// Deletes the record of an earlier volume in this data directory, which would supersede every
  /// record of a new one.
  void DiscardRecord();

  TopologyStore& store() { return *store_; }
  /// Returns the store if the cluster has several hosts, and null otherwise.
  EtcdTopologyStore* etcd() { return etcd_; }

 private:
  void MakeLocalStore();
  void OnRecord(topology::Topology record);
  Status UpdateLiveRecord();
  void WriteRecord();

  const ClusterConfig& config_;
  PeerHosts& peers_;
  std::unique_ptr<TopologyStore> store_;
  EtcdTopologyStore* etcd_ = nullptr;
  topology::Topology record_;  // The record as this host's processes see it.
  topology::LiveFile live_{config_.TopologyFile()};
  /// True if the record must be published again. The thread that writes the file also sets it.
  const std::shared_ptr<std::atomic<bool>> failed_ = std::make_shared<std::atomic<bool>>();
  uint64_t retry_ms_ = 0;
};

}  // namespace sixfold::control
