// Fuzzes the messages of write forwarding. The input is a sequence of steps (input.h), each of
// which is one message.
//
// A request or a completion that decodes must survive a round trip through its encoder. The
// parameters of a statement are also bound to a query and executed. Results pass through a
// ResultRelay into the encoders of both MySQL protocols: as those of a stored procedure if the
// action is odd, and otherwise as those of a query.
#include "core/server/mysql/wire_value.h"
#include "core/server/replication/forwarding/messages.h"
#include "core/server/replication/forwarding/result_relay.h"
#include "test/fuzz/input.h"
#include "test/lib/test_database.h"

namespace sixfold::server::forwarding::fuzzer {
namespace {

/// Encodes results as WireSink does, which needs a session.
class EncodingReplyWriter final : public ReplyWriter {
 public:
  void BeginRows(std::span<const plan::ResultColumn> columns) override {
    const types::Collation* const results = &types::kUtf8mb4Collation;
    columns_.clear();
    for (const plan::ResultColumn& column : columns) {
      WriteColumnMetadata(&out_, column, results, /*with_default=*/false);
      columns_.push_back(MakeWireColumn(column.type, results, &types::TimeZone::Utc()));
    }
  }
  void AddRows(const types::RowBatch& batch) override {
    CHECK_EQ(size_t{batch.column_count()}, columns_.size());
    for (uint32_t row = 0; row < batch.rows(); ++row) {
      protocol::TextRow text(&out_);
      text.Begin();
      for (uint32_t c = 0; c < columns_.size(); ++c)
        WriteTextValue(&text, columns_[c], batch.at(c, row), &scratch_);
      text.End();
      protocol::BinaryRow binary(&out_);
      binary.Begin(columns_.size());
      for (uint32_t c = 0; c < columns_.size(); ++c)
        WriteBinaryValue(&binary, columns_[c], batch.at(c, row), &scratch_);
      binary.End();
    }
  }
  void WriteOutParameters(std::span<const plan::ResultColumn> columns,
                          const types::RowBatch& row) override {
    BeginRows(columns);
    AddRows(row);
  }
  void BeginReply() override {}
  void EndRows() override {}
  void EndProgramResult() override {}
  void AbandonProgramResult(bool) override {}
  void WriteSuccess(const StatementSuccess&) override {}
  void WriteError(const SqlError&, bool) override {}

 private:
  protocol::OutputBuffer out_;
  std::vector<WireColumn> columns_;
  std::string scratch_;
};

void CheckRoundTrip(std::string_view body, auto decode) {
  const auto message = decode(body);
  if (!message.ok()) return;
  const std::string again = Encode(*message);
  const auto back = decode(again);
  CHECK(back.ok());
  CHECK(Encode(*back) == again);
}

void RunStatement(std::string_view body) {
  static exec::TestDatabase database;
  Arena arena;
  const auto decode = [&arena](std::string_view bytes) { return DecodeStatement(bytes, &arena); };
  CheckRoundTrip(body, decode);
  const auto statement = decode(body);
  if (!statement.ok()) return;
  for (const plan::Parameter& parameter : statement->parameters)
    for (const char* sql : {"SELECT ?", "SELECT ? + 1", "SELECT CONCAT(?, 'a')", "SELECT ? < 'a'",
                            "SELECT CAST(? AS DATETIME)"})
      database.Run(sql, {parameter});
}

/// Returns false if the reader would close the connection.
bool Relay(ResultRelay& relay, MessageType type, std::string_view body) try {
  return relay.Relay(type, body).ok();
} catch (const SqlError&) {
  return false;  // Any error ends the statement.
}

void Run(fuzz::Input input) {
  EncodingReplyWriter of_query, of_procedure;
  ResultRelay relays[] = {ResultRelay(static_cast<exec::ResultSink&>(of_query)),
                          ResultRelay(of_procedure)};
  while (!input.empty()) {
    const fuzz::Step step = input.TakeStep();
    switch (const auto type = static_cast<MessageType>(step.type)) {
      case MessageType::kOpen:
        CheckRoundTrip(step.body, DecodeOpenRequest);
        break;
      case MessageType::kOpened:
        CheckRoundTrip(step.body, DecodeSessionHandle);
        break;
      case MessageType::kStatement:
        RunStatement(step.body);
        break;
      case MessageType::kCompletion:
        CheckRoundTrip(step.body, DecodeCompletion);
        break;
      case MessageType::kPosition:
        CheckRoundTrip(step.body, DecodePosition);
        break;
      case MessageType::kInterrupt:
        CheckRoundTrip(step.body, DecodeInterruptRequest);
        break;
      case MessageType::kUserLock:
        CheckRoundTrip(step.body, DecodeUserLockRequest);
        CheckRoundTrip(step.body, DecodeUserLockReply);
        break;
      case MessageType::kRefusal:
        CHECK_EQ(DecodeRefusal(step.body).sqlstate().size(), size_t{5});
        break;
      default:
        if (!Relay(relays[step.action % 2], type, step.body)) return;
    }
  }
}

}  // namespace
}  // namespace sixfold::server::forwarding::fuzzer

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  sixfold::server::forwarding::fuzzer::Run({data, size});
  return 0;
}
