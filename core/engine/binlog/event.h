// Defines the framing of events in MySQL's binary log format, version 4. Integers are
// little-endian.
//
//   event  = header (19 bytes), body, CRC-32 of both (4 bytes, unless checksums are off)
//   header = timestamp (4), type (1), server ID (4), event size (4), end position (4), flags (2)
//
// A file starts with kFileMagic, a Format_description event and a Previous_gtids event.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace sixfold::binlog {

inline constexpr std::string_view kFileMagic = "\xfe\x62\x69\x6e";
inline constexpr uint64_t kFirstEventPosition = kFileMagic.size();
inline constexpr size_t kEventHeaderBytes = 19;
inline constexpr size_t kChecksumBytes = 4;

enum class EventType : uint8_t {
  kUnknown = 0,
  kQuery = 2,
  kStop = 3,
  kRotate = 4,
  kIntvar = 5,
  kAppendBlock = 9,
  kDeleteFile = 11,
  kRand = 13,
  kUserVar = 14,
  kFormatDescription = 15,
  kXid = 16,
  kBeginLoadQuery = 17,
  kExecuteLoadQuery = 18,
  kTableMap = 19,
  kWriteRowsV1 = 23,
  kUpdateRowsV1 = 24,
  kDeleteRowsV1 = 25,
  kIncident = 26,
  kHeartbeat = 27,
  kIgnorable = 28,
  kRowsQuery = 29,
  kWriteRows = 30,
  kUpdateRows = 31,
  kDeleteRows = 32,
  kGtid = 33,
  kAnonymousGtid = 34,
  kPreviousGtids = 35,
  kTransactionContext = 36,
  kViewChange = 37,
  kXaPrepare = 38,
  kPartialUpdateRows = 39,
  kTransactionPayload = 40,
  kHeartbeatV2 = 41,
  kTaggedGtid = 42,
  kMariaAnnotateRows = 160,
  kMariaBinlogCheckpoint = 161,
  kMariaGtid = 162,
  kMariaGtidList = 163,
  kMariaStartEncryption = 164,
  kMariaQueryCompressed = 165,
  kMariaWriteRowsCompressedV1 = 166,
  kMariaUpdateRowsCompressedV1 = 167,
  kMariaDeleteRowsCompressedV1 = 168,
  kMariaWriteRowsCompressed = 169,
  kMariaUpdateRowsCompressed = 170,
  kMariaDeleteRowsCompressed = 171,
};

/// The bits of EventHeader::flags.
enum EventFlag : uint16_t {
  kEventSuppressUse = 0x08,  // The statement does not need its default database to exist.
  kEventArtificial = 0x20,   // The event was made for one connection and is not in a file.
  kEventIgnorable = 0x80,    // A reader that does not know the type may skip the event.
};

/// The bits of the flags in the body of a rows event.
enum RowsFlag : uint16_t {
  kRowsEndOfStatement = 0x01,  // The table maps are no longer valid after this event.
  kRowsNoForeignKeyChecks = 0x02,
  kRowsRelaxedUniqueChecks = 0x04,
};

/// The flags of a Table_map event.
enum TableMapFlag : uint16_t { kTableExactBitLengths = 1, kTableHasGeneratedPrimaryKey = 4 };

/// The types of the optional fields at the end of a Table_map event.
enum class TableMapField : uint8_t {
  kSignedness = 1,
  kDefaultCollation = 2,
  kColumnCollations = 3,
  kColumnNames = 4,
  kSetMembers = 5,
  kEnumMembers = 6,
  kGeometryKinds = 7,
  kPrimaryKey = 8,
  kPrimaryKeyWithPrefixes = 9,
  kEnumAndSetCollations = 11,
  kVisibility = 12,
};

/// The fields of a tagged GTID event. Its body consists of integers as in prefix_varint.h: the
/// version 1, the size of the body, the last field that a reader must know, and then the number and
/// the value of each field. A signed value is stored doubled.
enum class TaggedGtidField : uint8_t {
  kFlags,
  kUuid,            // One integer for each byte.
  kNumber,          // Signed.
  kTag,             // The length and the bytes.
  kLastCommitted,   // Signed.
  kSequenceNumber,  // Signed.
  kCommitTime,
  kOriginalCommitTime,  // Optional.
  kTransactionBytes,
  kServerVersion,
};

struct EventHeader {
  uint32_t timestamp = 0;  // Seconds since 1970.
  EventType type = EventType::kUnknown;
  uint32_t server_id = 0;     // The server on which the event originated.
  uint32_t event_bytes = 0;   // Includes the header and the checksum.
  uint32_t end_position = 0;  // The position of the next event in the file.
  uint16_t flags = 0;

  /// Decodes the header at the start of `event`. Returns nullopt if `event` is too short.
  static std::optional<EventHeader> Parse(std::string_view event);
  /// Writes the header to the kEventHeaderBytes bytes at `to`.
  void Store(char* to) const;
};

/// Returns the CRC-32 of `bytes`. Pass an earlier result as `seed` to continue it.
uint32_t EventChecksum(std::string_view bytes, uint32_t seed = 0);
/// Returns true if the last four bytes of `event` are the checksum of the bytes before them.
bool HasValidChecksum(std::string_view event);
/// Appends a complete event with a checksum. It ignores `header.event_bytes`.
void AppendEvent(EventHeader header, std::string_view body, std::string* out);
/// Returns the name that SHOW BINLOG EVENTS uses for `type`, such as "Write_rows".
std::string_view EventTypeName(EventType type);

}  // namespace sixfold::binlog
