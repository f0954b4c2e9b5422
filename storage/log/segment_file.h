// One file of a log as it lies on the disk: its header, and the batches behind it (segment_log.h
// says where). Reading is for any thread.
#pragma once

#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/aligned_buffer.h"
#include "core/base/disk/disk.h"
#include "storage/log/batch.h"

namespace sixfold::storage {

/// 4 KiB.
std::string EncodeSegmentHeader(const Uuid& volume, Lsn start);
/// The start LSN; kMaxLsn for a file never used. DataLoss: it is damaged.
StatusOr<Lsn> DecodeSegmentHeader(std::string_view block, const Uuid& volume);
/// What a damaged header said, by the first batch behind it; kMaxLsn: that is damaged too.
Lsn StartByFirstBatch(File& file, const Uuid& volume);

/// Where a batch of the log is and what it chains by.
struct BatchEntry {
  Lsn prev_end;  // where the one before ends: at `first`, lower where an epoch opened
  Lsn first;
  Lsn end;
  Epoch epoch;
  uint64_t checksum = 0;
};

/// A file through a window of a MiB, so that small batches do not cost a read each.
class WindowReader {
 public:
  explicit WindowReader(File& file) : file_(file) {}
  /// Empty past the end of the file or when the disk fails.
  std::string_view Get(uint64_t offset, size_t bytes);

 private:
  File& file_;
  AlignedBuffer window_;
  uint64_t start_ = 0;
};

/// The batch at `offset`, or why there is none.
StatusOr<BatchView> BatchAt(WindowReader& reader, uint64_t offset);

/// Batches of one segment that are durable, to be read again beside the home thread. The file is
/// not given to other batches while somebody holds a piece of it.
struct LogPiece {
  std::shared_ptr<File> file;
  Uuid volume;
  Lsn segment_start;
  std::vector<BatchEntry> batches;  // empty: there is nothing to read
};

/// What of a piece its disk does not give back as it was written.
struct LogDamage {
  bool header = false;
  std::vector<BatchEntry> batches;
};
LogDamage FindDamage(const LogPiece& piece);

}  // namespace sixfold::storage
