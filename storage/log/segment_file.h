// Encodes segment headers, and reads and verifies the batches in a segment file. segment_log.h
// describes the layout of the file. These functions may be called on any thread.
#pragma once

#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/aligned_buffer.h"
#include "core/base/disk/disk.h"
#include "storage/log/batch.h"

namespace sixfold::storage {

/// Returns the 4 KiB header of a segment whose first batch is at `start`.
std::string EncodeSegmentHeader(const Uuid& volume, Lsn start);
/// Returns the start LSN in a segment header, or kMaxLsn if the file has never been used. Fails
/// with DataLoss if the header is corrupt, and with FailedPrecondition if it belongs to another
/// volume or has a newer format.
StatusOr<Lsn> DecodeSegmentHeader(std::string_view block, const Uuid& volume);
/// Returns the start LSN of a segment whose header is corrupt, by reading its first batch. Returns
/// kMaxLsn if that batch is corrupt too or belongs to another volume.
Lsn StartByFirstBatch(File& file, const Uuid& volume);

/// The position and the chain fields of one batch in the log.
struct BatchEntry {
  /// The end of the previous batch. Equal to `first`, unless this batch opens an epoch.
  Lsn prev_end;
  Lsn first;
  Lsn end;
  Epoch epoch;
  uint64_t checksum = 0;

  static BatchEntry Of(const BatchHeader& header) {
    return {header.prev_end, header.first_lsn, header.end_lsn, header.epoch, header.checksum};
  }
  bool opens_epoch() const { return first != prev_end; }
};

/// Reads a file through a 1 MiB buffer, so that small batches do not cost one read each.
class WindowReader {
 public:
  explicit WindowReader(File& file) : file_(file) {}
  /// Returns `bytes` bytes at `offset`, valid until the next call. Returns an empty view if the
  /// range extends past the end of the file or the read fails.
  std::string_view Get(uint64_t offset, size_t bytes);

 private:
  File& file_;
  AlignedBuffer window_;
  uint64_t start_ = 0;
};

/// Reads and verifies the batch at the file offset `offset`. Fails like BatchView::Parse(). A read
/// error is reported as DataLoss.
StatusOr<BatchView> BatchAt(WindowReader& reader, uint64_t offset);

/// Consecutive durable batches of one segment, which can be read on another thread. The segment
/// file is not reused while a LogPiece refers to it.
struct LogPiece {
  std::shared_ptr<File> file;
  Uuid volume;
  Lsn segment_start;
  std::vector<BatchEntry> batches;  // Empty if there is nothing to read.
};

/// The parts of a LogPiece that are unreadable or differ from what was written.
struct LogCorruption {
  /// True if the segment header is corrupt.
  bool header = false;
  std::vector<BatchEntry> batches;
};
/// Reads the segment header and all batches of `piece` from disk, and returns the corrupt ones.
LogCorruption FindCorruption(const LogPiece& piece);

}  // namespace sixfold::storage
