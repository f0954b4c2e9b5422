#include "test/sim/backup/sim_backup.h"

#include "storage/backup/catalog/recovery_points.h"
#include "storage/backup/catalog/snapshot_store.h"
#include "storage/backup/upload/continuous_backup.h"

namespace sixfold::sim {

namespace backup = storage::backup;

namespace {

constexpr uint64_t kBackupCatchUpNs = 60 * kSecond;
constexpr uint64_t kBackupPollNs = 50 * kMs;
constexpr uint64_t kMinGracePeriodMs = 4 * SimObjectStore::kMaxDelayNs / kMs;

}  // namespace

/// One run of the backup process.
class SimBackup::Process {
 public:
  Process(SimCluster& cluster, SimHost& host, SimObjectStore& store,
          const backup::BackupOptions& options)
      : process_(cluster.world(), host, host.name),
        network_(cluster.wires(), process_),
        backup_({process_.loop(), network_, process_.clock(), process_.random(), store,
                 [this] { return std::make_unique<BlockingWorker>(process_); }},
                options) {}
  ~Process() { process_.MarkCrashed(); }

  SimProcess& process() { return process_; }

 private:
  SimProcess process_;
  SimNetwork network_;
  backup::ContinuousBackup backup_;
};

bool SimBackup::IsOnFor(uint64_t seed) {
  return (seed > 500'000 && seed <= 1'000'000) || (seed > 100'000'000 && seed % 13 < 3);
}

backup::BackupOptions SimBackup::RandomOptions(Random& random) {
  backup::BackupOptions options;
  options.upload_interval_ms = 50 + random.Uniform(400);
  options.log_object_bytes = size_t{16 << 10} << random.Uniform(6);
  options.gap_timeout_ms = 200 + random.Uniform(1'000);
  options.retry_delay_ms = 50 + random.Uniform(150);
  options.takeover_ms = 1'000 + random.Uniform(1'000);
  options.write_window_ms = kMinGracePeriodMs / 2;
  options.export_interval_ms = 200 + random.Uniform(1'500);
  options.chunk_bytes = size_t{4 << 10} << random.Uniform(5);
  options.retention_us = 300'000 + static_cast<int64_t>(random.Uniform(3'000'000));
  options.retention_interval_ms = kMinGracePeriodMs + random.Uniform(300);
  options.low_space_interval_ms = kMinGracePeriodMs;
  if (random.Uniform(4) == 0) options.limit_bytes = uint64_t{256 << 10} << random.Uniform(3);
  return options;
}

SimBackup::SimBackup(Harness& harness, backup::BackupOptions options)
    : harness_(harness),
      options_(std::move(options)),
      store_(harness.world()),
      oracle_(harness.cluster(), store_),
      jumps_clocks_(harness.world().Chance(5)) {
  const storage::VolumeOptions volume = harness.cluster().VolumeOptionsOf(0);
  options_.cluster_id = volume.cluster_id;
  options_.storage_addresses = volume.storage_sockets;
  Start(0);
  operator_.emplace(harness.cluster(), store_, oracle_);
}

SimBackup::~SimBackup() { *alive_ = false; }

void SimBackup::RunAfter(uint64_t delay_ns, std::function<void()> callback) {
  harness_.RunAfter(delay_ns, [alive = alive_, callback = std::move(callback)] {
    if (*alive) callback();
  });
}

void SimBackup::Start(size_t n) {
  if (processes_[n] != nullptr) return;
  harness_.world().Trace(machine(n).name + " starts");
  processes_[n] = std::make_unique<Process>(harness_.cluster(), machine(n), store_, options_);
}

void SimBackup::Stop(size_t n) {
  if (processes_[n] == nullptr) return;
  harness_.world().Trace(machine(n).name + " is killed");
  processes_[n].reset();
}

void SimBackup::Pause(size_t n, uint64_t for_ns) {
  if (processes_[n] == nullptr) return;
  harness_.world().Trace(machine(n).name + " is paused");
  processes_[n]->process().Pause();
  RunAfter(for_ns, [this, n] {
    if (processes_[n] != nullptr) processes_[n]->process().Resume();
  });
}

// ---- Random faults ----

void SimBackup::InjectRandomFaults() {
  RunAfter(harness_.world().Between(100, 1'200) * kMs, [this] {
    if (harness_.cluster().faults_stopped()) return;
    harness_.world().Chance(2) ? InjectProcessFault() : InjectStoreFault();
    InjectRandomFaults();
  });
}

void SimBackup::InjectProcessFault() {
  SimWorld& world = harness_.world();
  const size_t n = world.random().Uniform(processes_.size());
  switch (world.random().Uniform(5)) {
    case 0:
      Stop(n);
      return RunAfter(world.Between(1, 1'500) * kMs, [this, n] {
        if (!harness_.cluster().faults_stopped()) Start(n);
      });
    case 1:
      return Pause(n, world.Between(10, 3'000) * kMs);
    case 2:
      world.Trace(machine(n).name + " is cut off from an AZ");
      harness_.cluster().wires().Cut(
          harness_.cluster().host(world.random().Uniform(kHosts)).machine, machine(n));
      return RunAfter(world.Between(20, 2'000) * kMs,
                      [this] { harness_.cluster().wires().HealAll(); });
    case 3:
      if (!jumps_clocks_) return;
      oracle_.RecordWrongClock();
      machine(n).wall_jump_us = static_cast<int64_t>(world.Between(0, 6'000'000)) - 3'000'000;
      return world.Trace("the clock jumps in " + machine(n).name);
    default:
      return Start(n);
  }
}

void SimBackup::InjectStoreFault() {
  SimWorld& world = harness_.world();
  SimObjectStore::Faults& faults = store_.faults();
  if (world.Chance(4)) {
    world.Trace("the object store is unreachable");
    faults.unreachable = true;
    return RunAfter(world.Between(100, 2'500) * kMs, [&faults] { faults.unreachable = false; });
  }
  faults.failure_one_in = world.Chance(2) ? 0 : world.Between(5, 100);
  faults.latency_ns = world.Chance(4) ? world.Between(kMs, SimObjectStore::kMaxDelayNs) : 2 * kMs;
  faults.lists_late = world.Chance(2);
  world.Trace(fmt::format("the object store fails one request in {}, takes up to {} ms{}",
                          faults.failure_one_in, 2 * faults.latency_ns / kMs,
                          faults.lists_late ? " and lists late" : ""));
}

// ---- Final checks ----

bool SimBackup::AwaitCatchUp() {
  const Lsn acknowledged = harness_.cluster().oracle().highest_acked();
  uint64_t next_poll_ns = 0;
  return harness_.WaitUntil(kBackupCatchUpNs, "the backup did not catch up", [&] {
    if (harness_.world().now_ns() < next_poll_ns) return false;
    next_poll_ns = harness_.world().now_ns() + kBackupPollNs;
    const std::vector<backup::Head> heads = oracle_.Heads();
    return !heads.empty() && heads.back().restorable() && heads.back().last_log.to >= acknowledged;
  });
}

void SimBackup::Finish() {
  operator_.reset();
  if (harness_.cluster().oracle().failed()) return;
  harness_.EndFaults();
  store_.faults() = {};
  RestoreEverything();
  // Snapshots may fill a location that has a limit.
  for (const cloud::ObjectInfo& object : std::vector(store_.List("").value())) {
    if (object.name.starts_with(backup::kSnapshotsPrefix) ||
        object.name.starts_with(backup::kHoldsPrefix))
      store_.Delete(object.name).IgnoreError();
  }
  if (processes_[1] == nullptr) Start(0);
  if (AwaitCatchUp()) ExpectRestorable(backup::LatestPoint(store_, oracle_.Heads().back()), false);
  for (size_t n = 0; n < processes_.size(); ++n) Stop(n);
}

void SimBackup::RestoreEverything() {
  for (const backup::Head& head : oracle_.Heads()) {
    if (!head.restorable()) continue;
    for (const int64_t time_us : {head.earliest_us, head.latest_us})
      ExpectRestorable(backup::PointAtTime(store_, {head}, time_us), true);
  }
  const auto listing = backup::ListSnapshots(store_, backup::kSnapshotsPrefix).value();
  for (const backup::Snapshot& snapshot : listing.snapshots)
    ExpectRestorable(snapshot.point, false);
}

void SimBackup::ExpectRestorable(const StatusOr<backup::RecoveryPoint>& point, bool is_exact_time) {
  const Status status =
      point.ok() ? oracle_.RestoreAndCheck(*point, is_exact_time) : point.status();
  if (!status.ok()) harness_.cluster().oracle().Fail("a restore failed: " + ToString(status));
}

}  // namespace sixfold::sim
