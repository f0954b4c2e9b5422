#include "core/server/session/prepared_statements.h"

#include <algorithm>

#include "core/base/check.h"
#include "core/base/text.h"
#include "core/base/versions/version_differences.h"
#include "core/engine/exec/parameter_conversion.h"
#include "core/engine/sql/ast/ast.h"
#include "core/engine/sql/ast/statement_traits.h"
#include "core/engine/sql/parser.h"
#include "core/engine/sql/version_comments.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"
#include "core/engine/types/names.h"
#include "core/engine/types/numeric/decimal.h"
#include "core/engine/types/temporal/temporal.h"
#include "core/engine/types/temporal/time_zone.h"
#include "core/engine/types/text/collation.h"
#include "core/server/dispatch/deprecation_warnings.h"
#include "core/server/dispatch/statements.h"
#include "core/server/dispatch/with_catalog.h"
#include "core/server/handoff/session_state.h"
#include "core/server/limits/statement_crash_context.h"
#include "core/server/logs/logged_text.h"
#include "core/server/mysql/wire_sink.h"
#include "core/server/session/session.h"

namespace sixfold::server {
namespace {

using types::DataType;
using types::TypeId;
using types::Value;

// Plans the statement. This reads the catalog, so it uses a short transaction unless one is open.
std::unique_ptr<exec::PreparedStatement> Plan(Session& session, const Prepared& prepared) {
  return WithCatalog(session, [&](txn::CatalogView&) {
    session.transaction().MarkPlanOnly();
    return exec::Prepare(session, *prepared.tree, prepared.text);
  });
}

DataType IntegerType(bool is_unsigned) {
  DataType type;
  type.id = TypeId::kBigInt;
  type.is_unsigned = is_unsigned;
  type.length = 20;
  return type;
}

int64_t PackedDate(const protocol::BinaryTemporal& t) {
  return types::PackDate(static_cast<int>(t.year), t.month, t.day);
}

types::DateTime ToDateTime(const protocol::BinaryTemporal& t) {
  types::DateTime out;
  out.year = static_cast<int32_t>(t.year);
  out.month = t.month;
  out.day = t.day;
  out.hour = t.hour;
  out.minute = t.minute;
  out.second = t.second;
  out.microsecond = static_cast<int32_t>(t.microsecond);
  return out;
}

// Returns true if all fields are in range. As in MySQL, an invalid value is bound as zero.
bool IsValidTemporal(const protocol::BinaryTemporal& t, bool is_time) {
  if (t.minute > 59 || t.second > 59 || t.microsecond > 999999) return false;
  if (is_time) return t.year <= 34;
  if (t.hour > 23) return false;
  return t.year <= 9999 && t.month <= 12 && t.day <= 31;
}

void BindText(Session& session, std::string_view bytes, protocol::FieldType field, Arena* arena,
              plan::Parameter* out) {
  const types::Collation* connection = session.connection_collation();
  const types::Collation* client = session.client_collation();
  const bool binary =
      field == protocol::FieldType::kBlob || field == protocol::FieldType::kTinyBlob ||
      field == protocol::FieldType::kMediumBlob || field == protocol::FieldType::kLongBlob ||
      field == protocol::FieldType::kBit || field == protocol::FieldType::kGeometry;
  out->type.length = static_cast<uint32_t>(bytes.size());
  if (binary) {
    out->type.id = TypeId::kVarbinary;
    out->type.collation = &types::kBinaryCollation;
  } else {
    out->type.id = TypeId::kVarchar;
    out->type.collation = connection;
    const bool ascii_compatible =
        client->charset->IsAsciiBased() && connection->charset->IsAsciiBased();
    if (client->charset != connection->charset && !(ascii_compatible && types::IsAscii(bytes))) {
      std::string converted;
      types::ConvertCharset(bytes, *client->charset, *connection->charset, &converted);
      bytes = arena->Copy(converted);
    }
  }
  out->value = Value::String(bytes);
}

void BindOne(Session& session, const protocol::Parameter& p, std::string_view long_data,
             Arena* arena, plan::Parameter* out) {
  using PKind = protocol::Parameter::Kind;
  out->type = DataType{};
  switch (p.kind) {
    case PKind::kNull:
      out->value = Value::Null();
      return;
    case PKind::kInt:
      out->type = IntegerType(false);
      out->value = Value::Int(p.integer);
      return;
    case PKind::kUint:
      out->type = IntegerType(true);
      out->value = Value::Uint(static_cast<uint64_t>(p.integer));
      return;
    case PKind::kFloat:
    case PKind::kDouble:
      out->type.id = p.kind == PKind::kFloat ? TypeId::kFloat : TypeId::kDouble;
      out->type.scale = 31;
      out->value = Value::Double(p.number);
      return;
    case PKind::kDecimalText: {
      auto* decimal = arena->New<types::Decimal>();
      size_t consumed = 0;
      types::Decimal::FromString(p.bytes, decimal, &consumed);
      out->type.id = TypeId::kDecimal;
      out->type.precision = static_cast<uint8_t>(std::min(decimal->Precision(), 65));
      out->type.scale = static_cast<uint8_t>(decimal->scale());
      out->value = Value::DecimalRef(decimal);
      return;
    }
    case PKind::kDate:
      out->type.id = TypeId::kDate;
      out->value = Value::Date(IsValidTemporal(p.temporal, false) ? PackedDate(p.temporal) : 0);
      return;
    case PKind::kDatetime:
      out->type.id = TypeId::kDatetime;
      out->type.scale = p.temporal.microsecond != 0 ? 6 : 0;
      out->value = Value::Datetime(
          IsValidTemporal(p.temporal, false) ? types::PackDatetime(ToDateTime(p.temporal)) : 0);
      return;
    case PKind::kTime: {
      out->type.id = TypeId::kTime;
      out->type.scale = p.temporal.microsecond != 0 ? 6 : 0;
      int64_t micros = 0;
      if (IsValidTemporal(p.temporal, true)) {
        micros = ((int64_t{p.temporal.year} * 24 + p.temporal.hour) * 60 + p.temporal.minute) * 60 +
                 p.temporal.second;
        micros = micros * types::kMicrosPerSecond + p.temporal.microsecond;
        micros = std::min(micros, types::kMaxTimeMicros);
      }
      out->value = Value::Time(p.temporal.negative ? -micros : micros);
      return;
    }
    case PKind::kBytes:
      return BindText(session, p.bytes, p.type, arena, out);
    case PKind::kLongData:
      return BindText(session, long_data, p.type, arena, out);
  }
}

void ParseAndPlan(Session& session, Prepared* prepared) {
  sql::EnableVersionComments(MysqlVersionNumber(session.settings().engine_version()),
                             /*is_mariadb=*/false, session.sql_mode(), &prepared->text);
  const StatementCrashContext crash_context(session, prepared->text);
  const WorkMonitorScope monitor(&session.limits());
  sql::ParseOptions options;
  options.sql_mode = session.sql_mode();
  options.dialect = session.settings().dialect();
  options.allow_parameters = true;
  options.lower_case_names = session.HasLowerCaseNames();
  const sql::ParseResult parsed = sql::Parse(prepared->text, options, &prepared->arena);
  if (!parsed.is_last) {
    throw MakeError(ErrorCode::kParseError,
                    "You have an error in your SQL syntax; check the manual that corresponds to "
                    "your MySQL server version for the right syntax to use",
                    std::string_view(prepared->text).substr(parsed.consumed), 1);
  }
  // The protocol sends the number of parameters in two bytes.
  if (parsed.parameter_count > UINT16_MAX) throw MakeError(ErrorCode::kPsManyParam);
  prepared->tree = parsed.statement;
  prepared->parameter_count = parsed.parameter_count;
  if (sql::HasTrait(*prepared->tree, sql::Trait::kNotPreparable))
    throw MakeError(ErrorCode::kUnsupportedPs);
  // Throws ER_NO_DB_ERROR (1046) if a table has no database.
  TablesChangedBy(session, *prepared->tree);
  if (sql::HasTrait(*prepared->tree, sql::Trait::kPlannedWhenPrepared))
    prepared->plan = Plan(session, *prepared);
}

}  // namespace

Prepared::Prepared() = default;
Prepared::~Prepared() = default;

void Prepared::ClearLongData() {
  has_long_data.assign(parameter_count, false);
  long_data.clear();  // Assigning empty strings would keep their capacity.
  long_data.resize(parameter_count);
  long_data_error.reset();
}

std::string_view TrimStatement(std::string_view text) {
  constexpr std::string_view kSpace = " \t\n\v\f\r";
  text.remove_prefix(std::min(text.find_first_not_of(kSpace), text.size()));
  while (!text.empty() && (text.back() == ';' || kSpace.contains(text.back()))) {
    text.remove_suffix(1);
  }
  return text;
}

std::unique_ptr<Prepared> PrepareText(Session& session, std::string_view text) {
  auto prepared = std::make_unique<Prepared>();
  prepared->text = TrimStatement(text);
  prepared->schema = session.current_schema();
  prepared->sql_mode = session.sql_mode();
  ParseAndPlan(session, prepared.get());
  if (prepared->plan != nullptr) prepared->plan->RequirePrivileges(session);
  WarnAboutSyntax(session, *prepared->tree);
  prepared->ClearLongData();
  if (!session.limits().HasRoom()) throw session.limits().OutOfMemoryError();
  return prepared;
}

void CompletePrepared(Session& session, Prepared* prepared) {
  if (prepared->tree != nullptr) return;
  struct EnvironmentScope {
    Session& session;
    SessionSettings::Environment environment;
    EnvironmentScope(Session& s, const Prepared& p)
        : session(s), environment{p.schema, p.sql_mode} {
      session.settings().SwapEnvironment(&environment);
    }
    ~EnvironmentScope() { session.settings().SwapEnvironment(&environment); }
  } scope{session, *prepared};
  const uint32_t parameters = prepared->parameter_count;
  try {
    ParseAndPlan(session, prepared);
  } catch (...) {
    prepared->tree = nullptr;
    prepared->parameter_count = parameters;
    throw;
  }
  if (prepared->parameter_count != parameters) prepared->ClearLongData();
}

RunningStatement::RunningStatement(Session& session, Prepared& prepared) : prepared_(prepared) {
  prepared_.running = true;
  if (prepared.schema != session.current_schema() &&
      prepared.tree->kind != sql::Statement::Kind::kDropDatabase)
    schema_.emplace(session.settings(), prepared.schema);
}

RunningStatement::~RunningStatement() { prepared_.running = false; }

void BindParameters(Session& session, const Prepared& prepared,
                    const protocol::ExecuteRequest& request, Arena* arena,
                    std::vector<plan::Parameter>* out) {
  out->resize(request.parameters.size());
  for (size_t i = 0; i < request.parameters.size(); ++i) {
    BindOne(session, request.parameters[i],
            i < prepared.long_data.size() ? std::string_view(prepared.long_data[i])
                                          : std::string_view(),
            arena, &(*out)[i]);
  }
}

PreparedStatements::~PreparedStatements() { Clear(); }

void PreparedStatements::RequireRoom(uint64_t limit) const {
  if (open_.load() >= limit) throw MakeError(ErrorCode::kMaxPreparedStmtCountReached, limit);
}

void PreparedStatements::RecordOpened(std::string_view name, Prepared* prepared) {
  open_.fetch_add(1);
  prepared->instance = ++last_instance_;
  std::string without_passwords;
  std::string_view text = prepared->text;
  if (prepared->plan == nullptr)  // Statements that have a plan contain no passwords.
    text = without_passwords = LoggedText(text, {}, prepared->sql_mode);
  PreparedStatementInfo statistics{
      prepared->id, std::string(name),
      std::string(TruncateUtf8(text, StatementHistory::kMaxTextBytes))};
  session_.activity().WithHistory([&](StatementHistory& history) {
    history.prepared().emplace(prepared->instance, std::move(statistics));
  });
}

void PreparedStatements::RecordClosed(const Prepared& prepared) {
  open_.fetch_sub(1);
  session_.activity().WithHistory(
      [&](StatementHistory& history) { history.prepared().erase(prepared.instance); });
}

Prepared& PreparedStatements::Add(std::unique_ptr<Prepared> prepared) {
  prepared->id = next_id_++;
  RecordOpened("", prepared.get());
  Prepared& added = *prepared;
  by_id_.emplace(added.id, std::move(prepared));
  return added;
}

Prepared* PreparedStatements::Find(uint32_t id) {
  const auto found = by_id_.find(id);
  return found == by_id_.end() ? nullptr : found->second.get();
}

bool PreparedStatements::Close(uint32_t id) {
  const auto closed = by_id_.extract(id);
  if (closed.empty()) return false;
  RecordClosed(*closed.mapped());
  return true;
}

void PreparedStatements::PutNamed(std::string_view name, std::unique_ptr<Prepared> prepared) {
  RecordOpened(name, prepared.get());
  const bool is_new = by_name_.emplace(LowerName(name), std::move(prepared)).second;
  CHECK(is_new);
}

Prepared* PreparedStatements::FindNamed(std::string_view name) {
  const auto found = by_name_.find(LowerName(name));
  return found == by_name_.end() ? nullptr : found->second.get();
}

Prepared& PreparedStatements::Resolve(Session& session, const sql::ExecuteStatement& execute,
                                      std::vector<plan::Parameter>* parameters) {
  Prepared* prepared = FindNamed(execute.name);
  if (prepared == nullptr) {
    throw MakeError(ErrorCode::kUnknownStmtHandler, execute.name, "EXECUTE");
  }
  if (prepared->running) throw MakeError(ErrorCode::kPsNoRecursion);
  CompletePrepared(session, prepared);
  if (execute.using_variables.size() != prepared->parameter_count) {
    throw MakeError(ErrorCode::kWrongArguments, "EXECUTE");
  }
  parameters->resize(execute.using_variables.size());
  for (size_t i = 0; i < parameters->size(); ++i) {
    plan::Parameter& parameter = (*parameters)[i];
    parameter.value = session.UserVariable(execute.using_variables[i], &parameter.type);
    // Unlike the binary protocol, EXECUTE accepts only an integer for LIMIT.
    if (!parameter.value.is_null() && !parameter.type.IsInteger() && prepared->plan != nullptr &&
        exec::IsRowCountParameter(*prepared->plan, static_cast<uint32_t>(i))) {
      throw MakeError(ErrorCode::kWrongArguments, "EXECUTE");
    }
  }
  return *prepared;
}

bool PreparedStatements::CloseNamed(std::string_view name) {
  const auto found = by_name_.find(LowerName(name));
  if (found == by_name_.end()) return false;
  if (found->second->running) throw MakeError(ErrorCode::kPsNoRecursion);
  RecordClosed(*found->second);
  by_name_.erase(found);
  return true;
}

void PreparedStatements::Clear() {
  open_.fetch_sub(size());
  session_.activity().WithHistory([](StatementHistory& history) { history.prepared().clear(); });
  by_id_.clear();
  by_name_.clear();
}

bool PreparedStatements::HasCursorOrLongData() const {
  return std::any_of(by_id_.begin(), by_id_.end(), [](const auto& entry) {
    const Prepared& prepared = *entry.second;
    return prepared.cursor != nullptr || prepared.long_data_error.has_value() ||
           std::ranges::contains(prepared.has_long_data, true);
  });
}

void PreparedStatements::Save(SessionState* state) const {
  const auto save = [state](const std::string& name, const Prepared& prepared) {
    state->statements.push_back({prepared.id, name, prepared.text, prepared.schema,
                                 prepared.sql_mode, prepared.parameter_count,
                                 prepared.parameter_types});
  };
  state->next_statement_id = next_id_;
  for (const auto& [id, prepared] : by_id_) save("", *prepared);
  for (const auto& [name, prepared] : by_name_) save(name, *prepared);
}

void PreparedStatements::Restore(const SessionState& state) {
  for (const SessionState::Statement& saved : state.statements) {
    auto prepared = std::make_unique<Prepared>();
    prepared->text = saved.text;
    prepared->schema = saved.schema;
    prepared->sql_mode = saved.sql_mode;
    prepared->parameter_count = saved.parameter_count;
    prepared->parameter_types = saved.parameter_types;
    prepared->ClearLongData();
    if (saved.id == 0) {
      if (FindNamed(saved.name) == nullptr) PutNamed(saved.name, std::move(prepared));
    } else if (!by_id_.contains(saved.id)) {
      next_id_ = saved.id;
      Add(std::move(prepared));
    }
  }
  next_id_ = std::max(next_id_, state.next_statement_id);
}

}  // namespace sixfold::server
