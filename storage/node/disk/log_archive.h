// Copies the sealed segments of an AZ's log to a directory (log/archive_file.h) before they are
// recycled.
//
// Invariants:
//  1. Only what is known durable is archived, in order, each batch once. The directory's newest
//  file
//     says where to go on after a restart.
//  2. What is not archived is not recycled, up to backlog_bytes_max: an archive that fails must not
//     fill the copies' disks. Log that this AZ lost so, or never had, is a gap between two files'
//     names, and is logged.
// Commits never wait for it. Home thread; files are read and written by a worker of its own.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "core/base/runtime/background_worker.h"
#include "storage/node/disk/copy_slot.h"

namespace sixfold::storage {

struct ArchiveOptions {
  std::string directory;  // each volume and AZ has one of its own in it; "": there is no archive
  uint64_t backlog_bytes_max = 8ull << 30;
};

class LogArchive {
 public:
  /// `name`: of this AZ's directory.
  LogArchive(const ArchiveOptions& options, std::string_view name,
             const std::vector<std::unique_ptr<CopySlot>>& slots,
             std::unique_ptr<BackgroundWorker> worker);
  ~LogArchive() { *alive_ = false; }

  /// Every 50 ms or so.
  void Tick(uint64_t now_ms);
  /// Of a log that is durable up to `vdl`, what lies from here on is still to be kept.
  Lsn LogPin(Lsn vdl) const;
  /// Where the newest file ends; 0: there is none, or that is not known yet.
  Lsn archived() const { return archived_.value_or(Lsn()); }

 private:
  CopySlot* Source() const;
  void FindEnd();
  void ArchiveNext(CopySlot& slot);
  void OnArchived(const LogPiece& piece);
  void Finished(const Status& status);

  const std::string directory_;
  const uint64_t backlog_bytes_max_;
  const std::vector<std::unique_ptr<CopySlot>>& slots_;
  std::optional<Lsn> archived_;
  bool busy_ = false;
  uint64_t failures_ = 0;  // in a row
  uint64_t begun_ms_ = 0;
  std::shared_ptr<bool> alive_ = std::make_shared<bool>(true);
  std::unique_ptr<BackgroundWorker> worker_;
};

}  // namespace sixfold::storage
