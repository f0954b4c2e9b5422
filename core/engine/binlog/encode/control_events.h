// Encodes the bodies of the events that delimit files and transactions.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "core/engine/binlog/event.h"
#include "core/engine/binlog/gtid_set.h"

namespace sixfold::binlog {

/// The server version in the log. It tells replicas which version of the format to expect.
inline constexpr std::string_view kLoggedServerVersion = "8.0.36-sixfold";

/// Returns the size of an event, with its header and checksum, whose body has `body_bytes`.
constexpr uint64_t EventBytes(uint64_t body_bytes) {
  return kEventHeaderBytes + body_bytes + kChecksumBytes;
}

inline constexpr uint64_t kXidEventBytes = EventBytes(sizeof(uint64_t));

/// Returns the body of the Format_description event, which announces CRC-32 checksums.
/// A replica accepts tagged GTIDs only in a file that announces their event type.
std::string FormatDescriptionBody(bool allows_tags);
/// Returns the body of a Rotate event, which says that the log continues in `file` at `position`.
std::string RotateBody(std::string_view file, uint64_t position);

/// The contents of the Gtid event with which every transaction starts.
struct GtidEvent {
  Gtid gtid;
  bool is_statement = false;  // False if the transaction consists of row changes.
  /// The transactions of a file are numbered from 1. A replica may start this one as soon as it has
  /// committed those up to `last_committed`.
  uint64_t last_committed = 0;
  uint64_t sequence_number = 0;
  int64_t commit_time_us = 0;
  int64_t original_commit_time_us = 0;  // The time of the commit on the server of origin.
  uint64_t following_bytes = 0;         // The size of the other events of the transaction.

  /// Returns the size of all events of the transaction, including this one.
  uint64_t TransactionBytes() const;
  EventType type() const { return gtid.tag.empty() ? EventType::kGtid : EventType::kTaggedGtid; }
  std::string Body() const;
};

}  // namespace sixfold::binlog
