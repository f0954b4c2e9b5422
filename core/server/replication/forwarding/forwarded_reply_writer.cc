#include "core/server/replication/forwarding/forwarded_reply_writer.h"

#include "core/base/work_monitor.h"
#include "core/engine/exec/functions/tables.h"
#include "core/engine/types/error/error_codes.h"
#include "core/server/handoff/session_move.h"
#include "core/server/mysql/channel.h"
#include "core/server/replication/forwarding/value_encoding.h"
#include "core/server/server.h"
#include "core/server/session/session.h"

namespace sixfold::server::forwarding {
namespace {

/// The size at which a message of rows ends, and at which the buffered messages are sent.
constexpr size_t kRowMessageBytes = 64 << 10;

std::string EncodeColumns(std::span<const plan::ResultColumn> columns) {
  std::string out;
  PutVarint(&out, columns.size());
  for (const plan::ResultColumn& column : columns) PutColumn(&out, column);
  return out;
}

/// Encodes at least one row of `batch`, starting at `*next`, and advances `*next`.
std::string EncodeRows(const types::RowBatch& batch, uint32_t column_count, uint32_t* next) {
  std::string out(sizeof(uint32_t), '\0');
  const uint32_t first = *next;
  for (; *next < batch.rows() && out.size() < kRowMessageBytes; ++*next) {
    for (uint32_t column = 0; column < column_count; ++column)
      PutValue(&out, batch.at(column, *next));
  }
  StoreFixed(out.data(), *next - first);
  return out;
}

}  // namespace

void ForwardedReplyWriter::MeasureStatement(TimedCounter& counter) {
  counter_ = &counter;
  start_ns_ = session_.clock().MonotonicNanos();
}

void ForwardedReplyWriter::Write(MessageType type, std::string_view body) {
  const UninterruptibleScope keeps_stream_intact;
  WriteMessage(channel_.out(), type, body);
}

void ForwardedReplyWriter::BeginRows(std::span<const plan::ResultColumn> columns) {
  column_count_ = static_cast<uint32_t>(columns.size());
  Write(MessageType::kBeginRows, EncodeColumns(columns));
}

void ForwardedReplyWriter::AddRows(const types::RowBatch& batch) {
  for (uint32_t next = 0; next < batch.rows();) {
    Write(MessageType::kAddRows, EncodeRows(batch, column_count_, &next));
    LimitBuffer();
  }
}

void ForwardedReplyWriter::LimitBuffer() {
  if (channel_.out().size() < kRowMessageBytes) return;
  const UninterruptibleScope keeps_stream_intact;
  if (!channel_.Flush()) {
    if (auto* transaction = session_.transaction_state().current()) transaction->ReleaseViews();
    channel_.FlushBlocking(session_.UnsignedVariable("net_write_timeout") * 1000);
  }
  if (channel_.broken()) throw MakeError(ErrorCode::kNetErrorOnWrite);
}

void ForwardedReplyWriter::AbandonProgramResult(bool has_rows) {
  Write(MessageType::kAbandonProgramResult, std::string(1, has_rows));
}

void ForwardedReplyWriter::WriteOutParameters(std::span<const plan::ResultColumn> columns,
                                              const types::RowBatch& row) {
  uint32_t next = 0;
  Write(MessageType::kOutParameters,
        EncodeColumns(columns) + EncodeRows(row, row.column_count(), &next));
}

void ForwardedReplyWriter::WriteSuccess(const StatementSuccess& success) {
  WriteCompletion(success, nullptr);
}

void ForwardedReplyWriter::WriteError(const SqlError& error, bool) { WriteCompletion({}, &error); }

void ForwardedReplyWriter::WriteCompletion(const StatementSuccess& success, const SqlError* error) {
  // A parked commit ends on the event loop, where no session's memory account is active.
  const MemoryAccountScope account(session_.limits().account());
  const UninterruptibleScope uninterruptible;
  Completion completion{.state = SaveSessionCopy(session_),
                        .in_transaction = session_.transaction_state().in_transaction(),
                        .position = session_.server().forwarding().CurrentPosition(),
                        .result = {.affected_rows = success.affected_rows,
                                   .insert_id = success.insert_id,
                                   .info = std::string(success.info)},
                        .conditions = session_.diagnostics().conditions(),
                        .condition_count = session_.diagnostics().total()};
  if (is_for_peer_) {
    completion.in_xa_branch = session_.transaction_state().xa() != nullptr;
    completion.has_resources = !session_.resources().empty();
    completion.has_user_locks = exec::HoldsNamedLocks(session_.connection_id().value());
  }
  if (error != nullptr) {  // It is the last condition, which the reader adds itself.
    completion.error = *error;
    if (completion.conditions.size() == completion.condition_count--)
      completion.conditions.pop_back();
  }
  Write(MessageType::kCompletion, Encode(completion));
  last_state_ = std::move(completion.state);
  if (TimedCounter* counter = std::exchange(counter_, nullptr))
    counter->Add((session_.clock().MonotonicNanos() - start_ns_) / 1000);
}

}  // namespace sixfold::server::forwarding
