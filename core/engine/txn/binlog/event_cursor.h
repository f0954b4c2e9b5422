// EventCursor produces the events of one file of the binary log, byte for byte as they would be in
// a file that MySQL had written. It is the same on every instance.
//
// The cursor keeps no view between calls. It copies one segment or one chunk at a time, so its
// memory does not depend on the size of a transaction.
//
// All functions throw ER_UNKNOWN_ERROR (1105) if the rows cannot be read or decoded. The caller
// must check in each new view that the file has not been purged. One thread at a time.
#pragma once

#include <cstdint>
#include <string>

#include "core/engine/binlog/event.h"
#include "core/engine/txn/binlog/binlog_rows.h"
#include "storage/client/volume.h"

namespace sixfold::txn {

class EventCursor {
 public:
  enum class Step {
    kEvent,      // An event was read.
    kSkipped,    // A transaction was passed over.
    kEndOfLog,   // There are no more events in this view.
    kEndOfFile,  // The file has ended, and the log continues in the next one.
  };

  /// Starts at the first event of `file`.
  explicit EventCursor(BinlogFile file) : file_(std::move(file)) {}
  EventCursor(const EventCursor&) = delete;
  EventCursor& operator=(const EventCursor&) = delete;

  const BinlogFile& file() const { return file_; }
  /// Returns the position of the next event.
  uint64_t position() const { return position_; }

  /// Moves a new cursor to the event at `position`, or to the end of the file. Returns false if no
  /// event starts there.
  bool Seek(storage::ReadView& view, uint64_t position);
  /// Replaces `*event` with the next event. Passes over a transaction whose GTID is in `excluded`.
  Step Next(storage::ReadView& view, const binlog::GtidSet& excluded, std::string* event);

 private:
  enum class Stage { kFormat, kPreviousGtids, kBetweenTransactions, kInTransaction, kEnded };

  Step StartTransaction(const binlog::GtidSet& excluded, std::string* event);
  void ContinueTransaction(storage::ReadView& view, std::string* event);
  /// Loads the segment that starts at the current position. Returns false if there is none.
  bool LoadSegment(storage::ReadView& view);
  /// Produces the Rotate event if a later file exists.
  Step EndFile(storage::ReadView& view, std::string* event);
  /// Appends the next `count` bytes of the transaction's stored events to `*out`.
  void ReadStored(storage::ReadView& view, uint64_t count, std::string* out);
  void MakeEvent(binlog::EventHeader header, std::string_view body, std::string* event);
  binlog::EventHeader FileEventHeader(binlog::EventType type) const;
  binlog::EventHeader TransactionEventHeader(binlog::EventType type) const;

  const BinlogFile file_;
  Stage stage_ = Stage::kFormat;
  uint64_t position_ = binlog::kFirstEventPosition;
  std::string segment_;
  ByteReader unread_{""};  // The transactions of `segment_` that have not been started.
  StoredTransaction transaction_;
  uint64_t read_bytes_ = 0;  // The part of the transaction's stored events that has been read.
  std::string chunk_key_;    // The key of `chunk_`, or empty.
  std::string chunk_;
};

}  // namespace sixfold::txn
