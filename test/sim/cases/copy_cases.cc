#include "test/sim/cases/copy_cases.h"

#include <algorithm>

#include "test/sim/cases/steps.h"

namespace sixfold::sim {
namespace {

bool AwaitHealthy(Harness& harness) {
  return harness.WaitUntil(kWaitTimeoutNs, "the copies did not recover", [&harness] {
    return harness.cluster().IsHealthy(0) && harness.cluster().IsHealthy(1) &&
           harness.cluster().IsHealthy(2);
  });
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

bool AllCopiesHaveGroups(const SimNode* node, size_t groups) {
  return node != nullptr && std::ranges::all_of(node->CollectStatus().slots, [&](const auto* slot) {
           return slot->serves() && slot->base->map().size() >= groups;
         });
}

}  // namespace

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

void CommitRarelyCheckpointOften(ClusterOptions& options) {
  options.runs = {};  // The counter must be in the table `rows`, where the case corrupts it.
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

void SplitAndCheckpointOften(ClusterOptions& options) {
  options.watches_disks = true;
  options.group_bytes = 32 << 10;
  options.workload.think_ns = 100 * kMs;
  options.checkpoint.interval_ms = 200;
  options.scrub.interval_ms = 0;  // A scrub would repair what opening the copy has overlooked.
}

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

/// Each group is a part of the image, so a fetch lasts for several ticks of the daemon.
void SplitIntoManyGroups(ClusterOptions& options) {
  UseLongTimeouts(options);
  options.group_bytes = 32 << 10;
  options.checkpoint.interval_ms = 200;
  options.workload.large_one_in = 4;
  options.workload.think_ns = 100 * kMs;
  options.scrub.interval_ms = 1000;
}

static void RebuildAnAz(Harness& harness, bool corrupts_source) {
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
  if (corrupts_source) {
    az.first->workload()->Stop();
    if (!harness.WaitUntil(kWaitTimeoutNs, "the copies did not checkpoint",
                           [&] { return harness.AllCopiesAt(az.first->writer().durable()); }))
      return;
    Cut(harness, az.a, az.c);
    Cut(harness, az.c, az.a);
    cluster.CorruptRow(az.a, 0);
  }
  harness.PowerOff(az.b);
  for (size_t copy = 0; copy < 2; ++copy) cluster.WipeDisk(az.b, copy);
  const size_t groups = corrupts_source ? 1 : kGroups;  // Those of an idle volume may merge.
  harness.WaitUntil(kWaitTimeoutNs, "the AZ was not rebuilt",
                    [&] { return AllCopiesHaveGroups(cluster.host(az.b).node.get(), groups); });
}

void RebuildAnAzFromOnePeer(Harness& harness) { RebuildAnAz(harness, false); }
void RebuildFromAHalfCorruptPeer(Harness& harness) { RebuildAnAz(harness, true); }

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

}  // namespace sixfold::sim
