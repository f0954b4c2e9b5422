// Implements ReplyWriter for the MySQL client/server protocol by writing packets to a Channel.
//
// Packets collect in the channel's output buffer. If a statement fails before any part of its reply
// has been sent, that part is removed from the buffer, so the client sees only the error.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>

#include "core/server/dispatch/reply_writer.h"
#include "core/server/mysql/wire_sink.h"

namespace sixfold::server {

class Channel;
class Session;

class PacketReplyWriter final : public ReplyWriter {
 public:
  PacketReplyWriter(Session& session, Channel& channel) : session_(session), channel_(channel) {}

  /// Selects the format of rows: text for COM_QUERY, binary for COM_STMT_EXECUTE.
  void set_protocol(WireSink::Protocol protocol) { protocol_ = protocol; }

  /// Suppresses the OK packet, for a command that opens a cursor and writes its own reply.
  void set_omits_ok(bool omits_ok) { omits_ok_ = omits_ok; }

  void BeginReply() override;
  void BeginRows(std::span<const plan::ResultColumn> columns) override;
  void AddRows(const types::RowBatch& batch) override { rows_->AddRows(batch); }
  void EndRows() override { rows_.reset(); }
  void EndProgramResult() override { WriteProgramResultEnd(/*extra_status=*/0); }
  void AbandonProgramResult(bool has_rows) override;
  void WriteOutParameters(std::span<const plan::ResultColumn> columns,
                          const types::RowBatch& row) override;
  void WriteSuccess(const StatementSuccess& success) override;
  void WriteError(const SqlError& error, bool after_rows) override;

 private:
  WireSink MakeSink(uint16_t extra_status);
  bool Flush(bool wait);
  void WriteProgramResultEnd(uint16_t extra_status);
  void MarkReplyStart();

  Session& session_;
  Channel& channel_;
  WireSink::Protocol protocol_ = WireSink::Protocol::kText;
  bool omits_ok_ = false;
  std::optional<WireSink> rows_;  // Set while a result set is being written.
  size_t reply_start_ = 0;        // The position in the output buffer at which the reply begins.
  uint8_t reply_sequence_ = 0;    // The sequence number of the reply's first packet.
  bool flushed_ = false;          // True if a part of the reply may have been sent.
};

}  // namespace sixfold::server
