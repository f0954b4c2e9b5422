// EtcdTopologyStore implements TopologyStore for several hosts with these keys in etcd
// (docs/internals/formats/host-links.md):
//
//   /sixfold/<cluster>/leader    "<host> <lease>" of the leader, attached to that lease
//   /sixfold/<cluster>/volume    the volume's id, chosen before any copy is formatted
//   /sixfold/<cluster>/created   "1" once all three AZs have created their initial copies
//
// Every sixfoldd reads the keys at least once a second. Only the hosts of the three AZs can lead,
// and each of them renews a lease. Such a host that finds no
// leader creates the leader key with its lease, provided that the key is still absent. It becomes
// the leader only after reading the keys again.
//
// Leadership ends after 90% of the lease time, measured on the host's monotonic clock from before
// it sent the last successful keep-alive. etcd starts counting later, so the key still exists when
// the host stops acting as the leader.
//
// The store sends one request at a time and runs on the event loop's thread. While etcd is
// unreachable, the last values remain in effect, and there is no leader once the lease expires.
#pragma once

#include <functional>
#include <string>

#include "core/base/clock.h"
#include "core/cluster/config/cluster_config.h"
#include "core/control/host/peers/etcd_client.h"
#include "core/control/host/peers/topology_store.h"

namespace sixfold::control {

class EtcdTopologyStore final : public TopologyStore {
 public:
  EtcdTopologyStore(TaskLoop& loop, const Clock& clock, const ClusterConfig& config,
                    std::unique_ptr<EtcdApi> client, topology::Topology last,
                    RecordCallback on_record);

  bool is_leader() const override;
  bool has_leader() const override;
  std::string leader() const override { return leader_; }
  void Resign() override;

  /// Returns true once the keys have been read at least once.
  bool known() const { return known_; }
  const std::string& volume_id() const { return volume_id_; }
  /// Returns true if etcd records that the volume has been created.
  bool created() const { return created_; }
  /// Stores the volume's id asynchronously, unless etcd already has one. volume_id() returns the id
  /// that was chosen.
  void ProposeVolume(const std::string& id) { proposed_volume_ = id; }
  /// Records in etcd, asynchronously, that the volume has been created.
  void RecordCreated() { record_created_ = true; }
  /// Returns the error of the last request to etcd, or an empty string if it succeeded.
  const std::string& last_error() const { return last_error_; }

 private:
  using Handle = void (EtcdTopologyStore::*)(const nlohmann::json& json, uint64_t sent_ms);

  void SendNextRequest();
  void Post(const std::string& path, const nlohmann::json& json, Handle handle);
  void OnRequestFailed(const std::string& last_error);
  void OnGranted(const nlohmann::json& json, uint64_t sent_ms);
  void OnLeaseRenewed(const nlohmann::json& json, uint64_t sent_ms);
  void OnRead(const nlohmann::json& json, uint64_t sent_ms);
  /// Handles the reply to a write whose result is learned by reading the keys again.
  void OnWritten(const nlohmann::json& json, uint64_t sent_ms);
  void ReadKeys();
  void CreateKey(const std::string& name, const std::string& value, const std::string& lease);
  void Revoke();
  void SetLeader(bool is_leader, std::string_view why);
  void RecordError(const std::string& last_error);
  std::string Key(const std::string& name) const;
  std::string LeaderValue() const;

  TaskLoop& loop_;
  const Clock& clock_;
  const ClusterConfig& config_;
  const std::unique_ptr<EtcdApi> client_;
  TaskLoop::Timer tick_;
  std::string last_error_;
  bool resigned_ = false;

  std::string lease_;              // Empty if there is no lease.
  uint64_t lease_until_ms_ = 0;    // By this host's monotonic clock.
  uint64_t renewed_ms_ = 0;        // When the last successful renewal was sent.
  bool holds_leader_key_ = false;  // According to the last read of the keys.
  bool keys_are_current_ = false;  // No request has failed since that read.
  std::string leader_;

  bool known_ = false;
  bool read_due_ = true;
  uint64_t read_ms_ = 0;
  std::string volume_id_;
  bool created_ = false;
  std::string proposed_volume_;
  /// True once RecordCreated() has been called.
  bool record_created_ = false;
};

}  // namespace sixfold::control
