#include "core/engine/binlog/encode/control_events.h"

#include "core/base/bytes.h"
#include "core/engine/binlog/encode/packed_integer.h"
#include "core/engine/binlog/prefix_varint.h"

namespace sixfold::binlog {
namespace {

constexpr uint32_t kLoggedServerVersionNumber = 80036;
constexpr size_t kServerVersionFieldBytes = 50;
constexpr size_t kGtidFixedBytes = 42;
constexpr size_t kCommitTimeBytes = 7;

/// The size of the fixed part of each event type's body, starting with type 1.
constexpr uint8_t kFixedPartBytes[] = {0,  13, 0,  8,  0,  0,  0, 0,  4,  0, 4,  0,  0, 0,
                                       98, 0,  4,  26, 8,  0,  0, 0,  8,  8, 8,  2,  0, 0,
                                       0,  10, 10, 10, 42, 42, 0, 18, 52, 0, 10, 40, 0};

/// Returns the body of a tagged GTID event that states `body_bytes` as its own size.
std::string TaggedGtidBody(const GtidEvent& event, size_t body_bytes) {
  using Field = TaggedGtidField;
  std::string body;
  const auto put = [&body](auto... values) {
    (PutPrefixVarint(&body, static_cast<uint64_t>(values)), ...);
  };
  put(/*version=*/1, body_bytes, Field::kFlags);
  put(Field::kFlags, event.is_statement);
  put(Field::kUuid);
  for (const char byte : event.gtid.source.view()) put(static_cast<uint8_t>(byte));
  put(Field::kNumber, event.gtid.number * 2);
  put(Field::kTag, event.gtid.tag.size());
  body += event.gtid.tag;
  put(Field::kLastCommitted, event.last_committed * 2);
  put(Field::kSequenceNumber, event.sequence_number * 2);
  put(Field::kCommitTime, event.commit_time_us);
  if (event.original_commit_time_us != event.commit_time_us)
    put(Field::kOriginalCommitTime, event.original_commit_time_us);
  put(Field::kTransactionBytes, EventBytes(body_bytes) + event.following_bytes);
  put(Field::kServerVersion, kLoggedServerVersionNumber);
  return body;
}

std::string TaggedGtidBody(const GtidEvent& event) {
  for (size_t assumed = 0;;) {  // The size never shrinks, and two fields at most can grow.
    std::string body = TaggedGtidBody(event, assumed);
    if (body.size() == assumed) return body;
    assumed = body.size();
  }
}

}  // namespace

std::string FormatDescriptionBody(bool allows_tags) {
  constexpr uint16_t kFormatVersion = 4;
  constexpr uint8_t kCrc32 = 1;
  std::string body;
  PutFixed(&body, kFormatVersion);
  body.append(kLoggedServerVersion);
  body.resize(sizeof(kFormatVersion) + kServerVersionFieldBytes);
  PutFixed<uint32_t>(&body, 0);  // Any other creation time would announce a restart.
  PutFixed(&body, static_cast<uint8_t>(kEventHeaderBytes));
  std::string sizes(std::begin(kFixedPartBytes), std::end(kFixedPartBytes));
  if (allows_tags) {
    sizes.push_back(0);
    ++sizes[static_cast<size_t>(EventType::kFormatDescription) - 1];
  }
  body += sizes;
  PutFixed(&body, kCrc32);
  return body;
}

std::string RotateBody(std::string_view file, uint64_t position) {
  std::string body;
  PutFixed(&body, position);
  return body.append(file);
}

uint64_t GtidEvent::TransactionBytes() const {
  if (!gtid.tag.empty()) return EventBytes(TaggedGtidBody(*this).size()) + following_bytes;
  const size_t times = original_commit_time_us == commit_time_us ? 1 : 2;
  const uint64_t without_length =
      EventBytes(kGtidFixedBytes + times * kCommitTimeBytes + sizeof(kLoggedServerVersionNumber)) +
      following_bytes;
  // The event contains this result, in a field whose size depends on it.
  uint64_t total = without_length;
  while (total != without_length + PackedIntegerBytes(total))
    total = without_length + PackedIntegerBytes(total);
  return total;
}

std::string GtidEvent::Body() const {
  if (!gtid.tag.empty()) return TaggedGtidBody(*this);
  constexpr uint8_t kLogicalClock = 2;
  constexpr uint64_t kOriginalTimeFollows = uint64_t{1} << 55;
  std::string body;
  PutFixed(&body, is_statement);
  body.append(gtid.source.view());
  PutFixed(&body, gtid.number);
  PutFixed(&body, kLogicalClock);
  PutFixed(&body, last_committed);
  PutFixed(&body, sequence_number);
  const bool replicated = original_commit_time_us != commit_time_us;
  PutLittleEndian(&body, commit_time_us | (replicated ? kOriginalTimeFollows : 0),
                  kCommitTimeBytes);
  if (replicated) PutLittleEndian(&body, original_commit_time_us, kCommitTimeBytes);
  PutPackedInteger(&body, TransactionBytes());
  PutFixed(&body, kLoggedServerVersionNumber);
  return body;
}

}  // namespace sixfold::binlog
