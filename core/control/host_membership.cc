#include "core/control/host_membership.h"

#include <unistd.h>

#include <algorithm>
#include <csignal>

#include "core/base/log.h"
#include "core/cluster/messages/peer_commands.h"
#include "core/control/cluster/failover/failover_coordinator.h"
#include "core/control/cluster/pause/pause_controller.h"
#include "core/control/fleet/lifecycle/cluster_modification.h"
#include "core/control/host/enrollment/host_certificates.h"
#include "core/control/host/supervisor/supervisor.h"

namespace sixfold::control {
namespace {

constexpr uint64_t kMembershipPollUs = 100'000;
constexpr uint64_t kHostRemovalDrainMs = 5'000;

/// Returns the instance that should replace a writer on the host.
StatusOr<std::string> SuccessorOfWriterOn(const std::string& host, ManagedCluster& cluster) {
  const ClusterConfig& config = cluster.config();
  const InstanceConfig* best = nullptr;
  for (const InstanceConfig& instance : config.instances)
    if (config.HostOf(instance) != host &&
        cluster.supervisor().instances().Find(instance.id)->ready() &&
        (best == nullptr || instance.tier < best->tier))
      best = &instance;
  if (best != nullptr) return best->id;
  return FailedPrecondition(
      "it runs the writer of cluster {}, and no instance on another host is ready", config.id);
}

}  // namespace

HostMembership::HostMembership(RuntimeClusters& clusters, HostStore& store, PeerHosts& peers)
    : clusters_(clusters),
      config_(clusters.owner()),
      peers_(peers),
      keys_(config_, store, peers),
      issuer_(clusters.loop(), clusters.clock(), config_, clusters.specs(), clusters.events()),
      renewal_(clusters.loop(), clusters.clock(), config_.tls, peers),
      service_({clusters.clock(), config_, peers, clusters.specs(), [this] { return MakeReport(); },
                std::bind_front(&HostMembership::ChangeHosts, this),
                [this](const std::string& host, const StatusCallback& done) {
                  MoveWriters(clusters_.specs().Ids(), host, done);
                }}),
      timer_(clusters.loop().Every(kMembershipPollUs, [this] { Poll(); })) {
  store.replica().hooks().fetch_keys = std::bind_front(&KeyExchange::Exchange, &keys_);
  peers.AddCommand<messages::ExchangeKeysCommand>(
      [this](const auto& command, const auto& answer) { keys_.Answer(command.keys, answer); });
  peers.AddCommand<messages::ReportCommand>(
      [this](const auto&, const Call::Done& answer) { answer(EncodeHostReport(MakeReport())); });
}

HostReport HostMembership::MakeReport() const {
  ManagedCluster* const by_default = clusters_.FindRunning(clusters_.specs().default_id());
  const ManagedCluster* const first = clusters_.FindRunning(config_.id);
  return {.host = config_.this_host,
          .is_leader = by_default != nullptr && by_default->failover().is_leader(),
          .resources = MeasureHostResources(),
          .revision = first != nullptr ? first->follower().report()
                                       : RevisionReport{service_.latest_revision()},
          .has_ca_key = HasCaKey(config_.tls)};
}

/// A change of a stopped cluster does not wait for the other hosts, but one of the hosts must.
void HostMembership::ChangeHosts(const SpecChange& change, const ChangeCallback& done) {
  constexpr uint64_t kTimeoutMs = 5'000;
  ChangeCluster(clusters_, config_.id, change,
                [this, done](const StatusOr<ChangeSummary>& summary) {
                  if (!summary.ok() || !summary->hosts.empty()) return done(summary);
                  peers_.CallHosts(peers_.Names(), EncodeCommand(messages::ReadResourcesCommand{}),
                                   kTimeoutMs, /*retries=*/10, [=](const auto&) { done(summary); });
                });
}

void HostMembership::MoveWriters(std::vector<std::string> ids, const std::string& host,
                                 const StatusCallback& done) {
  if (ids.empty()) return done(OkStatus());
  ManagedCluster* const cluster = clusters_.FindRunning(ids.back());
  ids.pop_back();
  const auto next = [=, this](const auto& result) {
    result.ok() ? MoveWriters(ids, host, done) : done(result.status());
  };
  const InstanceConfig* const writer =
      cluster != nullptr ? cluster->config().FindInstance(cluster->election().topology().writer)
                         : nullptr;
  if (writer == nullptr || cluster->config().HostOf(*writer) != host)
    return MoveWriters(ids, host, done);
  PauseController& pause = cluster->pause();
  pause.WhenRunning(
      "the removal of a host", [=, hold = pause.KeepRunning()](const Status& resumed) {
        const auto successor = resumed.ok() ? SuccessorOfWriterOn(host, *cluster) : resumed;
        if (!successor.ok()) return next(successor);
        cluster->failover().Failover(*successor, kHostRemovalDrainMs,
                                     [next, hold](const auto& result) { next(result); });
      });
}

void HostMembership::Poll() {
  const StoreReplica& store = clusters_.store();
  // This host's own copy is outdated if the host has been added again.
  const std::string notice = kRemovalNoticePrefix + config_.this_host;
  if (store.Matches(notice) && store.List(kRemovalNoticePrefix)[config_.this_host] == "1") {
    log::Warning("host {} has been removed from cluster {}; shutting down", config_.this_host,
                 config_.id);
    ::kill(::getpid(), SIGTERM);
    return Stop();
  }
  peers_.Poll(/*is_leader=*/false);
  // It does no harm if two hosts begin the same round of keys.
  keys_.Poll(/*is_leader=*/std::ranges::none_of(peers_.Names(), [this](const std::string& host) {
    return host < config_.this_host && peers_.report(host) != nullptr;
  }));
  issuer_.Poll();
}

}  // namespace sixfold::control
