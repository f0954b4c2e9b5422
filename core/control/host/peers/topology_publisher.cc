#include "core/control/host/peers/topology_publisher.h"

#include <utility>

#include "core/base/disk/disk_guard.h"
#include "core/base/log.h"
#include "core/cluster/messages/peer_commands.h"
#include "core/control/host/peers/etcd_topology_store.h"
#include "core/control/host/peers/peer_hosts.h"

namespace sixfold::control {

TopologyPublisher::TopologyPublisher(EventLoop& loop, const Clock& clock,
                                     const ClusterConfig& config, PeerHosts& peers,
                                     const ClusterConfig& deployment)
    : config_(config),
      peers_(peers),
      record_(topology::ReadTopology(config.TopologyFile()).value_or(topology::Topology())) {
  // Its link needs the disk, so it must exist before a failover. WriteRecord() reports an error.
  UpdateLiveRecord().IgnoreError();
  if (!config_.is_multi_host()) {
    MakeLocalStore();
    return;
  }
  auto etcd = std::make_unique<EtcdTopologyStore>(
      loop, clock, config_, std::make_unique<EtcdClient>(loop, deployment), record_,
      [this](const topology::Topology& record) { OnRecord(record); });
  etcd_ = etcd.get();
  store_ = std::move(etcd);
}

void TopologyPublisher::Poll(uint64_t now_ms) {
  constexpr uint64_t kRetryMs = 1'000;
  if (now_ms < retry_ms_ || !failed_->exchange(false)) return;
  retry_ms_ = now_ms + kRetryMs;
  WriteRecord();
}

void TopologyPublisher::DiscardRecord() {
  RemovePath(config_.TopologyFile()).IgnoreError();
  record_ = {};
  UpdateLiveRecord().IgnoreError();
  store_->Put(record_);
}

void TopologyPublisher::MakeLocalStore() {
  store_ = std::make_unique<LocalTopologyStore>(
      record_, [this](const topology::Topology& record) { OnRecord(record); });
}

void TopologyPublisher::OnRecord(topology::Topology record) {
  if (!record.Supersedes(record_)) return;
  const topology::Member* const writer = record.Find(record.writer);
  if (record.epoch > record_.epoch && writer != nullptr && (writer->local || store_->is_leader()))
    peers_.Announce(EncodeCommand(messages::NewWriterCommand{writer->id, record.epoch.value()}),
                    [] {});
  record_ = std::move(record);
  WriteRecord();
}

Status TopologyPublisher::UpdateLiveRecord() {
  return live_.Publish(record_.cluster.empty() ? "" : topology::EncodeTopology(record_));
}

void TopologyPublisher::WriteRecord() {
  const auto write_file = [path = config_.TopologyFile(), record = record_, failed = failed_] {
    Status written = topology::WriteTopology(path, record);
    if (absl::IsFailedPrecondition(written)) return OkStatus();  // The file has it already.
    if (!written.ok()) *failed = true;
    return written;
  };
  Status published = UpdateLiveRecord();
  published.Update(AccessDiskLater(config_.TopologyFile(), write_file));
  if (!published.ok() && !failed_->exchange(true))
    log::Error("cannot publish the topology record: {}; retrying", MessageOf(published));
}

}  // namespace sixfold::control
