#include "test/sim/cases.h"

#include <algorithm>
#include <array>
#include <utility>
#include <vector>

#include "test/sim/backtrack/backtrack_cases.h"
#include "test/sim/backup/backup_cases.h"
#include "test/sim/clone_tree.h"
#include "test/sim/disaster.h"
#include "test/sim/global/global_cases.h"
#include "test/sim/lease_cases.h"
#include "test/sim/placement/placement_cases.h"
#include "test/sim/remote/remote_cases.h"
#include "test/sim/striping_cases.h"
#include "test/sim/window_cases.h"
#include "test/sim/writers/writer_cases.h"

namespace sixfold::sim {

namespace {

constexpr uint64_t kWaitTimeoutNs = 30 * kSecond;
constexpr uint64_t kSomeCommits = 40;

/// Waits until a writer is open and its clients have committed some transactions.
void AwaitCommits(Harness& harness) {
  harness.WaitUntil(kWaitTimeoutNs, "no writer committed", [&harness] {
    SimInstance* const writer = harness.cluster().Writer();
    return writer != nullptr && writer->workload() != nullptr &&
           writer->workload()->durable() >= kSomeCommits;
  });
}

void RunFor(Harness& harness, uint64_t ns) {
  harness.world().RunUntil(harness.world().now_ns() + ns,
                           [&harness] { return harness.cluster().oracle().failed(); });
}

// ---- All hosts lose power during one batch, so every copy holds only its beginning ----

void WriteLargeBatchesSlowly(ClusterOptions& options) {
  options.workload.large_one_in = 1;
  options.volume.part_bytes = options.volume.batch_bytes = 64 << 10;
  options.log.segment_bytes = 256 << 10;
}

void TearOneBatchEverywhere(Harness& harness) {
  AwaitCommits(harness);
  SimCluster& cluster = harness.cluster();
  for (size_t n = 0; n < kHosts; ++n) {
    for (SimDrives::Mount& mount : cluster.host(n).drives->mounts()) mount.slow_factor = 20;
  }
  harness.WaitUntil(kWaitTimeoutNs, "no batch was in flight on all copies", [&cluster] {
    for (size_t n = 0; n < kHosts; ++n) {
      if (!cluster.host(n).drives->AllMountsHaveLongWrites()) return false;
    }
    return true;
  });
  for (size_t n = 0; n < kHosts; ++n) {
    cluster.host(n).drives->TearNextAtHead();
    harness.PowerOff(n);
  }
}

// ---- Commits with a batch trailer are refused, and left undecided, while the quorum is lost ----

void CommitWithTrailer(ClusterOptions& options) {
  options.workload.trailer = true;
  options.workload.think_ns = 200 * kMs;
  options.workload.large_one_in = 4;
}

void LoseQuorumTwice(Harness& harness) {
  for (int round = 0; round < 2; ++round) {
    AwaitCommits(harness);
    if (harness.cluster().oracle().failed()) return;
    const size_t writer = harness.cluster().Writer()->host();
    for (const size_t distance : {1, 2})
      harness.KeepNodeDown((writer + distance) % kHosts, 4 * kSecond);
    RunFor(harness, 8 * kSecond);
  }
}

// ---- A copy loses its base store while no peer has a checkpoint that is as recent ----

void CheckpointRarely(ClusterOptions& options) {
  options.checkpoint.interval_ms = 8000;
  options.checkpoint.bytes = 64 << 20;
  options.recent_bytes = 64 << 20;
  options.scrub.interval_ms = 2000;
}

void LoseBaseStoreAheadOfPeers(Harness& harness) {
  AwaitCommits(harness);
  SimCluster& cluster = harness.cluster();
  if (cluster.oracle().failed()) return;
  const size_t host = (cluster.Writer()->host() + 1) % kHosts;
  cluster.host(host).instances.clear();  // The instances have the base store's file open.
  cluster.KillNode(host);
  cluster.DestroyBaseStore(host, 0);
  RunFor(harness, 10 * kSecond);
}

// ---- A counter is incremented while its row in the base store is corrupt ----

void CommitRarelyCheckpointOften(ClusterOptions& options) {
  options.workload.think_ns = 3 * kSecond;
  options.lanes = 2;
  options.checkpoint.interval_ms = 100;
  options.checkpoint.age_min_ms = 50;
  options.scrub.interval_ms = 1000;
  options.scrub.bytes_per_s = 16 << 20;
}

void CorruptCounterBeforeIncrement(Harness& harness) {
  SimCluster& cluster = harness.cluster();
  harness.WaitUntil(kWaitTimeoutNs, "the copies did not checkpoint all commits",
                    [&harness, &cluster] {
                      SimInstance* const writer = cluster.Writer();
                      return writer != nullptr && writer->workload() != nullptr &&
                             writer->workload()->durable() > 0 && writer->workload()->idle() &&
                             harness.AllCopiesAt(writer->writer().durable());
                    });
  for (size_t copy = 0; copy < 2; ++copy) cluster.CorruptLastRow(0, copy);
  RunFor(harness, 5 * kSecond);
}

// ---- Cases for the quorum rules (docs/internals/quorum.md) ----
//
// The first writer is in AZ a. Where the document describes single copies, these cases use the two
// copies of an AZ.

// Long enough that a host stays down until the case brings it back.
constexpr uint64_t kLongOutageNs = 1000 * kSecond;

struct Azs {
  SimInstance* first = nullptr;  // The first writer, or null if the history has already failed.
  size_t a = 0, b = 0, c = 0;
};

/// Waits until every copy holds all commits and no transaction is in flight. Also disables
/// automatic promotion, so that only the case starts writers.
Azs Quiesce(Harness& harness) {
  AwaitCommits(harness);
  harness.DisableAutoPromotion();
  SimCluster& cluster = harness.cluster();
  SimInstance* const writer = cluster.Writer();
  const bool quiet =
      harness.WaitUntil(kWaitTimeoutNs, "the copies did not catch up with the writer", [&] {
        return writer != nullptr && writer->workload()->idle() &&
               harness.MinDurableLsn({0, 1, 2}) == writer->writer().durable();
      });
  if (!quiet) return {};
  const size_t a = writer->host();
  return {writer, a, (a + 1) % kHosts, (a + 2) % kHosts};
}

void Cut(Harness& harness, size_t from, size_t to) {
  SimCluster& cluster = harness.cluster();
  cluster.wires().Cut(cluster.host(from).machine, cluster.host(to).machine);
}

void StopNode(Harness& harness, size_t host) {
  harness.KeepNodeDown(host, kLongOutageNs);
  harness.cluster().KillNode(host);
}
void AllowRestart(Harness& harness, size_t host) { harness.KeepNodeDown(host, 0); }

bool AwaitOpen(Harness& harness, const SimInstance& candidate) {
  return harness.WaitUntil(kWaitTimeoutNs, "the candidate did not open the volume",
                           [&] { return candidate.is_writer(); });
}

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

void UseLongTimeouts(ClusterOptions& options) {
  options.workload.think_ns = 200 * kMs;
  options.workload.large_one_in = 1000;
  options.volume.quorum_loss_timeout_ms = 5000;
  options.volume.commit_timeout_ms = 20'000;
  options.checkpoint.keep_log_bytes = 64 << 20;
}

/// Uses large batches, so that the tail in a single AZ is longer than an epoch's opening.
void UseLargeBatches(ClusterOptions& options) {
  UseLongTimeouts(options);
  options.workload.large_one_in = 1;
  options.volume.part_bytes = options.volume.batch_bytes = 256 << 10;
  options.log.segment_bytes = 1 << 20;
}

/// Makes recovery choose between a long tail of an older epoch and a shorter tail of a newer one.
/// The LSNs of the older tail must not be reused.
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

/// Opens the volume while two of the four reachable copies lack durable commits.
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

/// Lets a candidate replicate a tail to a write quorum but fail to replicate its opening. An
/// earlier opening that annulled this tail still exists in another AZ.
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

/// Opens the volume through a copy that was offline while another copy was replaced.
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

void CheckpointRarelyWithLongTimeouts(ClusterOptions& options) {
  CheckpointRarely(options);
  UseLongTimeouts(options);
}

/// Stores the last commit in two AZs. It is then corrupted in one of them, and the other is slow to
/// reply.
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

/// A candidate that has lost its epoch to the writer reaches a new copy first. That copy can join
/// only in the next epoch.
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

/// Leaves only three copies to accept commits, and then only the other three to open the volume.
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

/// The write quorum depends on two slow disks when the power fails, and the next epoch is opened
/// without the two fast ones. The slow disks must hold every commit that they have acknowledged.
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

/// Leaves the tail of the log in one AZ, and corrupts it on the copy from which the candidate reads
/// it.
void CorruptRecoveredTail(Harness& harness) {
  const Azs az = Quiesce(harness);
  if (az.first == nullptr || !CreateNonDurableTail(harness, az)) return;
  SimCluster& cluster = harness.cluster();
  cluster.CorruptLastBatch(az.a, 0);
  cluster.KillInstance(*az.first);
  cluster.wires().PowerLost(cluster.host(az.a).machine);  // Drop the delayed messages.
  cluster.wires().HealAll();
  AwaitOpen(harness, harness.Promote(az.b));
}

void WriteInManyParts(ClusterOptions& options) {
  UseLongTimeouts(options);
  options.workload.large_one_in = 1;
  options.volume.part_bytes = 2 << 10;
  options.volume.batch_bytes = 8 << 10;
}

/// Kills the writer when only some parts of a large transaction are durable.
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

/// Lets a lagging copy catch up while its sibling holds an annulled tail that chains to the lagging
/// copy's log.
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

// ---- Loss of an AZ and one more copy (docs/internals/quorum.md) ----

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

/// Only one survivor holds the last commits, every host reboots, and the first candidate after the
/// declaration cannot reach that survivor.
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

void SetFullCopyFailing(Harness& harness, size_t host, bool failing) {
  SimDrives::Mount& mount = harness.cluster().host(host).drives->mounts()[0];
  mount.fails_writes = mount.fails_reads = failing;
}

/// Commits reach one full copy and the log-only copies. That full copy is then destroyed with its
/// AZ and another log-only copy, so a single log is left to bring the other full copies up to date.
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

/// The three copies that were declared lost return with their writer while the survivors are away.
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

/// The writer survives, and a daemon crashes while it stores the declaration.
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

// ---- Missing files and full disks ----

void SplitAndCheckpointOften(ClusterOptions& options) {
  options.watches_disks = true;
  options.group_bytes = 32 << 10;
  options.workload.think_ns = 100 * kMs;
  options.checkpoint.interval_ms = 200;
  options.scrub.interval_ms = 0;  // A scrub would repair what opening the copy has overlooked.
}

bool AwaitHealthy(Harness& harness) {
  return harness.WaitUntil(kWaitTimeoutNs, "the copies did not recover", [&harness] {
    return harness.cluster().IsHealthy(0) && harness.cluster().IsHealthy(1) &&
           harness.cluster().IsHealthy(2);
  });
}

/// One copy loses each kind of file in turn.
void LoseEachKindOfFile(Harness& harness) {
  AwaitCommits(harness);
  SimCluster& cluster = harness.cluster();
  for (const std::string_view kind : {"/manifest", "/data.mdb", "/pg-1", "/base", "/superblock"}) {
    std::string path;
    const auto find = [&] {
      for (const std::string& each : cluster.FilesOfCopy(1, 0)) {
        if (each.ends_with(kind)) path = each;
      }
      return !path.empty();
    };
    if (!AwaitHealthy(harness) ||
        !harness.WaitUntil(kWaitTimeoutNs, "the file did not appear", find))
      return;
    harness.PowerOff(1);
    cluster.LoseFile(1, path);
  }
}

void CheckpointRarelyAndWatchDisks(ClusterOptions& options) {
  CheckpointRarelyWithLongTimeouts(options);
  options.watches_disks = true;
}

/// Stops the host, deletes the log files of both copies, and keeps its daemon from restarting.
void LoseLogs(Harness& harness, size_t host) {
  SimCluster& cluster = harness.cluster();
  StopNode(harness, host);
  cluster.PowerOff(host);
  for (size_t copy = 0; copy < 2; ++copy) {
    const std::string log = cluster.CopyDirectoryOf(host, copy) + "/log/";
    for (const std::string& path : cluster.host(host).drives->FilesWithPrefix(log))
      cluster.LoseFile(host, path);
  }
}

/// Two AZs lose their logs after a checkpoint, and the next writer recovers from them alone. The
/// third AZ, which still knows the last batch, must follow that writer.
void OpenWithEmptyLogs(Harness& harness) {
  const Azs az = Quiesce(harness);
  if (az.first == nullptr) return;
  az.first->workload()->Stop();
  if (!harness.WaitUntil(kWaitTimeoutNs, "the copies did not checkpoint the last commit",
                         [&] { return harness.AllCopiesAt(az.first->writer().durable()); }))
    return;
  harness.cluster().KillInstance(*az.first);
  StopNode(harness, az.c);
  for (const size_t host : {az.a, az.b}) {
    LoseLogs(harness, host);
    AllowRestart(harness, host);
  }
  AwaitOpen(harness, harness.Promote(az.a));
}

/// The last commits are in two AZs. One loses its log files, and the other is slow to answer.
void LoseTheLogOfTheLastCommits(Harness& harness) {
  const Azs az = Quiesce(harness);
  if (az.first == nullptr) return;
  SimCluster& cluster = harness.cluster();
  StopNode(harness, az.c);
  const uint64_t before = az.first->workload()->durable();
  if (!harness.WaitUntil(kWaitTimeoutNs, "no commits with two AZs",
                         [&] { return az.first->workload()->durable() > before + 3; }))
    return;
  LoseLogs(harness, az.a);
  cluster.host(az.b).node->process().Pause();
  AllowRestart(harness, az.a);
  AllowRestart(harness, az.c);
  SimInstance& candidate = harness.Promote(az.c);
  RunFor(harness, kSecond);
  if (cluster.oracle().failed()) return;
  cluster.host(az.b).node->process().Resume();
  AwaitOpen(harness, candidate);
}

void FillTheRecentLayerQuickly(ClusterOptions& options) {
  options.watches_disks = true;
  options.recent_bytes = 256 << 10;
  options.workload.large_one_in = 3;
  options.workload.think_ns = 2 * kMs;
}

/// The served copies of two AZs have full disks, so every commit needs both of their siblings.
void FillOneDiskInTwoAzs(Harness& harness) {
  constexpr uint64_t kCommits = 600;  // Several times the capacity of the recent layer.
  AwaitCommits(harness);
  SimCluster& cluster = harness.cluster();
  if (cluster.oracle().failed()) return;
  for (const size_t host : {0, 1}) cluster.host(host).drives->mounts()[0].full = true;
  const uint64_t before = cluster.oracle().durable();
  harness.WaitUntil(kWaitTimeoutNs, "too few commits with a full disk in two AZs",
                    [&] { return cluster.oracle().durable() >= before + kCommits; });
}

// ---- Both copies of an AZ need a base store, and only one peer can supply it ----

void SplitIntoManyGroups(ClusterOptions& options) {
  UseLongTimeouts(options);
  options.group_bytes = 32 << 10;
  options.checkpoint.interval_ms = 200;
  options.workload.large_one_in = 4;
  options.workload.think_ns = 100 * kMs;
}

bool AllCopiesHaveGroups(const SimNode* node, size_t groups) {
  return node != nullptr && std::ranges::all_of(node->CollectStatus().slots, [&](const auto* slot) {
           return slot->serves() && slot->base->map().size() >= groups;
         });
}

/// Each group is a part of the image, so a fetch lasts for several ticks of the daemon.
void RebuildAnAzFromOnePeer(Harness& harness) {
  constexpr size_t kGroups = 12;
  const Azs az = Quiesce(harness);
  if (az.first == nullptr) return;
  SimCluster& cluster = harness.cluster();
  if (!harness.WaitUntil(kWaitTimeoutNs, "the groups were not split", [&] {
        return AllCopiesHaveGroups(cluster.host(az.a).node.get(), kGroups);
      }))
    return;
  Cut(harness, az.b, az.c);
  Cut(harness, az.c, az.b);
  harness.PowerOff(az.b);
  for (size_t copy = 0; copy < 2; ++copy) cluster.WipeDisk(az.b, copy);
  harness.WaitUntil(kWaitTimeoutNs, "the AZ was not rebuilt",
                    [&] { return AllCopiesHaveGroups(cluster.host(az.b).node.get(), kGroups); });
}

// ---- An AZ restarts while there is no writer, and its peers confirm its last batch ----

void ConfirmLastBatchFromPeers(Harness& harness) {
  const Azs az = Quiesce(harness);
  if (az.first == nullptr) return;
  SimCluster& cluster = harness.cluster();
  az.first->workload()->Stop();
  const Lsn durable = az.first->writer().durable();
  const auto knows_durable = [&](size_t host) {
    return cluster.IsHealthy(host) && cluster.KnownDurable(host) >= durable;
  };
  if (!harness.WaitUntil(kWaitTimeoutNs, "the peers did not learn the VDL",
                         [&] { return knows_durable(az.a) && knows_durable(az.c); }))
    return;
  cluster.KillInstance(*az.first);
  harness.PowerOff(az.b);
  if (!harness.WaitUntil(kWaitTimeoutNs, "the AZ did not learn the VDL from its peers",
                         [&] { return knows_durable(az.b); }))
    return;
  if (cluster.host(az.b).node->CollectStatus().recent_applied < durable)
    cluster.oracle().Fail("the AZ is healthy, but has not applied its last batch");
}

constexpr std::array kCases = {
    Case{"torn-write-on-all-copies", WriteLargeBatchesSlowly, TearOneBatchEverywhere},
    Case{"batch-trailer", CommitWithTrailer, LoseQuorumTwice},
    Case{"base-store-lost", CheckpointRarely, LoseBaseStoreAheadOfPeers},
    Case{"az-rebuilt-from-one-peer", SplitIntoManyGroups, RebuildAnAzFromOnePeer},
    Case{"last-batch-confirmed-by-peers", CheckpointRarelyWithLongTimeouts,
         ConfirmLastBatchFromPeers},
    Case{"corrupt-counter-row", CommitRarelyCheckpointOften, CorruptCounterBeforeIncrement},
    Case{"corrupt-recovered-tail", CheckpointRarelyWithLongTimeouts, CorruptRecoveredTail},
    Case{"older-epoch-tail", UseLongTimeouts, RecoverWithOlderEpochTail, Canary::kShortestTailKept},
    Case{"lsn-reuse", UseLargeBatches, RecoverWithOlderEpochTail, Canary::kPositionsUsedTwice},
    Case{"lagging-copies", UseLongTimeouts, OpenWithLaggingCopies, Canary::kOpenedEarly},
    Case{"tail-without-opening", UseLongTimeouts, ReplicateTailWithoutOpening,
         Canary::kAnnouncedEarly},
    Case{"outdated-membership", UseLongTimeouts, OpenAfterAReplacement, Canary::kOldMembership},
    Case{"corrupt-last-commit", CheckpointRarelyWithLongTimeouts, CorruptLastCommit,
         Canary::kCorruptionAsTornWrite},
    Case{"disjoint-copy-sets", UseLongTimeouts, OpenWithDisjointCopies, Canary::kSmallWriteQuorum},
    Case{"slow-disks-lose-power", UseLongTimeouts, LosePowerWithSlowDisks, Canary::kAckBeforeDisk},
    Case{"partial-transaction", WriteInManyParts, CrashDuringLargeTransaction,
         Canary::kAnnulmentLost},
    Case{"annulled-sibling-tail", UseLongTimeouts, CatchUpWithAnnulledSiblingTail,
         Canary::kNonDurableServed},
    Case{"backup-outage", RetainLogOnlyForBackup, InterruptBackupBriefly,
         Canary::kBackupLogReleased},
    Case{"backup-gap", RetainLittleLogForBackup, InterruptBackupUntilGap},
    Case{"backup-slow-export", RetainLogOnlyForBackup, BackUpToSlowStore,
         Canary::kReplayStartsLate},
    Case{"backup-lagging-log", RetainLogOnlyForBackup, BackUpToSlowStore,
         Canary::kTimeClaimedEarly},
    Case{"backup-snapshot-expiry", RetainLogOnlyForBackup, ExpireAroundSnapshot,
         Canary::kSnapshotExpires},
    Case{"backup-two-processes", RetainLogOnlyForBackup, ResumeSupersededBackup,
         Canary::kOwnershipIgnored},
    Case{"two-candidates", UseLongTimeouts, PromoteTwoAtOnce, Canary::kEpochPromisedTwice},
    Case{"new-copy-promised-to-loser", UseLongTimeouts, PromiseANewCopyToALoser},
    Case{"writer-lease", UseWriterLease, IsolateWriterWithLease},
    Case{"three-survivors", UseLongTimeouts, RecoverFromThreeSurvivors, Canary::kVacanciesCount},
    Case{"log-only-survivor", UseLogOnlyCopies, LoseTheOnlyCurrentFullCopy,
         Canary::kLogOnlyRecyclesEarly},
    Case{"lost-copies-return", UseLongTimeouts, BringBackLostCopies},
    Case{"declaration-interrupted", UseLongTimeouts, InterruptADeclaration},
    Case{"clone-tree", UseCloneOptions, GrowTreeOfClones, Canary::kParentNotFrozen},
    Case{"clone-flatten", UseCloneOptions, FlattenAfterManyClones},
    Case{"clone-crashes", UseCloneOptions, CrashDuringForks},
    Case{"clone-four-copies", UseCloneOptions, CloneWithoutOneAz, Canary::kFrozenPagesReused},
    Case{"window-splits", KeepALongWindow, SplitAndLosePowerInAWindow, Canary::kChangesNotCopied},
    Case{"window-rebuild", KeepALongWindow, RebuildACopyInAWindow, Canary::kDeletedRowForgotten},
    Case{"window-repair", KeepALongWindow, RepairBothCopiesInAWindow, Canary::kWindowLossHidden},
    Case{"writers", PrepareForWriters, RunWriters, Canary::kWeakLocksKept},
    Case{"writers-paused", PrepareForWriters, PauseWriters, Canary::kLostOwnerCommits},
    Case{"writers-promoted", PrepareForWriters, ChangeCoordinators, Canary::kCommitOutcomeGuessed},
    Case{"writers-with-faults", PrepareForWriters, RunWritersWithFaults,
         Canary::kLocksReleasedEarly},
    Case{"backtracks", PrepareForBacktracks, BacktrackRandomly, Canary::kPartlyRewoundServed},
    Case{"backtracks-with-faults", PrepareForBacktracks, BacktrackRandomlyWithFaults,
         Canary::kDropNotUndone},
    Case{"backtracks-across-splits", PrepareForBacktracksAcrossSplits, BacktrackRandomlyWithFaults,
         Canary::kPurgedEarly},
    Case{"remote-server-faults", CheckpointOftenForRemoteReads, ReadRemotelyWhileServersFail,
         Canary::kLateReplyNotReplayed},
    Case{"remote-host-faults", CheckpointOftenForRemoteReads, ReadRemotelyWhileHostsFail,
         Canary::kStreamGapIgnored},
    Case{"global-seeding", PrepareForRegions, SeedSecondaries, Canary::kSeedingEndsEarly},
    Case{"global-switchovers", PrepareForRegions, SwitchOverWithFaults,
         Canary::kHandoverNotAwaited},
    Case{"global-failovers", PrepareForRegions, FailOverAndRejoin, Canary::kDroppedRowsRevived},
    Case{"global-random", PrepareForRegions, OperateRegionsRandomly},
    Case{"files-missing", SplitAndCheckpointOften, LoseEachKindOfFile},
    Case{"log-missing", CheckpointRarelyAndWatchDisks, LoseTheLogOfTheLastCommits},
    Case{"empty-logs", UseLongTimeouts, OpenWithEmptyLogs},
    Case{"full-disks", FillTheRecentLayerQuickly, FillOneDiskInTwoAzs},
    Case{"crashes-during-moves", UseDataMounts, CrashDuringMoves, Canary::kMoveMissesCheckpoint},
    Case{"nodes-added-and-removed", PrepareForNodes, AddAndRemoveNodes,
         Canary::kRangeReleasedEarly},
    Case{"nodes-crash-during-moves", PrepareForNodes, CrashWhileRangesMove,
         Canary::kRangeCopiedUnaligned},
    Case{"nodes-lost", PrepareForNodes, LoseNodes, Canary::kMissingRangeIsEmpty},
    Case{"nodes-repaired", PrepareForNodeRepairs, RepairAnAdditionalNode},
    Case{"nodes-all-stopped", PrepareForNodes, StopEveryReplica},
    Case{"data-mount-lost", UseDataMounts, LoseADataMount},
    Case{"crashes-during-compaction", CompactContinually, CrashDuringCompactions},
};

}  // namespace

std::span<const Case> AllCases() { return kCases; }

const Case* FindCase(std::string_view name) {
  const auto found = std::ranges::find(kCases, name, &Case::name);
  return found == kCases.end() ? nullptr : found;
}

}  // namespace sixfold::sim
