// Executes GET DIAGNOSTICS, SIGNAL, RESIGNAL and CHECKSUM TABLE.
#include "core/engine/sql/printer.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"
#include "core/engine/types/names.h"
#include "core/engine/types/sql_mode.h"
#include "core/engine/types/text/collation.h"
#include "core/engine/types/text/message_text.h"
#include "core/server/dispatch/constant_expression.h"
#include "core/server/dispatch/result_rows.h"
#include "core/server/dispatch/statement_runner.h"
#include "core/server/dispatch/statements.h"
#include "core/server/dispatch/with_catalog.h"
#include "core/server/programs/session_programs.h"
#include "core/server/session/session.h"

namespace sixfold::server {
namespace {

/// Puts a value into a user variable or a variable of the running program.
void Store(StatementContext& context, const sql::Expression& target, const types::Value& value,
           const types::DataType& type) {
  if (const auto* variable = sql::TryAs<sql::UserVariable>(&target)) {
    return context.session.SetUserVariable(variable->name, value, type);
  }
  const auto& local = sql::As<sql::Parameter>(target);
  context.runner.programs().running()->frame().Assign(context.session, local.ordinal,
                                                      local.variable, value, type);
}

void StoreText(StatementContext& context, const sql::Expression& target, std::string_view text) {
  types::DataType type;
  type.id = types::TypeId::kVarchar;
  type.length = static_cast<uint32_t>(text.size());
  type.collation = &types::kUtf8mb4Collation;
  Store(context, target, types::Value::String(text), type);
}

void StoreNumber(StatementContext& context, const sql::Expression& target, int64_t number) {
  types::DataType type;
  type.id = types::TypeId::kBigInt;
  type.length = 21;
  Store(context, target, types::Value::Int(number), type);
}

/// Returns the value that SIGNAL set for the condition item `name`, or an empty string.
std::string_view SignalledItem(const types::Condition& condition, std::string_view name) {
  if (condition.items == nullptr) return {};
  for (const auto& [item, value] : *condition.items) {
    if (EqualNames(item, name)) return value;
  }
  return {};
}

void StoreItem(StatementContext& context, const sql::DiagnosticsItem& item,
               const types::Condition& condition) {
  if (EqualNames(item.name, "MYSQL_ERRNO")) {
    return StoreNumber(context, *item.target, static_cast<int64_t>(condition.code));
  }
  std::string text(SignalledItem(condition, item.name));
  if (EqualNames(item.name, "RETURNED_SQLSTATE")) {
    text = condition.sqlstate;
  } else if (EqualNames(item.name, "MESSAGE_TEXT")) {
    text = types::WellFormedMessage(condition.message);
  } else if (text.empty() &&
             (EqualNames(item.name, "CLASS_ORIGIN") || EqualNames(item.name, "SUBCLASS_ORIGIN"))) {
    text = "ISO 9075";
  }
  StoreText(context, *item.target, text);
}

}  // namespace

exec::StatementResult GetDiagnostics(StatementContext& context,
                                     const sql::GetDiagnosticsStatement& statement) {
  const ProgramRun::HandledCondition* handled = context.runner.programs().handled();
  if (statement.stacked && handled == nullptr) {
    throw MakeError(ErrorCode::kGetStackedDaWithoutActiveHandler);
  }
  const std::vector<types::Condition> conditions =
      statement.stacked ? handled->conditions : context.session.diagnostics().conditions();
  if (statement.condition == nullptr) {
    for (const sql::DiagnosticsItem& item : statement.items) {
      const bool number = EqualNames(item.name, "NUMBER");
      StoreNumber(context, *item.target,
                  number ? static_cast<int64_t>(conditions.size()) : context.session.row_count());
    }
    return {};
  }
  const uint64_t number =
      EvaluateExpression(context.runner, *statement.condition, context.text).AsUint();
  if (number == 0 || number > conditions.size()) {
    // The error is added to the diagnostics area being read; the statement itself does not fail.
    context.session.diagnostics().Add(types::Severity::kError,
                                      MakeError(ErrorCode::kDaInvalidConditionNumber));
    return {};
  }
  for (const sql::DiagnosticsItem& item : statement.items) {
    StoreItem(context, item, conditions[number - 1]);
  }
  return {};
}

namespace {

constexpr size_t kMaxMessageCharacters = 128;
constexpr size_t kMaxItemCharacters = 64;

/// Returns `text` limited to the item's maximum length. A longer text is an error in strict mode,
/// and is otherwise truncated with a warning.
std::string ItemText(Session& session, std::string_view name, std::string text) {
  const size_t max_characters =
      EqualNames(name, "MESSAGE_TEXT") ? kMaxMessageCharacters : kMaxItemCharacters;
  if (types::CharLength(types::kUtf8mb4Charset, text) <= max_characters) return text;
  if ((session.sql_mode() & types::kSqlModeStrict) != 0) {
    throw MakeError(ErrorCode::kCondItemTooLong, name);
  }
  session.diagnostics().Warn(ErrorCode::kWarnCondItemTruncated, name);
  size_t end = 0;
  for (size_t characters = 0; end < text.size(); ++end) {
    const bool begins = (static_cast<unsigned char>(text[end]) & 0xC0) != 0x80;
    if (begins && characters++ == max_characters) break;
  }
  text.resize(end);
  return text;
}

SqlError ConditionOf(std::string_view sqlstate) {
  const std::string_view state_class = sqlstate.substr(0, 2);
  const ErrorCode code = state_class == "01"   ? ErrorCode::kSignalWarn
                         : state_class == "02" ? ErrorCode::kSignalNotFound
                                               : ErrorCode::kSignalException;
  return {code, std::string(sqlstate), FormatError(code)};
}

/// Returns `error` with the items of the statement's SET clause applied.
SqlError WithItems(StatementContext& context, const sql::SignalStatement& statement,
                   const SqlError& error) {
  ErrorCode code = error.code();
  std::string message = error.message();
  ConditionItems items;
  if (error.items() != nullptr) items = *error.items();
  for (const sql::SignalItem& item : statement.items) {
    const ConstantValue value = EvaluateExpression(context.runner, *item.value, context.text);
    if (value.is_null()) throw MakeError(ErrorCode::kWrongValueForVar, item.name, "NULL");
    if (EqualNames(item.name, "MESSAGE_TEXT")) {
      message = ItemText(context.session, item.name, value.AsText());
    } else if (EqualNames(item.name, "MYSQL_ERRNO")) {
      const uint64_t number = value.AsUint();
      if (number == 0 || number > UINT16_MAX) {
        throw MakeError(ErrorCode::kWrongValueForVar, item.name, value.AsText());
      }
      code = static_cast<ErrorCode>(number);
    } else {
      std::erase_if(items, [&](const auto& other) { return EqualNames(other.first, item.name); });
      items.emplace_back(item.name, ItemText(context.session, item.name, value.AsText()));
    }
  }
  return {code, error.sqlstate(), std::move(message),
          items.empty() ? nullptr : std::make_shared<const ConditionItems>(std::move(items))};
}

/// Restores the diagnostics area as it was on entry to the handler. Unless `all` is set, the last
/// condition is omitted, because RESIGNAL raises it again.
void RestoreConditions(Session& session, const ProgramRun::HandledCondition& handled, bool all) {
  const size_t count = handled.conditions.size();
  for (size_t i = 0; i < count; ++i) {
    const types::Condition& condition = handled.conditions[i];
    if (!all && i + 1 == count) break;
    session.diagnostics().Add(condition.severity, condition.AsError());
  }
}

/// Throws ER_TABLEACCESS_DENIED_ERROR (1142) without the SELECT privilege, and ER_WRONG_OBJECT
/// (1347) if the name refers to a view.
void RequireChecksumTable(Session& session, std::string_view schema, std::string_view name) {
  if (session.resources().HasTemporaryTable(schema, name)) return;
  session.RequireColumns("SELECT", schema, name, {}, /*wildcard=*/true);
  const bool is_view = WithCatalog(session, [&](txn::CatalogView& catalog) {
    return catalog.FindView(schema, name) != nullptr;
  });
  if (is_view) throw MakeError(ErrorCode::kWrongObject, schema, name, "BASE TABLE");
}

}  // namespace

exec::StatementResult Signal(StatementContext& context, const sql::SignalStatement& statement) {
  Session& session = context.session;
  SqlError raised = ConditionOf(statement.sqlstate);
  bool stays_warning = false;  // For example, the NOT FOUND of SELECT ... INTO is a warning.
  if (statement.resignal) {
    const ProgramRun::HandledCondition* handled = context.runner.programs().handled();
    if (handled == nullptr) throw MakeError(ErrorCode::kResignalWithoutActiveHandler);
    raised = statement.has_sqlstate
                 ? SqlError(raised.code(), raised.sqlstate(), handled->error.message())
                 : handled->error;
    stays_warning = !statement.has_sqlstate && handled->severity != types::Severity::kError;
    RestoreConditions(session, *handled, statement.has_sqlstate);
  }
  raised = WithItems(context, statement, raised);
  if (!stays_warning && raised.sqlstate().substr(0, 2) != "01") throw SqlError(raised);
  session.diagnostics().Add(types::Severity::kWarning, raised);
  return {};
}

// The checksum is the sum of the hashes of the rows, so it does not depend on row order.
exec::StatementResult ChecksumTables(StatementContext& context,
                                     const sql::MaintainTableStatement& statement) {
  struct Row {
    std::string table;
    bool known;
    uint64_t sum;
  };
  std::vector<Row> checksums;
  Session& session = context.session;
  for (const sql::TableName& name : statement.tables) {
    const std::string schema(name.schema.empty() ? std::string_view(session.current_schema())
                                                 : name.schema);
    if (schema.empty()) throw MakeError(ErrorCode::kNoDbError);
    Row row{fmt::format("{}.{}", schema, name.table), true, 0};
    try {
      struct ChecksumSink final : exec::ResultSink {
        void BeginRows(std::span<const plan::ResultColumn>) override {}
        void AddRows(const types::RowBatch& batch) override { sum += HashRows(batch); }
        void EndRows() override {}
        uint64_t sum = 0;
      } checksum_sink;
      RequireChecksumTable(session, schema, name.table);
      context.runner.RunInternal(fmt::format("SELECT * FROM {}.{}", sql::PrintIdentifier(schema),
                                             sql::PrintIdentifier(name.table)),
                                 checksum_sink);
      row.sum = checksum_sink.sum & 0xffffffff;
    } catch (const SqlError& error) {
      if (error.code() != ErrorCode::kNoSuchTable && error.code() != ErrorCode::kWrongObject) throw;
      session.diagnostics().Add(types::Severity::kError, error.code(), error.message());
      row.known = false;
    }
    checksums.push_back(std::move(row));
  }
  ResultRows rows(context.sink, {{"Table", 384, ResultType::kText, Nulls::kNullable},
                                 {"Checksum", 22, ResultType::kBigInt, Nulls::kNullable}});
  for (const Row& row : checksums) {
    rows.Add({row.table, row.known ? ResultCell(row.sum) : ResultCell(nullptr)});
  }
  return rows.Finish();
}

}  // namespace sixfold::server
