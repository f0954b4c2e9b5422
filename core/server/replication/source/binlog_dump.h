// BinlogDump produces the reply to COM_BINLOG_DUMP or COM_BINLOG_DUMP_GTID, one portion at a time.
//
// Its connection asks for the next portion only after the previous one has been sent. A slow client
// therefore occupies no worker and no read view, and at most one portion or one event of memory.
//
// The reply starts each file with an artificial Rotate event that names it. Heartbeat events tell
// the client the position when there is nothing to send, and after transactions that it already
// has.
//
// One thread at a time.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "core/engine/txn/binlog/event_cursor.h"
#include "core/server/replication/source/binlog_source.h"

namespace sixfold::protocol {
class OutputBuffer;
}

namespace sixfold::server {

class Session;

class BinlogDump {
 public:
  /// `session` must outlive this object. Its user variables select the heartbeat period.
  BinlogDump(Session& session, DumpRequest request, const ReplicaRegistration& registration);
  ~BinlogDump();

  /// Appends the next portion to `out`. Returns the number of microseconds after which to call it
  /// again, or nullopt once the reply has ended with an EOF or error packet.
  std::optional<uint64_t> Continue(protocol::OutputBuffer* out);

 private:
  enum class Progress { kMore, kAtEnd, kNotStarted };

  Progress ReadPortion(protocol::OutputBuffer* out);
  /// Positions the cursor. Returns false if the client is ahead, but this instance may catch up.
  bool Start(storage::ReadView& view, protocol::OutputBuffer* out);
  void AnnounceFile(bool with_checksum, protocol::OutputBuffer* out);
  Progress SendEvents(storage::ReadView& view, protocol::OutputBuffer* out);
  void SendHeartbeat(uint64_t position, protocol::OutputBuffer* out);
  void Send(std::string_view event, protocol::OutputBuffer* out);

  Session& session_;
  BinlogSource& source_;
  const DumpRequest request_;
  const uint64_t heartbeat_ms_;  // 0 if the client wants no heartbeats.
  const uint64_t started_ms_;
  std::optional<txn::EventCursor> cursor_;
  uint64_t last_sent_ms_ = 0;
  uint64_t poll_us_ = 0;
  Lsn read_to_;           // The LSN at which the end of the log was last reached.
  bool skipped_ = false;  // True if transactions were left out since the last event.
};

}  // namespace sixfold::server
