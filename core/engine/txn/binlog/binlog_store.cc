#include "core/engine/txn/binlog/binlog_store.h"

#include "core/engine/txn/encoding/keyspace.h"
#include "core/engine/txn/merged_cursor.h"

namespace sixfold::txn {
namespace {

MergedCursor BinlogRowsUnder(storage::ReadView& view, const std::string& prefix) {
  return MergedCursor(view, nullptr, kSeeAllStatements, prefix, PrefixEnd(prefix));
}

}  // namespace

std::optional<std::string_view> BinlogStore::Get(std::string_view key) {
  std::string_view value;
  if (!MergedGet(view_, nullptr, kSeeAllStatements, key, &value)) return std::nullopt;
  return value;
}

std::optional<BinlogFile> BinlogStore::FileFrom(uint64_t number) {
  MergedCursor files = BinlogRowsUnder(view_, BinlogFilesPrefix());
  files.SeekForward(BinlogFileKey(number));
  return files.Valid() ? std::optional(BinlogFile::Decode(files.value())) : std::nullopt;
}

std::optional<BinlogFile> BinlogStore::FileBefore(uint64_t number) {
  MergedCursor files = BinlogRowsUnder(view_, BinlogFilesPrefix());
  files.SeekBackward(BinlogFileKey(number));
  return files.Valid() ? std::optional(BinlogFile::Decode(files.value())) : std::nullopt;
}

std::optional<BinlogFile> BinlogStore::ClosedFile() {
  const std::optional<std::string_view> value = Get(BinlogClosedKey());
  return value ? std::optional(BinlogFile::Decode(*value)) : std::nullopt;
}

uint64_t BinlogStore::LastRemovedNumber() {
  const std::optional<std::string_view> value = Get(BinlogRemovedKey());
  if (!value) return 0;
  ByteReader in(*value);
  const auto number = in.Fixed<uint64_t>();
  if (!in.ok()) ThrowCorruptBinlog("the number of the last removed file");
  return number;
}

BinlogSegment BinlogStore::EndOf(const BinlogFile& file) {
  MergedCursor segments = BinlogRowsUnder(view_, BinlogSegmentsPrefix(file.number));
  segments.SeekBackward("");
  if (!segments.Valid()) {
    return {.end_position = file.FirstTransactionPosition(),
            .last_own_number = file.previous_gtids.LastNumber(file.identity.server_uuid)};
  }
  ByteReader in(segments.value());
  return BinlogSegment::Read(&in);
}

std::optional<BinlogHead> BinlogStore::Head() {
  const std::optional<BinlogFile> file = LastFile();
  if (!file) return std::nullopt;
  BinlogHead head{*file, EndOf(*file), file->previous_gtids};
  if (const std::optional<std::string_view> value = Get(BinlogGtidsKey())) {
    const std::optional<binlog::GtidSet> stored = binlog::GtidSet::Decode(*value);
    if (!stored) ThrowCorruptBinlog("the GTID set");
    head.gtids.Add(*stored);
  }
  const Uuid& own = file->identity.server_uuid;
  head.gtids.Add(own, {head.gtids.LastNumber(own) + 1, head.end.last_own_number});
  return head;
}

binlog::GtidSet BinlogStore::LoggedGtids() {
  std::optional<BinlogHead> head = Head();
  return head ? std::move(head->gtids) : PurgedGtids();
}

binlog::GtidSet BinlogStore::PurgedGtids() {
  std::optional<BinlogFile> first = FileFrom(0);
  if (!first) first = ClosedFile();
  return first ? std::move(first->previous_gtids) : binlog::GtidSet();
}

std::vector<std::string> BinlogStore::BodyKeysOf(uint64_t file) {
  std::vector<std::string> keys;
  const std::string prefix = BinlogBodiesPrefix(file);
  MergedCursor bodies = BinlogRowsUnder(view_, prefix);
  for (bodies.SeekForward(prefix); bodies.Valid(); bodies.Next()) {
    ByteReader in(bodies.value());
    const auto chunks = in.Fixed<uint16_t>();
    if (!in.ok()) ThrowCorruptBinlog("the index of a large commit");
    for (uint64_t chunk = 0; chunk < chunks; ++chunk)
      keys.push_back(BinlogChunkKey(LastNumberOfBinlogKey(bodies.key()), chunk));
    keys.emplace_back(bodies.key());
  }
  return keys;
}

}  // namespace sixfold::txn
