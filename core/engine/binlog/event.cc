#include "core/engine/binlog/event.h"

#include <zlib.h>

#include "core/base/bytes.h"

namespace sixfold::binlog {
namespace {

struct NamedEventType {
  EventType type;
  std::string_view name;
};

constexpr NamedEventType kEventTypeNames[] = {
    {EventType::kQuery, "Query"},
    {EventType::kStop, "Stop"},
    {EventType::kRotate, "Rotate"},
    {EventType::kIntvar, "Intvar"},
    {EventType::kAppendBlock, "Append_block"},
    {EventType::kDeleteFile, "Delete_file"},
    {EventType::kRand, "RAND"},
    {EventType::kUserVar, "User var"},
    {EventType::kFormatDescription, "Format_desc"},
    {EventType::kXid, "Xid"},
    {EventType::kBeginLoadQuery, "Begin_load_query"},
    {EventType::kExecuteLoadQuery, "Execute_load_query"},
    {EventType::kTableMap, "Table_map"},
    {EventType::kWriteRowsV1, "Write_rows_v1"},
    {EventType::kUpdateRowsV1, "Update_rows_v1"},
    {EventType::kDeleteRowsV1, "Delete_rows_v1"},
    {EventType::kIncident, "Incident"},
    {EventType::kHeartbeat, "Heartbeat"},
    {EventType::kIgnorable, "Ignorable"},
    {EventType::kRowsQuery, "Rows_query"},
    {EventType::kWriteRows, "Write_rows"},
    {EventType::kUpdateRows, "Update_rows"},
    {EventType::kDeleteRows, "Delete_rows"},
    {EventType::kGtid, "Gtid"},
    {EventType::kTaggedGtid, "Gtid_tagged"},
    {EventType::kAnonymousGtid, "Anonymous_Gtid"},
    {EventType::kPreviousGtids, "Previous_gtids"},
    {EventType::kTransactionContext, "Transaction_context"},
    {EventType::kViewChange, "View_change"},
    {EventType::kXaPrepare, "XA_prepare"},
    {EventType::kPartialUpdateRows, "Update_rows_partial"},
    {EventType::kTransactionPayload, "Transaction_payload"},
    {EventType::kHeartbeatV2, "Heartbeat_v2"},
};

}  // namespace

std::optional<EventHeader> EventHeader::Parse(std::string_view event) {
  if (event.size() < kEventHeaderBytes) return std::nullopt;
  const char* const at = event.data();
  return EventHeader{.timestamp = LoadFixed<uint32_t>(at),
                     .type = LoadFixed<EventType>(at + 4),
                     .server_id = LoadFixed<uint32_t>(at + 5),
                     .event_bytes = LoadFixed<uint32_t>(at + 9),
                     .end_position = LoadFixed<uint32_t>(at + 13),
                     .flags = LoadFixed<uint16_t>(at + 17)};
}

void EventHeader::Store(char* to) const {
  StoreFixed(to, timestamp);
  StoreFixed(to + 4, type);
  StoreFixed(to + 5, server_id);
  StoreFixed(to + 9, event_bytes);
  StoreFixed(to + 13, end_position);
  StoreFixed(to + 17, flags);
}

uint32_t EventChecksum(std::string_view bytes, uint32_t seed) {
  if (bytes.empty()) return seed;  // For a null pointer, zlib would return its initial value.
  return static_cast<uint32_t>(
      crc32_z(seed, reinterpret_cast<const Bytef*>(bytes.data()), bytes.size()));
}

bool HasValidChecksum(std::string_view event) {
  if (event.size() < kEventHeaderBytes + kChecksumBytes) return false;
  const size_t covered = event.size() - kChecksumBytes;
  return EventChecksum(event.substr(0, covered)) == LoadFixed<uint32_t>(event.data() + covered);
}

void AppendEvent(EventHeader header, std::string_view body, std::string* out) {
  const size_t start = out->size();
  header.event_bytes = static_cast<uint32_t>(kEventHeaderBytes + body.size() + kChecksumBytes);
  out->resize(start + kEventHeaderBytes);
  header.Store(out->data() + start);
  out->append(body);
  PutFixed(out, EventChecksum(std::string_view(*out).substr(start)));
}

std::string_view EventTypeName(EventType type) {
  for (const NamedEventType& named : kEventTypeNames) {
    if (named.type == type) return named.name;
  }
  return "Unknown";
}

}  // namespace sixfold::binlog
