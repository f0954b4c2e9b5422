// Implements the scripted cases for clones (clone_tree.h).
#include "test/sim/clone_tree.h"

namespace sixfold::sim {

using topology::ForkStep;

namespace {

constexpr uint64_t kCommitsBetweenForks = 40;

/// Injects a random fault at about the time at which a host's daemon handles a request.
void DisturbFork(Harness& harness, size_t host) {
  SimWorld& world = harness.world();
  SimCluster& cluster = harness.cluster();
  const uint64_t delay_ns = world.Between(0, world.Chance(2) ? 5 : 400) * kMs;
  switch (world.random().Uniform(4)) {
    case 0:
      return harness.RunAfter(delay_ns, [&cluster, host] { cluster.KillNode(host); });
    case 1:
      return harness.RunAfter(delay_ns, [&harness, host] { harness.PowerOff(host); });
    case 2:
      if (cluster.host(host).node != nullptr)
        cluster.host(host).node->disk().CrashAtRequest(world.Between(0, 150));
      return;
    default:
      return harness.RunAfter(delay_ns, [&cluster] {
        if (SimInstance* const writer = cluster.Writer()) cluster.KillInstance(*writer);
      });
  }
}

}  // namespace

void UseCloneOptions(ClusterOptions& options) {
  options.workload.think_ns = 30 * kMs;
  options.archives = false;
}

/// Clones random members of the tree under load, and deletes the clones in random order.
void GrowTreeOfClones(Harness& harness) {
  CloneTree tree(harness);
  Random& random = harness.world().random();
  std::vector<Harness*> clones;
  tree.AwaitCommits(harness, kCommitsBetweenForks);
  for (size_t i = 0; i < 3; ++i) {
    Harness& parent = i == 0 || (i == 2 && random.Uniform(2) == 0) ? harness : *clones.back();
    Harness* const clone = tree.Clone(parent);
    if (clone == nullptr) return;
    clones.push_back(clone);
    tree.AwaitCommits(*clone, kCommitsBetweenForks);
  }
  while (!clones.empty()) {
    const auto next = clones.begin() + static_cast<ptrdiff_t>(random.Uniform(clones.size()));
    tree.AwaitCommits(**next, kCommitsBetweenForks);
    tree.Delete(**next);
    clones.erase(next);
  }
  tree.CheckFrozenLayers();
}

/// Daemons, hosts, the writer and the coordinator crash while the volume is forked.
void CrashDuringForks(Harness& harness) {
  CloneTree tree(harness);
  for (int i = 0; i < 2; ++i) {
    tree.AwaitCommits(harness, kCommitsBetweenForks);
    int faults_left = 3;
    const auto disturb = [&](size_t host, ForkStep step) {
      if (faults_left == 0 || !harness.world().Chance(step == ForkStep::kSeed ? 2 : 10)) return;
      --faults_left;
      DisturbFork(harness, host);
    };
    Harness* const clone = tree.Clone(harness, disturb, /*restarts=*/i * 2);
    if (clone == nullptr) return;
    tree.AwaitCommits(*clone, kCommitsBetweenForks);
    clone->PowerOff(harness.world().random().Uniform(kHosts));
    tree.Delete(*clone);
  }
  tree.CheckFrozenLayers();
}

/// The clone opens with four copies, and the other two are rebuilt from layered base stores.
void CloneWithoutOneAz(Harness& harness) {
  CloneTree tree(harness);
  tree.AwaitCommits(harness, kCommitsBetweenForks);
  const size_t host = harness.world().random().Uniform(kHosts);
  harness.KeepNodeDown(host, 20 * kSecond);
  harness.cluster().KillNode(host);
  Harness* const clone = tree.Clone(harness);
  if (clone == nullptr) return;
  tree.AwaitCommits(*clone, kCommitsBetweenForks);
  tree.Delete(*clone);
  tree.CheckFrozenLayers();
}

/// Each clone adds a layer to the parent's groups, which must lose them again.
void FlattenAfterManyClones(Harness& harness) {
  CloneTree tree(harness);
  for (int i = 0; i < 6; ++i) {
    tree.AwaitCommits(harness, kCommitsBetweenForks / 4);
    Harness* const clone = tree.Clone(harness);
    if (clone == nullptr) return;
    clone->Delete();
  }
  uint64_t next_check_ns = harness.world().now_ns() + 2 * kSecond;  // The status has been renewed.
  harness.WaitUntil(60 * kSecond, "the groups were not flattened", [&] {
    if (harness.world().now_ns() < next_check_ns) return false;
    next_check_ns += 200 * kMs;
    return CloneTree::MaxOfCopies(harness, "layers") <= 4 &&
           CloneTree::MaxOfCopies(harness, "shared_bytes") == 0;
  });
  tree.CheckFrozenLayers();
}

}  // namespace sixfold::sim
