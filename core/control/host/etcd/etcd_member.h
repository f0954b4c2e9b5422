// EtcdMember runs this host's member of the managed etcd, with its data in <data_dir>/control/etcd.
// It takes the steps of etcd_membership.h until the member votes, and then keeps its database
// small.
//
// A host cannot tell a new deployment from one whose other hosts are unreachable. It therefore
// creates an etcd cluster only on request (CreateEtcdFile()), and only if it finds no quorum.
//
// All methods run on the event loop's thread.
#pragma once

#include <functional>

#include "core/base/runtime/blocking_calls.h"
#include "core/base/runtime/event_loop.h"
#include "core/cluster/config/services/managed_etcd.h"
#include "core/control/host/etcd/etcd_monitor.h"
#include "core/control/host/peers/etcd_client.h"
#include "core/control/host/supervisor/process_table.h"
#include "core/control/host/supervisor/supervised.h"

namespace sixfold::control {

/// Returns the file that makes the next sixfoldd create an etcd cluster with itself as the only
/// member. The member keeps its data, if it has any.
inline std::string CreateEtcdFile(const ClusterConfig& cluster) {
  return cluster.data_dir + "/create-etcd";
}

/// Returns the path of the program `etcd` in PATH, or FailedPrecondition.
StatusOr<std::string> FindEtcdProgram();

class EtcdMember {
 public:
  /// Returns the serial numbers of the certificates that the member must refuse.
  using Revocations = std::function<std::set<uint64_t>()>;

  /// Starts or adopts the process if the member has data. The references must outlive the object.
  EtcdMember(EventLoop& loop, const ClusterConfig& config, ProcessTable& processes,
             const EtcdMonitor& monitor, Revocations revocations);
  EtcdMember(const EtcdMember&) = delete;

  void Stop(std::function<void()> done);
  /// Kills the process, unless an earlier sixfoldd has started it.
  void UndoStart();

 private:
  std::vector<std::string> Arguments() const;
  std::string directory() const { return config_.ControlDir() + "/etcd"; }
  std::string revocation_file() const { return directory() + ".crl"; }
  std::string peer_url() const { return EtcdUrl(self_, kEtcdPeerPortOffset); }
  StatusOr<bool> HasData() const;

  void Poll();
  void PublishRevocations();
  void ReadPeers();
  Status Advance(const std::string& member_list);
  void ChangeMembership(const std::string& verb, const nlohmann::json& request);
  void DiscardData();
  void EndCreation();
  void LogProblem(const Status& status);
  /// Discards the history and returns its space, if the database is large or at its quota.
  void Compact();
  /// Clears NOSPACE for this member, and for members that have been removed with the alarm raised.
  void ClearAlarms(const std::string& own_id);
  void Disarm(std::vector<std::string> member_ids);

  const ClusterConfig& config_;
  const HostConfig self_;
  const EtcdMonitor& monitor_;
  const Revocations revocations_;
  std::optional<std::set<uint64_t>> revoked_;  // The contents of revocation_file().
  EtcdClient any_member_;
  EtcdClient own_member_;
  Supervised& process_;
  BlockingCalls disk_;
  bool creates_cluster_;
  bool adopted_ = false;
  bool votes_ = false;           // The running process has been seen as a voting member.
  std::string initial_cluster_;  // It is valid for one start.
  Status logged_;
  EventLoop::Watch poll_;
  EventLoop::Watch compaction_;
};

}  // namespace sixfold::control
