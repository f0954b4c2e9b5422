// Implements mysql.sixfold_lambda_calls, which lists the committed durable calls of lambda_async
// that have not been delivered yet.
//
// The table is virtual, so no statement can insert or alter a call. DELETE discards calls.
#include "core/engine/txn/transaction_manager.h"
#include "core/server/dispatch/result_rows.h"
#include "core/server/dispatch/statement_runner.h"
#include "core/server/dispatch/statements.h"
#include "core/server/instance.h"
#include "core/server/server.h"
#include "core/server/services/durable_call.h"
#include "core/server/services/durable_call_sender.h"
#include "core/server/session/session.h"
#include "core/server/system_tables/virtual_table_registry.h"

namespace sixfold::server {
namespace {

constexpr std::string_view kLambdaCallsTable = "sixfold_lambda_calls";
constexpr size_t kListedCallsPerRead = 1'000;

constexpr VirtualColumn kLambdaCallColumns[] = {
    {"call_id", VirtualColumn::Type::kText, 36, false},
    {"function_name", VirtualColumn::Type::kText, 300, false},
    {"sequence_number", VirtualColumn::Type::kUint, 0, false},
    {"state", VirtualColumn::Type::kText, 16, false},
    {"cluster_id", VirtualColumn::Type::kText, 64, false},
    {"account", VirtualColumn::Type::kText, 288, false},
    {"created", VirtualColumn::Type::kDatetime6, 0, false},
    {"failed_attempts", VirtualColumn::Type::kUint},
    {"last_error", VirtualColumn::Type::kLongText},
    {"payload_bytes", VirtualColumn::Type::kUint, 0, false},
    {"payload", VirtualColumn::Type::kLongText, 0, false}};

/// Returns equivalent JSON text in utf8mb3, the character set of virtual tables. Each four-byte
/// character becomes an escaped surrogate pair.
std::string JsonInUtf8mb3(std::string_view json) {
  std::string text;
  for (size_t i = 0; i < json.size(); ++i) {
    uint32_t code = static_cast<uint8_t>(json[i]);
    if (code < 0xF0 || i + 3 >= json.size()) {
      text.push_back(json[i]);
      continue;
    }
    code &= 0x07;
    for (int byte = 0; byte < 3; ++byte)
      code = code << 6 | (static_cast<uint8_t>(json[++i]) & 0x3F);
    code -= 0x10000;
    text += fmt::format("\\u{:04x}\\u{:04x}", 0xD800 + (code >> 10), 0xDC00 + (code & 0x3FF));
  }
  return text;
}

void SendLambdaCall(Session& session, const txn::OutboxMessage& call,
                    const std::optional<CallSchedule::Failure>& failure, VirtualRow& row) {
  const Instance& instance = session.server().instance();
  const CallQueueName name = CallQueueName::Parse(call.queue);
  row.Text(call.id.ToString()).Text(name.function).Uint(call.sequence);
  row.Text(name.cluster == instance.cluster().storage_id() ? "PENDING" : "HELD").Text(name.cluster);
  row.Text(call.account).Datetime(LocalDatetimeOfMicros(session, call.created_us));
  if (!instance.is_writer()) {
    row.Nulls(2);
  } else if (failure && failure->sequence == call.sequence) {
    row.Uint(failure->attempts).Text(failure->error);
  } else {
    row.Uint(0).Null();
  }
  row.Uint(call.payload_bytes).Text(JsonInUtf8mb3(call.payload)).Send();
}

void FillLambdaCalls(Session& session, const VirtualHints& hints, VirtualRow& row) {
  using Payloads = txn::Outbox::Payloads;
  const Payloads payloads = hints.Reads("payload") ? Payloads::kInclude : Payloads::kOmit;
  txn::Outbox& outbox = session.server().instance().transactions()->outbox();
  for (const std::string& queue : outbox.ListQueues()) {
    const auto failure = session.server().durable_calls().FailureOf(queue);
    for (uint64_t from = 0;;) {
      session.CheckKilledOrTimedOut();
      const auto calls = outbox.Read(queue, from, kListedCallsPerRead, payloads);
      if (calls.empty()) break;
      for (const txn::OutboxMessage& call : calls) SendLambdaCall(session, call, failure, row);
      from = calls.back().sequence + 1;
    }
  }
}

constexpr VirtualTableSpec kLambdaCallTables[] = {
    {"mysql", kLambdaCallsTable, kLambdaCallColumns, FillLambdaCalls}};

}  // namespace

std::span<const VirtualTableSpec> LambdaCallTables() { return kLambdaCallTables; }

bool DeletesLambdaCalls(const Session& session, const sql::DeleteStatement& statement) {
  const auto* target = sql::TryAs<sql::BaseTable>(statement.tables);
  if (target == nullptr || target->name.table != kLambdaCallsTable) return false;
  const std::string_view schema = target->name.schema.empty()
                                      ? std::string_view(session.current_schema())
                                      : target->name.schema;
  return schema == "mysql" && statement.targets.empty();
}

ExecutedStatement DeleteLambdaCalls(StatementRunner& runner,
                                    const sql::DeleteStatement& statement) {
  Session& session = runner.session();
  session.RequirePrivilege("DELETE", "mysql", kLambdaCallsTable, "");
  if (statement.limit != nullptr || !statement.with.empty() ||
      !sql::As<sql::BaseTable>(*statement.tables).alias.empty()) {
    throw MakeError(ErrorCode::kNotSupportedYet,
                    "LIMIT, WITH or an alias in a DELETE from mysql.sixfold_lambda_calls");
  }
  CollectingSink calls;
  runner.RunInternal(
      "SELECT cluster_id, function_name, sequence_number, payload_bytes FROM "
      "mysql.sixfold_lambda_calls LIMIT 18446744073709551615",  // This overrides sql_select_limit.
      calls, statement.where);
  return runner.bracket().Run([&] {
    for (const std::vector<types::Value>& call : calls.rows()) {
      txn::Outbox::Discard(session.transaction(),
                           {.queue = CallQueueName{call[0].bytes(), call[1].bytes()}.ToString(),
                            .sequence = call[2].uint_value(),
                            .payload_bytes = call[3].uint_value()});
    }
    return exec::StatementResult{.affected_rows = calls.rows().size()};
  });
}

}  // namespace sixfold::server
