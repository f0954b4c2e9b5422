#include "core/engine/binlog/event_info.h"

#include <fmt/format.h>

#include "core/base/bytes.h"
#include "core/engine/binlog/decode/gtid_event.h"
#include "core/engine/binlog/encode/control_events.h"
#include "core/engine/sql/printer.h"

namespace sixfold::binlog {
namespace {

std::string QueryEventInfo(ByteReader in, uint16_t flags) {
  in.Bytes(8);  // The connection ID and the execution time.
  const auto schema_bytes = in.Fixed<uint8_t>();
  in.Bytes(2);  // The error code.
  in.Bytes(in.Fixed<uint16_t>());
  const std::string_view schema = in.Bytes(schema_bytes);
  in.Bytes(1);
  if (schema.empty() || (flags & kEventSuppressUse) != 0) return std::string(in.rest());
  return fmt::format("use {}; {}", sql::PrintIdentifier(schema), in.rest());
}

/// Describes a Table_map event or a rows event.
std::string TableEventInfo(ByteReader in, EventType type) {
  const auto number_and_flags = in.Fixed<uint64_t>();
  const std::string table = fmt::format("table_id: {}", number_and_flags << 16 >> 16);
  if (type != EventType::kTableMap)
    return table + ((number_and_flags >> 48 & kRowsEndOfStatement) ? " flags: STMT_END_F" : "");
  const std::string_view schema = in.Bytes(in.Fixed<uint8_t>());
  in.Bytes(1);
  return fmt::format("{} ({}.{})", table, schema, in.Bytes(in.Fixed<uint8_t>()));
}

}  // namespace

std::string EventInfo(std::string_view event) {
  if (event.size() < EventBytes(0)) return "";
  const EventHeader header = *EventHeader::Parse(event);
  ByteReader in(event.substr(kEventHeaderBytes, event.size() - EventBytes(0)));
  switch (header.type) {
    case EventType::kFormatDescription:
      return fmt::format("Server ver: {}, Binlog ver: 4", kLoggedServerVersion);
    case EventType::kPreviousGtids:
      return GtidSet::Decode(in.rest()).value_or(GtidSet()).ToString();
    case EventType::kGtid:
    case EventType::kTaggedGtid:
      return fmt::format("SET @@SESSION.GTID_NEXT= '{}'",
                         DecodeGtidEvent(header, in.rest()).gtid->ToString());
    case EventType::kQuery:
      return QueryEventInfo(in, header.flags);
    case EventType::kTableMap:
    case EventType::kWriteRows:
    case EventType::kUpdateRows:
    case EventType::kDeleteRows:
      return TableEventInfo(in, header.type);
    case EventType::kXid:
      return fmt::format("COMMIT /* xid={} */", in.Fixed<uint64_t>());
    case EventType::kRotate: {
      const auto position = in.Fixed<uint64_t>();
      return fmt::format("{};pos={}", in.rest(), position);
    }
    default:
      return "";
  }
}

}  // namespace sixfold::binlog
