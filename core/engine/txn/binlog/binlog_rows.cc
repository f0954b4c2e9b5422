#include "core/engine/txn/binlog/binlog_rows.h"

#include <fmt/format.h>

#include <charconv>

#include "core/engine/txn/encoding/keyspace.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"

namespace sixfold::txn {
namespace {

enum class BinlogTable : uint64_t { kState = 40, kFiles, kSegments, kChunks, kBodies };

constexpr std::string_view kBinlogNamePrefix = "mysql-bin-changelog.";
constexpr uint8_t kBinlogFormatVersion = 1, kBinlogFormatWithTags = 2;
/// The flags of a stored transaction.
constexpr uint8_t kStoredStatement = 1, kStoredTag = 2;

std::string BinlogKey(BinlogTable table, std::initializer_list<uint64_t> numbers = {}) {
  std::string key = IndexPrefix(TableId(static_cast<uint64_t>(table)), IndexId(1));
  for (const uint64_t number : numbers) PutBigEndian64(&key, number);
  return key;
}

}  // namespace

std::string BinlogGtidsKey() { return BinlogKey(BinlogTable::kState) + "gtids"; }
std::string BinlogClosedKey() { return BinlogKey(BinlogTable::kState) + "closed"; }
std::string BinlogRemovedKey() { return BinlogKey(BinlogTable::kState) + "removed"; }
std::string BinlogFilesPrefix() { return BinlogKey(BinlogTable::kFiles); }
std::string BinlogFileKey(uint64_t file) { return BinlogKey(BinlogTable::kFiles, {file}); }
std::string BinlogSegmentsPrefix(uint64_t file) {
  return BinlogKey(BinlogTable::kSegments, {file});
}
std::string BinlogSegmentKey(uint64_t file, uint64_t position) {
  return BinlogKey(BinlogTable::kSegments, {file, position});
}
std::string BinlogChunkKey(uint64_t body_id, uint64_t chunk) {
  return BinlogKey(BinlogTable::kChunks, {body_id, chunk});
}
std::string BinlogBodiesPrefix(uint64_t file) { return BinlogKey(BinlogTable::kBodies, {file}); }
std::string BinlogBodyKey(uint64_t file, uint64_t body_id) {
  return BinlogKey(BinlogTable::kBodies, {file, body_id});
}

uint64_t LastNumberOfBinlogKey(std::string_view key) {
  if (key.size() < sizeof(uint64_t)) ThrowCorruptBinlog("a key");
  return LoadBigEndian64(key.data() + key.size() - sizeof(uint64_t));
}

std::string BinlogFileName(uint64_t file) {
  return fmt::format("{}{:06}", kBinlogNamePrefix, file);
}

std::optional<uint64_t> ParseBinlogFileName(std::string_view name) {
  if (!name.starts_with(kBinlogNamePrefix)) return std::nullopt;
  uint64_t file = 0;
  std::from_chars(name.data() + kBinlogNamePrefix.size(), name.data() + name.size(), file);
  return name == BinlogFileName(file) ? std::optional(file) : std::nullopt;
}

void ThrowCorruptBinlog(std::string_view what) {
  throw SqlError(ErrorCode::kUnknownError, "HY000",
                 fmt::format("cannot decode {} of the binary log; it is corrupt or was written by "
                             "a newer version of Sixfold",
                             what));
}

std::string BinlogFile::Encode() const {
  std::string value;
  PutFixed(&value, allows_tags ? kBinlogFormatWithTags : kBinlogFormatVersion);
  PutFixed(&value, number);
  PutFixed(&value, created_us);
  PutFixed(&value, identity.server_uuid);
  PutFixed(&value, identity.server_id);
  PutFixed(&value, identity.volume);
  return value.append(previous_gtids.Encode());
}

BinlogFile BinlogFile::Decode(std::string_view value) {
  ByteReader in(value);
  const auto version = in.Fixed<uint8_t>();
  BinlogFile file{in.Fixed<uint64_t>(),
                  in.Fixed<int64_t>(),
                  {in.Fixed<Uuid>(), in.Fixed<uint32_t>(), in.Fixed<Uuid>()}};
  std::optional<binlog::GtidSet> previous = binlog::GtidSet::Decode(in.rest());
  file.allows_tags = version == kBinlogFormatWithTags;
  if ((version != kBinlogFormatVersion && !file.allows_tags) || !previous)
    ThrowCorruptBinlog("a file header");
  file.previous_gtids = *std::move(previous);
  return file;
}

uint64_t BinlogFile::FirstTransactionPosition() const {
  return binlog::kFirstEventPosition +
         binlog::EventBytes(binlog::FormatDescriptionBody(allows_tags).size()) +
         binlog::EventBytes(previous_gtids.Encode().size());
}

uint64_t BinlogFile::RotateEventBytes() const {
  return binlog::EventBytes(binlog::RotateBody(BinlogFileName(number + 1), 0).size());
}

void StoredTransaction::AppendTo(std::string* out) const {
  const bool has_tag = !header.gtid.tag.empty();
  PutFixed<uint8_t>(out, (header.is_statement ? kStoredStatement : 0) | (has_tag ? kStoredTag : 0));
  PutFixed(out, header.gtid.source);
  PutVarint(out, header.gtid.number);
  if (has_tag) PutLengthPrefixed(out, header.gtid.tag);
  PutVarint(out, header.sequence_number);
  PutVarint(out, header.sequence_number - header.last_committed);
  PutFixed(out, header.commit_time_us);
  PutFixed(out, header.original_commit_time_us);
  PutFixed(out, server_id);
  PutVarint(out, events_bytes);
  PutVarint(out, body_id);
  if (body_id != 0) PutVarint(out, body_offset);
  out->append(events);
}

StoredTransaction StoredTransaction::Read(ByteReader* in) {
  StoredTransaction stored;
  binlog::GtidEvent& header = stored.header;
  const auto flags = in->Fixed<uint8_t>();
  header.is_statement = (flags & kStoredStatement) != 0;
  header.gtid = {in->Fixed<Uuid>(), in->Varint()};
  if ((flags & kStoredTag) != 0) header.gtid.tag = in->LengthPrefixed();
  header.sequence_number = in->Varint();
  header.last_committed = header.sequence_number - in->Varint();
  header.commit_time_us = in->Fixed<int64_t>();
  header.original_commit_time_us = in->Fixed<int64_t>();
  stored.server_id = in->Fixed<uint32_t>();
  stored.events_bytes = in->Varint();
  stored.body_id = in->Varint();
  if (stored.body_id != 0) {
    stored.body_offset = in->Varint();
  } else {
    stored.events = in->Bytes(stored.events_bytes);
  }
  if (!in->ok() || stored.events_bytes > UINT32_MAX) ThrowCorruptBinlog("a transaction");
  header.following_bytes = stored.events_bytes + (header.is_statement ? 0 : binlog::kXidEventBytes);
  return stored;
}

void BinlogSegment::Store(char* to) const {
  StoreFixed(to, end_position);
  StoreFixed(to + 8, last_sequence_number);
  StoreFixed(to + 16, last_own_number);
}

BinlogSegment BinlogSegment::Read(ByteReader* in) {
  const BinlogSegment segment{in->Fixed<uint64_t>(), in->Fixed<uint64_t>(), in->Fixed<uint64_t>()};
  if (!in->ok()) ThrowCorruptBinlog("a segment");
  return segment;
}

}  // namespace sixfold::txn
