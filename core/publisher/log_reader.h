// Reads the entries of a log file that is being written and rotated.
//
// A log consists of the current file and its rotated files, "<path>.1" (the newest), "<path>.2" and
// so on. An entry is a line that starts with a timestamp, and the lines up to the next such line.
//
// 1. A position identifies its file by the checksum of the bytes before it. An inode would not do,
//    because logrotate's copytruncate moves the contents to another inode.
// 2. A position is always at the end of an entry, because the start of one file looks like that of
//    another. It remains in a rotated file until a newer file has an entry.
// 3. If no file matches the position, reading continues with the entries from its time on.
#pragma once

#include <cstdint>
#include <string>

#include "core/base/status.h"
#include "core/publisher/log_batch.h"

namespace sixfold::publisher {

enum class LogFormat { kError, kSlowQuery, kGeneral, kAudit };

struct LogPosition {
  uint64_t offset = 0;  // 0 means the first entry at or after `time_ms`, in any file.
  uint64_t checksum = 0;
  int64_t time_ms = 0;  // The latest Unix time of the entries that were read.

  bool operator==(const LogPosition&) const = default;
};

struct LogReading {
  LogBatch batch;
  LogPosition end;             // The position after the batch.
  uint64_t pending_bytes = 0;  // The bytes after the initial position, in all files.
  uint64_t batch_bytes = 0;    // The part of `pending_bytes` that precedes `end`.
  bool lost = false;           // True if the file of the initial position is gone.
};

/// Returns the next entries after `from`. An entry that exceeds the limit of a log event becomes
/// several events. The last entry of a file is omitted while it may be incomplete. A log without
/// any file is empty. `now_ms` is the current Unix time.
StatusOr<LogReading> ReadLogBatch(const std::string& path, LogFormat format,
                                  const LogPosition& from, int64_t now_ms);

}  // namespace sixfold::publisher
