#include "core/control/cluster/failover/failover_coordinator.h"

#include <algorithm>
#include <utility>

#include "core/cluster/messages/peer_commands.h"
#include "core/control/cluster/health/storage_health.h"
#include "core/control/host/peers/peer_hosts.h"
#include "core/control/host/supervisor/instance_list.h"
#include "core/control/store/state/data_directory.h"

namespace sixfold::control {

namespace {

constexpr uint64_t kForwardTimeoutMs = 60'000;
constexpr uint64_t kRemoteRebootMs = 180'000;  // Longer than the other host's own timeout.

std::optional<bool> HostReaches(const PeerHosts& peers, const std::string& host,
                                const Instance& instance) {
  const HostReport* const report = peers.report(host);
  if (report == nullptr) return std::nullopt;
  return std::ranges::contains(report->reachable, instance.id());
}

StatusOr<FailoverResult> ParseFailoverReply(const StatusOr<std::string>& reply) {
  if (IsAnswerOfHost(reply.status())) return reply.status();
  if (!reply.ok()) {
    return Unavailable(
        "the leader did not answer, so the failover may still happen; see `sixfoldctl status` "
        "before you try again ({})",
        MessageOf(reply.status()));
  }
  return ParseStruct<FailoverResult>(*reply, "the reply of the leader");
}

}  // namespace

FailoverCoordinator::FailoverCoordinator(EventLoop& loop, const Clock& clock,
                                         const ClusterConfig& config, TopologyStore& store,
                                         const StorageHealth& storage,
                                         const InstanceList& instances, PeerHosts& peers)
    : clock_(clock),
      config_(config),
      store_(store),
      instances_(instances),
      peers_(peers),
      election_(loop, clock, config, store, storage, instances.Pointers()),
      watchdog_(clock, config, store, storage, std::bind_front(HostReaches, std::cref(peers))),
      reboots_(election_, [this](uint64_t drain_timeout_ms, const Call::Done& done) {
        Failover("", drain_timeout_ms, [done](const StatusOr<FailoverResult>& result) {
          ReplyOnSuccess(done)(result.status());
        });
      }) {}

void FailoverCoordinator::Poll() {
  election_.Tick();
  peers_.ProbeInstances(election_.topology());
  watchdog_.Poll(instances_.Pointers(), election_.confirmed_ms(), election_.may_promote());
  for (PlannedFailover& failover : std::exchange(deferred_, {})) StartOrDefer(std::move(failover));
}

void FailoverCoordinator::Failover(const std::string& target, uint64_t drain_timeout_ms,
                                   const ResultCallback<FailoverResult>& done) {
  const std::string leader = store_.leader();
  if (store_.is_leader()) return FailoverLocally(target, drain_timeout_ms, done);
  if (leader.empty() || leader == config_.this_host || config_.FindHost(leader) == nullptr)
    return done(
        Unavailable("cannot fail over: the cluster has no leader at the moment; try again"));
  const topology::Topology& known = election_.topology();
  const messages::FailoverCommand command{target, drain_timeout_ms, known.writer,
                                          known.epoch.value()};
  peers_.CallHost(leader, EncodeCommand(command), drain_timeout_ms + kForwardTimeoutMs,
                  [this, done](const StatusOr<std::string>& reply) {
                    const StatusOr<FailoverResult> result = ParseFailoverReply(reply);
                    if (result.ok()) election_.FollowWriter(result->writer, Epoch(result->epoch));
                    done(result);
                  });
}

void FailoverCoordinator::FailoverLocally(const std::string& target, uint64_t drain_timeout_ms,
                                          const ResultCallback<FailoverResult>& done) {
  StartOrDefer({target, drain_timeout_ms, done, clock_.MonotonicMillis()});
}

bool FailoverCoordinator::AwaitsReport(const PlannedFailover& failover) const {
  const Instance* const target = instances_.Find(failover.target);
  if (target == nullptr || target->ready() || config_.IsLocal(target->config())) return false;
  const std::string host = config_.HostOf(target->config());
  return peers_.report(host) != nullptr &&
         peers_.report_requested_ms(host) <= failover.requested_ms;
}

void FailoverCoordinator::StartOrDefer(PlannedFailover failover) {
  if (AwaitsReport(failover)) return deferred_.push_back(std::move(failover));
  const auto finish = [this, target = failover.target,
                       done = std::move(failover.done)](const Status& status) {
    if (!status.ok()) return done(status);
    const auto& topology = election_.topology();
    if (!target.empty() && topology.writer != target)
      return done(FailedPrecondition(
          "{} could not be promoted, so the writer is {}; see `sixfoldctl status`", target,
          topology.writer));
    done(FailoverResult{topology.writer, topology.epoch.value()});
  };
  election_.Failover(failover.target, failover.drain_timeout_ms, finish);
}

void FailoverCoordinator::KeepWriter(const std::string& id, const StatusCallback& done) {
  peers_.CallHosts(peers_.Names(), EncodeCommand(messages::KeepWriterCommand{id}),
                   config_.settings.host_timeout_ms, /*retries=*/0,
                   [this, id, done](const HostReplies& replies) {
                     const auto leader = replies.find(store_.leader());
                     const bool refused = leader != replies.end() && !leader->second.ok();
                     done(refused ? leader->second.status() : election_.KeepWriter(id));
                   });
}

void FailoverCoordinator::Reboot(const std::string& id, uint64_t drain_timeout_ms,
                                 const StatusCallback& done, const std::string& maintenance_turn) {
  Instance* const instance = instances_.Find(id);
  if (instance == nullptr) return done(NotFound("there is no instance {}", id));
  if (config_.IsLocal(instance->config())) {
    const Status possible = CheckProcessesCanStart(config_);
    return possible.ok() ? reboots_.Add(*instance, drain_timeout_ms, done) : done(possible);
  }
  const messages::RebootCommand command{id, drain_timeout_ms, maintenance_turn};
  peers_.CallHost(config_.HostOf(instance->config()), EncodeCommand(command),
                  drain_timeout_ms + kRemoteRebootMs,
                  [done](const StatusOr<std::string>& reply) { done(reply.status()); });
}

}  // namespace sixfold::control
