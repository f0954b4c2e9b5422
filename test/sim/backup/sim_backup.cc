#include "test/sim/backup/sim_backup.h"

#include <algorithm>
#include <set>

#include "storage/backup/catalog/recovery_points.h"
#include "storage/backup/catalog/snapshot_store.h"
#include "storage/backup/upload/continuous_backup.h"

namespace sixfold::sim {

namespace backup = storage::backup;

namespace {

constexpr uint64_t kBackupCatchUpNs = 60 * kSecond;
constexpr uint64_t kBackupPollNs = 50 * kMs;
constexpr uint64_t kScrubIntervalMs = 2'000;
constexpr uint64_t kDamageHandledNs = 20 * kSecond;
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
  Status error() const { return backup_.status().error; }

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
  options.old_point_age_us = static_cast<int64_t>(random.Uniform(2'000'000));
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
  options_.measure_disk = [this]() -> std::optional<backup::BackupDisk> {
    if (capacity_bytes_ == 0) return std::nullopt;
    return backup::BackupDisk{capacity_bytes_ - std::min(capacity_bytes_, store_.Bytes())};
  };
  options_.scrub_interval_ms = kScrubIntervalMs;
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

Status SimBackup::ErrorOf(size_t n) const { return processes_[n]->error(); }

std::vector<std::string> SimBackup::ObjectsIn(std::string_view directory) {
  std::vector<std::string> names;
  for (const cloud::ObjectInfo& object : std::vector(store_.List(backup::kVolumesPrefix).value())) {
    if (backup::NameInTimeline(object.name).starts_with(directory)) names.push_back(object.name);
  }
  return names;
}

void SimBackup::Damage(const std::string& name) {
  if (!backup::LoadBody(store_, name).ok()) return;
  harness_.world().Trace("damaging backup object " + name);
  oracle_.RecordDamage();
  store_.Corrupt(name);
  damaged_.push_back(name);
}

bool SimBackup::AwaitDamageHandled() {
  const auto is_found = [this](const std::string& name) {
    return !store_.Contains(name) || store_.Contains(backup::DamageMarkOf(name)) ||
           backup::LoadBody(store_, name).ok();
  };
  if (!harness_.WaitUntil(kDamageHandledNs, "the backup did not find a damaged object",
                          [&] { return std::ranges::all_of(damaged_, is_found); }))
    return false;
  // An export that began before may still reuse a damaged chunk, so the state must last.
  uint64_t next_poll_ns = 0, good_polls = 0;
  const bool handled =
      harness_.WaitUntil(kDamageHandledNs, "the backup advertises damaged times", [&] {
        if (harness_.world().now_ns() < next_poll_ns) return false;
        next_poll_ns = harness_.world().now_ns() + kSecond / 2;
        good_polls = oracle_.AdvertisesOnlyIntactTimes() ? good_polls + 1 : 0;
        return good_polls == 5;
      });
  damaged_.clear();
  oracle_.ResumeChecks();
  return handled;
}

// ---- Random faults ----

void SimBackup::InjectRandomFaults() {
  SimWorld& world = harness_.world();
  if (world.Chance(4)) SetCapacity(uint64_t{256 << 10} << world.random().Uniform(3));
  damages_objects_ = world.Chance(4);
  ScheduleFault();
}

void SimBackup::ScheduleFault() {
  RunAfter(harness_.world().Between(100, 1'200) * kMs, [this] {
    if (harness_.cluster().faults_stopped()) return;
    harness_.world().Chance(2) ? InjectProcessFault() : InjectStoreFault();
    ScheduleFault();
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
  if (damages_objects_ && world.Chance(2)) {
    constexpr std::string_view kDirectories[] = {"log/", "chunks/", "manifests/"};
    const std::vector<std::string> names = ObjectsIn(kDirectories[world.random().Uniform(3)]);
    if (!names.empty()) Damage(names[world.random().Uniform(names.size())]);
    return;
  }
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

/// A backup gives up its last restorable point only if a new export is sure to fit, together with
/// the log since its checkpoint. A small disk may therefore need a pause in the commits. So may
/// daemons that retain no log for the backup, because each checkpoint can then cause a gap.
bool SimBackup::AwaitCatchUp() {
  const bool may_need_pause =
      capacity_bytes_ != 0 || harness_.cluster().options().retain_log_bytes == 0;
  const uint64_t pause_ns = harness_.world().now_ns() + kBackupCatchUpNs / 2;
  const Lsn acknowledged = harness_.cluster().oracle().highest_acked();
  uint64_t next_poll_ns = 0;
  return harness_.WaitUntil(kBackupCatchUpNs, "the backup did not catch up", [&] {
    if (harness_.world().now_ns() < next_poll_ns) return false;
    next_poll_ns = harness_.world().now_ns() + kBackupPollNs;
    SimInstance* const writer = harness_.cluster().Writer();
    if (may_need_pause && next_poll_ns > pause_ns && writer != nullptr &&
        writer->workload() != nullptr)
      writer->workload()->Stop();
    const std::vector<backup::Head> heads = oracle_.Heads();
    return !heads.empty() && heads.back().restorable() &&
           heads.back().GapAt(heads.back().latest_us) == nullptr &&
           heads.back().last_log.to >= acknowledged;
  });
}

void SimBackup::Finish() {
  operator_.reset();
  if (harness_.cluster().oracle().failed()) return;
  harness_.EndFaults();
  store_.faults() = {};
  if (damaged_.empty()) RestoreEverything();
  // Snapshots may fill a location that has a limit.
  for (const cloud::ObjectInfo& object : std::vector(store_.List("").value())) {
    if (object.name.starts_with(backup::kSnapshotsPrefix) ||
        object.name.starts_with(backup::kHoldsPrefix))
      store_.Delete(object.name).IgnoreError();
  }
  if (processes_[1] == nullptr) Start(0);
  if (!damaged_.empty() && AwaitCatchUp() && AwaitDamageHandled()) RestoreEverything();
  if (AwaitCatchUp()) ExpectRestorable(backup::LatestPoint(store_, oracle_.Heads().back()), false);
  for (size_t n = 0; n < processes_.size(); ++n) Stop(n);
}

void SimBackup::RestoreEverything() {
  for (const backup::Head& head : oracle_.Heads()) {
    for (const storage::Period& period : head.Periods()) {
      for (const int64_t time_us : std::set{period.from_us, period.to_us})
        ExpectRestorable(backup::PointAtCommitTime(store_, {head}, time_us), true);
    }
  }
  const auto listing = backup::ListSnapshots(store_, backup::kSnapshotsPrefix).value();
  for (const backup::Snapshot& snapshot : listing.snapshots) {
    if (!oracle_.has_damage() || backup::CheckSnapshotObjects(store_, snapshot).ok())
      ExpectRestorable(snapshot.point, false);
  }
}

void SimBackup::ExpectRestorable(const StatusOr<backup::RecoveryPoint>& point, bool is_exact_time) {
  const Status status =
      point.ok() ? oracle_.RestoreAndCheck(*point, is_exact_time) : point.status();
  if (!status.ok()) harness_.cluster().oracle().Fail("a restore failed: " + ToString(status));
}

}  // namespace sixfold::sim
