// SimDeployment is the environment of the simulated daemons: the hosts, their disks, the network
// and etcd. It injects the faults and collects the violated properties. A subclass supplies the
// daemons, the workload and the checks of one kind of history.
#pragma once

#include <algorithm>
#include <array>
#include <optional>
#include <set>

#include "core/cluster/config/cluster_config.h"
#include "core/control/host/peers/etcd_client.h"
#include "test/sim/control/sim_etcd.h"

namespace sixfold::control {

using sim::kMs;
using sim::kSecond;

/// Names a deliberate defect in a stand-in, which the checks must detect.
enum class ControlCanary {
  kNone,
  kVoteSkipped,           // A candidate opens an epoch without a pre-vote.
  kStallNotReported,      // The processes report no problem while their disks hang.
  kOperationsNotDurable,  // A crash loses the records of the operations.
  kLeftoversIgnored,      // A daemon does not stop the processes of its predecessor.
  kOtherVolumeIgnored,    // A data_dir is taken to belong to any volume with its cluster ID.
  kHoldIgnoresClients,    // A proxy lets itself be held while it has a client.
  kPauseReportsIgnored,   // A paused host does not read the reports of the others.
  kTermsIgnored,          // A writer takes blue/green roles whatever their term.
  kGtidsNotCompared,      // A writer changes its blue/green role whatever the other one has.
};

enum class Port { kControl, kStorage, kRelay, kEtcdRequests, kEtcdReplies };
inline constexpr Port kAllPorts[] = {Port::kControl, Port::kStorage, Port::kRelay,
                                     Port::kEtcdRequests, Port::kEtcdReplies};

struct HistoryOptions {
  uint64_t seed = 1;
  size_t hosts = 3;  // 1 or 3.
  ControlCanary canary = ControlCanary::kNone;
};

/// Returns the histories of a test: `count` seeds from 1, or those that SEED and SEEDS in the
/// environment select. Every fourth seed has a single host.
std::vector<HistoryOptions> SelectHistories(uint64_t count,
                                            ControlCanary canary = ControlCanary::kNone);

class SimDeployment {
 public:
  static constexpr size_t kAzs = 3;
  using Violations = std::set<std::string>;

  /// Redirects the log to the trace, which is printed if PRINT is set in the environment.
  explicit SimDeployment(const HistoryOptions& options);
  virtual ~SimDeployment();

  sim::SimWorld& world() { return world_; }
  size_t hosts() const { return options_.hosts; }
  size_t HostOfAz(size_t az) const { return az % hosts(); }
  const std::string& NameOf(size_t host) const { return machines_[host].name; }
  /// Returns the configuration of a cluster with an instance in each AZ, as `host` sees it.
  ClusterConfig ConfigOn(size_t host) const;
  bool Has(ControlCanary canary) const { return options_.canary == canary; }

  bool DiskHangs(size_t az) const { return hung_disks_.contains(az); }
  /// Returns true if `from` can use a connection to a port of `to`.
  bool Connects(size_t from, size_t to, Port port) const {
    return from == to || !partitions_.contains({from, to, port});
  }
  /// Returns true if the daemon of `to` would answer a request of `from`.
  bool DaemonAnswers(size_t from, size_t to) const;
  std::unique_ptr<EtcdApi> ConnectToEtcd(size_t host);

  /// Records a violation of `property` unless the condition holds.
  void Expect(bool condition, const std::string& property);

 protected:
  virtual void StartDaemon(size_t host, sim::SimProcess& process) = 0;
  /// Destroys the objects of a daemon, if there are any. Its children survive.
  virtual void DestroyDaemon(size_t host) = 0;
  virtual void KillChildren(size_t host) = 0;
  /// Returns a function that takes the store back to its present state.
  virtual std::function<void()> BackUpStore();
  virtual void SetStoreFull(bool full) { etcd_.full = full; }

  /// Begins or ends a random fault.
  void ChangeFaults();
  /// Ends all faults and starts the daemons that do not run.
  void EndFaults();
  /// Works like EndFaults() for one host.
  void Recover(size_t host);
  void CrashDaemon(size_t host);
  void HangDisk(size_t az);
  /// Keeps one host from connecting to a port of another.
  void Block(size_t from, size_t to, Port port);
  /// Blocks a port between a host and all others, in both directions.
  void Isolate(size_t host, Port port);
  size_t AnyHost() { return world_.Between(0, hosts() - 1); }
  void Wait(uint64_t ns) {
    world_.RunUntil(world_.now_ns() + ns, [] { return false; });
  }
  /// Polls the condition. Returns true as soon as it holds, or false after `limit_ns`.
  bool WaitFor(uint64_t limit_ns, const std::function<bool()>& condition, uint64_t poll_ms = 200);

  sim::SimWorld world_;
  Violations violations_;

 private:
  class EtcdConnection;
  static constexpr size_t kEtcdHost = kAzs;

  const HistoryOptions options_;
  std::array<sim::SimHost, kAzs> machines_;
  std::array<std::optional<sim::SimProcess>, kAzs> processes_;
  SimEtcd etcd_{world_};
  std::set<std::tuple<size_t, size_t, Port>> partitions_;
  std::set<size_t> hung_disks_;
  std::vector<std::function<void()>> backups_;  // The first one stands for the loss of the store.
};

/// Returns true if a history with the canary violates `property`.
template <typename History>
bool Detects(ControlCanary canary, const std::string& property) {
  return std::ranges::any_of(SelectHistories(200, canary), [&](const HistoryOptions& options) {
    return History(options).Run().contains(property);
  });
}

/// Runs a history and returns the hash of its trace.
template <typename History>
uint64_t TraceHashOf(const HistoryOptions& options) {
  History history(options);
  history.Run();
  return history.world().hash();
}

}  // namespace sixfold::control
