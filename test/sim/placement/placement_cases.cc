#include "test/sim/placement/placement_cases.h"

#include <nlohmann/json.hpp>

#include "test/sim/clone_tree.h"
#include "test/sim/placement/spread_checker.h"

namespace sixfold::sim {
namespace {

constexpr uint64_t kPlacementTimeoutNs = 90 * kSecond;
constexpr uint64_t kNodeLostAfterMs = 4'000;
constexpr uint64_t kForeverNs = 1'000 * kSecond;

/// Holds the fleet of one case, and the steps that the cases share.
class SpreadHistory {
 public:
  explicit SpreadHistory(Harness& harness)
      : harness_(harness), fleet_(harness), checker_(harness, fleet_) {}

  NodeFleet& fleet() { return fleet_; }
  SpreadChecker& checker() { return checker_; }
  bool failed() { return harness_.cluster().oracle().failed(); }
  const std::string& FirstNode(size_t az) { return harness_.cluster().host(az).machine.name; }

  /// Waits for a condition, which is tested every 20 ms.
  bool Await(const std::string& failure, const std::function<bool()>& condition) {
    uint64_t next_ns = 0;
    return harness_.WaitUntil(kPlacementTimeoutNs, failure, [&] {
      if (harness_.world().now_ns() < next_ns) return false;
      next_ns = harness_.world().now_ns() + 20 * kMs;
      return condition();
    });
  }

  void RunFor(uint64_t ns) {
    harness_.world().RunUntil(harness_.world().now_ns() + ns, [this] { return failed(); });
  }

  bool AwaitRanges(const std::string& name) {
    return Await(name + " got no range", [&] { return !fleet_.placement().OwnedBy(name).empty(); });
  }

  bool AwaitEmpty(const std::string& name) {
    return Await(name + " kept its ranges", [&] {
      const storage::Placement placement = fleet_.placement();
      return placement.version != 0 && placement.OwnedBy(name).empty();
    });
  }

  /// Drains and removes all additional nodes.
  void Gather() {
    if (checker_.spread_views() == 0)
      return harness_.cluster().oracle().Fail("no view was read from several nodes");
    if (harness_.cluster().options().window_ns > 0 &&
        !Await("the window was not read from several nodes",
               [&] { return checker_.past_views() > 0; }))
      return;
    for (const std::string& name : fleet_.names()) fleet_.Drain(name);
    if (!Await("the nodes were not drained", [&] { return fleet_.IsSettled(); })) return;
    checker_.ExpectFaults();
    for (const std::string& name : fleet_.names()) fleet_.Remove(name);
    Await("the nodes did not leave the placement",
          [&] { return fleet_.IsSettled() && !fleet_.placement().HasAdditionalNodes(); });
  }

 private:
  Harness& harness_;
  NodeFleet fleet_;
  SpreadChecker checker_;
};

/// Returns a range that is moving, or nullopt.
std::optional<storage::PlacedRange> FindMove(const storage::Placement& placement) {
  for (const auto& ranges : placement.ranges) {
    for (const storage::PlacedRange& range : ranges) {
      if (!range.target.empty()) return range;
    }
  }
  return std::nullopt;
}

/// Returns the lowest LSN that a running first node still has in a log.
Lsn LogStart(Harness& harness) {
  uint64_t lowest = UINT64_MAX;
  for (size_t host = 0; host < kHosts; ++host) {
    const SimNode* const node = harness.cluster().host(host).node.get();
    if (node == nullptr) continue;
    const auto status = nlohmann::json::parse(node->StatusJson());
    for (const auto& copy : status["copies"])
      lowest = std::min(lowest, copy.value("log_start_lsn", UINT64_MAX));
  }
  return Lsn(lowest);
}

void DisturbMove(Harness& harness, SpreadHistory& history, const storage::PlacedRange& move) {
  SimWorld& world = harness.world();
  NodeFleet& fleet = history.fleet();
  const std::array victims = {move.owner, move.target, history.FirstNode(0)};
  const std::string& victim = victims[world.random().Uniform(victims.size())];
  switch (world.random().Uniform(4)) {
    case 0:
      return fleet.Kill(victim, world.Between(0, 500) * kMs);
    case 1:
      return fleet.PowerOff(victim, 0);
    case 2:
      harness.Promote(world.random().Uniform(kHosts));
      return;
    default:  // Two first nodes may now take themselves for the one that runs the policy.
      harness.cluster().wires().Cut(fleet.Machine(victim), fleet.Machine(history.FirstNode(1)));
      history.RunFor(3 * kSecond);
      harness.cluster().wires().HealAll();
  }
}

/// Runs a clone on the nodes of its parent, other than `omitted`, and then gathers and deletes it.
void CheckSpreadClone(CloneTree& tree, Harness& clone, NodeFleet& parent,
                      const std::string& omitted) {
  {
    SpreadHistory history(clone);
    history.checker().ExpectFaults();
    history.fleet().Inherit(parent);
    if (!omitted.empty()) history.fleet().Remove(omitted);
    // A node that has missed the fork copies its ranges from the other AZs.
    for (const auto& node : parent.placement().nodes) history.checker().ExpectLoss(node.id.name);
    tree.AwaitCommits(clone, 20);
    if (history.Await("the clone was not read",
                      [&] { return history.checker().spread_views() > 0; }))
      history.Gather();
  }
  tree.Delete(clone);
  tree.CheckFrozenLayers();
}

}  // namespace

void PrepareForNodes(ClusterOptions& options) {
  options.one_machine = false;
  options.window_ns = 0;
  options.lanes = 4;
  options.group_bytes = 48 << 10;
  options.move_bytes_per_s = 256 << 10;
  options.workload.think_ns = 400 * kMs;
  options.workload.large_one_in = 5;
  options.workload.large_bytes = 16 << 10;
  options.volume.quorum_loss_timeout_ms = 2'000;
  options.spread.chunk_bytes = 4 << 10;
  options.spread.session_ms = 1'500;
  options.spread.policy = {.movable = {"L", "M"},
                           .lost_after_ms = kNodeLostAfterMs,
                           .cancel_after_ms = kNodeLostAfterMs,
                           .imbalance_bytes_min = 8 << 10,
                           .move_bytes_max = 32 << 10};
}

void PrepareForNodesWithFewSplits(ClusterOptions& options) {
  PrepareForNodes(options);
  options.workload.large_bytes = 2 << 10;
  options.spread.chunk_bytes = 16 << 10;
  options.spread.policy.move_bytes_max = 256 << 10;
}

void PrepareForNodesInALongWindow(ClusterOptions& options) {
  PrepareForNodesWithFewSplits(options);
  options.window_ns = kForeverNs;
  // The history of a few rows would otherwise fill a group, and the splits would never end.
  options.group_bytes = 512 << 10;
}

void PrepareForNodesInAShortWindow(ClusterOptions& options) {
  PrepareForNodesInALongWindow(options);
  options.window_ns = 4 * kSecond;
}

void PrepareForNodeRepairs(ClusterOptions& options) {
  PrepareForNodes(options);
  options.log_only = true;
  options.scrub.interval_ms = 300;
  options.retain_log_bytes = 0;
  options.checkpoint.keep_log_bytes = 64 << 10;
  options.spread.policy.lost_after_ms = 0;
  options.spread.policy.lag_bytes_max = 512 << 10;
}

void AddAndRemoveNodes(Harness& harness) {
  SpreadHistory history(harness);
  const std::string first = history.fleet().Add(0);
  const std::string other_az = history.fleet().Add(1);
  if (!history.AwaitRanges(first) || !history.AwaitRanges(other_az)) return;
  history.RunFor(2 * kSecond);
  history.fleet().Add(0);
  history.fleet().Drain(first);
  if (history.AwaitEmpty(first)) history.Gather();
}

void CrashWhileRangesMove(Harness& harness) {
  constexpr size_t kFaults = 6;
  SpreadHistory history(harness);
  NodeFleet& fleet = history.fleet();
  history.checker().ExpectFaults();
  std::string newest = fleet.Add(0);
  if (!history.AwaitRanges(fleet.Add(1))) return;
  for (size_t fault = 0; fault < kFaults && !history.failed(); ++fault) {
    if (fault % 3 == 2) {
      fleet.Drain(newest);
      newest = fleet.Add(0);
    }
    std::optional<storage::PlacedRange> move;
    harness.world().RunUntil(harness.world().now_ns() + 2 * kSecond,
                             [&] { return (move = FindMove(fleet.placement())).has_value(); });
    history.RunFor(harness.world().Between(0, 1'200) * kMs);
    DisturbMove(harness, history, move.value_or(storage::PlacedRange{{}, newest, newest}));
  }
  if (!history.failed()) history.Gather();
}

void LoseNodes(Harness& harness) {
  SpreadHistory history(harness);
  NodeFleet& fleet = history.fleet();
  history.checker().ExpectFaults();
  const std::string lost = fleet.Add(0), wiped = fleet.Add(1);
  if (!history.AwaitRanges(lost) || !history.AwaitRanges(wiped)) return;
  fleet.Add(0);
  fleet.PowerOff(lost, kForeverNs);
  if (!history.AwaitEmpty(lost)) return;
  fleet.Remove(lost);
  for (const std::string& name : {wiped, history.FirstNode(1)}) {
    history.checker().ExpectLoss(name);
    for (size_t copy = harness.world().random().Uniform(2); copy < 2; ++copy)
      fleet.WipeDisk(name, copy);
    history.RunFor(2 * kSecond);
    if (!history.Await(name + " was not rebuilt", [&] { return harness.cluster().IsHealthy(1); }))
      return;
  }
  history.checker().ExpectLoss(history.FirstNode(0));
  fleet.PowerOff(history.FirstNode(0), 2 * kNodeLostAfterMs * kMs);
  const auto is_lost = [&] { return fleet.placement().Find(history.FirstNode(0))->lost; };
  if (history.Await("the absent first node was not given up", is_lost)) history.Gather();
}

void StopEveryReplica(Harness& harness) {
  SpreadHistory history(harness);
  NodeFleet& fleet = history.fleet();
  history.checker().ExpectFaults();
  // These nodes take nearly all rows, so their ranges must overlap.
  constexpr uint64_t kSizeFactor = 100;
  const std::array names = {fleet.Add(0, kSizeFactor), fleet.Add(1, kSizeFactor),
                            fleet.Add(2, kSizeFactor)};
  const auto share_a_range = [&] {
    const storage::Placement placement = fleet.placement();
    storage::KeySet common = storage::KeySet::All();
    for (const std::string& name : names) common = common.Intersect(placement.OwnedBy(name));
    return !common.empty() && !FindMove(placement).has_value();
  };
  if (!history.Await("the additional nodes have no range in common", share_a_range)) return;
  for (const std::string& name : names) fleet.PowerOff(name, 3 * kNodeLostAfterMs * kMs);
  history.RunFor(3 * kNodeLostAfterMs * kMs);
  if (!history.failed()) history.Gather();
}

void RepairAnAdditionalNode(Harness& harness) {
  SpreadHistory history(harness);
  NodeFleet& fleet = history.fleet();
  const std::string name = fleet.Add(0);
  history.checker().ExpectFaults();
  history.checker().ExpectLoss(name);
  if (!history.AwaitRanges(name)) return;
  const auto is_repaired = [&] {
    if (harness.world().Chance(30)) fleet.CorruptRow(name);
    storage::StorageNode* const daemon = fleet.Daemon(name);
    return daemon != nullptr &&
           nlohmann::json::parse(daemon->StatusJson())["copies"][0]["corruptions_repaired"] > 0;
  };
  if (!history.Await("no corrupt row was repaired", is_repaired)) return;
  fleet.PowerOff(name, kForeverNs);
  const Lsn stopped_at = harness.cluster().oracle().highest_acked();
  const auto is_lost = [&] { return fleet.placement().Find(name)->lost; };
  if (!history.Await("the lagging node was not given up", is_lost) ||
      !history.Await("its log was not recycled", [&] { return LogStart(harness) > stopped_at; }))
    return;
  fleet.Kill(name, 0);
  if (history.Await("the node did not return", std::not_fn(is_lost))) history.Gather();
}

void CloneWhileRangesMove(Harness& harness) {
  SpreadHistory history(harness);
  NodeFleet& fleet = history.fleet();
  SimWorld& world = harness.world();
  history.checker().ExpectFaults();
  const std::string drained = fleet.Add(0), kept = fleet.Add(1);
  if (!history.AwaitRanges(drained) || !history.AwaitRanges(kept)) return;
  fleet.Drain(drained);
  fleet.Add(2);
  history.RunFor(world.Between(0, 1'500) * kMs);
  int faults_left = 2;
  const auto disturb = [&](size_t index, topology::ForkStep step) {
    if (index < kHosts || step != topology::ForkStep::kSeed || !world.Chance(4) ||
        faults_left-- <= 0)
      return;
    harness.RunAfter(world.Between(0, 400) * kMs, [&, name = fleet.names()[index - kHosts]] {
      if (!history.failed()) world.Chance(2) ? fleet.Kill(name, 0) : fleet.PowerOff(name, 0);
    });
  };
  CloneTree tree(harness, &fleet);
  Harness* const clone = tree.Clone(harness, disturb, /*restarts=*/world.Chance(2));
  if (clone != nullptr) CheckSpreadClone(tree, *clone, fleet, "");
  if (!history.failed()) history.Gather();
}

void CloneWithoutANode(Harness& harness) {
  SpreadHistory history(harness);
  NodeFleet& fleet = history.fleet();
  history.checker().ExpectFaults();
  const std::string absent = fleet.Add(0), other = fleet.Add(1);
  if (!history.AwaitRanges(absent) || !history.AwaitRanges(other)) return;
  fleet.PowerOff(absent, 3 * kSecond);
  CloneTree tree(harness, &fleet);
  Harness* const clone = tree.Clone(harness);
  if (clone != nullptr)
    CheckSpreadClone(tree, *clone, fleet, harness.world().Chance(2) ? absent : "");
  if (!history.failed()) history.Gather();
}

}  // namespace sixfold::sim
