// A record is the log entry of one transaction, of one part of a large transaction, or of a control
// operation such as a membership change.
//
// Integers are little-endian. See also docs/internals/formats/log.md.
//
//   offset  size  field           meaning
//        0     4  length          size of the whole record
//        4     1  kind            RecordKind
//        5     1  version         kRecordVersion, or kCompressedRecordVersion
//        6     2  flags           RecordFlags
//        8     8  txn             transaction id
//       16     8  epoch           epoch of the writer that created the record
//       24     8  wall_us         writer's clock in microseconds since 1970 UTC (signed)
//       32     4  part            part number in a large transaction, from 0; otherwise 0
//       36     4  mutation_count  number of mutations
//       40     4  dropped_count   number of dropped key prefixes
//       44     4  section_count   number of sections
//       48        body
//
// The body of a kCommit record holds its mutations, sorted by key and with at most one per key,
// followed by its dropped key prefixes and its sections:
//
//   mutation:        u8 kind, varint key length, varint value length, key, value
//   dropped prefix:  varint length, prefix
//   section:         varint type, varint length, contents
//
// A section carries data for consumers of the log. It has no effect on rows, and copies skip it.
//
// In records of other kinds, all three counts are zero and the body is the payload of that kind.
//
// The LSN of a record is the log position just past its last byte. The log up to S therefore
// consists of the records whose LSN is <= S, and the end of a batch covers all its records. The LSN
// is not stored, because it follows from the position of the batch.
//
// The parts of a large transaction (kPart) are buffered by transaction id until the record with
// kLastPart is durable. All parts then take the LSN of that record. An epoch-opening record
// discards all buffered parts. The body of a part may be compressed (see record_compression.h).
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/bytes.h"
#include "core/base/ids.h"
#include "core/base/status.h"
#include "storage/log/mutation.h"

namespace sixfold::storage {

/// The type of a record. The values are stored on disk.
enum class RecordKind : uint8_t {
  kCommit = 1,
  kEpochOpening = 2,
  kMembership = 3,
  kGroupSplit = 4,
  kGroupMerge = 5
};
inline constexpr RecordKind kLastRecordKind = RecordKind::kGroupMerge;

enum RecordFlags : uint16_t {
  kChangesCatalog = 1,  // The commit advances the catalog LSN.
  kPart = 2,            // The record is a part of a large transaction.
  kLastPart = 4,        // The record is the last part. Always set together with kPart.
};

inline constexpr uint8_t kRecordVersion = 1;
inline constexpr uint8_t kCompressedRecordVersion = 2;  // Only parts have this version.
inline constexpr size_t kRecordHeaderBytes = 48;

/// The header fields that the creator of a record chooses.
struct RecordHeader {
  RecordKind kind = RecordKind::kCommit;
  uint16_t flags = 0;
  TxnId txn;
  Epoch epoch;
  int64_t wall_us = 0;  // BatchBuilder replaces it with the clock time of the batch.
  uint32_t part = 0;
};

/// A section of a commit record. It does not own its contents. No types are assigned yet.
struct RecordSection {
  uint64_t type = 0;
  std::string_view contents;

  bool operator==(const RecordSection&) const = default;
};

/// Appends an encoded kCommit record to `*out`. The mutations must be sorted by key, with at most
/// one per key.
void EncodeRecord(const RecordHeader& header, std::span<const Mutation> mutations,
                  std::span<const std::string> dropped_prefixes, std::string* out,
                  std::span<const RecordSection> sections = {});
/// Appends an encoded record of any kind other than kCommit to `*out`.
void EncodeControlRecord(const RecordHeader& header, std::string_view payload, std::string* out);
/// Sets `wall_us` in each of the consecutive encoded records in `records`.
void SetRecordTimes(std::span<char> records, int64_t wall_us);

/// The payload of a kEpochOpening record. It annuls the LSNs in (recovered_end, new_start], and the
/// parts of all unfinished large transactions.
struct EpochOpening {
  /// The end of the log that recovery chose.
  Lsn recovered_end;
  /// The position of the epoch-opening batch.
  Lsn new_start;
  std::string writer;  // The writer's UUID, as 16 bytes.

  std::string Encode() const;
  static StatusOr<EpochOpening> Decode(std::string_view payload);
};

inline constexpr size_t kMaxSplitKeyBytes = 490;  // The longest key that LMDB stores unchanged.

/// The payload of a kGroupSplit record. The keys of `group` from `key` on become a new protection
/// group, whose id is the record's LSN. The record has no effect if `key` is no longer inside the
/// group.
struct GroupSplitRecord {
  GroupId group;
  std::string key;  // From 1 to kMaxSplitKeyBytes bytes long.

  std::string Encode() const;
  static StatusOr<GroupSplitRecord> Decode(std::string_view payload);
};

/// The payload of a kGroupMerge record. The preceding protection group takes over the rows and the
/// key range of `group`. The record has no effect if the group no longer exists or is the first
/// one.
struct GroupMergeRecord {
  GroupId group;

  std::string Encode() const;
  static StatusOr<GroupMergeRecord> Decode(std::string_view payload);
};

/// A group split or merge, together with the LSN of its record.
struct GroupChange {
  Lsn lsn;
  GroupId group;
  std::string key;  // The split key; empty for a merge.

  bool merges() const { return key.empty(); }
  /// Returns the id of the group that a split creates.
  GroupId made() const { return GroupId(lsn.value()); }
  bool operator==(const GroupChange&) const = default;
};

/// Iterates over the mutations of one record. The returned keys and values point into the record.
class MutationCursor {
 public:
  MutationCursor() : rest_({}) {}
  MutationCursor(std::string_view bytes, uint32_t count) : rest_(bytes), left_(count) {}
  /// Reads the next mutation. Returns false at the end, or if the record is corrupt, in which case
  /// ok() becomes false.
  bool Next(Mutation* mutation);
  bool ok() const { return ok_; }
  /// Returns the bytes that have not been read yet.
  std::string_view rest() const { return rest_.rest(); }

 private:
  ByteReader rest_;
  uint32_t left_ = 0;
  bool ok_ = true;
};

/// A parsed record. It points into the batch that contains it.
class RecordView {
 public:
  /// Parses the record at the front of `*input` and removes it from there. `start` is the log
  /// position of its first byte. Fails with DataLoss if its length is invalid, and with
  /// FailedPrecondition if this program does not support its kind or version.
  static StatusOr<RecordView> Parse(std::string_view* input, Lsn start);

  const RecordHeader& header() const { return header_; }
  RecordKind kind() const { return header_.kind; }
  bool changes_catalog() const { return header_.flags & kChangesCatalog; }
  bool is_part() const { return header_.flags & kPart; }
  bool is_last_part() const { return header_.flags & kLastPart; }
  /// Returns true for a part whose body can be read only after ExpandRecord().
  bool is_compressed() const { return compressed_; }
  /// Returns the record's LSN, which is the log position just past its last byte.
  Lsn lsn() const { return lsn_; }
  uint32_t mutation_count() const { return mutation_count_; }
  uint32_t dropped_count() const { return dropped_count_; }
  MutationCursor mutations() const { return MutationCursor(body_, mutation_count_); }
  /// Returns the dropped key prefixes, or DataLoss if the record is corrupt. This has to skip over
  /// all mutations, so call it only if dropped_count() > 0.
  StatusOr<std::vector<std::string_view>> DroppedPrefixes() const;
  /// Returns the sections of a commit record, or DataLoss if the record is corrupt.
  StatusOr<std::vector<RecordSection>> Sections() const;
  /// Returns the payload of a record of any kind other than kCommit.
  std::string_view payload() const { return body_; }
  /// Returns the whole encoded record.
  std::string_view bytes() const { return bytes_; }

 private:
  RecordHeader header_;
  Lsn lsn_;
  uint32_t mutation_count_ = 0;
  uint32_t dropped_count_ = 0;
  uint32_t section_count_ = 0;
  bool compressed_ = false;
  std::string_view body_;
  std::string_view bytes_;
};

}  // namespace sixfold::storage
