#include "test/sim/scenario.h"

#include <fmt/format.h>

#include <algorithm>

#include "core/base/check.h"

namespace sixfold::sim {

namespace {

constexpr size_t kWaitsForWrites = 1000;
constexpr uint64_t kWaitForWritesNs = 50 * kUs;

}  // namespace

Scenario::Scenario(uint64_t seed, bool print)
    : stage_(
          seed, print,
          [seed](ClusterOptions& options) { options.watches_disks = MissingFiles::IsOnFor(seed); }),
      shared_memory_faults_(stage_, seed),
      missing_files_(stage_, seed) {
  victim_host_ = world().random().Uniform(kHosts);
  victim_copy_ = world().random().Uniform(2);
  const Fault end = seed >= kFirstLosingSeed ? Fault::kCount : kFirstLosingFault;
  for (size_t fault = 0; fault < static_cast<size_t>(end); ++fault) {
    if (world().Chance(2)) faults_.push_back(static_cast<Fault>(fault));
  }
  if (world().Chance(3))
    cluster().wires().SetWeather(world().Between(3, 30), world().Between(1, 100) * kMs);
  if (seed % 5 == 3) cluster().wires().SetStorm(world().Between(5, 200));
  if (MissingFiles::IsOnFor(seed)) missing_files_.Begin(victim_host_, victim_copy_);
  if (seed >= kFirstLosingSeed && seed % 11 == 4) PlanDisaster(seed);
}

/// Draws from a separate random stream, so that other seeds keep their histories. The victim of the
/// other faults is among the three lost copies, because a fourth loss may lose commits.
void Scenario::PlanDisaster(uint64_t seed) {
  SeededRandom random(~seed);
  const size_t neighbor = (victim_host_ + 1 + random.Uniform(2)) % kHosts;
  const Disaster::Extent extent = random.Uniform(2) == 0
                                      ? Disaster::Extent{victim_host_, neighbor, random.Uniform(2)}
                                      : Disaster::Extent{neighbor, victim_host_, victim_copy_};
  disaster_.emplace(stage_, extent, random.Next64());
}

Outcome Scenario::Run() {
  return stage_.Play([this] {
    const uint64_t calm_ns = world().Between(0, 2) * 500 * kMs;
    stage_.Later(calm_ns, [this] { Strike(); });
    shared_memory_faults_.Start();
    uint64_t until_ns = calm_ns + world().Between(2, 6) * kSecond;
    if (disaster_.has_value()) {
      disaster_->ScheduleRandomly();
      until_ns += Disaster::kResponseNs;
    }
    world().RunUntil(until_ns, [this] { return cluster().oracle().failed(); });
  });
}

void Scenario::Strike() {
  if (cluster().calm()) return;
  if (!faults_.empty()) Do(faults_[world().random().Uniform(faults_.size())]);
  stage_.Later(world().Between(20, 700) * kMs, [this] { Strike(); });
}

void Scenario::CutSome() {
  const auto host = [&]() -> SimHost& {
    return cluster().host(world().random().Uniform(kHosts)).machine;
  };
  for (uint64_t left = world().Between(1, 3); left > 0; --left) {
    SimHost& from = host();
    SimHost& to = host();
    cluster().wires().Cut(from, to);
    if (world().Chance(2)) cluster().wires().Cut(to, from);
    world().Trace(fmt::format("the link from {} to {} is cut", from.name, to.name));
  }
  stage_.Later(world().Between(20, 3000) * kMs, [this] { cluster().wires().HealAll(); });
}

void Scenario::PauseFor(SimProcess& process, uint64_t longest_ns) {
  if (process.paused()) return;
  process.Pause();
  world().Trace(process.name() + " is paused");
  // The process may be gone when the pause ends, so look it up by id.
  const uint64_t id = process.id();
  stage_.Later(world().Between(kMs, longest_ns), [this, id] {
    for (size_t n = 0; n < kHosts; ++n) {
      SimNode* const node = cluster().host(n).node.get();
      if (node != nullptr && node->process().id() == id) node->process().Resume();
    }
    for (SimInstance* instance : cluster().instances()) {
      if (instance->process().id() == id) instance->process().Resume();
    }
  });
}

/// Injects the failure that acknowledged commits must survive. One AZ is down and misses some
/// commits. A second AZ then loses power, together with the failure of one disk of host `n`, whose
/// other disk has been slow.
void Scenario::LoseAzPlusOne(size_t n, size_t copy) {
  const bool forward = world().Chance(2);
  const size_t away = (n + (forward ? 1 : 2)) % kHosts;
  const size_t goes = (n + (forward ? 2 : 1)) % kHosts;
  std::vector<SimDrives::Mount>& mounts = cluster().host(n).drives->mounts();
  SimDrives::Mount& failing = mounts[copy];
  SimDrives::Mount& slow = mounts[1 - copy];
  slow.slow_factor = world().Between(20, 200);
  const uint64_t strike_ms = world().Between(100, 500);
  stage_.KeepNodeDown(away, (strike_ms + world().Between(0, 300)) * kMs);
  cluster().KillNode(away);
  stage_.Later(strike_ms * kMs, [this, n, goes, &failing, &slow] {
    world().Trace("a failing disk in " + cluster().host(n).machine.name);
    failing.fails_writes = true;
    slow.slow_factor = 1;
    stage_.Later(world().Between(500, 2000) * kMs, [&failing] { failing.fails_writes = false; });
    stage_.PowerOff(goes);
    if (!world().Chance(2)) return;
    // Also kill the processes that still have the data in memory: the daemon holds the pending
    // writes of the slow disk, and the writer holds the batches that it sent.
    stage_.KeepNodeDown(n, world().Between(0, 100) * kMs);
    cluster().KillNode(n);
    if (SimInstance* const writer = cluster().Writer(); writer != nullptr)
      cluster().KillInstance(*writer);
  });
}

/// Cuts the power of all hosts once each has a write in flight, or after `waits` retries. Disks are
/// idle most of the time, so batches would otherwise rarely be torn on several copies.
void Scenario::PowerOffAllAmidWrites(size_t waits) {
  if (cluster().calm()) return;
  bool amid = true;
  for (size_t n = 0; n < kHosts; ++n)
    amid = amid && cluster().host(n).drives->writes_under_way() > 0;
  if (!amid && waits > 0)
    return stage_.Later(kWaitForWritesNs, [this, waits] { PowerOffAllAmidWrites(waits - 1); });
  for (size_t n = 0; n < kHosts; ++n) stage_.PowerOff(n);
}

void Scenario::Do(Fault fault) {
  const size_t n = world().random().Uniform(kHosts);
  SimCluster::Host& host = cluster().host(n);
  SimDrives::Mount& mount = host.drives->mounts()[world().random().Uniform(2)];
  SimInstance* const writer = cluster().Writer();
  switch (fault) {
    case Fault::kKillNode:
      stage_.KeepNodeDown(n, world().Between(1, 1500) * kMs);
      return cluster().KillNode(n);
    case Fault::kEndNodeAtRequest:
      if (host.node != nullptr) host.node->disk().EndAtRequest(world().random().Uniform(40));
      return;
    case Fault::kPowerOfOne:
      return stage_.PowerOff(n);
    case Fault::kPowerOfAll:
      if (!world().Chance(3)) return;
      return PowerOffAllAmidWrites(kWaitsForWrites);
    case Fault::kCut:
      return CutSome();
    case Fault::kBreakConnections:
      for (uint64_t left = world().Between(1, 5); left > 0; --left)
        (void)cluster().wires().BreakOne();
      return world().Trace("connections break");
    case Fault::kPauseNode:
      if (host.node != nullptr) PauseFor(host.node->process(), 3 * kSecond);
      return;
    case Fault::kPauseInstance:
      if (writer != nullptr) PauseFor(writer->process(), 4 * kSecond);
      return;
    case Fault::kSlowDisk:
      mount.slow_factor = world().Between(2, 200);
      world().Trace("a slow disk in " + host.machine.name);
      return stage_.Later(world().Between(100, 2000) * kMs, [&mount] { mount.slow_factor = 1; });
    case Fault::kWrongClock:
      host.machine.wall_jump_us =
          static_cast<int64_t>(world().Between(0, 200'000'000)) - 100'000'000;
      return world().Trace("the clock jumps in " + host.machine.name);
    case Fault::kSecondCandidate: {
      SimInstance& candidate = cluster().StartInstance(n);
      candidate.Promote();
      return;
    }
    case Fault::kKillWriter:
      if (writer != nullptr) cluster().KillInstance(*writer);
      return;
    case Fault::kFullDisk:
      mount.full = true;
      world().Trace("a full disk in " + host.machine.name);
      return stage_.Later(world().Between(100, 2000) * kMs, [&mount] { mount.full = false; });
    case Fault::kFailingDisk:
      mount.fails_writes = true;
      mount.fails_reads = world().Chance(2);
      world().Trace("a failing disk in " + host.machine.name);
      return stage_.Later(world().Between(10, 1000) * kMs,
                          [&mount] { mount.fails_writes = mount.fails_reads = false; });
    case Fault::kAzPlusOne:
      return LoseAzPlusOne(n, world().random().Uniform(2));
    case Fault::kPowerAmidCommit:
      return cluster().CutPowerAmidCommit(n, [this, n] { stage_.PowerOff(n); });
    case Fault::kRotLog:
      if (cluster().options().scrub.interval_ms != 0) cluster().RotLog(victim_host_, victim_copy_);
      return;
    case Fault::kRotRow:
      if (cluster().options().scrub.interval_ms != 0) cluster().RotRow(victim_host_, victim_copy_);
      return;
    case Fault::kWipedDisk:
      for (size_t each = 0; each < kHosts; ++each) {
        if (!cluster().IsWell(each)) return;
      }
      stage_.KeepNodeDown(victim_host_, world().Between(1, 500) * kMs);
      return cluster().WipeDisk(victim_host_, victim_copy_);
    case Fault::kMisdirected:
      if (cluster().options().scrub.interval_ms == 0) return;
      return cluster().Misdirect(victim_host_, victim_copy_, world().Chance(2));
    case Fault::kCount:
      break;
  }
  CHECK(false);
}

}  // namespace sixfold::sim
