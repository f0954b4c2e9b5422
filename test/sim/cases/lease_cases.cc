#include "test/sim/cases/lease_cases.h"

namespace sixfold::sim {

namespace {

constexpr uint64_t kLeaseMs = 300;
constexpr uint64_t kStallMs = 3'000;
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

/// Returns true if a new instance on `host` passes the pre-vote and becomes the writer.
bool WinsVote(Harness& harness, size_t host) {
  SimInstance& candidate = harness.cluster().StartInstance(host);
  candidate.Promote({.condition = {{.stall_ms = kStallMs, .silence_ms = kStallMs}}});
  harness.WaitUntil(kLeaseWaitNs, "the vote did not end",
                    [&] { return candidate.is_writer() || candidate.finished(); });
  return candidate.is_writer();
}

void WaitForStall(Harness& harness) {
  harness.world().RunUntil(harness.world().now_ns() + 2 * kStallMs * kMs, [] { return false; });
}

void FailDisks(SimCluster& cluster, size_t host) {
  for (SimDrives::Mount& mount : cluster.host(host).drives->mounts()) mount.fails_writes = true;
}

/// Returns the first writer once its clients have stopped, so that only probes reach the disks.
SimInstance* AwaitIdleWriter(Harness& harness) {
  SimCluster& cluster = harness.cluster();
  if (!harness.WaitUntil(kLeaseWaitNs, "no writer", [&] {
        return cluster.Writer() != nullptr && cluster.Writer()->workload() != nullptr;
      }))
    return nullptr;
  harness.DisableAutoPromotion();
  cluster.Writer()->workload()->Stop();
  WaitForStall(harness);
  return cluster.Writer();
}

}  // namespace

void VoteOnStalledWriter(Harness& harness) {
  SimCluster& cluster = harness.cluster();
  SimInstance* const writer = AwaitIdleWriter(harness);
  if (writer == nullptr) return;
  const size_t home = writer->host(), other = (home + 1) % kHosts;
  const Lsn end = writer->writer().durable();
  Disconnect(cluster, home, other);
  WaitForStall(harness);
  if (WinsVote(harness, other)) return cluster.oracle().Fail("a working writer was replaced");
  if (writer->writer().durable() != end) return cluster.oracle().Fail("probes extended the log");

  cluster.wires().HealAll();
  FailDisks(cluster, home);
  WaitForStall(harness);
  if (WinsVote(harness, home))
    return cluster.oracle().Fail("a candidate without a readable AZ won");
  if (!WinsVote(harness, other)) cluster.oracle().Fail("a stalled writer was not replaced");
}

void VoteWithoutWriteQuorum(Harness& harness) {
  SimCluster& cluster = harness.cluster();
  SimInstance* const writer = AwaitIdleWriter(harness);
  if (writer == nullptr) return;
  for (const size_t offset : {1u, 2u}) FailDisks(cluster, (writer->host() + offset) % kHosts);
  WaitForStall(harness);
  if (writer->writer().confirmed_ms() + kStallMs > ClockMsOf(*writer))
    return cluster.oracle().Fail("an idle writer confirmed commits without a write quorum");
  if (WinsVote(harness, writer->host()) || !writer->is_writer())
    return cluster.oracle().Fail("a candidate that could not commit disturbed the writer");
  cluster.KillInstance(*writer);
}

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
  if (!harness.WaitUntil(kLeaseWaitNs, "no new writer", [&] { return next.is_writer(); })) return;
  if (old.writer().lease_end_ms() >= ClockMsOf(old))
    return cluster.oracle().Fail("a new writer began during the lease of the former one");
  if (!AwaitRenewal(harness, next)) return;
  const auto has_stale_lease = [&] { return old.writer().lease_end_ms() > latest_end_ms; };
  harness.world().RunUntil(harness.world().now_ns() + 2 * kSecond, has_stale_lease);
  cluster.wires().HealAll();
  if (harness.WaitUntil(kLeaseWaitNs, "no fencing", [&] { return old.finished(); }) &&
      has_stale_lease())
    cluster.oracle().Fail("a writer renewed its lease with the copies of one AZ");
}

void PromoteWithTwoHungDisks(Harness& harness) {
  SimCluster& cluster = harness.cluster();
  SimInstance* const writer = AwaitIdleWriter(harness);
  if (writer == nullptr) return;
  const auto set_delay = [&](uint64_t delay_ns) {
    for (const size_t host : {0u, 1u})
      cluster.host(host).drives->mounts()[host].write_delay_ns = delay_ns;
  };
  cluster.KillInstance(*writer);
  WaitForStall(harness);
  set_delay(kLeaseWaitNs);
  if (!WinsVote(harness, 2)) return cluster.oracle().Fail("four working copies were not enough");
  set_delay(0);
  const auto has_committed = [&] {
    SimInstance* const next = cluster.Writer();
    return next != nullptr && next->workload() != nullptr && next->workload()->durable() >= 100;
  };
  if (!harness.WaitUntil(kLeaseWaitNs / 2, "no commits on four copies", has_committed)) return;
  cluster.Writer()->workload()->Stop();
  harness.world().RunUntil(harness.world().now_ns() + kLeaseWaitNs, [] { return false; });
}

void VoteAtTheSameTime(Harness& harness) {
  SimCluster& cluster = harness.cluster();
  SimInstance* const writer = AwaitIdleWriter(harness);
  if (writer == nullptr) return;
  const Epoch epoch = writer->writer().epoch();
  cluster.KillInstance(*writer);
  WaitForStall(harness);
  SimInstance* const candidates[] = {&cluster.StartInstance(0), &cluster.StartInstance(1)};
  for (SimInstance* const candidate : candidates)
    candidate->Promote({.condition = {{.stall_ms = kStallMs, .silence_ms = kStallMs}}});
  std::set<SimInstance*> winners;
  harness.world().RunUntil(harness.world().now_ns() + kSecond, [&] {
    for (SimInstance* const candidate : candidates)
      if (candidate->is_writer()) winners.insert(candidate);
    return false;
  });
  if (winners.size() != 1 || !(*winners.begin())->is_writer() ||
      (*winners.begin())->writer().epoch() > epoch + 2)
    cluster.oracle().Fail("two candidates outbid each other");
}

}  // namespace sixfold::sim
