#include "test/sim/cases/lease_cases.h"

namespace sixfold::sim {

namespace {

constexpr uint64_t kLeaseMs = 300;
constexpr uint64_t kLeaseWaitNs = 30 * kSecond;

uint64_t ClockMsOf(SimInstance& instance) { return instance.process().clock().MonotonicMillis(); }

/// Waits until the lease of `writer` rests on a confirmation that it has not requested yet.
bool AwaitRenewal(Harness& harness, SimInstance& writer) {
  const uint64_t end_ms = ClockMsOf(writer) + kLeaseMs;
  return harness.WaitUntil(kLeaseWaitNs, "the lease was not renewed",
                           [&] { return writer.writer().lease_end_ms() > end_ms; });
}

void Disconnect(SimCluster& cluster, size_t one, size_t other) {
  cluster.wires().Cut(cluster.host(one).machine, cluster.host(other).machine);
  cluster.wires().Cut(cluster.host(other).machine, cluster.host(one).machine);
}

}  // namespace

void UseWriterLease(ClusterOptions& options) {
  options.one_machine = false;
  options.volume.lease_ms = kLeaseMs;
}

void IsolateWriterWithLease(Harness& harness) {
  SimCluster& cluster = harness.cluster();
  if (!harness.WaitUntil(kLeaseWaitNs, "no writer", [&] { return cluster.Writer() != nullptr; }))
    return;
  harness.DisableAutoPromotion();
  SimInstance& old = *cluster.Writer();
  const size_t next_host = (old.host() + 1) % kHosts, last_host = (old.host() + 2) % kHosts;
  Disconnect(cluster, old.host(), next_host);
  if (!AwaitRenewal(harness, old)) return;

  Disconnect(cluster, old.host(), last_host);
  const uint64_t latest_end_ms = ClockMsOf(old) + kLeaseMs;
  SimInstance& next = harness.Promote(next_host);
  if (!harness.WaitUntil(kLeaseWaitNs, "no new writer", [&] { return next.is_writer(); }) ||
      !AwaitRenewal(harness, next))
    return;
  const auto has_stale_lease = [&] { return old.writer().lease_end_ms() > latest_end_ms; };
  harness.world().RunUntil(harness.world().now_ns() + 2 * kSecond, has_stale_lease);
  cluster.wires().HealAll();
  if (harness.WaitUntil(kLeaseWaitNs, "no fencing", [&] { return old.finished(); }) &&
      has_stale_lease())
    cluster.oracle().Fail("a writer renewed its lease with the copies of one AZ");
}

}  // namespace sixfold::sim
