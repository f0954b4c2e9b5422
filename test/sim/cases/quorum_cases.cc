#include "test/sim/cases/quorum_cases.h"

#include <vector>

#include "test/sim/cases/steps.h"

namespace sixfold::sim {
namespace {

/// Isolates the writer with its own AZ, and waits until the copies there hold a tail that is not
/// durable. Returns false if the history has failed.
bool CreateNonDurableTail(Harness& harness, const Azs& az) {
  for (const size_t other : {az.b, az.c}) {
    Cut(harness, az.a, other);
    Cut(harness, other, az.a);
  }
  return harness.WaitUntil(kWaitTimeoutNs, "no batch reached only the writer's AZ", [&] {
    return harness.MinDurableLsn({az.a}) > az.first->writer().durable();
  });
}

}  // namespace

void UseLargeBatches(ClusterOptions& options) {
  UseLongTimeouts(options);
  options.workload.large_one_in = 1;
  options.volume.part_bytes = options.volume.batch_bytes = 256 << 10;
  options.log.segment_bytes = 1 << 20;
}

void RecoverWithOlderEpochTail(Harness& harness) {
  const Azs az = Quiesce(harness);
  if (az.first == nullptr || !CreateNonDurableTail(harness, az)) return;
  SimInstance& second = harness.Promote(az.b);
  const auto commits = [&] {
    return second.workload() != nullptr && second.workload()->durable() > 3;
  };
  if (!harness.WaitUntil(kWaitTimeoutNs, "the second writer did not commit", commits)) return;
  SimCluster& cluster = harness.cluster();
  cluster.KillInstance(*az.first);
  cluster.KillInstance(second);
  StopNode(harness, az.c);
  cluster.wires().HealAll();
  AwaitOpen(harness, harness.Promote(az.a));
}

void OpenWithLaggingCopies(Harness& harness) {
  const Azs az = Quiesce(harness);
  if (az.first == nullptr) return;
  StopNode(harness, az.c);
  const uint64_t before = az.first->workload()->durable();
  if (!harness.WaitUntil(kWaitTimeoutNs, "no commits with two AZs",
                         [&] { return az.first->workload()->durable() > before + 3; }))
    return;
  harness.cluster().KillInstance(*az.first);
  StopNode(harness, az.b);
  AllowRestart(harness, az.c);
  AwaitOpen(harness, harness.Promote(az.a));
}

void ReplicateTailWithoutOpening(Harness& harness) {
  const Azs az = Quiesce(harness);
  if (az.first == nullptr || !CreateNonDurableTail(harness, az)) return;
  SimCluster& cluster = harness.cluster();
  const Lsn common = az.first->writer().durable();
  const Epoch epoch = az.first->writer().epoch();
  cluster.KillInstance(*az.first);
  StopNode(harness, az.a);
  cluster.wires().PowerLost(cluster.host(az.a).machine);  // Drop the delayed messages.
  cluster.wires().HealAll();
  // The opening of the second writer reaches only one AZ.
  SimInstance& second = harness.Promote(az.b);
  if (!harness.WaitUntil(kWaitTimeoutNs, "no newer epoch was promised",
                         [&] { return harness.MinPromisedEpoch(az.c) > epoch; }))
    return;
  Cut(harness, az.b, az.c);
  if (!harness.WaitUntil(kWaitTimeoutNs, "no opening was written",
                         [&] { return harness.MinDurableLsn({az.b}) > common; }))
    return;
  cluster.KillInstance(second);
  StopNode(harness, az.b);
  StopNode(harness, az.c);
  cluster.wires().HealAll();
  // The third writer does not learn of that opening, and replicates the tail to AZ c.
  AllowRestart(harness, az.a);
  AllowRestart(harness, az.c);
  SimInstance& third = harness.Promote(az.a);
  if (!harness.WaitUntil(kWaitTimeoutNs, "the tail was not replicated",
                         [&] { return harness.MinDurableLsn({az.c}) > common; }))
    return;
  Cut(harness, az.a, az.c);
  RunFor(harness, kSecond);
  cluster.KillInstance(third);
  StopNode(harness, az.a);
  StopNode(harness, az.c);
  cluster.wires().HealAll();
  AllowRestart(harness, az.b);
  AllowRestart(harness, az.c);
  AwaitOpen(harness, harness.Promote(az.b));
}

void OpenAfterAReplacement(Harness& harness) {
  const Azs az = Quiesce(harness);
  if (az.first == nullptr) return;
  SimCluster& cluster = harness.cluster();
  SimDrives::Mount& failed_mount = cluster.host(az.c).drives->mounts()[1];
  failed_mount.fails_writes = true;
  if (!harness.WaitUntil(kWaitTimeoutNs, "no copy failed",
                         [&] { return !cluster.IsHealthy(az.c); }))
    return;
  cluster.WipeDisk(az.b, 1);
  if (!harness.WaitUntil(2 * kWaitTimeoutNs, "no copy was replaced",
                         [&] { return harness.MinMembershipVersion(az.b) >= 3; }))
    return;
  cluster.KillInstance(*az.first);
  StopNode(harness, az.a);
  StopNode(harness, az.c);
  failed_mount.fails_writes = false;
  AllowRestart(harness, az.c);
  AwaitOpen(harness, harness.Promote(az.b));
}

void CorruptLastCommit(Harness& harness) {
  const Azs az = Quiesce(harness);
  if (az.first == nullptr) return;
  SimCluster& cluster = harness.cluster();
  StopNode(harness, az.c);
  const uint64_t before = az.first->workload()->durable();
  if (!harness.WaitUntil(kWaitTimeoutNs, "no commits with two AZs", [&] {
        return az.first->workload()->durable() > before + 3 && az.first->workload()->idle();
      }))
    return;
  cluster.KillInstance(*az.first);
  StopNode(harness, az.a);
  for (size_t copy = 0; copy < 2; ++copy) cluster.CorruptLastBatch(az.a, copy);
  cluster.host(az.b).node->process().Pause();
  AllowRestart(harness, az.a);
  AllowRestart(harness, az.c);
  SimInstance& candidate = harness.Promote(az.c);
  RunFor(harness, kSecond);
  if (cluster.oracle().failed()) return;
  cluster.host(az.b).node->process().Resume();
  AwaitOpen(harness, candidate);
}

void PromoteTwoAtOnce(Harness& harness) {
  const Azs az = Quiesce(harness);
  if (az.first == nullptr) return;
  harness.cluster().KillInstance(*az.first);
  const SimInstance& one = harness.Promote(az.b);
  const SimInstance& other = harness.Promote(az.c);
  harness.WaitUntil(3 * kSecond, "neither candidate opened the volume",
                    [&] { return one.is_writer() || other.is_writer(); });
}

void PromiseANewCopyToALoser(Harness& harness) {
  const Azs az = Quiesce(harness);
  if (az.first == nullptr) return;
  SimCluster& cluster = harness.cluster();
  Cut(harness, az.a, az.b);
  Cut(harness, az.b, az.a);
  cluster.WipeDisk(az.b, 1);
  RunFor(harness, 2 * kSecond);

  SimProcess loser(harness.world(), cluster.host(az.b).machine, "loser");
  SimNetwork network(cluster.wires(), loser);
  const storage::VolumeOptions options = cluster.VolumeOptionsOf(az.b);
  const Epoch epoch = az.first->writer().epoch();
  std::unique_ptr<Connection> connection;
  network.Connect(options.storage_sockets[az.b], [&](auto connected) {
    connection = *std::move(connected);
    connection->Start([](uint16_t, std::string_view) {}, [](const Status&) {});
    connection->Send(static_cast<uint16_t>(storage::MessageType::kHello),
                     storage::Hello{options.cluster_id, "loser"}.Encode());
    connection->Send(static_cast<uint16_t>(storage::MessageType::kPromise),
                     storage::Promise{epoch, Uuid::Generate(loser.random())}.Encode());
  });
  harness.WaitUntil(kWaitTimeoutNs, "the new copy did not promise the epoch",
                    [&] { return harness.MinPromisedEpoch(az.b) == epoch; });
  cluster.wires().HealAll();
  harness.WaitUntil(kWaitTimeoutNs,
                    "the writer did not end the epoch that the new copy cannot join",
                    [&] { return az.first->finished(); });
}

void OpenWithDisjointCopies(Harness& harness) {
  const Azs az = Quiesce(harness);
  if (az.first == nullptr) return;
  SimCluster& cluster = harness.cluster();
  std::vector<SimDrives::Mount>& mounts = cluster.host(az.b).drives->mounts();
  StopNode(harness, az.c);
  mounts[1].fails_writes = true;
  RunFor(harness, 2 * kSecond);
  cluster.KillInstance(*az.first);
  StopNode(harness, az.a);
  mounts[1].fails_writes = false;
  mounts[0].fails_reads = true;  // Otherwise its hello reply would reveal the durable LSN.
  cluster.KillNode(az.b);
  AllowRestart(harness, az.c);
  harness.Promote(az.c);
  RunFor(harness, 3 * kSecond);
  mounts[0].fails_reads = false;
  AllowRestart(harness, az.a);
}

void LosePowerWithSlowDisks(Harness& harness) {
  const Azs az = Quiesce(harness);
  if (az.first == nullptr) return;
  SimCluster& cluster = harness.cluster();
  const auto disk = [&cluster](size_t host, size_t copy) -> SimDrives::Mount& {
    return cluster.host(host).drives->mounts()[copy];
  };
  StopNode(harness, az.c);
  for (const size_t host : {az.a, az.b}) disk(host, 1).slow_factor = 1000;
  const uint64_t before = cluster.oracle().durable();
  harness.WaitUntil(kWaitTimeoutNs, "no commits on slow disks",
                    [&] { return cluster.oracle().durable() >= before + 5; });
  for (const size_t host : {az.a, az.b}) {
    harness.PowerOff(host);
    disk(host, 0).fails_reads = true;
    disk(host, 1).slow_factor = 1;
  }
  AllowRestart(harness, az.c);
  harness.WaitUntil(kWaitTimeoutNs, "the hosts did not restart", [&] {
    return cluster.host(az.a).node != nullptr && cluster.host(az.b).node != nullptr;
  });
  AwaitOpen(harness, harness.Promote(az.c));
  RunFor(harness, kSecond);
  for (const size_t host : {az.a, az.b}) disk(host, 0).fails_reads = false;
}

void CorruptRecoveredTail(Harness& harness) {
  const Azs az = Quiesce(harness);
  if (az.first == nullptr || !CreateNonDurableTail(harness, az)) return;
  SimCluster& cluster = harness.cluster();
  cluster.CorruptLastBatch(az.a, 0);
  cluster.KillInstance(*az.first);
  StopNode(harness, az.c);  // Otherwise the candidate could recover without the tail.
  cluster.wires().PowerLost(cluster.host(az.a).machine);  // Drop the delayed messages.
  cluster.wires().HealAll();
  const SimInstance& candidate = harness.Promote(az.b);
  if (!harness.WaitUntil(kWaitTimeoutNs, "the copy with the corrupt tail did not fail",
                         [&] { return !cluster.IsHealthy(az.a); }))
    return;
  AllowRestart(harness, az.c);
  AwaitOpen(harness, candidate);
}

void WriteInManyParts(ClusterOptions& options) {
  UseLongTimeouts(options);
  options.workload.large_one_in = 1;
  options.volume.part_bytes = 2 << 10;
  options.volume.batch_bytes = 8 << 10;
}

void CrashDuringLargeTransaction(Harness& harness) {
  const Azs az = Quiesce(harness);
  if (az.first == nullptr) return;
  const Lsn common = az.first->writer().durable();
  const uint64_t commits = az.first->workload()->durable();
  const auto partly_durable = [&] {
    return az.first->writer().durable() > common && az.first->workload()->durable() == commits;
  };
  if (!harness.WaitUntil(kWaitTimeoutNs, "no transaction was partly durable", partly_durable))
    return;
  harness.cluster().KillInstance(*az.first);
  AwaitOpen(harness, harness.Promote(az.b));
}

void CatchUpWithAnnulledSiblingTail(Harness& harness) {
  const Azs az = Quiesce(harness);
  if (az.first == nullptr) return;
  SimCluster& cluster = harness.cluster();
  SimDrives::Mount& failed_mount = cluster.host(az.a).drives->mounts()[1];
  failed_mount.fails_writes = true;
  for (const size_t other : {az.b, az.c}) Cut(harness, az.a, other);
  if (!harness.WaitUntil(kWaitTimeoutNs, "no write failed",
                         [&] { return !cluster.IsHealthy(az.a); }))
    return;
  RunFor(harness, 100 * kMs);
  cluster.KillInstance(*az.first);
  StopNode(harness, az.a);
  failed_mount.fails_writes = false;
  cluster.wires().PowerLost(cluster.host(az.a).machine);  // Drop the delayed messages.
  cluster.wires().HealAll();
  // Two epochs later, no writer still holds the batches that the lagging copy needs next.
  SimInstance& second = harness.Promote(az.b);
  if (!AwaitOpen(harness, second)) return;
  cluster.KillInstance(second);
  if (!AwaitOpen(harness, harness.Promote(az.c))) return;
  AllowRestart(harness, az.a);
}

}  // namespace sixfold::sim
