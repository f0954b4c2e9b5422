// A batch is the unit in which the writer sends records to the storage daemons, and in which they
// write records to the log. The VDL (volume durable LSN) is the LSN up to which a write quorum is
// known to have stored the log.
//
// A batch starts at a log position that is a multiple of 4 KiB, and is padded to whole 4 KiB
// blocks. Integers are little-endian.
//
//   offset  size  field          meaning
//        0     8  magic          "SXFBATCH"
//        8     2  version        kLogFormatVersion
//       10     2  flags          BatchFlags
//       12     4  record_count   number of records
//       16    16  volume         UUID of the volume
//       32     8  epoch          epoch of the writer that built the batch
//       40     8  first_lsn      position of this batch
//       48     8  end_lsn        position just past this batch, including its padding
//       56     8  prev_lsn       first_lsn of the previous batch
//       64     8  prev_checksum  checksum of the previous batch
//       72     8  prev_end       end_lsn of the previous batch
//       80     8  vdl            VDL known to the writer when it built the batch
//       88     4  payload_bytes  size of the records, without header and padding
//       92     2  codec          compression of the payload; reserved, must be zero
//       94     2  key_id         key that encrypts the payload; reserved, must be zero
//       96     8  sent_ns        writer's CLOCK_MONOTONIC at the commit time
//      104     8  commit_time_us commit time of all records, in microseconds since 1970 UTC
//      112     8  commit_number  number of transactions committed up to the end of this batch
//      120     8  checksum       XXH3 of the payload, seeded with the XXH3 of bytes 0 to 119
//      128        payload        records (record.h), followed by zeros up to end_lsn
//
// Invariants
// 1. end_lsn - first_lsn is 128 + payload_bytes, rounded up to a multiple of 4 KiB.
// 2. prev_end == first_lsn, except in a batch that opens an epoch. There prev_end < first_lsn, and
//    the positions in between are annulled: they are never used.
// 3. A batch is valid only if first_lsn is the position at which it was found, and if its volume
//    and its chain fields (prev_lsn, prev_checksum, prev_end) match the preceding log.
// 4. commit_time_us strictly increases from batch to batch, also across epochs. Releases before
//    data format 3 left it and commit_number zero.
// 5. All records have the same wall_us, which differs from commit_time_us only after a step of the
//    writer's clock (time/clock_history.h).
#pragma once

#include <cstdint>
#include <string_view>

#include "core/base/aligned_buffer.h"
#include "core/base/ids.h"
#include "core/base/status.h"
#include "core/base/uuid.h"
#include "storage/log/record.h"

namespace sixfold::storage {

inline constexpr uint16_t kLogFormatVersion = 1;
inline constexpr size_t kBatchHeaderBytes = 128;
/// Flags with which the writer summarizes a batch, so that its records need not be scanned.
enum BatchFlags : uint16_t {
  kBatchOpensEpoch = 1,      // The only record is an EpochOpening.
  kBatchMembership = 2,      // The batch contains a membership record.
  kBatchParts = 4,           // The batch contains parts of large transactions.
  kBatchDrops = 8,           // The batch contains dropped key prefixes.
  kBatchMajorityClock = 16,  // Its clock time is that of the other hosts, and not the writer's.
};
/// The LSN at which the log of a new volume starts. LSN 0 is reserved to mean "none".
inline constexpr Lsn kFirstLogLsn{kBlockBytes};

/// The commit time and the commit number of a batch.
struct CommitStamp {
  int64_t time_us = 0;
  uint64_t number = 0;

  bool operator==(const CommitStamp&) const = default;
};

/// The decoded header of a batch. The table at the top of this file describes its fields.
struct BatchHeader {
  uint16_t version = kLogFormatVersion;
  uint16_t flags = 0;
  uint32_t record_count = 0;
  Uuid volume;
  Epoch epoch;
  Lsn first_lsn;
  Lsn end_lsn;
  Lsn prev_lsn;
  uint64_t prev_checksum = 0;
  Lsn prev_end;
  Lsn vdl;
  uint64_t payload_bytes = 0;
  uint16_t codec = 0;
  uint16_t key_id = 0;
  uint64_t sent_ns = 0;
  int64_t commit_time_us = 0;
  uint64_t commit_number = 0;
  uint64_t checksum = 0;

  CommitStamp stamp() const { return {commit_time_us, commit_number}; }
  bool opens_epoch() const { return flags & kBatchOpensEpoch; }
  uint64_t unpadded_bytes() const { return kBatchHeaderBytes + payload_bytes; }
  uint64_t padded_bytes() const { return RoundUpToBlock(unpadded_bytes()); }

  /// Decodes a header and checks its magic and the consistency of its fields, but not the checksum.
  /// That is enough to learn the size of the batch. Fails with DataLoss if the header is invalid.
  static StatusOr<BatchHeader> Decode(std::string_view bytes);
  /// Returns true if `bytes`, which failed to decode, may be a corrupt batch header of `volume`:
  /// either the magic or the volume id is intact.
  static bool LooksLikeCorruptHeader(std::string_view bytes, const Uuid& volume);
  /// Writes kBatchHeaderBytes to `out`, with the checksum field set to zero.
  void EncodeTo(char* out) const;
};

/// A complete batch whose checksum was verified. It points into the bytes that it was parsed from.
class BatchView {
 public:
  /// Parses the batch at the start of `bytes`, which may extend beyond it. Fails with DataLoss if
  /// the batch is truncated or corrupt, and with FailedPrecondition if it is intact but has a newer
  /// format than this program supports, a codec or a key ID.
  static StatusOr<BatchView> Parse(std::string_view bytes);
  /// Returns a view of a batch whose checksum the caller has already verified.
  static BatchView Verified(const BatchHeader& header, std::string_view bytes);

  const BatchHeader& header() const { return header_; }
  /// Returns the header and the payload, without padding.
  std::string_view bytes() const { return bytes_; }
  std::string_view payload() const { return bytes_.substr(kBatchHeaderBytes); }
  /// Returns the time that the writer's system clock showed at the commit time.
  int64_t clock_time_us() const;

  /// Fails like RecordView::Parse() unless this program can apply every record. A copy must not
  /// acknowledge a batch that fails this check.
  Status CheckRecords() const;
  /// Calls `visit`, which takes a const RecordView& and returns a Status, for each record in order.
  /// Stops at the first error and returns it.
  template <typename Visit>
  Status ForEachRecord(Visit visit) const {
    std::string_view rest = payload();
    Lsn position = header_.first_lsn + kBatchHeaderBytes;
    while (!rest.empty()) {
      const size_t before = rest.size();
      auto record = RecordView::Parse(&rest, position);
      if (!record.ok()) return record.status();
      RETURN_IF_ERROR(visit(*record));
      position += before - rest.size();
    }
    return OkStatus();
  }

 private:
  BatchHeader header_;
  std::string_view bytes_;
};

/// Builds a batch from encoded records in a buffer that is aligned for direct I/O.
class BatchBuilder {
 public:
  explicit BatchBuilder(Lsn first_lsn) { Start(first_lsn); }
  /// Discards all records and starts a batch at `first_lsn`, which must be a multiple of 4 KiB.
  void Start(Lsn first_lsn);
  /// Appends a copy of an encoded record and returns the record's LSN.
  Lsn Append(std::string_view record);
  bool empty() const { return record_count_ == 0; }
  uint64_t unpadded_bytes() const { return buffer_.size(); }
  /// Returns the complete, padded batch. The caller sets the volume, epoch, flags, chain fields,
  /// VDL, send time, commit time and commit number in `*header`. This function fills in the
  /// positions, sizes and checksum. Unless the commit time is 0, every record gets that time minus
  /// `clock_offset_us`.
  AlignedBuffer Finish(BatchHeader* header, int64_t clock_offset_us = 0);

 private:
  AlignedBuffer buffer_;
  Lsn first_lsn_;
  uint32_t record_count_ = 0;
};

}  // namespace sixfold::storage
