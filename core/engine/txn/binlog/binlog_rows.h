// Defines the catalog rows in which the binary log is stored (docs/internals/formats/binlog.md).
//
// clang-format off
//   table  key                   value
//   40     "gtids"               the logged GTIDs, as of the last one that came from another server
//   40     "closed"              the last BinlogFile when the log was turned off, with all GTIDs
//   40     "removed"             the number of that file; a backtrack does not rewind this row
//   41     file                  BinlogFile
//   42     file, position        BinlogSegment: consecutive transactions
//   43     body ID, chunk        a part of the events of a large commit
//   44     file, body ID         the number of chunks, for purging
// clang-format on
//
// Events are stored without their end positions and checksums. The events that delimit files and
// transactions are not stored at all. EventCursor supplies both.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "core/base/bytes.h"
#include "core/engine/binlog/encode/control_events.h"
#include "core/engine/binlog/gtid_set.h"

namespace sixfold::txn {

/// The size of the chunks of a large commit, and the size at which a segment ends.
inline constexpr size_t kBinlogChunkBytes = 64 * 1024;

std::string BinlogGtidsKey();
std::string BinlogClosedKey();
std::string BinlogRemovedKey();
std::string BinlogFilesPrefix();
std::string BinlogFileKey(uint64_t file);
std::string BinlogSegmentsPrefix(uint64_t file);
std::string BinlogSegmentKey(uint64_t file, uint64_t position);
std::string BinlogChunkKey(uint64_t body_id, uint64_t chunk);
std::string BinlogBodiesPrefix(uint64_t file);
std::string BinlogBodyKey(uint64_t file, uint64_t body_id);
/// Returns the last component of a key that one of the functions above has made.
uint64_t LastNumberOfBinlogKey(std::string_view key);

/// Returns the name of a file, such as "mysql-bin-changelog.000001".
std::string BinlogFileName(uint64_t file);
/// Reverses BinlogFileName(). Returns nullopt for any other name.
std::optional<uint64_t> ParseBinlogFileName(std::string_view name);

/// Throws ER_UNKNOWN_ERROR (1105) for a row of the binary log that cannot be decoded.
[[noreturn]] void ThrowCorruptBinlog(std::string_view what);

/// Identifies the cluster as a replication source.
struct BinlogIdentity {
  Uuid server_uuid;
  uint32_t server_id = 0;
  Uuid volume;  // The volume for which the other two were chosen.
};

/// The header of one file of the binary log.
struct BinlogFile {
  uint64_t number = 0;
  int64_t created_us = 0;
  BinlogIdentity identity;
  binlog::GtidSet previous_gtids;
  bool allows_tags = false;  // True if the file can contain tagged GTIDs.

  std::string Encode() const;
  static BinlogFile Decode(std::string_view value);
  /// Returns the position of the first transaction.
  uint64_t FirstTransactionPosition() const;
  /// Returns the size of the Rotate event that ends the file once there is a later one.
  uint64_t RotateEventBytes() const;
};

/// One transaction in a segment, or in the trailer entry of a commit. In the latter, the GTID
/// number, the server ID and the times are 0 unless they come from another server.
struct StoredTransaction {
  binlog::GtidEvent header;  // Its `following_bytes` is derived from `events_bytes`.
  uint32_t server_id = 0;
  uint64_t events_bytes = 0;  // The size of the stored events.
  /// If not 0, the events are in the chunks of this body, from `body_offset` on.
  uint64_t body_id = 0;
  uint64_t body_offset = 0;
  std::string_view events;  // Empty if there is a body.

  /// An upper bound of the size that AppendTo() adds to that of `events`.
  static constexpr size_t kMaxOverheadBytes = 113 + binlog::kMaxGtidTagBytes;

  void AppendTo(std::string* out) const;
  /// Reads the next transaction. Its `events` point into the input.
  static StoredTransaction Read(ByteReader* in);
};

/// The state of the log at the end of a segment. It precedes the segment's transactions.
struct BinlogSegment {
  uint64_t end_position = 0;
  uint64_t last_sequence_number = 0;
  uint64_t last_own_number = 0;  // The highest GTID number of the file's server UUID.

  static constexpr size_t kBytes = 3 * sizeof(uint64_t);
  /// Writes the fields to the kBytes bytes at `to`.
  void Store(char* to) const;
  static BinlogSegment Read(ByteReader* in);
};

}  // namespace sixfold::txn
