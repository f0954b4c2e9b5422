// Implements the rules for replacing each kind of process, except the storage daemon of an AZ.
#include <sys/socket.h>

#include <algorithm>
#include <csignal>
#include <memory>

#include "core/cluster/messages/instance_commands.h"
#include "core/cluster/messages/proxy_commands.h"
#include "core/cluster/topology/unix_socket.h"
#include "core/control/cluster/failover/failover_coordinator.h"
#include "core/control/host/peers/storage_daemons.h"
#include "core/control/host/supervisor/call.h"
#include "core/control/host/supervisor/lifetime.h"
#include "core/control/host/supervisor/supervised.h"
#include "core/control/host/supervisor/supervisor.h"
#include "core/control/host/upgrade/replacement.h"
#include "core/control/host/upgrade/storage_replacement.h"

namespace sixfold::control {
namespace {

/// PlainReplacement replaces a process that can be stopped at any time. Remote instances use the
/// read servers of the other AZs meanwhile. The backup and the replicator continue from the
/// positions that they have stored.
class PlainReplacement final : public Replacement {
 public:
  using Replacement::Replacement;

 private:
  bool HasStarted(uint64_t, uint64_t now_ms) override {
    if (process_.kind ==
        ProcessKind::kReadServer) {  // It listens only once it can read the volume.
      const std::string socket = context_.config.ReadServerSocket(process_.subject);
      return topology::ConnectUnix(socket, SOCK_STREAM).ok();
    }
    if (process_.kind == ProcessKind::kReplicator)
      return context_.supervisor.replicator().status().has_value();
    // The backup has no control socket, so it counts as started once it has run for a moment.
    constexpr uint64_t kProbationMs = 500;
    started_ms_ = started_ms_.value_or(now_ms);
    return now_ms - *started_ms_ >= kProbationMs;
  }

  std::optional<uint64_t> started_ms_;
};

/// NodeReplacement replaces the storage daemon of an additional storage node. Its ranges are read
/// from the other AZs meanwhile, so it is stopped only while one of those is complete.
class NodeReplacement final : public Replacement {
 public:
  using Replacement::Replacement;

 private:
  static constexpr uint64_t kStatusTimeoutMs = 2'000;
  static constexpr uint64_t kCaughtUpMs = 500;

  std::string Prerequisite(uint64_t) override {
    const StorageMonitor& monitor = context_.storage.monitor();
    for (size_t i = 0; i < context_.config.azs.size(); ++i) {
      const auto lacks_ranges = [&](const PlacedNodeStatus& node) {
        return node.az == context_.config.azs[i].name && node.absent() && node.ranges > 0;
      };
      if (i != az_index() && monitor.answers(i) &&
          std::ranges::none_of(monitor.last(i)->placement.nodes, lacks_ranges))
        return "";
    }
    return "all storage nodes of another AZ to be up";
  }
  bool HasStarted(uint64_t, uint64_t) override { return PollStatus().ok(); }
  bool HasCaughtUp(uint64_t) override {
    const StatusOr<StorageStatus>& status = PollStatus();
    return status.ok() && status->readable && status->apply_lag_ms <= kCaughtUpMs;
  }

  /// Returns the last answer of the new process, and asks again.
  const StatusOr<StorageStatus>& PollStatus() {
    if (std::exchange(asking_, true)) return answer_;
    const auto answered = [this](const StatusOr<std::string>& reply) {
      asking_ = false;
      answer_ = ParseStorageStatus(reply);
    };
    context_.storage.SendToNode({.name = process_.subject, .host = context_.config.this_host},
                                EncodeCommand(messages::StatusCommand{}), kStatusTimeoutMs,
                                lifetime_.Guard(answered));
    return answer_;
  }

  bool asking_ = false;
  StatusOr<StorageStatus> answer_;
  Lifetime lifetime_;
};

constexpr uint64_t kNewProxyProbeMs = 1'000;

/// ProxyReplacement replaces the proxy. The new process starts first and accepts clients on the
/// same sockets, so no connection is refused or delayed. Once it answers, the old process is told
/// to retire: it stops accepting, and exits when the connections that it relays have ended. If the
/// new process fails, the old one continues to serve.
class ProxyReplacement final : public Replacement {
 public:
  using Replacement::Replacement;

 private:
  StatusOr<uint64_t> StopOldProcess() override {
    RETURN_IF_ERROR(child()->StartSuccessor());
    return 0;
  }

  bool HasStarted(uint64_t pid, uint64_t) override {
    if (answering_pid_ == pid) {
      child()->SignalPredecessors(SIGUSR1);
      return true;
    }
    if (probe_.active()) return false;
    probe_ = Call::OnSocket(context_.loop, context_.config.ProxyControlSocket(),
                            EncodeCommand(messages::StatusCommand{}), kNewProxyProbeMs,
                            [this](const StatusOr<std::string>& reply) {
                              const auto status = ResultOfReply<messages::ProxyStatus>(reply);
                              if (status.ok()) answering_pid_ = status->pid;
                            });
    return false;
  }

  uint64_t answering_pid_ = 0;  // The process that last answered on the control socket.
  Call probe_;
};

constexpr uint64_t kReservationRetryMs = 200;

/// InstanceReplacement replaces the process of one instance. The old process hands its sessions to
/// the proxy, which passes them to the new one. The writer keeps its role: the election is told
/// beforehand, and promotes the new process instead of a reader.
///
/// An instance is stopped only while the cluster has a writer and this host's instances are ready.
/// A faulty program therefore takes down at most one of them.
class InstanceReplacement final : public Replacement {
 public:
  using Replacement::Replacement;

 private:
  std::string Prerequisite(uint64_t now_ms) override {
    const Election& election = context_.failover.election();
    if (!election.settled()) return "the cluster to have a writer";
    for (const LocalInstance* const each : context_.supervisor.instances().local())
      if (!each->serves_clients()) return fmt::format("{} to be ready", each->id());
    if (election.topology().writer == process_.name && !ReserveWriterRole(now_ms))
      return "the election to reserve the writer role";
    return "";
  }

  StatusOr<uint64_t> StopOldProcess() override {
    const ClusterSettings& settings = context_.config.settings;
    const uint64_t timeout_ms = settings.upgrade_session_timeout_ms;
    const auto answered = [this](const StatusOr<std::string>& reply) { OnOldProcessReply(reply); };
    child()->ExpectExit();
    request_ = instance().SendRequest(EncodeCommand(messages::ReplaceProcessCommand{timeout_ms}),
                                      timeout_ms + settings.stop_timeout_ms, answered);
    return timeout_ms;
  }

  bool HasStarted(uint64_t, uint64_t now_ms) override {
    // Clients are waiting, so the election should not wait for the next regular poll.
    instance().Poll(now_ms);
    context_.failover.election().Tick();
    return instance().ready();
  }

  bool HasCaughtUp(uint64_t) override {
    const Election& election = context_.failover.election();
    const topology::Member* const member = election.topology().Find(process_.name);
    return election.settled() && member != nullptr && member->state == topology::MemberState::kUp;
  }

  Instance& instance() const { return *context_.supervisor.instances().Find(process_.name); }

  /// Asks the election to keep the instance as the writer. Returns true once it has agreed.
  bool ReserveWriterRole(uint64_t now_ms) {
    if (reservation_ == nullptr && now_ms >= next_reservation_ms_) {
      reservation_ = std::make_shared<std::optional<Status>>();
      context_.failover.KeepWriter(
          process_.name, [answer = reservation_](const Status& status) { *answer = status; });
    }
    if (reservation_ == nullptr || !reservation_->has_value()) return false;
    next_reservation_ms_ = now_ms + kReservationRetryMs;
    return (*std::exchange(reservation_, nullptr))->ok();
  }

  void OnOldProcessReply(const StatusOr<std::string>& reply) {
    if (const auto counts = ParseReply<SessionCounts>(reply, "the reply"); counts.ok()) {
      sessions_ = *counts;
    } else if (child() != nullptr && child()->identity().pid == process_.pid) {
      child()->Terminate();
    }
  }

  /// The election's answer. It outlives the step if the request is still open.
  std::shared_ptr<std::optional<Status>> reservation_;
  uint64_t next_reservation_ms_ = 0;
  Call request_;
};

}  // namespace

std::unique_ptr<Replacement> MakeReplacement(const ReplacementContext& cluster,
                                             const UpgradedProcess& process) {
  switch (*process.kind) {
    case ProcessKind::kStorage:
      return std::make_unique<StorageReplacement>(cluster, process);
    case ProcessKind::kStorageNode:
      return std::make_unique<NodeReplacement>(cluster, process);
    case ProcessKind::kInstance:
      return std::make_unique<InstanceReplacement>(cluster, process);
    case ProcessKind::kProxy:
      return std::make_unique<ProxyReplacement>(cluster, process);
    default:
      return std::make_unique<PlainReplacement>(cluster, process);
  }
}

}  // namespace sixfold::control
