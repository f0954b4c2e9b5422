#include "test/sim/global/global_cases.h"

#include "test/sim/global/global_script.h"

namespace sixfold::sim {
namespace {

bool StartRegions(GlobalScript& script) {
  return script.Await("the primary did not commit",
                      [&] { return script.model().acknowledged() >= 80; }) &&
         script.FollowPrimary() && script.RunFor(800 * kMs) && script.Converge();
}

/// Keeps the primary's log from a secondary until it has been recycled.
bool OutlastRetainedLog(GlobalScript& script) {
  SimRegion& absent = script.region(script.primary() + 1);
  absent.CutOffFrom(script.region(script.primary()));
  const auto log_bytes = [&] { return script.region(script.primary()).status().durable_lsn; };
  const uint64_t wanted = log_bytes() + (2 << 20);
  if (!script.Await("the primary slowed down", [&] { return log_bytes() > wanted; })) return false;
  absent.KillReplicator();
  script.HealLinks();
  return script.Await("the secondary was not seeded again",
                      [&] { return absent.status().state == "seeding"; });
}

/// Has the old primary and the third region commit beyond the fork, and checks their reports.
bool FailOverToLaggingRegion(GlobalScript& script) {
  const size_t old = script.primary(), target = old + 1, third = old + 2;
  script.region(old).client.drop_one_in = script.region(target).client.drop_one_in = 0;
  if (!script.RunFor(400 * kMs) || !script.Converge()) return false;
  // The snapshots keep two hosts of the old primary from removing a table that only it has dropped.
  auto snapshots = script.region(old).HoldSnapshots();
  snapshots.erase(snapshots.begin());
  script.region(target).CutOffFrom(script.region(old));
  script.region(old).client.drop_one_in = 20;
  if (!script.RunFor(400 * kMs) || !script.PauseClient() || !script.RunFor(2500 * kMs))
    return false;
  const uint64_t lost = script.model().CountMissing(script.region(old).writer()->head(),
                                                    script.region(target).reader()->head());
  std::optional<topology::LostCommits> old_loss, third_loss;
  if (!script.FailOver(target) || !script.Rejoin(third, &third_loss)) return false;
  script.HealLinks();
  if (!script.Rejoin(old, &old_loss) || !script.RunFor(600 * kMs)) return false;
  if (!third_loss || !old_loss || old_loss->commits != static_cast<int64_t>(lost))
    script.Fail(fmt::format("the loss of {} commits was not reported", lost));
  snapshots.clear();
  return script.Converge();
}

/// Fails over to the next region when it has all commits. The third region is cut off from the old
/// primary before the last of them, and remains so.
bool FailOverWithoutLoss(GlobalScript& script) {
  const size_t old = script.primary(), target = old + 1, third = old + 2;
  script.region(third).CutOffFrom(script.region(old));
  if (!script.RunFor(200 * kMs) || !script.PauseClient() || !script.RunFor(300 * kMs)) return false;
  script.region(old).KillWriter();
  return script.FailOver(target) && script.RunFor(100 * kMs);
}

bool RejoinWithoutSeeding(GlobalScript& script, size_t number) {
  std::optional<topology::LostCommits> loss;
  if (!script.Rejoin(number, &loss)) return false;
  if (loss || script.region(number).status().seeding)
    script.Fail(script.region(number).name() + " was seeded although it had not diverged");
  return true;
}

/// Fails over without a loss. The third region may catch up with the old primary before it rejoins.
bool FailOverToCurrentRegion(GlobalScript& script) {
  const size_t old = script.primary();
  if (!FailOverWithoutLoss(script)) return false;
  script.HealLinks();
  return RejoinWithoutSeeding(script, old + 2) && RejoinWithoutSeeding(script, old) &&
         script.Converge();
}

}  // namespace

void PrepareForRegions(ClusterOptions& options) {
  options.one_machine = false;
  options.window_ns = 0;
  options.archives = false;
  options.scrub.interval_ms = 0;
  options.checkpoint.interval_ms = 300;
  options.checkpoint.keep_log_bytes = 512 << 10;
  options.retain_log_bytes = 512 << 10;
}

void SeedSecondaries(Harness& harness) {
  GlobalScript script(harness);
  script.region(0).client.drop_one_in = 0;
  harness.cluster().wires().SetSlowMessageRate(10, 20 * kMs);
  if (!StartRegions(script) || !OutlastRetainedLog(script)) return;
  // The last rows then arrive long before the log that makes them consistent.
  script.region(script.primary()).WithholdLog(300 * kMs);
  script.set_fault_interval_ns(300 * kMs);
  if (script.RunFor(2 * kSecond)) script.Finish();
}

void SwitchOverWithFaults(Harness& harness) {
  GlobalScript script(harness);
  if (!StartRegions(script)) return;
  script.set_fault_interval_ns(150 * kMs);
  for (int round = 0; round < 5; ++round) {
    const size_t target = script.primary() + harness.world().Between(1, 2);
    // The target is behind when the switchover begins.
    script.region(target).KillReplicator();
    script.region(target).CutOffFrom(script.region(script.primary()));
    harness.RunAfter(400 * kMs, [&wires = harness.cluster().wires()] { wires.HealAll(); });
    if (!script.RunFor(300 * kMs) || !script.SwitchOver(target) || !script.Converge()) return;
  }
  script.Finish();
}

void FailOverAndRejoin(Harness& harness) {
  GlobalScript script(harness);
  if (StartRegions(script) && FailOverToLaggingRegion(script) && FailOverToCurrentRegion(script))
    script.Finish();
}

void RejoinBehindTheFork(Harness& harness) {
  GlobalScript script(harness);
  const size_t old = script.primary();
  if (!StartRegions(script) || !FailOverWithoutLoss(script) ||
      !RejoinWithoutSeeding(script, old + 2))
    return;
  script.HealLinks();
  if (RejoinWithoutSeeding(script, old)) script.Finish();
}

void OutrunTheEpochOfSecondaries(Harness& harness) {
  constexpr int kWritersMax = 40;
  GlobalScript script(harness);
  if (!StartRegions(script)) return;
  SimRegion& secondary = script.region(script.primary() + 1);
  bool reopened = false;
  for (int writer = 0; writer < kWritersMax && !reopened; ++writer) {
    script.region(script.primary()).KillWriter();
    const uint64_t wanted = script.model().acknowledged() + 10;
    const bool committed = script.Await("the new writer did not commit", [&] {
      const topology::ReplicatorStatus status = secondary.status();
      if (status.state != "streaming") script.Fail("a secondary was reported as " + status.state);
      reopened |= !status.connected;
      return status.connected && script.model().acknowledged() >= wanted;
    });
    if (!committed) return;
  }
  if (!reopened) return script.Fail("the secondary never reopened its volume");
  script.Finish();
}

void OperateRegionsRandomly(Harness& harness) {
  GlobalScript script(harness);
  SimWorld& world = harness.world();
  script.set_fault_interval_ns(world.Between(200, 800) * kMs);
  if (!StartRegions(script)) return;
  for (int round = 0; round < 5; ++round) {
    const size_t target = script.primary() + world.Between(1, 2);
    if (!script.RunFor(world.Between(0, 500) * kMs)) return;
    const bool done = world.Chance(2)
                          ? script.SwitchOver(target)
                          : script.FailOver(target) && script.RunFor(world.Between(0, 300) * kMs) &&
                                script.Rejoin(target + 1) && script.Rejoin(target + 2);
    if (!done || !script.RunFor(world.Between(0, 500) * kMs) || !script.Converge()) return;
  }
  script.Finish();
}

}  // namespace sixfold::sim
