// Keeps a backup process that has been superseded from writing to the backup.
//
// Two processes may run at once, for example after the leader has changed. The object store has no
// conditional replacement, so each process stores a random ID in the head when it starts, and looks
// for that ID before it writes a head or a manifest. Without this check, a process that was
// suspended would advertise objects that its successor has deleted.
//
// A write can still follow the successor's takeover, but only by `write_window_ms` and the time
// that the request takes. That is less than the grace period of the garbage collector, so the
// objects that it names still exist. The process whose ID is then no longer in the head stands by.
#pragma once

#include "core/base/clock.h"
#include "storage/backup/format/backup_objects.h"
#include "storage/backup/format/object_codec.h"
#include "storage/backup/upload/backup_options.h"

namespace sixfold::storage::backup {

/// Returns Unavailable if more than `write_window_ms` have passed since `read_ms`, the monotonic
/// time before the read on which a write is based.
Status CheckWriteWindow(const Clock& clock, const BackupOptions& options, uint64_t read_ms);

/// Returns OK if the process that `own.uploader` names may write to the backup now. Fails with
/// Aborted if another process has taken over. Blocks.
Status CheckOwnership(ObjectStore& store, const Clock& clock, const BackupOptions& options,
                      const Head& own);

}  // namespace sixfold::storage::backup
