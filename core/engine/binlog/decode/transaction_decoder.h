// TransactionDecoder turns the stream of events that a MySQL or MariaDB source sends into decoded
// transactions. It performs no I/O and knows nothing about the replica's tables.
//
// A transaction has one of these forms. MySQL 5.6 may omit the GTID event, and MariaDB's GTID event
// replaces BEGIN and XA START.
//
//   GTID  statement
//   GTID  BEGIN     changes  (Xid | COMMIT | ROLLBACK)
//   GTID  XA START  changes  XA END  XA_prepare
//   GTID  Transaction_payload
//
// Invariants:
// 1. A transaction is returned only when it is complete and all its checksums are valid.
// 2. An event is ignored only if it is known to change no data, or the source marked it ignorable.
//
// After an error, the decoder must not be used again. It is not thread-safe.
#pragma once

#include <memory>
#include <string_view>
#include <vector>

#include "core/engine/binlog/decode/source_transaction.h"
#include "core/engine/binlog/event.h"

namespace sixfold::binlog {

class TransactionDecoder {
 public:
  struct Options {
    SourcePosition start;
    /// True if the events before the first Format_description event have checksums.
    bool checksums = true;
    size_t max_transaction_bytes = size_t{1} << 30;
  };

  explicit TransactionDecoder(Options options);

  /// Consumes one event, and returns the transaction that it completes, or null. Throws
  /// ER_NETWORK_READ_EVENT_CHECKSUM_FAILURE (1743), ER_REPLICA_CORRUPT_EVENT (1610), the errors of
  /// malformed JSON, and ER_REPLICA_FATAL_ERROR (13117) for an event that is not supported.
  std::unique_ptr<SourceTransaction> Add(std::string_view event);

  /// Returns the end of the last event that was consumed.
  const SourcePosition& position() const { return position_; }

  /// Decodes SourceTransaction::prepared_events again. Throws like Add().
  static std::unique_ptr<SourceTransaction> DecodePrepared(std::string_view events,
                                                           size_t max_transaction_bytes);

 private:
  /// Returns the body of `event`, after verifying and removing its checksum.
  std::string_view CheckedBody(const EventHeader& header, std::string_view event);
  void ReadFormatDescription(std::string_view event);
  /// Returns the offset after the event. Headers have only its lower 32 bits.
  uint64_t EndOffset(const EventHeader& header) const;
  /// Handles an event that belongs to no transaction. Returns false for any other.
  bool AddControlEvent(const EventHeader& header, std::string_view body);

  // These functions add an event to `open_`, and return true if it ends the transaction.
  bool AddTransactionEvent(const EventHeader& header, std::string_view body);
  bool AddGtid(const EventHeader& header, std::string_view body);
  bool AddQuery(const EventHeader& header, std::string_view body);
  bool AddRows(const EventHeader& header, std::string_view body);
  bool AddXaPrepare(std::string_view body);
  /// Adds a sequence of events without checksums, which must stay valid with `open_`.
  bool AddEmbeddedEvents(std::string_view events);

  std::unique_ptr<SourceTransaction> TakeTransaction();
  /// Returns how much more memory the open transaction may take.
  size_t RemainingBytes() const;

  const size_t max_transaction_bytes_;
  bool checksums_;
  bool from_mariadb_ = false;
  SourcePosition position_;
  uint64_t event_end_ = 0;  // The end of the event that is being decoded.

  // The state of the open transaction.
  std::unique_ptr<SourceTransaction> open_;
  bool began_ = false;  // True if it continues after its next statement.
  bool is_xa_ = false;
  std::vector<const SourceTable*> tables_;
  StatementInputs inputs_;
  uint64_t sql_mode_ = 0;
  std::string_view time_zone_;
};

}  // namespace sixfold::binlog
