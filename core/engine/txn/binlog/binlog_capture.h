// BinlogCapture collects the binary log events of one open transaction, in execution order.
//
// The events form one or more logged transactions, each of which gets its own GTID. There are
// several for CREATE TABLE ... SELECT, and when a replica commits a group of its source's
// transactions at once.
//
// Invariants
// 1. Each rows event directly follows its Table_map event and ends its statement.
// 2. No event is extended after Mark(). The events up to any mark are therefore complete.
//
// Threads: one thread at a time.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <vector>

#include "core/engine/binlog/encode/query_event.h"
#include "core/engine/binlog/encode/row_events.h"
#include "core/engine/binlog/origin.h"
#include "storage/client/volume.h"

namespace sixfold::txn {

/// A change of one row. `old_row` is empty for an insert, and `new_row` is empty for a delete.
struct LoggedRowChange {
  const catalog::TableDef& table;
  std::span<const types::Value> old_row;
  std::span<const types::Value> new_row;
  bool foreign_key_checks = true;
  binlog::RowMetadata metadata = binlog::RowMetadata::kMinimal;
};

class BinlogCapture {
 public:
  /// Adding events beyond `limit_bytes` throws ER_TRANS_CACHE_FULL (1197). The caller must then
  /// undo the statement.
  BinlogCapture(ConnectionId connection, uint64_t limit_bytes);

  bool empty() const { return events_.empty(); }

  /// Starts a logged transaction of row changes. It is logged even if it stays empty.
  void StartTransaction(const binlog::Origin& origin, const binlog::RowSettings& settings);
  /// Returns true if the last logged transaction can take row changes.
  bool in_transaction() const { return !parts_.empty() && !parts_.back().is_statement; }
  /// Makes a replica use `settings` for the following rows. If they are not yet in effect, this
  /// adds a SAVEPOINT statement, because only Query events carry settings. Requires
  /// in_transaction().
  void UseSettings(const binlog::RowSettings& settings);
  /// Adds a row change. Requires in_transaction().
  void AddRowChange(const LoggedRowChange& change);
  /// Adds a statement as a logged transaction of its own. It is placed before all row changes,
  /// because those of CREATE TABLE ... SELECT need the table.
  void AddStatement(const binlog::LoggedQuery& query, const binlog::Origin& origin);

  /// Returns the current position, for Undo().
  size_t Mark();
  /// Discards the events that were added after `mark`.
  void Undo(size_t mark);

  /// Sets the trailer entry of `request`, and adds the chunks of a large commit to its mutations.
  /// They point into this object. The capture must not be empty.
  /// Large events are stored under `unique_id`, which must be unique on the volume.
  void Collect(uint64_t unique_id, storage::CommitRequest* request);

  /// Returns the contents, for the record of a prepared XA transaction.
  std::string Save() const { return EncodeParts(/*body_id=*/0); }
  /// Restores the result of Save() into an empty capture.
  void Restore(std::string_view saved);

 private:
  /// A logged transaction. Its events end where those of the next one begin.
  struct Part {
    size_t begin = 0;
    bool is_statement = false;
    binlog::Origin origin;
  };
  /// The last rows event, to which further rows can be added.
  struct OpenEvent {
    size_t begin = 0;
    uint64_t table_version = 0;  // 0 if there is no such event.
    binlog::EventType type = binlog::EventType::kUnknown;
    bool foreign_key_checks = true;
  };

  /// Appends the header of an event and returns its offset.
  size_t BeginEvent(const binlog::EventHeader& header);
  /// Appends room for the checksum of the event at offset `begin`, and sets its size.
  void EndEvent(size_t begin);
  void AddSettingsEvent(std::string_view text, const binlog::RowSettings& settings);
  void BeginRowsEvent(const LoggedRowChange& change, binlog::EventType type);
  std::string EncodeParts(uint64_t body_id) const;

  const uint32_t connection_id_;
  const uint64_t limit_bytes_;
  std::string events_;
  std::vector<Part> parts_;
  OpenEvent open_;
  std::optional<binlog::RowSettings> settings_;  // The settings in effect, if they are known.
  std::string entry_;                            // Set by Collect().
  std::vector<std::string> chunk_keys_;          // Set by Collect().
};

}  // namespace sixfold::txn
