// ForwardedReplyWriter reports the results of a forwarded statement to the reader, as the messages
// of messages.h. The reader's ResultRelay turns them back into calls of a ReplyWriter.
#pragma once

#include "core/server/dispatch/reply_writer.h"
#include "core/server/replication/forwarding/messages.h"
#include "core/server/replication/forwarding/write_forwarding.h"

namespace sixfold::server {
class Channel;
class Session;
}  // namespace sixfold::server

namespace sixfold::server::forwarding {

class ForwardedReplyWriter final : public ReplyWriter {
 public:
  ForwardedReplyWriter(Session& session, Channel& channel) : session_(session), channel_(channel) {}

  /// Adds the time from now until the statement's completion to `counter`.
  void MeasureStatement(TimedCounter& counter);
  /// Returns the state of the session after the last statement.
  SessionState& last_state() { return last_state_; }

  void BeginReply() override { Write(MessageType::kBeginReply); }
  void BeginRows(std::span<const plan::ResultColumn> columns) override;
  void AddRows(const types::RowBatch& batch) override;
  void EndRows() override { Write(MessageType::kEndRows); }
  void EndProgramResult() override { Write(MessageType::kEndProgramResult); }
  void AbandonProgramResult(bool has_rows) override;
  void WriteOutParameters(std::span<const plan::ResultColumn> columns,
                          const types::RowBatch& row) override;
  void WriteSuccess(const StatementSuccess& success) override;
  void WriteError(const SqlError& error, bool after_rows) override;
  /// Makes completions report the session's XA branch and resources, as a peer expects.
  void set_for_peer() { is_for_peer_ = true; }

 private:
  void Write(MessageType type, std::string_view body = {});
  /// Sends the buffered messages if there are many. Throws SqlError if the reader has gone.
  void LimitBuffer();
  void WriteCompletion(const StatementSuccess& success, const SqlError* error);

  Session& session_;
  Channel& channel_;
  SessionState last_state_;
  uint32_t column_count_ = 0;
  TimedCounter* counter_ = nullptr;
  uint64_t start_ns_ = 0;
  bool is_for_peer_ = false;
};

}  // namespace sixfold::server::forwarding
