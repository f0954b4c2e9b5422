// Collects fetched batches into log objects, and verifies that they continue one another. It does
// no I/O.
#pragma once

#include <optional>

#include "storage/backup/format/backup_objects.h"
#include "storage/log/segment_log.h"

namespace sixfold::storage::backup {

class LogBuffer {
 public:
  /// Returns a buffer for a new timeline, whose first batch is at or after `start`. Batches that
  /// rows exported at `complete_from` make unnecessary are left out.
  static LogBuffer StartingAt(Lsn start, Lsn complete_from);
  /// Returns a buffer that continues after a stored object.
  static StatusOr<LogBuffer> After(const LogName& name, const LogObject& object);

  /// Returns the LSN from which the next batch must be fetched.
  Lsn position() const { return position_; }
  size_t bytes() const { return object_.batches.size(); }
  /// Returns true once the buffer has accepted a batch or continues a stored object.
  bool has_tail() const { return last_checksum_.has_value(); }

  /// Returns true if a log with this tail may end with the buffer's last batch.
  bool MayEndAt(const LogTail& tail) const {
    return tail.end == position_ &&
           (tail.last_checksum == 0 || tail.last_checksum == last_checksum_);
  }

  /// Returns true if `batch` directly follows the batches so far.
  bool IsNext(const BatchView& batch) const;
  /// Appends a batch for which IsNext() is true. Fails with DataLoss if its records are malformed.
  Status Append(const BatchView& batch);

  /// Removes the batches, of which there must be at least one, and returns them as an object.
  std::pair<LogName, LogObject> Take();

 private:
  Status TrackLargeTransactions(const BatchView& batch);

  Lsn position_;
  std::optional<uint64_t> last_checksum_;
  Lsn skip_until_;  // Zero once an object has been taken.
  LogName name_;
  LogObject object_;
};

}  // namespace sixfold::storage::backup
