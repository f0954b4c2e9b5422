#include "core/control/host_membership.h"

#include <unistd.h>

#include <csignal>

#include "core/base/log.h"
#include "core/control/cluster/failover/failover_coordinator.h"
#include "core/control/cluster/service/peer_request_handler.h"

namespace sixfold::control {
namespace {

constexpr uint64_t kMembershipPollUs = 100'000;

}  // namespace

HostMembership::HostMembership(const DeploymentContext& context, HostStore& store,
                               ClusterControl& first)
    : store_(store),
      first_(first),
      keys_(first.config(), store, first.peers()),
      issuer_(context.loop, context.clock, first.config(), context.specs, context.events),
      service_({context.clock, first.config(), first.supervisor().instances(), first.peers(),
                first.failover(), first.editor(), context.specs, first.follower()}),
      timer_(context.loop.Every(kMembershipPollUs, [this] { Poll(); })) {
  store.replica().hooks().fetch_keys = std::bind_front(&KeyExchange::Exchange, &keys_);
  PeerRequestHandler& requests = first.peer_requests();
  requests.AddCommand(KeyExchange::kPeerCommand, std::bind_front(&KeyExchange::Answer, &keys_));
  requests.set_complete_report(std::bind_front(&HostService::CompleteReport, &service_));
}

void HostMembership::Poll() {
  if (first_.supervisor().stopping()) return;
  const ClusterConfig& config = first_.config();
  const StoreReplica& store = store_.replica();
  // This host's own copy is outdated if the host has been added again.
  if (store.Matches(kHostRecordPrefix + config.this_host) &&
      ReadHostRecords(store)[config.this_host].departed) {
    log::Warning("host {} has been removed from cluster {}; shutting down", config.this_host,
                 config.id);
    ::kill(::getpid(), SIGTERM);
    return timer_.Cancel();
  }
  keys_.Poll(first_.failover().is_leader());
  issuer_.Poll();
}

}  // namespace sixfold::control
