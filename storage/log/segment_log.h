// The log of one copy. It stores the batches of records (batch.h) from start() to tail().end in
// segment files, which are filled with zeros in advance.
//
// A segment file is named "segment-<n>" and does not change its size. It begins with a 4 KiB header
// (magic, version, volume, start LSN, checksum), which is followed by batches. The batch at LSN p
// is at offset 4096 + (p - start). Only the header, not the name, says which part of the log a file
// holds. A new segment is started when the next batch does not fit or opens an epoch. A batch that
// exceeds the usual segment size gets a larger file.
//
// Zero filling makes small writes faster, because they then change no metadata of the file system,
// but it doubles the bytes written. While the batches are large, as in a bulk load, the blocks of
// new files are therefore only reserved. When small batches resume, the log leaves such a segment
// as soon as a zero-filled one is ready.
//
// Invariants
// 1. The batches in the index form a chain without gaps, except where an epoch-opening batch annuls
//    a range.
// 2. A file is reused only for higher LSNs, and only after RecycleBefore() has declared its
//    contents unnecessary.
// 3. An acknowledged block is never overwritten with different data. Appends use new positions
//    only. The same batch may be written again after a crash, or to repair corruption.
// 4. Truncation takes effect in memory only. It becomes durable with the first batch of a newer
//    epoch that follows it. Until then a restart may find the old tail again, which must then be
//    truncated again.
//
// The log must be used only on the disk's home thread (the thread of its event loop). A batch is
// durable when the callback of Append() reports success.
#pragma once

#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "core/base/disk/disk.h"
#include "storage/log/batch.h"
#include "storage/log/segment_file.h"

namespace sixfold::storage {

/// The size of segment files and the number of unused ones to keep.
struct SegmentLogOptions {
  uint64_t segment_bytes = 32 << 20;
  size_t spare_segments = 1;      // The number of unused files that are prepared in advance.
  size_t max_spare_segments = 8;  // Recycled files beyond this number are deleted.
  /// New files are not filled with zeros while the recent batches have at least this average size.
  uint64_t bulk_batch_bytes = 256 << 10;
};

/// The end of a log, to which the next batch must chain. In an empty log, `end` is the log's start.
struct LogTail {
  Lsn end = kFirstLogLsn;
  Epoch epoch;   // The epoch of the last batch.
  Lsn last_lsn;  // The position of the last batch; 0 if it is unknown or there is none.
  uint64_t last_checksum = 0;

  /// Returns the tail of a log that ends with the batch `last`.
  static LogTail After(const BatchEntry& last) {
    return {last.end, last.epoch, last.first, last.checksum};
  }
  static LogTail After(const BatchHeader& last) { return After(BatchEntry::Of(last)); }

  /// Sets the chain fields of `*next` so that it follows this tail.
  void Chain(BatchHeader* next) const {
    next->prev_lsn = last_lsn;
    next->prev_checksum = last_checksum;
    next->prev_end = end;
  }
  /// Returns true if `next` chains to this tail. If either side does not know the batch that ends
  /// here, only the positions are compared.
  bool Accepts(const BatchHeader& next) const {
    if (next.prev_end != end) return false;
    if (last_lsn == Lsn() || (next.opens_epoch() && next.prev_lsn == Lsn())) return true;
    return next.prev_lsn == last_lsn && next.prev_checksum == last_checksum;
  }
  bool operator==(const LogTail&) const = default;
};

/// Appends, reads, truncates and recycles the segment files of one copy.
class SegmentLog {
 public:
  using Done = std::function<void(Status)>;

  ~SegmentLog() { *alive_ = false; }

  /// Creates a log in `directory` whose only batch is `padded`, and blocks until it is durable. The
  /// directory must not hold any other log.
  static Status Create(Disk& disk, const std::string& directory, const BatchHeader& header,
                       std::string_view padded);
  /// Opens or creates the log in `directory` and scans its segments. The log below `needed_from`
  /// may be missing, because the base store already contains it. Pass nothing if the base store has
  /// to be rebuilt; the acknowledged log is then retained wherever it starts. Fails with
  /// FailedPrecondition if a file belongs to another volume or has a newer format.
  static StatusOr<std::unique_ptr<SegmentLog>> Open(Disk& disk, const std::string& directory,
                                                    const Uuid& volume,
                                                    const SegmentLogOptions& options,
                                                    std::optional<Lsn> needed_from);

  /// Returns the lowest LSN from which the log can still be read.
  Lsn start() const { return index_.empty() ? tail_.end : index_.front().prev_end; }
  /// Returns the path of a segment that holds log above `lsn` and was deleted while it was open;
  /// empty if there is none. Reads and writes of such a file succeed, but a restart loses it.
  std::string DeletedSegmentAbove(Lsn lsn) const;
  /// Returns the LSN at which the newest segment starts; kMaxLsn if the log has no segment.
  Lsn newest_segment_start() const {
    return segments_.empty() ? kMaxLsn : segments_.rbegin()->first;
  }
  /// Returns the end of the batches appended so far, whether or not they are durable yet.
  const LogTail& tail() const { return tail_; }
  /// Returns the commit time and number of the last batch. They are zero if the log is empty, and
  /// between a truncation and the append that follows it.
  const CommitStamp& tail_stamp() const { return tail_stamp_; }
  const std::deque<BatchEntry>& index() const { return index_; }
  /// Returns true if Open() found data after the tail that may be the remains of an acknowledged
  /// batch.
  bool corrupt_at_tail() const { return corrupt_at_tail_; }
  /// Returns the highest VDL that any batch of the log has carried.
  Lsn vdl_seen() const { return vdl_seen_; }
  /// Resets corrupt_at_tail(). Call this once the doubtful batch has been received again, or is
  /// known never to have been durable.
  void ClearTailCorruption() { corrupt_at_tail_ = false; }

  /// Appends a batch, which must chain to the tail, and calls `done` when it is durable or the
  /// write has failed. The buffer is shared so that both copies of a daemon can write the same
  /// bytes. The caller must call Disk::Flush() afterwards.
  void Append(std::shared_ptr<const AlignedBuffer> padded, const BatchHeader& header, Done done);
  /// Discards the batches after `end`, which must be start() or the end of a batch in the index.
  void TruncateTo(Lsn end);
  /// Empties the log and makes it continue at `tail`. This is used after the base store was rebuilt
  /// from a peer.
  void RestartAt(const LogTail& tail);
  /// Appends whole batches without padding to `*out`, which should be empty. Starts with the first
  /// batch at or after `from`, and includes none that ends after `limit` or still waits for a
  /// segment file. Reads at least one batch if there is one, and then up to `max_bytes`, counting
  /// padding.
  ///
  /// Stops before a corrupt batch, and fails with DataLoss only if it is the first one. Fails with
  /// OutOfRange if `from` is below start().
  Status Read(Lsn from, Lsn limit, size_t max_bytes, std::string* out);
  /// Returns the end of the last sealed segment, given that the log up to `durable` will not be
  /// truncated. A sealed segment receives no more batches.
  Lsn SealedUpTo(Lsn durable) const;
  /// Frees the segments that hold only LSNs below `lsn`. The newest segment is never freed.
  void RecycleBefore(Lsn lsn);

  // Scrubbing and repair.

  /// Returns about `bytes` of consecutive batches from one segment. The piece starts with the first
  /// batch at or after `from`, and includes none that ends after `limit`.
  LogPiece PieceAt(Lsn from, Lsn limit, size_t bytes);
  /// Returns true if exactly this batch is still part of the log and has been assigned to a
  /// segment.
  bool Holds(const BatchEntry& entry) const;
  /// Rewrites a batch in place. Requires Holds(entry).
  void RepairBatch(std::shared_ptr<const AlignedBuffer> padded, const BatchEntry& entry, Done done);
  /// Rewrites the header of the segment that starts at `segment_start`. If that segment no longer
  /// exists, does nothing and does not call `done`.
  void RepairHeader(Lsn segment_start, Done done);

  /// Retries creating a segment file after a failure. If the disk is full, appended batches keep
  /// waiting for the file. After any other error they fail.
  void Retry();
  /// Prepares files in the background until the log's files total `bytes`. Each call requests at
  /// most one file.
  void MakeRoom(uint64_t bytes);
  /// Speeds up the disk's background work if a batch waits for a file, because that delays commits.
  void Expedite() {
    if (!waiting_.empty()) disk_.Expedite();
  }
  /// While `low` is set, the log keeps only the minimum number of unused segment files.
  void SetLowOnSpace(bool low);
  /// While `compact` is set, the log deletes the segments that it frees and has only a small, empty
  /// spare file. That saves space, and the next Open() has little to read.
  void SetCompact(bool compact);
  /// Returns the error that prevents the creation of new segment files, or OK if there is none.
  const Status& room() const { return room_; }

  /// Returns the total size of all segment files, including unused ones.
  uint64_t bytes_on_disk() const;
  /// Returns the size of the segments that hold log from `lsn` on, without the newest segment.
  uint64_t SealedBytesFrom(Lsn lsn) const;
  /// Returns the number of batches that wait for a segment file.
  size_t writes_waiting() const { return waiting_.size(); }
  /// Returns the number of writes that were submitted to the disk and have not completed.
  size_t writes_in_flight() const { return writes_in_flight_; }
  /// Returns the total size of the batches that are waiting or in flight.
  size_t unwritten_bytes() const { return unwritten_bytes_; }
  const std::string& directory() const { return directory_; }

 private:
  struct Segment {
    std::string path;
    std::shared_ptr<File> file;
    Lsn start;
    bool reserved = false;     // True if many of its blocks have never been written.
    bool opens_epoch = false;  // True if this process started it with the first batch of an epoch.
    uint64_t capacity() const { return file->size() - kBlockBytes; }
  };
  /// A batch that has not been submitted to the disk yet.
  struct Waiting {
    std::shared_ptr<const AlignedBuffer> padded;
    Lsn first;
    bool opens_epoch;
    Done done;
  };
  class Scanner;

  SegmentLog(Disk& disk, std::string directory, const Uuid& volume,
             const SegmentLogOptions& options)
      : disk_(disk), directory_(std::move(directory)), volume_(volume), options_(options) {}
  std::string NewPath();
  void WriteBatch(Waiting write);
  bool FitsCurrent(const Waiting& write) const;
  bool StartSegment(const Waiting& write);
  /// Returns the spare file that should receive `write`, or the end of `spares_` if none can.
  std::vector<Segment>::iterator FindSpare(const Waiting& write);
  bool HasLargeBatches() const { return average_batch_bytes_ >= options_.bulk_batch_bytes; }
  /// Returns true if `write` should start a zero-filled segment although it fits the current one.
  bool ShouldLeaveCurrent(const Waiting& write);
  bool HasEnoughSpares() const;
  void RemoveReservedSpares();
  /// Starts creating a spare file in the background. If `needed` is not 0, the file has at least
  /// that many bytes. If it is 0, a file is created only if there are too few spares.
  void RequestSpare(uint64_t needed = 0);
  uint64_t NextSegmentBytes() const;
  uint64_t GrownSegmentBytes() const;
  /// Stores the result of creating a file, and logs each change between success and failure.
  void RecordCreationResult(const Status& result);
  /// Submits the waiting batches in order, until one finds no segment file.
  void RunWaiting();
  void FailWaiting();
  /// Counts a write as in flight, and returns a callback that uncounts it and then calls `done`.
  Done TrackWrite(size_t bytes, Done done);
  void Rewrite(const std::shared_ptr<File>& file, uint64_t offset,
               std::shared_ptr<const AlignedBuffer> padded, Done done);
  void DropSegmentsFrom(Lsn lsn);
  /// Returns the segment of the batch at `lsn`, which must be in the index and have been placed.
  Segment& SegmentOf(Lsn lsn);
  /// Returns the LSN up to which the batches of the index have a place in a segment file.
  Lsn PlacedEnd() const { return waiting_.empty() ? tail_.end : waiting_.front().first; }

  Disk& disk_;
  std::string directory_;
  Uuid volume_;
  SegmentLogOptions options_;
  std::map<Lsn, Segment> segments_;  // Keyed by start LSN.
  std::vector<Segment> spares_;
  std::vector<std::shared_ptr<File>> repairing_;  // One entry for each repair write in flight.
  std::deque<BatchEntry> index_;
  std::deque<Waiting> waiting_;  // The batches that wait for a segment file.
  LogTail tail_;
  CommitStamp tail_stamp_;
  Lsn vdl_seen_;
  uint64_t average_batch_bytes_ = 0;  // An exponential moving average.
  bool corrupt_at_tail_ = false;
  bool spare_requested_ = false;
  bool low_on_space_ = false;
  bool compact_ = false;
  Status room_;  // The result of the last attempt to create a file.
  size_t writes_in_flight_ = 0;
  size_t unwritten_bytes_ = 0;
  uint64_t next_number_ = 1;
  std::shared_ptr<bool> alive_ = std::make_shared<bool>(true);
};

}  // namespace sixfold::storage
