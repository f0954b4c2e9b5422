#include "core/engine/binlog/decode/gtid_event.h"

#include <algorithm>

#include "core/engine/binlog/decode/event_reader.h"
#include "core/engine/binlog/prefix_varint.h"

namespace sixfold::binlog {
namespace {

Origin ReadUntaggedGtid(EventReader in) {
  constexpr size_t kLogicalClockBytes = 17, kTimeBytes = 7;
  constexpr uint64_t kHasOriginalTime = uint64_t{1} << 55;
  in.Byte();  // Flags.
  Origin origin{Gtid{in.Fixed<Uuid>(), in.Fixed<uint64_t>()}};
  if (in.rest().size() < kLogicalClockBytes + kTimeBytes) return origin;  // Before MySQL 8.0.
  in.Bytes(kLogicalClockBytes);
  const uint64_t time_us = in.LittleEndian(kTimeBytes);
  origin.commit_time_us = static_cast<int64_t>(
      (time_us & kHasOriginalTime) != 0 ? in.LittleEndian(kTimeBytes) : time_us);
  return origin;
}

Origin ReadTaggedGtid(EventReader in) {
  using Field = TaggedGtidField;
  const auto next = [&in] { return ReadPrefixVarint(in); };
  const auto next_is = [&](Field field) { return next() == static_cast<uint64_t>(field); };
  const auto read = [&](Field field) {
    if (!next_is(field)) ThrowCorruptEvent("a tagged GTID lacks a field");
    return next();
  };
  const uint64_t version = next();
  next();  // The size of the body.
  if (version != 1 || next() > static_cast<uint64_t>(Field::kServerVersion))
    ThrowUnsupportedEvent("a tagged GTID has the format of a later version of MySQL");
  read(Field::kFlags);
  Gtid gtid;
  for (size_t i = 0; i < gtid.source.bytes.size(); ++i)
    gtid.source.bytes[i] = static_cast<uint8_t>(i == 0 ? read(Field::kUuid) : next());
  const uint64_t doubled = read(Field::kNumber);
  gtid.number = doubled % 2 == 0 ? doubled / 2 : 0;  // An odd value is a negative number.
  gtid.tag = in.Bytes(read(Field::kTag));
  if (!IsGtidTag(gtid.tag)) ThrowCorruptEvent("the tag of a GTID is not valid");
  read(Field::kLastCommitted);
  read(Field::kSequenceNumber);
  uint64_t time_us = read(Field::kCommitTime);
  if (next_is(Field::kOriginalCommitTime)) time_us = next();
  return {.gtid = gtid, .commit_time_us = static_cast<int64_t>(time_us)};
}

}  // namespace

Origin DecodeGtidEvent(const EventHeader& header, std::string_view body) {
  const EventReader in(body);
  Origin origin = header.type == EventType::kTaggedGtid ? ReadTaggedGtid(in) : ReadUntaggedGtid(in);
  origin.server_id = header.server_id;
  if (header.type == EventType::kAnonymousGtid) origin.gtid.reset();
  if (origin.gtid && (origin.gtid->number == 0 || origin.gtid->number > kMaxGtidNumber))
    ThrowCorruptEvent("a GTID is out of range");
  return origin;
}

}  // namespace sixfold::binlog
