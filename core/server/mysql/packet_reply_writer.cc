#include "core/server/mysql/packet_reply_writer.h"

#include <algorithm>
#include <string>

#include "core/base/work_monitor.h"
#include "core/engine/txn/transaction.h"
#include "core/engine/types/error/sql_error.h"
#include "core/protocol/constants.h"
#include "core/protocol/reply.h"
#include "core/server/mysql/channel.h"
#include "core/server/mysql/client_text.h"
#include "core/server/session/session.h"

namespace sixfold::server {
namespace {

using protocol::server_status::kMoreResults;

uint16_t ClampWarningCount(uint32_t count) {
  return static_cast<uint16_t>(std::min<uint32_t>(count, UINT16_MAX));
}

}  // namespace

void PacketReplyWriter::BeginReply() {
  MarkReplyStart();
  flushed_ = false;
}

void PacketReplyWriter::MarkReplyStart() {
  reply_start_ = channel_.out().position();
  reply_sequence_ = channel_.out().sequence();
}

void PacketReplyWriter::BeginRows(std::span<const plan::ResultColumn> columns) {
  rows_.emplace(MakeSink(/*extra_status=*/0));
  rows_->BeginRows(columns);
}

WireSink PacketReplyWriter::MakeSink(uint16_t extra_status) {
  return {session_, &channel_.out(), protocol_, extra_status,
          [this](bool wait) { return Flush(wait); }};
}

/// Sends the buffered packets, all of them if `wait` is true. Returns false if the client is gone.
bool PacketReplyWriter::Flush(bool wait) {
  const UninterruptibleScope keeps_stream_intact;
  flushed_ = true;
  if (!wait) {
    channel_.Flush();
    return !channel_.broken();
  }
  if (auto* transaction = session_.transaction_state().current()) transaction->ReleaseViews();
  return channel_.FlushBlocking(session_.UnsignedVariable("net_write_timeout") * 1000);
}

void PacketReplyWriter::WriteProgramResultEnd(uint16_t extra_status) {
  protocol::OkPacket ok;
  ok.status = static_cast<uint16_t>(session_.StatusFlags() | extra_status | kMoreResults);
  ok.warnings = ClampWarningCount(session_.diagnostics().total());
  protocol::WriteResultEnd(&channel_.out(), session_.settings().capabilities(), ok);
  MarkReplyStart();
}

void PacketReplyWriter::AbandonProgramResult(bool has_rows) {
  channel_.out().AbandonPacket();
  if (!flushed_) {
    channel_.out().Truncate(reply_start_, reply_sequence_);
  } else if (has_rows) {
    EndProgramResult();
  }
}

void PacketReplyWriter::WriteOutParameters(std::span<const plan::ResultColumn> columns,
                                           const types::RowBatch& row) {
  const bool wanted =
      (session_.settings().capabilities() & protocol::capability::kPsMultiResults) != 0;
  if (!wanted || protocol_ != WireSink::Protocol::kBinary) return;
  constexpr uint16_t kStatus = protocol::server_status::kPsOutParams | kMoreResults;
  WireSink sink = MakeSink(kStatus);
  sink.BeginRows(columns);
  sink.AddRows(row);
  WriteProgramResultEnd(kStatus);
}

void PacketReplyWriter::WriteSuccess(const StatementSuccess& success) {
  protocol::OkPacket ok;
  ok.status =
      static_cast<uint16_t>(session_.StatusFlags() | (success.more_results ? kMoreResults : 0));
  ok.warnings = ClampWarningCount(success.warnings);
  if (success.has_rows)
    return protocol::WriteResultEnd(&channel_.out(), session_.settings().capabilities(), ok);
  if (omits_ok_) return;
  ok.affected_rows = success.affected_rows;
  ok.last_insert_id = success.insert_id;
  ok.info = success.info;
  const protocol::SessionChanges changes = session_.settings().TakeChanges();
  ok.changes = &changes;
  protocol::WriteOk(&channel_.out(), session_.settings().capabilities(), ok);
}

void PacketReplyWriter::WriteError(const SqlError& error, bool after_rows) {
  protocol::OutputBuffer& out = channel_.out();
  out.AbandonPacket();
  if (!flushed_ && !after_rows) out.Truncate(reply_start_, reply_sequence_);
  std::string converted;
  protocol::WriteError(&out, error.number(), error.sqlstate(),
                       MessageForClient(error.message(), session_.results_collation(), &converted));
}

}  // namespace sixfold::server
