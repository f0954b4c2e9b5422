#include "test/sim/cases/disaster_cases.h"

#include <memory>

#include "test/sim/cases/steps.h"
#include "test/sim/disaster.h"

namespace sixfold::sim {
namespace {

/// Returns a disaster that lives as long as the harness's pending events.
Disaster& NewDisaster(Harness& harness, const Disaster::Extent& extent) {
  const auto disaster = std::make_shared<Disaster>(harness, extent, 1);
  harness.RunAfter(kLongOutageNs, [disaster] {});
  return *disaster;
}

bool AwaitDeclaration(Harness& harness, Disaster& disaster, size_t host) {
  for (int attempt = 0; attempt < 10 && !disaster.declared(); ++attempt) {
    disaster.DeclareAt(host);
    RunFor(harness, kSecond);
  }
  return harness.WaitUntil(kWaitTimeoutNs, "the copies were not declared lost",
                           [&] { return disaster.declared(); });
}

bool AwaitMoreCommits(Harness& harness, SimInstance& writer) {
  const uint64_t before = writer.workload() == nullptr ? 0 : writer.workload()->durable();
  return harness.WaitUntil(kWaitTimeoutNs, "the writer did not commit", [&] {
    return writer.workload() != nullptr && writer.workload()->durable() > before + 3;
  });
}

void SetFullCopyFailing(Harness& harness, size_t host, bool failing) {
  SimDrives::Mount& mount = harness.cluster().host(host).drives->mounts()[0];
  mount.fails_writes = mount.fails_reads = failing;
}

}  // namespace

void RecoverFromThreeSurvivors(Harness& harness) {
  const Azs az = Quiesce(harness);
  if (az.first == nullptr) return;
  SimCluster& cluster = harness.cluster();
  StopNode(harness, az.c);
  if (!AwaitMoreCommits(harness, *az.first)) return;
  Disaster& disaster = NewDisaster(harness, {az.a, az.b, 1});
  disaster.Destroy(kLongOutageNs);
  for (const size_t host : {az.b, az.c}) harness.PowerOff(host);
  AllowRestart(harness, az.c);
  if (!AwaitDeclaration(harness, disaster, az.c)) return;
  Cut(harness, az.c, az.b);
  SimInstance& early_candidate = harness.Promote(az.c);
  RunFor(harness, 2 * kSecond);
  cluster.KillInstance(early_candidate);
  cluster.wires().HealAll();
  AwaitMoreCommits(harness, harness.Promote(az.c));
}

void UseLogOnlyCopies(ClusterOptions& options) {
  options.log_only = true;
  options.retain_log_bytes = 0;
  options.checkpoint.keep_log_bytes = 0;
  options.checkpoint.interval_ms = 200;
  options.log.segment_bytes = 128 << 10;
}

void LoseTheOnlyCurrentFullCopy(Harness& harness) {
  AwaitCommits(harness);
  SimCluster& cluster = harness.cluster();
  if (cluster.oracle().failed()) return;
  const size_t current = cluster.Writer()->host(), b = (current + 1) % kHosts, c = (b + 1) % kHosts;
  for (const size_t host : {b, c}) SetFullCopyFailing(harness, host, true);
  const Lsn goal = cluster.KnownDurable(current) + 8 * cluster.options().log.segment_bytes;
  if (!harness.WaitUntil(4 * kWaitTimeoutNs, "one full copy was not enough to commit",
                         [&] { return cluster.KnownDurable(current) >= goal; }))
    return;
  RunFor(harness, 2 * kSecond);
  Disaster& disaster = NewDisaster(harness, {current, b, 1});
  disaster.Destroy(5 * kSecond);
  for (const size_t host : {b, c}) SetFullCopyFailing(harness, host, false);
  RunFor(harness, 8 * kSecond);
  AwaitDeclaration(harness, disaster, c);
}

void BringBackLostCopies(Harness& harness) {
  const Azs az = Quiesce(harness);
  if (az.first == nullptr) return;
  SimCluster& cluster = harness.cluster();
  Disaster& disaster = NewDisaster(harness, {az.a, az.b, 1});
  disaster.Isolate();
  if (!AwaitDeclaration(harness, disaster, az.c)) return;
  SimInstance& second = harness.Promote(az.c);
  if (!AwaitMoreCommits(harness, second)) return;
  cluster.KillInstance(second);
  StopNode(harness, az.c);
  cluster.KillNode(az.b);
  SimDrives::Mount& survivor = cluster.host(az.b).drives->mounts()[0];
  survivor.fails_reads = survivor.fails_writes = true;
  const Lsn durable = az.first->writer().durable();
  disaster.Reconnect();
  RunFor(harness, 5 * kSecond);
  const SimInstance& third = harness.Promote(az.a);
  RunFor(harness, 2 * kSecond);
  if (az.first->writer().durable() != durable || third.is_writer())
    cluster.oracle().Fail("copies that were declared lost form a quorum");
}

void InterruptADeclaration(Harness& harness) {
  const Azs az = Quiesce(harness);
  if (az.first == nullptr) return;
  Disaster& disaster = NewDisaster(harness, {az.c, az.b, 1});
  disaster.Destroy(kLongOutageNs);
  RunFor(harness, kSecond);
  const uint64_t process = harness.cluster().host(az.b).node->process().id();
  harness.cluster().host(az.b).node->disk().CrashAtRequest(0);
  disaster.DeclareAt(az.b);
  const bool crashed = harness.WaitUntil(kWaitTimeoutNs, "the daemon did not crash", [&] {
    SimNode* const node = harness.cluster().host(az.b).node.get();
    return node == nullptr || node->process().id() != process;
  });
  if (!crashed || !AwaitDeclaration(harness, disaster, az.b)) return;
  if (!harness.WaitUntil(kWaitTimeoutNs, "the old writer was not fenced",
                         [&] { return az.first->finished(); }))
    return;
  AwaitMoreCommits(harness, harness.Promote(az.a));
}

}  // namespace sixfold::sim
