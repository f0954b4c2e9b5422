#include "test/sim/cases/window_cases.h"

#include <nlohmann/json.hpp>

#include "storage/client/volume_history.h"

namespace sixfold::sim {

namespace {

constexpr uint64_t kWindowCaseTimeoutNs = 30 * kSecond;

bool AwaitWindowCommits(Harness& harness, uint64_t commits) {
  Oracle& oracle = harness.cluster().oracle();
  const uint64_t wanted = oracle.durable() + commits;
  return harness.WaitUntil(kWindowCaseTimeoutNs, "too few commits",
                           [&] { return oracle.durable() >= wanted; });
}

/// Returns the start of the window that an instance of the host reports, or 0.
Lsn EarliestOn(SimCluster& cluster, size_t host) {
  const auto& instances = cluster.host(host).instances;
  storage::VolumeReader* const reader = instances.empty() ? nullptr : instances[0]->reader();
  if (reader == nullptr) return Lsn();
  const auto earliest = reader->history()->Earliest(reader->Progress().applied);
  return earliest.ok() ? earliest->lsn : Lsn();
}

/// Waits until a copy on host 0 has repaired some corruption.
bool AwaitRepair(Harness& harness, size_t copy) {
  SimCluster& cluster = harness.cluster();
  return harness.WaitUntil(kWindowCaseTimeoutNs, "the corruption was not repaired", [&] {
    const auto status = nlohmann::json::parse(cluster.host(0).node->StatusJson());
    return status["copies"][copy].value("corruptions_repaired", uint64_t{0}) > 0;
  });
}

}  // namespace

void KeepALongWindow(ClusterOptions& options) {
  options.window_ns = 1000 * kSecond;
  options.group_bytes = 64 << 10;
  options.workload.think_ns = 60 * kMs;
  options.checkpoint.interval_ms = 200;
  options.scrub.interval_ms = 500;
}

void SplitAndLosePowerInAWindow(Harness& harness) {
  for (size_t host = 0; host < kHosts && AwaitWindowCommits(harness, 120); ++host)
    harness.cluster().CutPowerDuringCommit(host, [&harness, host] { harness.PowerOff(host); });
  AwaitWindowCommits(harness, 60);
}

void RebuildACopyInAWindow(Harness& harness) {
  if (!AwaitWindowCommits(harness, 200)) return;
  harness.cluster().WipeDisk(1, 0);
  AwaitWindowCommits(harness, 100);
}

void RepairBothCopiesInAWindow(Harness& harness) {
  SimCluster& cluster = harness.cluster();
  if (!AwaitWindowCommits(harness, 150)) return;
  const Lsn start = EarliestOn(cluster, 0);
  if (start == Lsn()) return cluster.oracle().Fail("the window has not started");
  cluster.CorruptLastRow(0, 0);
  if (!AwaitRepair(harness, 0) ||
      !harness.WaitUntil(kSecond, "readers did not move to the copy that has the whole window",
                         [&] { return EarliestOn(cluster, 0) == start; }) ||
      !harness.WaitUntil(kSecond, "the copy has no history",
                         [&] { return cluster.CorruptHistory(0, 1); }) ||
      !AwaitRepair(harness, 1))
    return;
  harness.WaitUntil(kSecond, "the loss of history was not reported",
                    [&] { return EarliestOn(cluster, 0) > start; });
  AwaitWindowCommits(harness, 60);
}

}  // namespace sixfold::sim
