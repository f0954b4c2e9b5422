#include "test/sim/cases/striping_cases.h"

#include <filesystem>
#include <nlohmann/json.hpp>

#include "storage/node/striping/disk_commands.h"

namespace sixfold::sim {
namespace {

constexpr uint64_t kStripingTimeoutNs = 60 * kSecond;
constexpr size_t kStripedHost = 1;
constexpr size_t kFirstDataMount = 2;  // It belongs to copy 0, and the next one to copy 1.

storage::StorageNode* StripedDaemon(Harness& harness) {
  SimNode* const node = harness.cluster().host(kStripedHost).node.get();
  return node == nullptr ? nullptr : node->daemon();
}

/// Waits until the daemon is running and `condition` holds for it.
bool AwaitDaemon(Harness& harness, const std::string& failure,
                 const std::function<bool(storage::StorageNode&)>& condition) {
  return harness.WaitUntil(kStripingTimeoutNs, failure, [&] {
    storage::StorageNode* const daemon = StripedDaemon(harness);
    return daemon != nullptr && condition(*daemon);
  });
}

bool AwaitDisk(Harness& harness, size_t mount, std::string_view state, size_t groups_min) {
  return AwaitDaemon(harness, fmt::format("mount {} did not become {}", mount, state),
                     [&](storage::StorageNode& daemon) {
                       const storage::DiskStatus disk = daemon.disks().Describe()[mount];
                       return disk.state == state && disk.usage.groups >= groups_min;
                     });
}

bool RunDiskAction(Harness& harness, const std::string& action, size_t mount) {
  const std::string path = harness.cluster().MountOf(kStripedHost, mount);
  return AwaitDaemon(harness, "the daemon refused to " + action, [&](storage::StorageNode& daemon) {
    return daemon.disks().Run(action, path).ok();
  });
}

/// Waits until copy 0 has made this many more steps of moves, or has nothing to move.
bool AwaitMoveSteps(Harness& harness, size_t steps) {
  std::optional<uint64_t> last;
  return AwaitDaemon(harness, "the moves made no progress", [&](storage::StorageNode& daemon) {
    const storage::DiskBalancer::Moves& moves = daemon.disks().balancer().moves(0);
    const uint64_t progress = moves.bytes + moves.groups;
    if (std::exchange(last, progress).value_or(progress) != progress) --steps;
    return steps == 0 || moves.settled;
  });
}

void ExpectOtherCopyInService(Harness& harness) {
  AwaitDaemon(harness, "the loss of one disk stopped both copies",
              [](storage::StorageNode& daemon) {
                const auto copies = nlohmann::json::parse(daemon.StatusJson())["copies"];
                return copies[0]["state"] == "failed" && copies[1]["state"] == "ok";
              });
}

}  // namespace

void UseDataMounts(ClusterOptions& options) {
  options.data_mounts = 2;
  options.volume.open_groups_max = 2;
  options.move_bytes_per_s = 128 << 10;
  options.group_bytes = 32 << 10;
  options.workload.think_ns = 100 * kMs;
  options.checkpoint.interval_ms = 200;
}

void CrashDuringMoves(Harness& harness) {
  if (!AwaitDisk(harness, kFirstDataMount, "ok", 1)) return;
  for (size_t steps = 1; steps <= 6; ++steps) {
    if (!RunDiskAction(harness, "drain", kFirstDataMount) || !AwaitMoveSteps(harness, steps))
      return;
    steps % 2 == 0 ? harness.PowerOff(kStripedHost) : harness.cluster().KillNode(kStripedHost);
    if (steps % 3 != 0) continue;
    if (!AwaitDisk(harness, kFirstDataMount, "drained", 0) ||
        !RunDiskAction(harness, "add", kFirstDataMount) ||
        !AwaitDisk(harness, kFirstDataMount, "ok", 1))
      return;
  }
}

void CompactContinually(ClusterOptions& options) {
  options.checkpoint.interval_ms = 200;
  options.checkpoint.idle_ms = 100;
  options.checkpoint.idle_log_bytes = 1 << 30;
  options.compaction_min_bytes = 8 << 10;
  options.runs.slice_bytes_max = 1 << 20;  // A compaction begins only after the runs are merged.
  options.move_bytes_per_s = 64 << 10;
  options.group_bytes = 16 << 20;
  options.workload.think_ns = 200 * kMs;
  options.workload.large_one_in = 4;
}

void CrashDuringCompactions(Harness& harness) {
  const auto await = [&harness](uint64_t bytes, uint64_t groups) {
    return AwaitDaemon(harness, "no group was compacted", [=](storage::StorageNode& daemon) {
      const storage::DiskBalancer& balancer = daemon.disks().balancer();
      return balancer.moves(0).bytes + balancer.moves(1).bytes >= bytes &&
             balancer.moves(0).groups + balancer.moves(1).groups >= groups;
    });
  };
  for (uint64_t round = 0; round < 4; ++round) {
    if (!await(1 + round * (12 << 10), 0)) return;
    round % 2 == 0 ? harness.PowerOff(kStripedHost) : harness.cluster().KillNode(kStripedHost);
  }
  await(0, 1);
}

void LoseADataMount(Harness& harness) {
  const std::string mount = harness.cluster().MountOf(kStripedHost, kFirstDataMount);
  const std::string disk = mount + ".unmounted";
  for (const bool returns : {true, false}) {
    if (!AwaitDisk(harness, kFirstDataMount, "ok", 1)) return;
    std::filesystem::rename(mount, disk);
    std::filesystem::create_directory(mount);
    ExpectOtherCopyInService(harness);
    if (!std::filesystem::is_empty(mount))
      return harness.cluster().oracle().Fail("an unmounted directory was written");
    if (returns) std::filesystem::rename(disk, mount);
  }
  if (RunDiskAction(harness, "replace", kFirstDataMount))
    AwaitDisk(harness, kFirstDataMount, "ok", 1);
}

}  // namespace sixfold::sim
