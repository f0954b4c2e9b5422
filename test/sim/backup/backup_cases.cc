#include "test/sim/backup/backup_cases.h"

#include "storage/backup/catalog/recovery_points.h"
#include "storage/backup/catalog/snapshot_store.h"
#include "test/sim/backup/sim_backup.h"
#include "test/sim/cases/checkpoint_cases.h"

namespace sixfold::sim {

namespace backup = storage::backup;

namespace {

/// Returns options with which exports follow each other closely and expire after half a second.
backup::BackupOptions ShortRetention() {
  return {.upload_interval_ms = 100,
          .log_object_bytes = 64 << 10,
          .gap_timeout_ms = 300,
          .retry_delay_ms = 100,
          .takeover_ms = 1'000,
          .write_window_ms = 200,
          .export_interval_ms = 300,
          .chunk_bytes = 8 << 10,
          .retention_us = 500'000,
          .retention_interval_ms = 400};
}

backup::BackupOptions LongRetention() {
  backup::BackupOptions options = ShortRetention();
  options.retention_us = 600'000'000;
  return options;
}

/// Lets the backup run for `ns`, and then waits for it to catch up.
bool RunBackupFor(Harness& harness, SimBackup& backup, uint64_t ns) {
  harness.world().RunUntil(harness.world().now_ns() + ns,
                           [&] { return harness.cluster().oracle().failed(); });
  return backup.AwaitCatchUp();
}

void ExpectTimelines(Harness& harness, SimBackup& backup, size_t expected) {
  const size_t timelines = backup.oracle().Heads().size();
  if (timelines != expected)
    harness.cluster().oracle().Fail(
        fmt::format("the backup has {} timelines instead of {}", timelines, expected));
}

/// Makes the object store unreachable for `ns`, and waits for the backup to catch up.
void InterruptStore(Harness& harness, SimBackup& backup, uint64_t ns) {
  backup.store().faults().unreachable = true;
  harness.RunAfter(ns, [&backup] { backup.store().faults().unreachable = false; });
  RunBackupFor(harness, backup, ns + kMs);
}

constexpr uint64_t kBusyJobDelayUs = 50'000;
constexpr int64_t kLargeClockErrorUs = int64_t{3} * 86'400'000'000;

/// Gives all clocks an error, and runs the backup for a second.
bool RunWithClockError(Harness& harness, SimBackup& backup, int64_t error_us) {
  for (size_t n = 0; n < kHosts; ++n) harness.cluster().host(n).machine.wall_jump_us = error_us;
  harness.cluster().backup_machine(0).wall_jump_us = error_us;
  backup.oracle().RecordWrongClock();
  return RunBackupFor(harness, backup, kSecond);
}

}  // namespace

void RetainLogOnlyForBackup(ClusterOptions& options) {
  options.has_backup = true;
  options.retain_log_bytes = 64 << 20;
  options.checkpoint.keep_log_bytes = 64 << 10;
  options.checkpoint.interval_ms = 150;
  options.checkpoint.age_min_ms = 50;
  options.workload.tables = true;
  options.workload.think_ns = 30 * kMs;
  options.workload.large_one_in = 5;
  options.volume.part_bytes = 4 << 10;
  options.volume.batch_bytes = 8 << 10;
}

void RetainLittleLogForBackup(ClusterOptions& options) {
  RetainLogOnlyForBackup(options);
  options.retain_log_bytes = 256 << 10;
}

void InterruptBackupBriefly(Harness& harness) {
  SimBackup backup(harness, LongRetention());
  if (!RunBackupFor(harness, backup, kSecond)) return;
  backup.Stop(0);
  for (size_t n = 0; n < kHosts; ++n) harness.cluster().KillNode(n);
  harness.world().RunUntil(harness.world().now_ns() + 2 * kSecond, [] { return false; });
  backup.Start(0);
  InterruptStore(harness, backup, kSecond);
  ExpectTimelines(harness, backup, 1);
  backup.Finish();
}

void InterruptBackupUntilGap(Harness& harness) {
  SimBackup backup(harness, LongRetention());
  if (!RunBackupFor(harness, backup, kSecond)) return;
  InterruptStore(harness, backup, 3 * kSecond);
  ExpectTimelines(harness, backup, 2);
  if (backup.oracle().Heads().back().gap_us == 0)
    harness.cluster().oracle().Fail("the backup does not report its gap");
  backup.Finish();
}

void CloseGapOnBusyDisks(Harness& harness) {
  constexpr uint64_t kLongestGapNs = 6 * kSecond;
  SimBackup backup(harness, LongRetention());
  if (!RunBackupFor(harness, backup, kSecond)) return;
  DelayBackgroundJobs(harness, kBusyJobDelayUs);
  const uint64_t reachable_ns = harness.world().now_ns() + 3 * kSecond;
  InterruptStore(harness, backup, 3 * kSecond);
  ExpectTimelines(harness, backup, 2);
  const uint64_t gap_ns = harness.world().now_ns() - reachable_ns;
  harness.world().Trace(fmt::format("the backup is restorable again after {} ms", gap_ns / kMs));
  if (gap_ns > kLongestGapNs) harness.cluster().oracle().Fail("the export after a gap was slow");
  backup.Finish();
}

void FinishOverdueExports(Harness& harness) {
  constexpr uint64_t kLongestExportsNs = 10 * kSecond;
  SimBackup backup(harness, LongRetention());
  if (!RunBackupFor(harness, backup, kSecond)) return;
  DelayBackgroundJobs(harness, kBusyJobDelayUs);
  // The first of the two exports may have begun before the disks were busy.
  const size_t expected = backup.ObjectsIn("manifests/").size() + 2;
  const auto finished = [&] { return backup.ObjectsIn("manifests/").size() >= expected; };
  harness.world().RunUntil(harness.world().now_ns() + kLongestExportsNs, finished);
  if (!finished()) harness.cluster().oracle().Fail("an overdue export was slow");
  backup.Finish();
}

void BackUpDuringBackpressure(ClusterOptions& options) {
  OutrunCheckpoints(options);
  options.has_backup = true;
}

void ReportOnlyLastingStalls(Harness& harness) {
  backup::BackupOptions options = LongRetention();
  options.gap_timeout_ms = backup::BackupOptions().gap_timeout_ms;
  options.export_interval_ms = backup::BackupOptions().export_interval_ms;
  SimBackup backup(harness, options);
  backup.StopOperator();
  if (!RunBackupFor(harness, backup, kSecond) || !FillRecentLayers(harness)) return;
  const auto reports_error = [&] { return !backup.ErrorOf(0).ok(); };
  harness.world().RunUntil(harness.world().now_ns() + 15 * kSecond, reports_error);
  if (reports_error())
    harness.cluster().oracle().Fail("slow commits caused the error " + ToString(backup.ErrorOf(0)));
  DelayBackgroundJobs(harness, 0);
  backup.Finish();
}

void BackUpToSlowStore(Harness& harness) {
  SimBackup backup(harness, LongRetention());
  backup.store().faults().latency_ns = 30 * kMs;
  if (!RunBackupFor(harness, backup, 2 * kSecond)) return;
  InterruptStore(harness, backup, 2 * kSecond);
  if (SimInstance* const writer = harness.cluster().Writer())
    harness.cluster().KillInstance(*writer);
  RunBackupFor(harness, backup, kSecond);
  backup.Finish();
}

void ExpireAroundSnapshot(Harness& harness) {
  SimBackup backup(harness, ShortRetention());
  if (!RunBackupFor(harness, backup, kSecond)) return;
  const auto point = backup::LatestPoint(backup.store(), backup.oracle().Heads().back()).value();
  backup::CreateSnapshot(backup.store(), {.name = "kept", .point = point}).value();
  RunBackupFor(harness, backup, 4 * kSecond);
  if (backup.oracle().IsAdvertised(point) || backup.store().deletions() == 0)
    harness.cluster().oracle().Fail("nothing has expired");
  backup.Finish();
}

void ResumeSupersededBackup(Harness& harness) {
  SimBackup backup(harness, ShortRetention());
  if (!RunBackupFor(harness, backup, kSecond)) return;
  backup.Pause(0, 4 * kSecond);
  backup.Start(1);
  if (!RunBackupFor(harness, backup, 5 * kSecond)) return;
  backup.Stop(1);  // The first process must take over again.
  RunBackupFor(harness, backup, 500 * kMs);
  ExpectTimelines(harness, backup, 1);
  backup.Finish();
}

void BackUpSlowWriter(ClusterOptions& options) {
  RetainLogOnlyForBackup(options);
  options.workload.think_ns = 200 * kMs;
  options.workload.large_bytes = 1 << 10;
}

void DamageBackupObjects(Harness& harness) {
  SimBackup backup(harness, LongRetention());
  if (!RunBackupFor(harness, backup, 2 * kSecond)) return;
  backup.Damage(backup.ObjectsIn("chunks/").back());
  for (const std::string_view directory : {"log/", "manifests/"}) {
    const std::vector<std::string> names = backup.ObjectsIn(directory);
    backup.Damage(names[names.size() / 2]);
  }
  if (backup.AwaitDamageHandled() && backup.AwaitCatchUp()) backup.Finish();
}

void FillBackupDisk(Harness& harness) {
  backup::BackupOptions options = LongRetention();
  options.low_space_interval_ms = options.retention_interval_ms;
  SimBackup backup(harness, options);
  backup.StopOperator();  // Its snapshots could fill the disk.
  constexpr uint64_t kCapacity = 96 << 10;
  backup.SetCapacity(kCapacity);
  if (!RunBackupFor(harness, backup, kSecond)) return;
  const int64_t oldest_us = backup.oracle().Heads().front().earliest_us;
  Oracle& oracle = harness.cluster().oracle();
  for (int i = 0; i < 60; ++i) {
    if (!RunBackupFor(harness, backup, kSecond / 2)) return;
    // Heads and manifests are not limited.
    if (backup.store().Bytes() > kCapacity + kCapacity / 20)
      oracle.Fail("the backup fills its disk");
  }
  const std::vector<storage::Period> periods = backup.oracle().Heads().front().Periods();
  if (periods.empty() || periods.front().from_us != oldest_us)
    oracle.Fail("the backup has given up its oldest point");
  if (periods.size() < 2) oracle.Fail("the backup has not thinned out its history");
  backup.Finish();
}

void StepAndCorrectClocks(Harness& harness) {
  SimBackup backup(harness, LongRetention());
  if (!RunBackupFor(harness, backup, kSecond)) return;
  const int64_t from_us = backup.oracle().now_us();
  for (const int64_t error_us : {kLargeClockErrorUs, int64_t{-700'000}, int64_t{0}}) {
    if (!RunWithClockError(harness, backup, error_us)) return;
  }
  const int64_t to_us = backup.oracle().now_us();
  if (RunBackupFor(harness, backup, kSecond / 2)) backup.oracle().CheckTrueTimes(from_us, to_us);
  backup.Finish();
}

void SetClocksBack(Harness& harness) {
  SimBackup backup(harness, LongRetention());
  if (!RunBackupFor(harness, backup, 2 * kSecond)) return;
  const int64_t repeated_us = backup.oracle().now_us() - 200'000;
  if (!RunWithClockError(harness, backup, -500'000)) return;
  if (backup::PointAtTime(backup.store(), backup.oracle().Heads(), repeated_us).ok())
    harness.cluster().oracle().Fail("the backup accepts a time that the clock has shown twice");
  backup.Finish();
}

void RestartWithClocksAhead(Harness& harness) {
  SimBackup backup(harness, LongRetention());
  if (!RunBackupFor(harness, backup, kSecond)) return;
  const int64_t before_us = backup.oracle().now_us();
  if (!RunBackupFor(harness, backup, kSecond)) return;
  if (SimInstance* const writer = harness.cluster().Writer())
    harness.cluster().KillInstance(*writer);
  backup.Stop(0);
  backup.Start(0);
  for (const int64_t error_us : {kLargeClockErrorUs, kLargeClockErrorUs, int64_t{0}}) {
    if (!RunWithClockError(harness, backup, error_us)) return;
  }
  const int64_t after_us = backup.oracle().now_us();
  if (!RunBackupFor(harness, backup, kSecond)) return;
  for (const int64_t time_us : {before_us, after_us})
    backup.oracle().CheckTrueTimes(time_us, time_us);
  backup.Finish();
}

}  // namespace sixfold::sim
