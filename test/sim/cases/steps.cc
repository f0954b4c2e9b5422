#include "test/sim/cases/steps.h"

namespace sixfold::sim {
namespace {

constexpr uint64_t kSomeCommits = 40;

}  // namespace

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

void CheckpointRarely(ClusterOptions& options) {
  options.checkpoint.interval_ms = 8000;
  options.checkpoint.bytes = 64 << 20;
  options.recent_bytes = 64 << 20;
  options.scrub.interval_ms = 2000;
}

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

void UseLongTimeouts(ClusterOptions& options) {
  options.workload.think_ns = 200 * kMs;
  options.workload.large_one_in = 1000;
  options.volume.quorum_loss_timeout_ms = 5000;
  options.volume.commit_timeout_ms = 20'000;
  options.checkpoint.keep_log_bytes = 64 << 20;
}

void CheckpointRarelyWithLongTimeouts(ClusterOptions& options) {
  CheckpointRarely(options);
  UseLongTimeouts(options);
}

}  // namespace sixfold::sim
