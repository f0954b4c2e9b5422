// Copies the sealed segments (log files that receive no more writes) of an AZ's log to an archive
// directory (log/archive_file.h) before they are recycled.
//
// Invariants:
// 1. Only log that is known to be durable is archived, in order, and each batch once. After a
//    restart, archiving resumes at the end of the newest file in the directory.
// 2. Log is not recycled before it is archived, unless the backlog exceeds `backlog_bytes_max`. A
//    failing archive must not fill the disks of the copies. Log that this AZ has lost in that way,
//    or never had, shows as a gap between the names of two files, and a warning is logged.
//
// Commits never wait for the archive. The class runs on the home thread (the thread of the event
// loop), and has its own worker that reads and writes the files.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "core/base/runtime/background_worker.h"
#include "storage/node/disk/copy_slot.h"

namespace sixfold::storage {

struct ArchiveOptions {
  /// It has a subdirectory for each volume and AZ. If it is empty, nothing is archived.
  std::string directory;
  uint64_t backlog_bytes_max = 8ull << 30;
  std::string data_key_id;  // The key that encrypts the subdirectory (fscrypt.h), or empty.
};

class LogArchive {
 public:
  /// `name` is the name of this AZ's subdirectory. `slots` must outlive the archive.
  LogArchive(const ArchiveOptions& options, std::string_view name,
             const std::vector<std::unique_ptr<CopySlot>>& slots,
             std::unique_ptr<BackgroundWorker> worker);
  ~LogArchive() { *alive_ = false; }

  /// Starts archiving the next piece of log, if there is one. Call it at every tick.
  void Tick(uint64_t now_ms);
  /// Returns the LSN from which the log must be retained for the archive, given the current VDL.
  Lsn LogPin(Lsn vdl) const;
  /// Returns the LSN at which the newest file ends, or 0 if there is none or it is not known yet.
  Lsn archived() const { return archived_.value_or(Lsn()); }

 private:
  /// Returns the copy from which to archive next, or null if there is nothing to archive.
  CopySlot* Source() const;
  /// Lists the archive directory in the background to initialize `archived_`.
  void FindEnd();
  void ArchiveNext(CopySlot& slot);
  void OnArchived(const LogPiece& piece);
  /// Records and logs the result of a background job.
  void Finished(const Status& status);

  const std::string directory_;
  const std::string data_key_id_;
  const uint64_t backlog_bytes_max_;
  const std::vector<std::unique_ptr<CopySlot>>& slots_;
  std::optional<Lsn> archived_;
  bool busy_ = false;
  uint64_t failures_ = 0;  // The number of consecutive failures.
  uint64_t begun_ms_ = 0;
  std::shared_ptr<bool> alive_ = std::make_shared<bool>(true);
  std::unique_ptr<BackgroundWorker> worker_;
};

}  // namespace sixfold::storage
