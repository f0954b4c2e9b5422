#include "core/control/host/peers/topology_publisher.h"

#include <filesystem>
#include <utility>

#include "core/base/log.h"
#include "core/control/host/peers/etcd_topology_store.h"
#include "core/control/host/peers/peer_hosts.h"

namespace sixfold::control {

TopologyPublisher::TopologyPublisher(EventLoop& loop, const Clock& clock,
                                     const ClusterConfig& config, PeerHosts& peers)
    : config_(config),
      peers_(peers),
      record_(topology::ReadTopology(config.TopologyFile()).value_or(topology::Topology())) {
  if (!config_.is_multi_host()) {
    MakeLocalStore();
    return;
  }
  auto etcd = std::make_unique<EtcdTopologyStore>(
      loop, clock, config_, std::make_unique<EtcdClient>(loop, config_),
      [this](const topology::Topology& record) { OnRecord(record); });
  etcd_ = etcd.get();
  store_ = std::move(etcd);
}

void TopologyPublisher::Poll() {
  if (!record_written_) WriteRecord();
}

void TopologyPublisher::DiscardRecord() {
  std::error_code ignored;
  std::filesystem::remove(config_.TopologyFile(), ignored);
  record_ = {};
  if (!config_.is_multi_host()) MakeLocalStore();
}

void TopologyPublisher::MakeLocalStore() {
  store_ = std::make_unique<LocalTopologyStore>(
      record_, [this](const topology::Topology& record) { OnRecord(record); });
}

void TopologyPublisher::OnRecord(topology::Topology record) {
  if (config_.is_multi_host()) {
    for (topology::Member& member : record.members) {
      const InstanceConfig* const instance = config_.FindInstance(member.id);
      member.local = instance != nullptr && config_.IsLocal(*instance);
      if (member.local) member.mysql_address = "unix:" + config_.MysqlSocket(member.id);
    }
  }
  if (!FollowRecord(record_, std::move(record))) return;
  if (etcd_ != nullptr && etcd_->is_leader()) peers_.AnnounceTopologyChange();
  WriteRecord();
}

void TopologyPublisher::WriteRecord() {
  const Status written = topology::WriteTopology(config_.TopologyFile(), record_);
  // Poll() tries again until it succeeds; only the first failure is logged.
  if (std::exchange(record_written_, written.ok()) && !written.ok())
    log::Error(
        "cannot write the topology file: {}; retrying, and this host uses the previous topology "
        "until then",
        MessageOf(written));
}

}  // namespace sixfold::control
