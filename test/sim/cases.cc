#include "test/sim/cases.h"

#include <algorithm>
#include <array>
#include <utility>
#include <vector>

#include "test/sim/disaster.h"

namespace sixfold::sim {

namespace {

constexpr uint64_t kPatienceNs = 30 * kSecond;
constexpr uint64_t kSomeCommits = 40;

/// Waits until a writer is open and its clients have committed some transactions.
void AwaitCommits(Stage& stage) {
  stage.Until(kPatienceNs, "no writer committed", [&stage] {
    SimInstance* const writer = stage.cluster().Writer();
    return writer != nullptr && writer->workload() != nullptr &&
           writer->workload()->durable() >= kSomeCommits;
  });
}

void Pass(Stage& stage, uint64_t ns) {
  stage.world().RunUntil(stage.world().now_ns() + ns,
                         [&stage] { return stage.cluster().oracle().failed(); });
}

// ---- All hosts lose power during one batch, so every copy holds only its beginning ----

void WriteLargeBatchesSlowly(ClusterOptions& options) {
  options.workload.large_one_in = 1;
  options.volume.part_bytes = options.volume.batch_bytes = 64 << 10;
  options.log.segment_bytes = 256 << 10;
}

void TearOneBatchEverywhere(Stage& stage) {
  AwaitCommits(stage);
  SimCluster& cluster = stage.cluster();
  for (size_t n = 0; n < kHosts; ++n) {
    for (SimDrives::Mount& mount : cluster.host(n).drives->mounts()) mount.slow_factor = 20;
  }
  stage.Until(kPatienceNs, "no batch was in flight on all copies", [&cluster] {
    for (size_t n = 0; n < kHosts; ++n) {
      if (!cluster.host(n).drives->AmidLongWrites()) return false;
    }
    return true;
  });
  for (size_t n = 0; n < kHosts; ++n) {
    cluster.host(n).drives->TearNextAtHead();
    stage.PowerOff(n);
  }
}

// ---- A copy loses its base store while no peer has a checkpoint that is as recent ----

void DrainSeldom(ClusterOptions& options) {
  options.checkpoint.interval_ms = 8000;
  options.checkpoint.bytes = 64 << 20;
  options.recent_bytes = 64 << 20;
  options.scrub.interval_ms = 2000;
}

void LoseABaseAheadOfAllOthers(Stage& stage) {
  AwaitCommits(stage);
  SimCluster& cluster = stage.cluster();
  if (cluster.oracle().failed()) return;
  const size_t host = (cluster.Writer()->host() + 1) % kHosts;
  cluster.host(host).instances.clear();  // The instances have the base store's file open.
  cluster.KillNode(host);
  cluster.LoseBase(host, 0);
  Pass(stage, 10 * kSecond);
}

// ---- A counter is incremented while its row in the base store is corrupt ----

void CommitSeldomDrainOften(ClusterOptions& options) {
  options.workload.think_ns = 3 * kSecond;
  options.lanes = 2;
  options.checkpoint.interval_ms = 100;
  options.checkpoint.age_min_ms = 50;
  options.scrub.interval_ms = 1000;
  options.scrub.bytes_per_s = 16 << 20;
}

void RotACounterBeforeItGrows(Stage& stage) {
  SimCluster& cluster = stage.cluster();
  stage.Until(kPatienceNs, "the copies did not checkpoint all commits", [&stage, &cluster] {
    SimInstance* const writer = cluster.Writer();
    return writer != nullptr && writer->workload() != nullptr &&
           writer->workload()->durable() > 0 && writer->workload()->idle() &&
           stage.AllCopiesAt(writer->writer().durable());
  });
  for (size_t copy = 0; copy < 2; ++copy) cluster.RotLastRow(0, copy);
  Pass(stage, 5 * kSecond);
}

// ---- Cases for the quorum rules (docs/internals/quorum.md) ----
//
// The first writer is in AZ a. Where the document describes single copies, these cases use the two
// copies of an AZ.

// Long enough that a host stays down until the case brings it back.
constexpr uint64_t kAwayNs = 1000 * kSecond;

struct Azs {
  SimInstance* first = nullptr;  // The first writer, or null if the history has already failed.
  size_t a = 0, b = 0, c = 0;
};

/// Waits until every copy holds all commits and no transaction is in flight. Also disables
/// automatic promotion, so that only the case starts writers.
Azs Begin(Stage& stage) {
  AwaitCommits(stage);
  stage.PromoteNobody();
  SimCluster& cluster = stage.cluster();
  SimInstance* const writer = cluster.Writer();
  const bool quiet = stage.Until(kPatienceNs, "the copies did not catch up with the writer", [&] {
    return writer != nullptr && writer->workload()->idle() &&
           stage.HeldByAllOf({0, 1, 2}) == writer->writer().durable();
  });
  if (!quiet) return {};
  const size_t a = writer->host();
  return {writer, a, (a + 1) % kHosts, (a + 2) % kHosts};
}

void Cut(Stage& stage, size_t from, size_t to) {
  SimCluster& cluster = stage.cluster();
  cluster.wires().Cut(cluster.host(from).machine, cluster.host(to).machine);
}

void TakeAway(Stage& stage, size_t host) {
  stage.KeepNodeDown(host, kAwayNs);
  stage.cluster().KillNode(host);
}
void BringBack(Stage& stage, size_t host) { stage.KeepNodeDown(host, 0); }

bool AwaitOpen(Stage& stage, const SimInstance& candidate) {
  return stage.Until(kPatienceNs, "the candidate did not open the volume",
                     [&] { return candidate.writes(); });
}

/// Isolates the writer with its own AZ, and waits until the copies there hold a tail that is not
/// durable. Returns false if the history has failed.
bool LeaveATail(Stage& stage, const Azs& az) {
  for (const size_t other : {az.b, az.c}) {
    Cut(stage, az.a, other);
    Cut(stage, other, az.a);
  }
  return stage.Until(kPatienceNs, "no batch reached only the writer's AZ",
                     [&] { return stage.HeldByAllOf({az.a}) > az.first->writer().durable(); });
}

void GivePatience(ClusterOptions& options) {
  options.workload.think_ns = 200 * kMs;
  options.workload.large_one_in = 1000;
  options.volume.quorum_loss_timeout_ms = 5000;
  options.volume.commit_timeout_ms = 20'000;
  options.checkpoint.keep_log_bytes = 64 << 20;
}

/// Uses large batches, so that the tail in a single AZ is longer than an epoch's opening.
void CommitMuchAtOnce(ClusterOptions& options) {
  GivePatience(options);
  options.workload.large_one_in = 1;
  options.volume.part_bytes = options.volume.batch_bytes = 256 << 10;
  options.log.segment_bytes = 1 << 20;
}

/// Makes recovery choose between a long tail of an older epoch and a shorter tail of a newer one.
/// The LSNs of the older tail must not be reused.
void MeetAnOlderTail(Stage& stage) {
  const Azs az = Begin(stage);
  if (az.first == nullptr || !LeaveATail(stage, az)) return;
  SimInstance& second = stage.Promote(az.b);
  const auto commits = [&] {
    return second.workload() != nullptr && second.workload()->durable() > 3;
  };
  if (!stage.Until(kPatienceNs, "the second writer did not commit", commits)) return;
  SimCluster& cluster = stage.cluster();
  cluster.KillInstance(*az.first);
  cluster.KillInstance(second);
  TakeAway(stage, az.c);
  cluster.wires().HealAll();
  AwaitOpen(stage, stage.Promote(az.a));
}

/// Opens the volume while two of the four reachable copies lack durable commits.
void OpenWithCopiesBehind(Stage& stage) {
  const Azs az = Begin(stage);
  if (az.first == nullptr) return;
  TakeAway(stage, az.c);
  const uint64_t before = az.first->workload()->durable();
  if (!stage.Until(kPatienceNs, "no commits with two AZs",
                   [&] { return az.first->workload()->durable() > before + 3; }))
    return;
  stage.cluster().KillInstance(*az.first);
  TakeAway(stage, az.b);
  BringBack(stage, az.c);
  AwaitOpen(stage, stage.Promote(az.a));
}

/// Lets a candidate replicate a tail to a write quorum but fail to replicate its opening. An
/// earlier opening that annulled this tail still exists in another AZ.
void ShipATailButNoOpening(Stage& stage) {
  const Azs az = Begin(stage);
  if (az.first == nullptr || !LeaveATail(stage, az)) return;
  SimCluster& cluster = stage.cluster();
  const Lsn common = az.first->writer().durable();
  const Epoch epoch = az.first->writer().epoch();
  cluster.KillInstance(*az.first);
  TakeAway(stage, az.a);
  cluster.wires().PowerLost(cluster.host(az.a).machine);  // Drop the delayed messages.
  cluster.wires().HealAll();
  // The opening of the second writer reaches only one AZ.
  SimInstance& second = stage.Promote(az.b);
  if (!stage.Until(kPatienceNs, "no newer epoch was promised",
                   [&] { return stage.PromisedByAllOf(az.c) > epoch; }))
    return;
  Cut(stage, az.b, az.c);
  if (!stage.Until(kPatienceNs, "no opening was written",
                   [&] { return stage.HeldByAllOf({az.b}) > common; }))
    return;
  cluster.KillInstance(second);
  TakeAway(stage, az.b);
  TakeAway(stage, az.c);
  cluster.wires().HealAll();
  // The third writer does not learn of that opening, and replicates the tail to AZ c.
  BringBack(stage, az.a);
  BringBack(stage, az.c);
  SimInstance& third = stage.Promote(az.a);
  if (!stage.Until(kPatienceNs, "the tail was not replicated",
                   [&] { return stage.HeldByAllOf({az.c}) > common; }))
    return;
  Cut(stage, az.a, az.c);
  Pass(stage, kSecond);
  cluster.KillInstance(third);
  TakeAway(stage, az.a);
  TakeAway(stage, az.c);
  cluster.wires().HealAll();
  BringBack(stage, az.b);
  BringBack(stage, az.c);
  AwaitOpen(stage, stage.Promote(az.b));
}

/// Opens the volume through a copy that was offline while another copy was replaced.
void OpenAfterAReplacement(Stage& stage) {
  const Azs az = Begin(stage);
  if (az.first == nullptr) return;
  SimCluster& cluster = stage.cluster();
  SimDrives::Mount& asleep = cluster.host(az.c).drives->mounts()[1];
  asleep.fails_writes = true;
  if (!stage.Until(kPatienceNs, "no copy failed", [&] { return !cluster.IsWell(az.c); })) return;
  cluster.WipeDisk(az.b, 1);
  if (!stage.Until(2 * kPatienceNs, "no copy was replaced",
                   [&] { return stage.MembershipOf(az.b) >= 3; }))
    return;
  cluster.KillInstance(*az.first);
  TakeAway(stage, az.a);
  TakeAway(stage, az.c);
  asleep.fails_writes = false;
  BringBack(stage, az.c);
  AwaitOpen(stage, stage.Promote(az.b));
}

void DrainSeldomWithPatience(ClusterOptions& options) {
  DrainSeldom(options);
  GivePatience(options);
}

/// Stores the last commit in two AZs. It is then corrupted in one of them, and the other is slow to
/// reply.
void RotTheLastCommit(Stage& stage) {
  const Azs az = Begin(stage);
  if (az.first == nullptr) return;
  SimCluster& cluster = stage.cluster();
  TakeAway(stage, az.c);
  const uint64_t before = az.first->workload()->durable();
  if (!stage.Until(kPatienceNs, "no commits with two AZs", [&] {
        return az.first->workload()->durable() > before + 3 && az.first->workload()->idle();
      }))
    return;
  cluster.KillInstance(*az.first);
  TakeAway(stage, az.a);
  for (size_t copy = 0; copy < 2; ++copy) cluster.RotLastBatch(az.a, copy);
  cluster.host(az.b).node->process().Pause();
  BringBack(stage, az.a);
  BringBack(stage, az.c);
  SimInstance& candidate = stage.Promote(az.c);
  Pass(stage, kSecond);
  if (cluster.oracle().failed()) return;
  cluster.host(az.b).node->process().Resume();
  AwaitOpen(stage, candidate);
}

void PromoteTwoAtOnce(Stage& stage) {
  const Azs az = Begin(stage);
  if (az.first == nullptr) return;
  stage.cluster().KillInstance(*az.first);
  const SimInstance& one = stage.Promote(az.b);
  const SimInstance& other = stage.Promote(az.c);
  stage.Until(3 * kSecond, "neither candidate opened the volume",
              [&] { return one.writes() || other.writes(); });
}

/// A candidate that has lost its epoch to the writer reaches a new copy first. That copy can join
/// only in the next epoch.
void PromiseANewCopyToALoser(Stage& stage) {
  const Azs az = Begin(stage);
  if (az.first == nullptr) return;
  SimCluster& cluster = stage.cluster();
  Cut(stage, az.a, az.b);
  Cut(stage, az.b, az.a);
  cluster.WipeDisk(az.b, 1);
  Pass(stage, 2 * kSecond);

  SimProcess loser(stage.world(), cluster.host(az.b).machine, "loser");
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
  stage.Until(kPatienceNs, "the new copy did not promise the epoch",
              [&] { return stage.PromisedByAllOf(az.b) == epoch; });
  cluster.wires().HealAll();
  stage.Until(kPatienceNs, "the writer did not end the epoch that the new copy cannot join",
              [&] { return az.first->over(); });
}

/// Leaves only three copies to accept commits, and then only the other three to open the volume.
void OpenWithTheOtherThree(Stage& stage) {
  const Azs az = Begin(stage);
  if (az.first == nullptr) return;
  SimCluster& cluster = stage.cluster();
  std::vector<SimDrives::Mount>& mounts = cluster.host(az.b).drives->mounts();
  TakeAway(stage, az.c);
  mounts[1].fails_writes = true;
  Pass(stage, 2 * kSecond);
  cluster.KillInstance(*az.first);
  TakeAway(stage, az.a);
  mounts[1].fails_writes = false;
  mounts[0].fails_reads = true;  // Otherwise its hello reply would reveal the durable LSN.
  cluster.KillNode(az.b);
  BringBack(stage, az.c);
  stage.Promote(az.c);
  Pass(stage, 3 * kSecond);
  mounts[0].fails_reads = false;
  BringBack(stage, az.a);
}

/// The write quorum depends on two slow disks when the power fails, and the next epoch is opened
/// without the two fast ones. The slow disks must hold every commit that they have acknowledged.
void LosePowerWithSlowDisks(Stage& stage) {
  const Azs az = Begin(stage);
  if (az.first == nullptr) return;
  SimCluster& cluster = stage.cluster();
  const auto disk = [&cluster](size_t host, size_t copy) -> SimDrives::Mount& {
    return cluster.host(host).drives->mounts()[copy];
  };
  TakeAway(stage, az.c);
  for (const size_t host : {az.a, az.b}) disk(host, 1).slow_factor = 1000;
  const uint64_t before = cluster.oracle().durable();
  stage.Until(kPatienceNs, "no commits on slow disks",
              [&] { return cluster.oracle().durable() >= before + 5; });
  for (const size_t host : {az.a, az.b}) {
    stage.PowerOff(host);
    disk(host, 0).fails_reads = true;
    disk(host, 1).slow_factor = 1;
  }
  BringBack(stage, az.c);
  stage.Until(kPatienceNs, "the hosts did not restart", [&] {
    return cluster.host(az.a).node != nullptr && cluster.host(az.b).node != nullptr;
  });
  AwaitOpen(stage, stage.Promote(az.c));
  Pass(stage, kSecond);
  for (const size_t host : {az.a, az.b}) disk(host, 0).fails_reads = false;
}

/// Leaves the tail of the log in one AZ, and corrupts it on the copy from which the candidate reads
/// it.
void RotWhatIsKept(Stage& stage) {
  const Azs az = Begin(stage);
  if (az.first == nullptr || !LeaveATail(stage, az)) return;
  SimCluster& cluster = stage.cluster();
  cluster.RotLastBatch(az.a, 0);
  cluster.KillInstance(*az.first);
  cluster.wires().PowerLost(cluster.host(az.a).machine);  // Drop the delayed messages.
  cluster.wires().HealAll();
  AwaitOpen(stage, stage.Promote(az.b));
}

void WriteInManyParts(ClusterOptions& options) {
  GivePatience(options);
  options.workload.large_one_in = 1;
  options.volume.part_bytes = 2 << 10;
  options.volume.batch_bytes = 8 << 10;
}

/// Kills the writer when only some parts of a large transaction are durable.
void LeaveParts(Stage& stage) {
  const Azs az = Begin(stage);
  if (az.first == nullptr) return;
  const Lsn common = az.first->writer().durable();
  const uint64_t commits = az.first->workload()->durable();
  const auto amid_one = [&] {
    return az.first->writer().durable() > common && az.first->workload()->durable() == commits;
  };
  if (!stage.Until(kPatienceNs, "no transaction was partly durable", amid_one)) return;
  stage.cluster().KillInstance(*az.first);
  AwaitOpen(stage, stage.Promote(az.b));
}

/// Lets a lagging copy catch up while its sibling holds an annulled tail that chains to the lagging
/// copy's log.
void LackWhatTheSiblingHasWrong(Stage& stage) {
  const Azs az = Begin(stage);
  if (az.first == nullptr) return;
  SimCluster& cluster = stage.cluster();
  SimDrives::Mount& asleep = cluster.host(az.a).drives->mounts()[1];
  asleep.fails_writes = true;
  for (const size_t other : {az.b, az.c}) Cut(stage, az.a, other);
  if (!stage.Until(kPatienceNs, "no write failed", [&] { return !cluster.IsWell(az.a); })) return;
  Pass(stage, 100 * kMs);
  cluster.KillInstance(*az.first);
  TakeAway(stage, az.a);
  asleep.fails_writes = false;
  cluster.wires().PowerLost(cluster.host(az.a).machine);  // Drop the delayed messages.
  cluster.wires().HealAll();
  // Two epochs later, no writer still holds the batches that the lagging copy needs next.
  SimInstance& second = stage.Promote(az.b);
  if (!AwaitOpen(stage, second)) return;
  cluster.KillInstance(second);
  if (!AwaitOpen(stage, stage.Promote(az.c))) return;
  BringBack(stage, az.a);
}

// ---- Loss of an AZ and one more copy (docs/internals/quorum.md) ----

/// Returns a disaster that lives as long as the harness's pending events.
Disaster& NewDisaster(Stage& stage, const Disaster::Extent& extent) {
  const auto disaster = std::make_shared<Disaster>(stage, extent, 1);
  stage.Later(kAwayNs, [disaster] {});
  return *disaster;
}

bool AwaitDeclaration(Stage& stage, Disaster& disaster, size_t host) {
  for (int attempt = 0; attempt < 10 && !disaster.declared(); ++attempt) {
    disaster.DeclareAt(host);
    Pass(stage, kSecond);
  }
  return stage.Until(kPatienceNs, "the copies were not declared lost",
                     [&] { return disaster.declared(); });
}

bool AwaitMoreCommits(Stage& stage, SimInstance& writer) {
  const uint64_t before = writer.workload() == nullptr ? 0 : writer.workload()->durable();
  return stage.Until(kPatienceNs, "the writer did not commit", [&] {
    return writer.workload() != nullptr && writer.workload()->durable() > before + 3;
  });
}

/// Only one survivor holds the last commits, every host reboots, and the first candidate after the
/// declaration cannot reach that survivor.
void RecoverFromThreeSurvivors(Stage& stage) {
  const Azs az = Begin(stage);
  if (az.first == nullptr) return;
  SimCluster& cluster = stage.cluster();
  TakeAway(stage, az.c);
  if (!AwaitMoreCommits(stage, *az.first)) return;
  Disaster& disaster = NewDisaster(stage, {az.a, az.b, 1});
  disaster.Destroy(kAwayNs);
  for (const size_t host : {az.b, az.c}) stage.PowerOff(host);
  BringBack(stage, az.c);
  if (!AwaitDeclaration(stage, disaster, az.c)) return;
  Cut(stage, az.c, az.b);
  SimInstance& hasty = stage.Promote(az.c);
  Pass(stage, 2 * kSecond);
  cluster.KillInstance(hasty);
  cluster.wires().HealAll();
  AwaitMoreCommits(stage, stage.Promote(az.c));
}

/// The three copies that were declared lost return with their writer while the survivors are away.
void BringBackLostCopies(Stage& stage) {
  const Azs az = Begin(stage);
  if (az.first == nullptr) return;
  SimCluster& cluster = stage.cluster();
  Disaster& disaster = NewDisaster(stage, {az.a, az.b, 1});
  disaster.Isolate();
  if (!AwaitDeclaration(stage, disaster, az.c)) return;
  SimInstance& second = stage.Promote(az.c);
  if (!AwaitMoreCommits(stage, second)) return;
  cluster.KillInstance(second);
  TakeAway(stage, az.c);
  cluster.KillNode(az.b);
  SimDrives::Mount& survivor = cluster.host(az.b).drives->mounts()[0];
  survivor.fails_reads = survivor.fails_writes = true;
  const Lsn durable = az.first->writer().durable();
  disaster.Reconnect();
  Pass(stage, 5 * kSecond);
  const SimInstance& third = stage.Promote(az.a);
  Pass(stage, 2 * kSecond);
  if (az.first->writer().durable() != durable || third.writes())
    cluster.oracle().Fail("copies that were declared lost form a quorum");
}

/// The writer survives, and a daemon crashes while it stores the declaration.
void InterruptADeclaration(Stage& stage) {
  const Azs az = Begin(stage);
  if (az.first == nullptr) return;
  Disaster& disaster = NewDisaster(stage, {az.c, az.b, 1});
  disaster.Destroy(kAwayNs);
  Pass(stage, kSecond);
  const uint64_t process = stage.cluster().host(az.b).node->process().id();
  stage.cluster().host(az.b).node->disk().EndAtRequest(0);
  disaster.DeclareAt(az.b);
  const bool crashed = stage.Until(kPatienceNs, "the daemon did not crash", [&] {
    SimNode* const node = stage.cluster().host(az.b).node.get();
    return node == nullptr || node->process().id() != process;
  });
  if (!crashed || !AwaitDeclaration(stage, disaster, az.b)) return;
  if (!stage.Until(kPatienceNs, "the old writer was not fenced", [&] { return az.first->over(); }))
    return;
  AwaitMoreCommits(stage, stage.Promote(az.a));
}

// ---- Missing files and full disks ----

void SplitAndCheckpointOften(ClusterOptions& options) {
  options.watches_disks = true;
  options.group_bytes = 32 << 10;
  options.workload.think_ns = 100 * kMs;
  options.checkpoint.interval_ms = 200;
  options.checkpoint.history_seconds = 3;
  options.scrub.interval_ms = 0;  // A scrub would repair what opening the copy has overlooked.
}

bool AwaitWell(Stage& stage) {
  return stage.Until(kPatienceNs, "the copies did not recover", [&stage] {
    return stage.cluster().IsWell(0) && stage.cluster().IsWell(1) && stage.cluster().IsWell(2);
  });
}

/// One copy loses each kind of file in turn.
void LoseEachKindOfFile(Stage& stage) {
  AwaitCommits(stage);
  SimCluster& cluster = stage.cluster();
  for (const std::string_view kind :
       {"/groups", "/splits", "/moments", "/data.mdb", "/pg-1", "/base", "/superblock"}) {
    std::string path;
    const auto find = [&] {
      for (const std::string& each : cluster.FilesOfCopy(1, 0)) {
        if (each.ends_with(kind)) path = each;
      }
      return !path.empty();
    };
    if (!AwaitWell(stage) || !stage.Until(kPatienceNs, "the file did not appear", find)) return;
    stage.PowerOff(1);
    cluster.LoseFile(1, path);
  }
}

void CheckpointSeldomAndWatchDisks(ClusterOptions& options) {
  DrainSeldomWithPatience(options);
  options.watches_disks = true;
}

/// The last commits are in two AZs. One loses its log files, and the other is slow to answer.
void LoseTheLogOfTheLastCommits(Stage& stage) {
  const Azs az = Begin(stage);
  if (az.first == nullptr) return;
  SimCluster& cluster = stage.cluster();
  TakeAway(stage, az.c);
  const uint64_t before = az.first->workload()->durable();
  if (!stage.Until(kPatienceNs, "no commits with two AZs",
                   [&] { return az.first->workload()->durable() > before + 3; }))
    return;
  TakeAway(stage, az.a);
  cluster.PowerOff(az.a);
  for (size_t copy = 0; copy < 2; ++copy) {
    const std::string log = cluster.CopyDirectoryOf(az.a, copy) + "/log/";
    for (const std::string& path : cluster.host(az.a).drives->FilesWithPrefix(log))
      cluster.LoseFile(az.a, path);
  }
  cluster.host(az.b).node->process().Pause();
  BringBack(stage, az.a);
  BringBack(stage, az.c);
  SimInstance& candidate = stage.Promote(az.c);
  Pass(stage, kSecond);
  if (cluster.oracle().failed()) return;
  cluster.host(az.b).node->process().Resume();
  AwaitOpen(stage, candidate);
}

void FillTheRecentLayerQuickly(ClusterOptions& options) {
  options.watches_disks = true;
  options.recent_bytes = 256 << 10;
  options.workload.large_one_in = 3;
  options.workload.think_ns = 2 * kMs;
}

/// The served copies of two AZs have full disks, so every commit needs both of their siblings.
void FillOneDiskInTwoAzs(Stage& stage) {
  constexpr uint64_t kCommits = 600;  // Several times the capacity of the recent layer.
  AwaitCommits(stage);
  SimCluster& cluster = stage.cluster();
  if (cluster.oracle().failed()) return;
  for (const size_t host : {0, 1}) cluster.host(host).drives->mounts()[0].full = true;
  const uint64_t before = cluster.oracle().durable();
  stage.Until(kPatienceNs, "too few commits with a full disk in two AZs",
              [&] { return cluster.oracle().durable() >= before + kCommits; });
}

constexpr std::array kCases = {
    Case{"torn-write-on-all-copies", WriteLargeBatchesSlowly, TearOneBatchEverywhere},
    Case{"base-store-lost", DrainSeldom, LoseABaseAheadOfAllOthers},
    Case{"corrupt-counter-row", CommitSeldomDrainOften, RotACounterBeforeItGrows},
    Case{"corrupt-recovered-tail", DrainSeldomWithPatience, RotWhatIsKept},
    Case{"older-epoch-tail", GivePatience, MeetAnOlderTail, Canary::kShortestTailKept},
    Case{"lsn-reuse", CommitMuchAtOnce, MeetAnOlderTail, Canary::kPositionsUsedTwice},
    Case{"lagging-copies", GivePatience, OpenWithCopiesBehind, Canary::kOpenedEarly},
    Case{"tail-without-opening", GivePatience, ShipATailButNoOpening, Canary::kAnnouncedEarly},
    Case{"outdated-membership", GivePatience, OpenAfterAReplacement, Canary::kOldMembership},
    Case{"corrupt-last-commit", DrainSeldomWithPatience, RotTheLastCommit,
         Canary::kRotTakenForTorn},
    Case{"disjoint-copy-sets", GivePatience, OpenWithTheOtherThree, Canary::kSmallWriteQuorum},
    Case{"slow-disks-lose-power", GivePatience, LosePowerWithSlowDisks, Canary::kAckBeforeDisk},
    Case{"partial-transaction", WriteInManyParts, LeaveParts, Canary::kAnnulmentLost},
    Case{"annulled-sibling-tail", GivePatience, LackWhatTheSiblingHasWrong, Canary::kPeersGiveAll},
    Case{"two-candidates", GivePatience, PromoteTwoAtOnce, Canary::kEpochForTwo},
    Case{"new-copy-promised-to-loser", GivePatience, PromiseANewCopyToALoser},
    Case{"three-survivors", GivePatience, RecoverFromThreeSurvivors, Canary::kVacanciesCount},
    Case{"lost-copies-return", GivePatience, BringBackLostCopies},
    Case{"declaration-interrupted", GivePatience, InterruptADeclaration},
    Case{"files-missing", SplitAndCheckpointOften, LoseEachKindOfFile},
    Case{"log-missing", CheckpointSeldomAndWatchDisks, LoseTheLogOfTheLastCommits},
    Case{"full-disks", FillTheRecentLayerQuickly, FillOneDiskInTwoAzs},
};

}  // namespace

std::span<const Case> AllCases() { return kCases; }

const Case* CaseOf(std::string_view name) {
  const auto found = std::ranges::find(kCases, name, &Case::name);
  return found == kCases.end() ? nullptr : found;
}

}  // namespace sixfold::sim
