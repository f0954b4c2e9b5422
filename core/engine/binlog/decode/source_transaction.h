// Defines a decoded transaction of a source's binary log, and positions in that log.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "core/base/arena.h"
#include "core/engine/binlog/decode/query_event.h"
#include "core/engine/binlog/decode/rows_event.h"
#include "core/engine/binlog/origin.h"

namespace sixfold::binlog {

struct SourcePosition {
  std::string file;  // Empty for the first file that the source has.
  uint64_t offset = kFirstEventPosition;

  /// Returns true if this position is at or after `other`. File names end in a number, which gains
  /// a digit when it needs one.
  bool Reaches(const SourcePosition& other) const {
    if (file.size() != other.file.size()) return file.size() > other.file.size();
    return file != other.file ? file > other.file : offset >= other.offset;
  }
  bool operator==(const SourcePosition&) const = default;
};

/// The properties of a source that determine what its events mean.
struct SourceDialect {
  bool is_mariadb = false;
  uint32_t version = 0;  // 80036 stands for 8.0.36.
  uint32_t lower_case_table_names = 0;
  std::string default_storage_engine;
};

/// One event that changes data.
struct SourceChange {
  /// The statement is held by pointer to keep rows events small.
  std::variant<RowsEvent, const QueryEvent*> event;
};

/// A complete transaction, or a step over the events between two transactions. It owns the memory
/// that its changes point to.
struct SourceTransaction {
  enum class Kind : uint8_t {
    kPosition,    // Only the position advances.
    kCommit,      // An ordinary transaction or a DDL statement.
    kXaPrepare,   // The changes take effect with a later kXaCommit.
    kXaCommit,    // Its only change is the XA COMMIT statement.
    kXaRollback,  // Its only change is the XA ROLLBACK statement.
    kIncident,    // The source reports that changes are missing from its log.
  };

  Kind kind = Kind::kCommit;
  Origin origin;
  SourceDialect dialect;   // The receiver sets it, because the log does not contain it.
  SourcePosition end;      // The position at which replication continues after this transaction.
  uint32_t timestamp = 0;  // The time of its last event, in seconds since 1970.
  uint32_t events = 0;
  std::vector<SourceChange> changes;
  bool has_statements = false;  // True if any change is a QueryEvent.
  uint32_t thread_id = 0;       // The source's connection, if `has_statements` is true.

  std::string gtrid, bqual;  // The XA branch of kXaPrepare.
  /// For kXaPrepare, the events in the form that TransactionDecoder::DecodePrepared() takes.
  std::string prepared_events;
  std::string_view incident_message;

  Arena arena;
  size_t image_bytes = 0;  // The memory of the row images, which are not in the arena.

  /// Returns the approximate memory of the transaction.
  size_t bytes() const {
    return sizeof(*this) + arena.bytes_allocated() + image_bytes + prepared_events.size() +
           changes.size() * sizeof(SourceChange);
  }
};

}  // namespace sixfold::binlog
