// Scripted cases of the simulator for backup and restore. cases.cc lists them.
#pragma once

#include "test/sim/harness.h"

namespace sixfold::sim {

/// Checkpoints and recycles the log often, so that only the backup's pin retains it.
void RetainLogOnlyForBackup(ClusterOptions& options);
/// Also slows the writer down, so that a small disk holds the log of several seconds.
void BackUpSlowWriter(ClusterOptions& options);
/// Also limits the retained log to less than a second of commits.
void RetainLittleLogForBackup(ClusterOptions& options);

/// Stops the backup while the daemons restart and forget its position. It must have no gap.
void InterruptBackupBriefly(Harness& harness);
/// Makes the store unreachable until the log is released. The backup must report the gap.
void InterruptBackupUntilGap(Harness& harness);
/// Causes a gap while the daemons' jobs are slow. The export that ends it must not be paced.
void CloseGapOnBusyDisks(Harness& harness);
/// Slows down the daemons' jobs. An export must stop pausing when the next one is due.
void FinishOverdueExports(Harness& harness);
void BackUpDuringBackpressure(ClusterOptions& options);
/// Slows down the commits. The backup must not report an error while it waits for one of them.
void ReportOnlyLastingStalls(Harness& harness);
/// Uses a slow store, so that an export spans several checkpoints and the stored log lags.
void BackUpToSlowStore(Harness& harness);
/// Lets the restorable period move past a snapshot.
void ExpireAroundSnapshot(Harness& harness);
/// Resumes a suspended backup process after its successor has deleted all that it knew of.
void ResumeSupersededBackup(Harness& harness);
/// Damages a chunk, a log object and a manifest. The backup must find them without being asked.
void DamageBackupObjects(Harness& harness);
/// Lets the backup outgrow its disk. It must stay within the disk and keep its oldest point.
void FillBackupDisk(Harness& harness);
/// Steps all clocks in both directions and corrects them. Every true time must be restorable.
void StepAndCorrectClocks(Harness& harness);
/// Sets all clocks back for good. The repeated times must be refused.
void SetClocksBack(Harness& harness);
/// Replaces the writer and the backup process while all clocks jump ahead. Nothing may expire.
void RestartWithClocksAhead(Harness& harness);

}  // namespace sixfold::sim
