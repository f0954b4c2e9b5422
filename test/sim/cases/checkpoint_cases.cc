#include "test/sim/cases/checkpoint_cases.h"

#include <array>
#include <limits>
#include <set>

#include "storage/recent/progress_page.h"
#include "test/sim/cases/steps.h"

namespace sixfold::sim {

namespace {

constexpr uint64_t kScrubbedIntervalMs = 1'500;

/// Returns the base store of a host's first copy, or null if it is not in service.
const storage::BaseStore* FirstBaseStoreOf(Harness& harness, size_t host) {
  SimNode* const node = harness.cluster().host(host).node.get();
  if (node == nullptr || node->daemon() == nullptr) return nullptr;
  const storage::CopySlot& slot = *node->CollectStatus().slots.front();
  return slot.serves() ? slot.base.get() : nullptr;
}

bool AwaitUnfinishedMerge(Harness& harness, size_t host) {
  Lsn applied;
  uint64_t run_bytes = 0;
  return harness.WaitUntil(kWaitTimeoutNs, "no merge took several slices", [&] {
    const storage::BaseStore* const base = FirstBaseStoreOf(harness, host);
    if (base == nullptr) return false;
    const bool same_checkpoint = std::exchange(applied, base->applied_lsn()) == base->applied_lsn();
    const uint64_t before = std::exchange(run_bytes, base->totals().run_bytes);
    return same_checkpoint && run_bytes > 0 && run_bytes < before;
  });
}

/// Returns the size of the smallest recent layer, as a fraction of the size at which it is full.
double LeastRecentFill(Harness& harness) {
  double least = std::numeric_limits<double>::max();
  for (size_t host = 0; host < kHosts; ++host) {
    const storage::NodeStatus status = harness.cluster().host(host).node->CollectStatus();
    least = std::min(least, static_cast<double>(status.recent_bytes) /
                                static_cast<double>(status.recent_limit_bytes));
  }
  return least;
}

}  // namespace

void DelayBackgroundJobs(Harness& harness, uint64_t delay_us) {
  for (size_t host = 0; host < kHosts; ++host)
    harness.cluster().host(host).machine.job_delay_us = delay_us;
}

bool FillRecentLayers(Harness& harness) {
  DelayBackgroundJobs(harness, 100'000'000);
  return harness.WaitUntil(kWaitTimeoutNs, "the recent layers did not fill",
                           [&] { return LeastRecentFill(harness) >= 1; });
}

void WriteManyRuns(ClusterOptions& options) {
  options.runs = {.allowed = [] { return true; },
                  .group_bytes_min = 0,
                  .dense_leaf_bytes = 32 << 10,
                  .block_bytes = 512,
                  .filter_keys = 8,
                  .fan_in = 2,
                  .slice_bytes_max = 8 << 10,
                  .optional_bytes_per_s = 16 << 10};
  options.checkpoint.interval_ms = 400;
  options.workload.think_ns = 40 * kMs;
  options.workload.tables = true;
}

void LosePowerDuringMerges(Harness& harness) {
  for (size_t cut = 0; cut < 2 * kHosts; ++cut) {
    const size_t host = cut % kHosts;
    if (!AwaitUnfinishedMerge(harness, host)) return;
    const auto is_off = std::make_shared<bool>(false);
    harness.cluster().CutPowerDuringCommit(host, [&harness, host, is_off] {
      harness.PowerOff(host);
      *is_off = true;
    });
    if (!harness.WaitUntil(kWaitTimeoutNs, "the power did not fail", [&] { return *is_off; }))
      return;
  }
}

void ScrubContinually(ClusterOptions& options) {
  options.scrub = {.interval_ms = 1};
  options.checkpoint.interval_ms = kScrubbedIntervalMs;
  options.checkpoint.bytes = options.recent_bytes = options.group_bytes = 1 << 30;
  options.workload.think_ns = 100 * kMs;
}

void CountCheckpointsDuringScrubs(Harness& harness) {
  constexpr uint64_t kIntervals = 8, kSampleMs = 20;
  AwaitCommits(harness);
  std::array<std::set<Lsn>, kHosts> checkpoints;
  for (uint64_t ms = 0; ms < kIntervals * kScrubbedIntervalMs; ms += kSampleMs) {
    RunFor(harness, kSampleMs * kMs);
    for (size_t host = 0; host < kHosts; ++host) {
      if (const auto* base = FirstBaseStoreOf(harness, host))
        checkpoints[host].insert(base->applied_lsn());
    }
  }
  for (size_t host = 0; host < kHosts; ++host) {
    const uint64_t passes = harness.cluster().host(host).node->CollectStatus().row_checks;
    // The first LSN precedes the intervals, and a checkpoint may end on either edge.
    if (passes > 0 && checkpoints[host].size() <= kIntervals + 2) continue;
    harness.cluster().oracle().Fail(
        fmt::format("host {} had {} checkpoints and {} scrubs in {} intervals", host,
                    checkpoints[host].size(), passes, kIntervals));
  }
}

void ScrubInSmallRanges(ClusterOptions& options) {
  ScrubContinually(options);
  options.scrub.range_bytes = 256;
  options.workload.tables = true;
  options.workload.large_one_in = 1'000'000;
  options.lanes = 2;
}

void ScrubWhileTablesAreDropped(Harness& harness) {
  AwaitCommits(harness);
  RunFor(harness, 40 * kSecond);
  SimCluster& cluster = harness.cluster();
  if (cluster.oracle().failed()) return;
  cluster.Writer()->workload()->Stop();  // It creates tables faster than these scrubs read them.
  for (size_t host = 0; host < kHosts; ++host) {
    harness.WaitUntil(kWaitTimeoutNs, "a daemon did not complete its scrub",
                      [&] { return cluster.host(host).node->CollectStatus().row_checks > 0; });
  }
  harness.Promote(0);
}

void ScrubDaily(ClusterOptions& options) {
  ScrubContinually(options);
  options.scrub = {.range_bytes = 256};
  options.workload.large_one_in = 1'000'000;
  options.workload.tables = false;
}

void RequestScrubOnBusyDisks(Harness& harness) {
  constexpr uint64_t kLongestScrubNs = 6 * kSecond;  // A paced scrub takes about 9 s.
  AwaitCommits(harness);
  RunFor(harness, 5 * kSecond);
  DelayBackgroundJobs(harness, 50'000);
  SimCluster& cluster = harness.cluster();
  const auto progress = storage::Progress::OpenAbandoned(cluster.SharedMemoryOf(0).List().front());
  CHECK(progress.ok());
  progress->page().scrub_requested.store(1);
  harness.WaitUntil(kLongestScrubNs, "the requested scrub did not finish",
                    [&] { return cluster.host(0).node->CollectStatus().row_checks > 0; });
  DelayBackgroundJobs(harness, 0);
}

void OutrunCheckpoints(ClusterOptions& options) {
  UseLongTimeouts(options);
  options.recent_bytes = 1 << 20;
  options.scrub.interval_ms = 2'000;
  options.workload.think_ns = 5 * kMs;
  options.workload.large_one_in = 10;
  options.workload.large_bytes = 4 << 10;
}

void CommitDuringSlowCheckpoints(Harness& harness) {
  constexpr uint64_t kSlowSeconds = 20;
  AwaitCommits(harness);
  Oracle& oracle = harness.cluster().oracle();
  if (!FillRecentLayers(harness)) return;
  for (uint64_t second = 0; second < kSlowSeconds && !oracle.failed(); ++second) {
    const uint64_t before = oracle.durable();
    RunFor(harness, kSecond);
    if (oracle.durable() == before)
      oracle.Fail(fmt::format("commits stalled {} s after the recent layers were full", second));
  }
  RunFor(harness, 60 * kSecond);
  if (const double fill = LeastRecentFill(harness); fill < 1.4 || fill > 1.7)
    oracle.Fail(fmt::format("the recent layers have grown to {:.2f} times their size", fill));
  DelayBackgroundJobs(harness, 0);
}

}  // namespace sixfold::sim
