#include "core/engine/txn/binlog/event_cursor.h"

#include <algorithm>

#include "core/engine/txn/binlog/binlog_store.h"
#include "core/engine/txn/merged_cursor.h"

namespace sixfold::txn {

using binlog::EventHeader;
using binlog::EventType;

EventHeader EventCursor::FileEventHeader(EventType type) const {
  return {static_cast<uint32_t>(file_.created_us / 1'000'000), type, file_.identity.server_id};
}

EventHeader EventCursor::TransactionEventHeader(EventType type) const {
  return {static_cast<uint32_t>(transaction_.header.original_commit_time_us / 1'000'000), type,
          transaction_.server_id};
}

void EventCursor::MakeEvent(EventHeader header, std::string_view body, std::string* event) {
  position_ += binlog::EventBytes(body.size());
  header.end_position = static_cast<uint32_t>(position_);
  binlog::AppendEvent(header, body, event);
}

bool EventCursor::Seek(storage::ReadView& view, uint64_t position) {
  const std::string end = BinlogSegmentKey(file_.number, position) + '\0';
  MergedCursor segments(view, nullptr, kSeeAllStatements, BinlogSegmentsPrefix(file_.number), end);
  segments.SeekBackward(end);
  if (segments.Valid()) {
    ByteReader in(segments.value());
    const uint64_t end_position = BinlogSegment::Read(&in).end_position;
    position_ = end_position <= position ? end_position : LastNumberOfBinlogKey(segments.key());
    stage_ = Stage::kBetweenTransactions;
  }
  std::string event;
  while (position_ < position && Next(view, {}, &event) == Step::kEvent) {
  }
  return position_ == position;
}

EventCursor::Step EventCursor::Next(storage::ReadView& view, const binlog::GtidSet& excluded,
                                    std::string* event) {
  event->clear();
  switch (stage_) {
    case Stage::kFormat:
      MakeEvent(FileEventHeader(EventType::kFormatDescription),
                binlog::FormatDescriptionBody(file_.allows_tags), event);
      stage_ = Stage::kPreviousGtids;
      return Step::kEvent;
    case Stage::kPreviousGtids: {
      EventHeader header = FileEventHeader(EventType::kPreviousGtids);
      header.flags = binlog::kEventIgnorable;
      MakeEvent(header, file_.previous_gtids.Encode(), event);
      stage_ = Stage::kBetweenTransactions;
      return Step::kEvent;
    }
    case Stage::kBetweenTransactions:
      if (unread_.empty() && !LoadSegment(view)) return EndFile(view, event);
      return StartTransaction(excluded, event);
    case Stage::kInTransaction:
      ContinueTransaction(view, event);
      return Step::kEvent;
    case Stage::kEnded:
      break;
  }
  return Step::kEndOfFile;
}

bool EventCursor::LoadSegment(storage::ReadView& view) {
  std::string_view value;
  const std::string key = BinlogSegmentKey(file_.number, position_);
  if (!MergedGet(view, nullptr, kSeeAllStatements, key, &value)) return false;
  segment_ = value;
  unread_ = ByteReader(segment_);
  BinlogSegment::Read(&unread_);
  return true;
}

EventCursor::Step EventCursor::EndFile(storage::ReadView& view, std::string* event) {
  BinlogStore store(view);
  if (store.EndOf(file_).end_position != position_) ThrowCorruptBinlog("the order of segments");
  const std::optional<BinlogFile> next = store.FileFrom(file_.number + 1);
  if (!next) return Step::kEndOfLog;
  EventHeader header = FileEventHeader(EventType::kRotate);
  header.timestamp = static_cast<uint32_t>(next->created_us / 1'000'000);
  MakeEvent(header, binlog::RotateBody(BinlogFileName(next->number), binlog::kFirstEventPosition),
            event);
  stage_ = Stage::kEnded;
  return Step::kEvent;
}

EventCursor::Step EventCursor::StartTransaction(const binlog::GtidSet& excluded,
                                                std::string* event) {
  transaction_ = StoredTransaction::Read(&unread_);
  if (excluded.Contains(transaction_.header.gtid)) {
    position_ += transaction_.header.TransactionBytes();
    return Step::kSkipped;
  }
  MakeEvent(TransactionEventHeader(transaction_.header.type()), transaction_.header.Body(), event);
  read_bytes_ = 0;
  stage_ = Stage::kInTransaction;
  return Step::kEvent;
}

void EventCursor::ContinueTransaction(storage::ReadView& view, std::string* event) {
  if (read_bytes_ == transaction_.events_bytes) {
    std::string xid;
    PutFixed(&xid, transaction_.header.gtid.number);
    stage_ = Stage::kBetweenTransactions;
    return MakeEvent(TransactionEventHeader(EventType::kXid), xid, event);
  }
  ReadStored(view, binlog::kEventHeaderBytes, event);
  EventHeader header = *EventHeader::Parse(*event);
  if (header.event_bytes < binlog::EventBytes(0)) ThrowCorruptBinlog("an event");
  ReadStored(view, header.event_bytes - binlog::kEventHeaderBytes, event);
  if (header.timestamp == 0) header.timestamp = TransactionEventHeader(header.type).timestamp;
  header.server_id = transaction_.server_id;
  position_ += header.event_bytes;
  header.end_position = static_cast<uint32_t>(position_);
  header.Store(event->data());
  const size_t covered = event->size() - binlog::kChecksumBytes;
  StoreFixed(event->data() + covered, binlog::EventChecksum({event->data(), covered}));
  if (transaction_.header.is_statement) stage_ = Stage::kBetweenTransactions;
}

void EventCursor::ReadStored(storage::ReadView& view, uint64_t count, std::string* out) {
  if (count > transaction_.events_bytes - read_bytes_) ThrowCorruptBinlog("an event");
  const uint64_t begin = std::exchange(read_bytes_, read_bytes_ + count);
  if (transaction_.body_id == 0) {
    out->append(transaction_.events.substr(begin, count));
    return;
  }
  for (uint64_t offset = transaction_.body_offset + begin; count > 0;) {
    std::string key = BinlogChunkKey(transaction_.body_id, offset / kBinlogChunkBytes);
    if (key != chunk_key_) {
      std::string_view value;
      chunk_ = MergedGet(view, nullptr, kSeeAllStatements, key, &value) ? value : "";
      chunk_key_ = std::move(key);
    }
    const size_t start = offset % kBinlogChunkBytes;
    if (start >= chunk_.size()) ThrowCorruptBinlog("a chunk");
    const size_t taken = std::min(count, chunk_.size() - start);
    out->append(chunk_, start, taken);
    offset += taken;
    count -= taken;
  }
}

}  // namespace sixfold::txn
