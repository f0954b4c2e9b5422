#include "test/sim/clone_tree.h"

#include <fcntl.h>
#include <sys/stat.h>

#include <filesystem>
#include <nlohmann/json.hpp>

#include "core/base/check.h"
#include "core/base/checksum.h"
#include "storage/node/clone/volume_forker.h"

namespace sixfold::sim {

using topology::ForkCoordinator;
using topology::ForkStep;

namespace {

constexpr uint64_t kCloneTimeoutNs = 90 * kSecond;

uint64_t HashOfFrozenFile(int file) {
  std::string bytes(static_cast<size_t>(::lseek(file, 0, SEEK_END)), '\0');
  CHECK_EQ(::pread(file, bytes.data(), bytes.size(), 0), static_cast<ssize_t>(bytes.size()));
  return Checksum64(bytes);
}

/// Stands in for the control socket of a daemon, which closes when the daemon ends.
void CallForker(Harness& parent, NodeFleet* fleet, size_t index, const std::string& command,
                const ForkCoordinator::Answer& answer) {
  SimWorld& world = parent.world();
  const auto answered = std::make_shared<bool>(false);
  const auto finish = [answered, answer](const StatusOr<std::string>& reply) {
    if (!std::exchange(*answered, true)) answer(reply);
  };
  // The request owns the connection, so it closes if the daemon drops the request.
  const std::shared_ptr<void> connection(nullptr, [&parent, finish](void*) {
    parent.RunAfter(10 * kMs, [finish] { finish(Unavailable("the connection closed")); });
  });
  storage::StorageNode* daemon = nullptr;
  if (index >= kHosts) {
    daemon = fleet->Daemon(fleet->names()[index - kHosts]);
  } else if (const auto& node = parent.cluster().host(index).node) {
    daemon = node->daemon();
  }
  if (daemon == nullptr) return;
  SimProcess* const process = index >= kHosts ? &fleet->Process(fleet->names()[index - kHosts])
                                              : &parent.cluster().host(index).node->process();
  world.Schedule(process, world.Between(kUs, 5 * kMs), [=, &parent] {
    daemon->forker().Answer(command, [=, &parent, keep = connection](const std::string& reply) {
      if (!process->crashed()) parent.RunAfter(kMs, [finish, reply] { finish(reply); });
    });
  });
}

std::vector<ForkCoordinator::Node> ForkNodes(SimCluster& parent, const NodeFleet* fleet,
                                             bool resumed) {
  std::vector<ForkCoordinator::Node> nodes;
  for (size_t n = 0; n < kHosts; ++n) nodes.push_back({parent.host(n).machine.name, resumed});
  if (fleet == nullptr) return nodes;
  for (const std::string& name : fleet->names()) nodes.push_back({name, resumed, /*first=*/false});
  return nodes;
}

}  // namespace

StatusOr<topology::ForkResult> CloneTree::Fork(Harness& parent, Harness& clone,
                                               const Disturbance& disturb, int restarts) {
  SimWorld& world = root_.world();
  const ForkCoordinator::Send send = [&](size_t host, const std::string& command, uint64_t,
                                         const ForkCoordinator::Answer& answer) {
    if (disturb) disturb(host, topology::ParseForkRequest(command).value().step);
    CallForker(parent, fleet_, host, command, answer);
  };
  std::optional<StatusOr<topology::ForkResult>> result;
  for (int run = 0; run <= restarts; ++run) {
    SimProcess process(world, parent.cluster().host(0).machine, "sixfoldd");
    result.reset();
    const ForkCoordinator coordinator(
        process.loop(), process.clock(),
        {clone.cluster().NodeOptionsOf(0).cluster_id, clone.cluster().volume()},
        ForkNodes(parent.cluster(), fleet_, run > 0), send,
        [&](auto outcome) { result = std::move(outcome); });
    const uint64_t run_ns = run < restarts ? world.Between(1, 400) * kMs : kCloneTimeoutNs;
    world.RunUntil(world.now_ns() + run_ns,
                   [&] { return result.has_value() || HasFailed(parent); });
  }
  return result.value_or(DeadlineExceeded("the fork did not end"));
}

Harness* CloneTree::Clone(Harness& parent, const Disturbance& disturb, int restarts) {
  if (HasFailed(parent)) return nullptr;
  Harness& clone = root_.AddCluster();
  SimCluster &from = parent.cluster(), &to = clone.cluster();
  from.set_clone(to);
  if (fleet_ != nullptr) fleet_->PrepareClone(to);
  // The parent's daemons write the clone's superblocks and logs.
  for (size_t i = 0; i < 2 * kHosts; ++i) {
    from.host(i / 2).drives->AddMount(to.MountOf(i / 2, i % 2));
    std::filesystem::create_directories(
        std::filesystem::path(to.CopyDirectoryOf(i / 2, i % 2)).parent_path());
  }
  const Lsn acknowledged = from.oracle().highest_acked();
  const auto forked = Fork(parent, clone, disturb, restarts);
  if (!forked.ok()) from.oracle().Fail("cannot fork the volume: " + ToString(forked.status()));
  if (forked.ok() && forked->point.lsn < acknowledged)
    from.oracle().Fail("the clone lacks a commit that was acknowledged before the fork");
  if (HasFailed(parent)) return nullptr;
  root_.world().Trace(
      fmt::format("{} copies are cloned at LSN {}", forked->copies, forked->point.lsn));
  for (size_t i = 0; i < 2 * kHosts; ++i) {
    from.host(i / 2).drives->HandOver(to.MountOf(i / 2, i % 2), *to.host(i / 2).drives);
    to.host(i / 2).formatted = true;
  }
  to.oracle().Inherit(from.oracle(), forked->point.lsn, forked->point.epoch);
  RecordFrozenLayers(clone);
  clone.Start();
  return &clone;
}

void CloneTree::AwaitCommits(Harness& cluster, uint64_t commits) {
  const Oracle& oracle = cluster.cluster().oracle();
  const uint64_t wanted = oracle.durable() + commits;
  if (HasFailed(cluster)) return;
  cluster.WaitUntil(kCloneTimeoutNs, "no writer committed",
                    [&] { return oracle.durable() >= wanted || HasFailed(cluster); });
  if (!frozen_.empty()) CheckFrozenLayers();
  HasFailed(cluster);
}

void CloneTree::Delete(Harness& clone) {
  if (!HasFailed(clone)) clone.Finish();
  HasFailed(clone);
  clone.Delete();
}

void CloneTree::RecordFrozenLayers(Harness& clone) {
  for (size_t i = 0; i < 2 * kHosts; ++i) {
    for (const std::string& path : clone.cluster().FilesOfCopy(i / 2, i % 2)) {
      struct stat info;
      if (!path.contains("/layer-") || ::stat(path.c_str(), &info) != 0 ||
          frozen_.contains(info.st_ino))
        continue;
      UniqueFd file(::open(path.c_str(), O_RDONLY | O_CLOEXEC));
      const uint64_t hash = HashOfFrozenFile(file.get());
      frozen_.emplace(info.st_ino, FrozenFile{std::move(file), hash});
    }
  }
}

void CloneTree::CheckFrozenLayers() {
  Oracle& oracle = root_.cluster().oracle();
  if (frozen_.empty()) oracle.Fail("no layer was frozen");
  for (const auto& [inode, frozen] : frozen_) {
    if (HashOfFrozenFile(frozen.file.get()) != frozen.hash)
      oracle.Fail("a frozen layer has changed");
  }
}

uint64_t CloneTree::MaxOfCopies(Harness& cluster, const char* field) {
  uint64_t highest = 0;
  for (size_t n = 0; n < kHosts; ++n) {
    const SimNode* const node = cluster.cluster().host(n).node.get();
    if (node == nullptr) continue;
    const auto status = nlohmann::json::parse(node->StatusJson());
    for (const auto& copy : status["copies"])
      highest = std::max(highest, copy.value(field, uint64_t{0}));
  }
  return highest;
}

bool CloneTree::HasFailed(Harness& cluster) {
  const Oracle& oracle = cluster.cluster().oracle();
  if (oracle.failed()) root_.cluster().oracle().Fail("in a clone: " + oracle.failure());
  return root_.cluster().oracle().failed();
}

}  // namespace sixfold::sim
