#include "proxy/instance_view.h"

namespace sixfold::proxy {

using topology::InstanceHealth;
using topology::Member;

namespace {

constexpr uint64_t kBackoffMs = 100;

}  // namespace

void InstanceView::BackOff(const std::string& instance) {
  tracked_[instance].backoff_until_ms = clock_.MonotonicMillis() + kBackoffMs;
}

std::vector<InstanceView::Target> InstanceView::Targets(const EndpointConfig& endpoint) {
  std::vector<InstanceHealth> health(topology_.members.size());
  std::vector<uint64_t> sessions(topology_.members.size());
  const uint64_t now_ms = clock_.MonotonicMillis();
  for (size_t i = 0; i < health.size(); ++i) {
    const Member& member = topology_.members[i];
    TrackedInstance& tracked = tracked_[member.id];
    sessions[i] = static_cast<uint64_t>(std::max<int64_t>(tracked.in_flight, 0));
    if (!tracked.page)
      tracked.page =
          std::make_unique<topology::InstanceStatusReader>(config_.StatusPage(member.id));
    const auto status = tracked.page->Read();
    // sixfoldd maintains the page of an instance on another host. While that page is missing or
    // stale, the proxy's own probes, which are less frequent, supply the lag.
    if (!member.local && (!status.ok() || !status->RemoteAndFresh(clock_.MonotonicNanos()))) {
      health[i].ready = tracked.backoff_until_ms <= now_ms;
      if (const auto& probed = prober_.result(member.id).status)
        health[i].lag_ms = probed->replica_lag_us / 1000;
      continue;
    }
    if (!status.ok()) continue;
    health[i].ready =
        status->state == topology::InstanceState::kReady && tracked.backoff_until_ms <= now_ms;
    health[i].lag_ms = status->replica_lag_us / 1000;
    sessions[i] += status->sessions;
  }
  std::vector<Target> targets;
  for (const Member* member : topology::EligibleTargets(endpoint, config_, topology_, health))
    targets.push_back(
        Target{member, sessions[static_cast<size_t>(member - topology_.members.data())]});
  return targets;
}

}  // namespace sixfold::proxy
