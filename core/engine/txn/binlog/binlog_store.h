// BinlogStore reads the files and GTIDs of the binary log from a view of the volume.
//
// All functions throw ER_UNKNOWN_ERROR (1105) if the rows cannot be read or decoded.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "core/engine/txn/binlog/binlog_rows.h"
#include "storage/client/volume.h"

namespace sixfold::txn {

/// The end of the binary log.
struct BinlogHead {
  BinlogFile file;
  BinlogSegment end;
  binlog::GtidSet gtids;  // Everything that was ever logged.
};

class BinlogStore {
 public:
  /// `view` must outlive this object.
  explicit BinlogStore(storage::ReadView& view) : view_(view) {}

  /// Returns the first file whose number is at least `number`, or nullopt if there is none.
  std::optional<BinlogFile> FileFrom(uint64_t number);
  /// Returns the last file whose number is less than `number`, or nullopt if there is none.
  std::optional<BinlogFile> FileBefore(uint64_t number);
  /// Returns the file that is being written, or nullopt if the log is off.
  std::optional<BinlogFile> LastFile() { return FileBefore(UINT64_MAX); }
  /// Returns the header that was left when the log was last turned off, if it ever was.
  std::optional<BinlogFile> ClosedFile();
  /// Returns the highest number of any file that was removed by turning the log off, or 0. The log
  /// can have such a file only if a backtrack has brought it back.
  uint64_t LastRemovedNumber();
  /// Returns the state after the last transaction of `file`.
  BinlogSegment EndOf(const BinlogFile& file);
  /// Returns the end of the log, or nullopt if the log is off.
  std::optional<BinlogHead> Head();

  /// Returns the GTIDs of all transactions that were ever logged, including replicated ones.
  binlog::GtidSet LoggedGtids();
  /// Returns those of LoggedGtids() that are in no file any more.
  binlog::GtidSet PurgedGtids();

  /// Returns the keys of the chunks and the index rows of the large commits in `file`.
  std::vector<std::string> BodyKeysOf(uint64_t file);

 private:
  std::optional<std::string_view> Get(std::string_view key);

  storage::ReadView& view_;
};

}  // namespace sixfold::txn
