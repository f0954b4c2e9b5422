// The messages of the read protocol, through which an instance without local storage reads the
// volume. docs/internals/formats/read-protocol.md specifies their encoding.
//
// Each request gets exactly one reply. Every request starts with a RequestHeader. The decoding
// functions fail with DataLoss if a message is malformed, and ignore bytes that follow it.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/status.h"
#include "core/base/uuid.h"
#include "storage/client/volume.h"
#include "storage/log/key_sample.h"
#include "storage/remote/protocol/key_range.h"

namespace sixfold::storage::remote {

inline constexpr uint16_t kReadProtocolVersion = 1;

enum class RequestType : uint16_t {
  kLease = 1,
  kChanges = 2,
  kGet = 3,
  kScan = 4,
  kDescribe = 5,
  kChangedKeys = 6,
  kEvaluate = 7,
  kSample = 8,
};

enum class ReplyType : uint16_t {
  kResult = 64,    // The body is the reply that belongs to the request.
  kError = 65,     // The body is an ErrorReply.
  kRedirect = 66,  // The body is a KeyLocation. Another node stores the requested keys.
};

struct RequestHeader {
  uint16_t version = kReadProtocolVersion;
  Uuid volume;  // It is nil only in the first lease request, whose reply names the volume.
};

struct ErrorReply {
  StatusCode code = StatusCode::kUnknown;
  std::string message;
};

/// Names the storage node that holds a key range in one AZ.
struct KeyLocation {
  KeyRange range;
  std::string node;  // Empty if the server itself stores the range.
};

/// A VolumeProgress whose times are relative, because hosts do not share a clock.
struct ServerProgress {
  static constexpr uint64_t kNoHeartbeat = UINT64_MAX;

  Epoch epoch;
  Lsn durable;
  Lsn applied;
  Lsn catalog;  // It covers every catalog change up to `applied`, and may be higher.
  uint64_t heartbeat_age_us = kNoHeartbeat;
  uint64_t lag_us = 0;
  uint64_t fault_remaining_us = 0;
  uint64_t fault_percent_millis = 0;
  uint64_t fault_reader = 0;
};

struct LeasedSnapshot {
  Lsn lsn;
  ConnectionId owner;
};

/// Replaces the list of snapshots that the server keeps readable for one run of an instance.
struct LeaseRequest {
  static constexpr RequestType kType = RequestType::kLease;
  std::string cluster_id;
  Uuid client;
  uint64_t sequence = 0;  // The server ignores a request that a later one has overtaken.
  Lsn position;           // The LSN at which the instance takes new snapshots.
  std::vector<LeasedSnapshot> snapshots;
};

struct LeaseReply {
  Uuid volume;
  ServerProgress progress;
};

/// Requests the changes above `from`. The server replies as soon as it has any, or after `wait_us`.
struct ChangesRequest {
  static constexpr RequestType kType = RequestType::kChanges;
  Lsn from;
  uint64_t wait_us = 0;
};

/// All changes between two LSNs.
struct ChangeSet {
  std::string versions;            // Encoded row versions and tombstones (row_list.h).
  std::vector<KeyRange> unlisted;  // Ranges that may have changes that are not in `versions`.

  /// Returns a set which says that any key may have changed.
  static ChangeSet Unknown() { return {"", {KeyRange()}}; }
};

/// Has the changes in (from, progress.applied], or none if the server is not ahead of `from`.
struct ChangesReply {
  ServerProgress progress;
  uint64_t waited_us = 0;  // The time from the arrival of the request until `progress` was read.
  ChangeSet changes;
};

/// The state of the volume that a request reads.
struct ReadPoint {
  Lsn lsn;
  bool in_window = false;  // The LSN is read through VolumeHistory::OpenPastView().
};

/// Requests single rows. The reply has a row or a tombstone for each of the first keys.
struct GetRequest {
  static constexpr RequestType kType = RequestType::kGet;
  ReadPoint point;
  std::vector<std::string> keys;  // In ascending order.
};

/// Requests about `max_bytes` of the rows at the start of a range, or at its end if `backward`.
struct ScanRequest {
  static constexpr RequestType kType = RequestType::kScan;
  ReadPoint point;
  KeyRange range;
  bool backward = false;
  uint64_t max_bytes = 0;
};

/// Answers a GetRequest, a ScanRequest or a ChangedKeysRequest. It points into the message.
struct RowsReply {
  /// The part of the request that has been answered. The next request resumes at its bound.
  KeyRange covered;
  std::string_view rows;  // Encoded rows (row_list.h), in the order of the scan.
};

/// Requests one fact about the volume or its backtrack window (volume_history.h).
struct DescribeRequest {
  static constexpr RequestType kType = RequestType::kDescribe;
  enum class Subject : uint8_t { kSize = 1, kWindowStart = 2, kLsnAtTime = 3, kWindowBytes = 4 };
  Subject subject = Subject::kSize;
  Lsn now;
  int64_t time_us = 0;
};

/// The fields that do not belong to the subject are 0.
struct DescribeReply {
  Lsn lsn;
  int64_t time_us = 0;
  uint64_t groups = 0;
  uint64_t bytes = 0;
};

/// Requests the first keys of VolumeHistory::VisitChangedKeys(), as rows without values.
struct ChangedKeysRequest {
  static constexpr RequestType kType = RequestType::kChangedKeys;
  Lsn since;
  Lsn now;
  KeyRange range;
};

/// Requests a computation over the rows of a range. Only the SQL engine interprets `payload`.
struct EvaluateRequest {
  static constexpr RequestType kType = RequestType::kEvaluate;
  Lsn lsn;
  KeyRange range;
  std::string payload;
};

struct EvaluateReply {
  /// The range that was evaluated. It ends before the requested one if the rest is on other nodes.
  KeyRange covered;
  std::string payload;
};

/// Requests the result of ReadView::Sample().
struct SampleRequest {
  static constexpr RequestType kType = RequestType::kSample;
  static constexpr uint64_t kMaxKeys = 256;
  ReadPoint point;
  KeyRange range;
  uint64_t keys = 0;
};

struct SampleReply {
  KeyRange covered;  // It ends before the requested range if the rest is on other nodes.
  KeySample sample;
};

/// Appends `message`, which is one of the structs above, to `*out`.
template <typename Message>
void EncodeMessage(const Message& message, std::string* out);
/// Decodes the message at the front of `*input`, and removes it from there.
template <typename Message>
StatusOr<Message> TakeMessage(std::string_view* input);
template <typename Message>
StatusOr<Message> DecodeMessage(std::string_view body) {
  return TakeMessage<Message>(&body);
}

}  // namespace sixfold::storage::remote
