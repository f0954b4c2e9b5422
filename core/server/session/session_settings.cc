#include "core/server/session/session_settings.h"

#include <cmath>

#include "core/base/arena.h"
#include "core/base/bytes.h"
#include "core/engine/plan/optimizer_switch.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"
#include "core/engine/types/sql_mode.h"
#include "core/engine/types/temporal/locale.h"
#include "core/engine/types/temporal/time_zone.h"
#include "core/engine/types/text/collation.h"
#include "core/protocol/constants.h"
#include "core/server/instance.h"
#include "core/server/monitor/optimizer_traces.h"
#include "core/server/monitor/statement_profiles.h"
#include "core/server/session/statement_state.h"
#include "core/server/variables/variable_ids.h"
#include "core/server/variables/versioned_variables.h"

namespace sixfold::server {
namespace {

using types::DataType;
using types::TypeId;
using types::Value;

const types::Charset& RequireCharset(std::string_view name) {
  const types::Charset* charset = types::FindCharset(name);
  if (charset == nullptr) throw MakeError(ErrorCode::kUnknownCharacterSet, name);
  return *charset;
}

const types::Collation& RequireCollation(std::string_view name) {
  const types::Collation* collation = types::FindCollation(name);
  if (collation == nullptr) throw MakeError(ErrorCode::kUnknownCollation, name);
  return *collation;
}

VariableValue TextValue(std::string_view text) {
  VariableValue value;
  value.text = text;
  return value;
}

VariableValue IntegerValue(uint64_t number) {
  VariableValue value;
  value.integer = static_cast<int64_t>(number);
  return value;
}

void ValidateTimeZone(std::string_view name) {
  if (types::TimeZone::Find(name) == nullptr) throw MakeError(ErrorCode::kUnknownTimeZone, name);
}

bool IsClientCharset(const types::Charset& charset) { return charset.mbminlen == 1; }

}  // namespace

SessionSettings::SessionSettings(ConnectionId id, const GlobalVariables& globals,
                                 const Instance& instance, StatementState& statement,
                                 StatementProfiles& profiles, OptimizerTraces& traces)
    : id_(id),
      globals_(globals),
      instance_(instance),
      statement_(statement),
      profiles_(profiles),
      traces_(traces),
      variables_(globals.Snapshot()) {
  LoadCachedVariables();
}

void SessionSettings::ResetVariables() {
  variables_.Reset(globals_.Snapshot());
  LoadCachedVariables();
}

void SessionSettings::RestoreVariables(std::vector<VariableValue> values) {
  const auto all = AllVariables();
  // The session keeps its own value wherever the global value of this instance differs.
  for (VariableIndex i = 0; i < all.size(); ++i)
    if (all[i].has_session() && Variable(i) != values[i]) variables_.Set(i, std::move(values[i]));
  LoadCachedVariables();
}

void SessionSettings::LoadCachedVariables() {
  client_collation_ =
      &types::DefaultCollation(RequireCharset(Variable(vars::CharacterSetClient()).text));
  connection_collation_ = types::FindCollation(Variable(vars::CollationConnection()).text);
  const VariableValue& results = Variable(vars::CharacterSetResults());
  results_collation_ =
      results.null ? nullptr : &types::DefaultCollation(RequireCharset(results.text));
  for (VariableIndex index :
       {vars::Autocommit(), vars::SqlMode(), vars::TimeZone(), vars::MaxExecutionTime(),
        vars::MaxErrorCount(), vars::SqlNotes(), vars::LongQueryTime(), vars::ForeignKeyChecks(),
        vars::UniqueChecks(), vars::Profiling(), vars::OptimizerTrace(),
        vars::OptimizerTraceOffset(), vars::SqlLogBin(), vars::LcTimeNames()}) {
    CacheVariable(index);
  }
}

void SessionSettings::CacheVariable(VariableIndex index) {
  plan_variables_.clear();
  const VariableValue& value = Variable(index);
  if (index == vars::Autocommit()) {
    autocommit_ = value.integer != 0;
  } else if (index == vars::SqlMode()) {
    binlog_.settings.sql_mode = sql_mode_ = static_cast<uint64_t>(value.integer);
  } else if (index == vars::TimeZone()) {
    binlog_.settings.time_zone = time_zone_ = value.text;
  } else if (index == vars::LcTimeNames()) {
    const types::Locale* locale = types::FindLocale(value.text);
    binlog_.settings.locale =
        locale == nullptr ? 0 : static_cast<uint16_t>(locale - types::Locales().data());
  } else if (index == vars::MaxExecutionTime()) {
    max_execution_time_ms_ = static_cast<uint64_t>(value.integer);
  } else if (index == vars::MaxErrorCount()) {
    statement_.SetMaxErrorCount(static_cast<uint32_t>(value.integer));
  } else if (index == vars::LongQueryTime()) {
    long_query_time_us_ = static_cast<uint64_t>(value.real * 1e6);
  } else if (index == vars::ForeignKeyChecks()) {
    foreign_key_checks_ = value.integer != 0;
  } else if (index == vars::UniqueChecks()) {
    unique_checks_ = value.integer != 0;
  } else if (index == vars::SqlLogBin()) {
    binlog_.enabled = value.integer != 0;
  } else if (index == vars::SqlNotes()) {
    statement_.SetRecordsNotes(value.integer != 0);
  } else if (index == vars::Profiling()) {
    profiles_.set_on(value.integer != 0);
  } else if (index == vars::OptimizerTrace()) {
    traces_.set_on((value.integer & 1) != 0);  // The first flag is "enabled".
  } else if (index == vars::OptimizerTraceOffset() || index == vars::OptimizerTraceLimit()) {
    traces_.SetWindow(Variable(vars::OptimizerTraceOffset()).integer,
                      static_cast<uint64_t>(Variable(vars::OptimizerTraceLimit()).integer));
  }
}

const std::string& SessionSettings::PlanVariables(plan::SessionContext& session) {
  if (!plan_variables_.empty()) return plan_variables_;
  PutFixed(&plan_variables_, sql_mode_);
  PutFixed(&plan_variables_, connection_collation_->id);
  PutFixed(&plan_variables_, client_collation_->id);
  PutFixed(&plan_variables_, Variable(vars::DivPrecisionIncrement()).integer);
  PutFixed(&plan_variables_, Variable(vars::GroupConcatMaxLen()).integer);
  PutFixed(&plan_variables_, Variable(vars::SqlAutoIsNull()).integer);
  PutLengthPrefixed(&plan_variables_, time_zone_);
  plan_variables_.push_back(static_cast<char>(plan::IsConditionPushdownEnabled(session)));
  return plan_variables_;
}

void SessionSettings::SetClientCollation(uint16_t id) {
  plan_variables_.clear();
  const types::Collation* collation = types::FindCollation(id);
  if (collation == nullptr || !IsClientCharset(*collation->charset)) {
    collation = types::FindCollation(Variable(vars::CollationServer()).text);
  }
  client_collation_ = collation;
  connection_collation_ = collation;
  results_collation_ = collation;
  for (VariableIndex index :
       {vars::CharacterSetClient(), vars::CharacterSetConnection(), vars::CharacterSetResults()}) {
    variables_.Set(index, TextValue(collation->charset->name));
  }
  variables_.Set(vars::CollationConnection(), TextValue(collation->name));
}

void SessionSettings::SetNames(std::string_view charset_name, std::string_view collation_name) {
  const types::Charset& charset =
      charset_name.empty() ? types::kUtf8mb4Charset : RequireCharset(charset_name);
  if (!IsClientCharset(charset)) {
    throw MakeError(ErrorCode::kWrongValueForVar, "character_set_client", charset.name);
  }
  if (collation_name.empty() && &charset == &types::kUtf8mb4Charset)
    collation_name = Variable(vars::Resolve("default_collation_for_utf8mb4")).text;
  const types::Collation& collation =
      collation_name.empty() ? types::DefaultCollation(charset) : RequireCollation(collation_name);
  if (collation.charset != &charset) {
    throw MakeError(ErrorCode::kCollationCharsetMismatch, collation.name, charset.name);
  }
  SetClientCollation(collation.id);
  client_collation_ = results_collation_ = &types::DefaultCollation(charset);
  for (VariableIndex index :
       {vars::CharacterSetClient(), vars::CharacterSetResults(), vars::CharacterSetConnection()}) {
    TrackVariable(index);
  }
}

void SessionSettings::RestoreCollations(const types::Collation& client,
                                        const types::Collation& connection,
                                        const types::Collation* results) {
  client_collation_ = &client;
  connection_collation_ = &connection;
  results_collation_ = results;
  plan_variables_.clear();
}

void SessionSettings::SetSchema(std::string schema, const types::Collation* collation) {
  schema_ = std::move(schema);
  // Without a current database, collation_database takes the value of collation_server.
  if (collation == nullptr && schema_.empty())
    collation = types::FindCollation(Variable(vars::CollationServer()).text);
  if (collation != nullptr) {
    VariableValue name;
    name.text = collation->charset->name;
    variables_.Set(vars::CharacterSetDatabase(), name);
    name.text = collation->name;
    variables_.Set(vars::CollationDatabase(), name);
  }
  if (Variable(vars::SessionTrackSchema()).integer != 0) {
    changes_.schema_changed = true;
    changes_.schema = schema_;
  }
}

void SessionSettings::SwapEnvironment(Environment* environment) {
  std::swap(schema_, environment->schema);
  if (environment->sql_mode != sql_mode_) {
    std::swap(sql_mode_, environment->sql_mode);
    binlog_.settings.sql_mode = sql_mode_;
    variables_.Set(vars::SqlMode(), IntegerValue(sql_mode_));
    plan_variables_.clear();
  }
  const types::Collation* collation = environment->connection_collation;
  environment->connection_collation = connection_collation_;
  if (collation == nullptr || collation == connection_collation_) return;
  connection_collation_ = collation;
  variables_.Set(vars::CollationConnection(), TextValue(collation->name));
  variables_.Set(vars::CharacterSetConnection(), TextValue(collation->charset->name));
  plan_variables_.clear();
}

void SessionSettings::ApplyVariable(VariableIndex index, VariableValue value) {
  index = CanonicalVariable(index);
  if (index == vars::CharacterSetClient() || index == vars::CharacterSetResults() ||
      index == vars::CharacterSetConnection() || index == vars::CharacterSetDatabase() ||
      index == vars::CharacterSetServer() || index == vars::CharacterSetFilesystem()) {
    const types::Collation* collation = nullptr;
    if (!value.null) {
      const types::Charset& charset = RequireCharset(value.text);
      value.text = charset.name;
      collation = &types::DefaultCollation(charset);
      if (index == vars::CharacterSetClient() && !IsClientCharset(charset)) {
        throw MakeError(ErrorCode::kWrongValueForVar, "character_set_client", charset.name);
      }
    } else if (index != vars::CharacterSetResults()) {
      throw MakeError(ErrorCode::kWrongValueForVar, AllVariables()[index].name, "NULL");
    }
    if (index == vars::CharacterSetClient()) client_collation_ = collation;
    if (index == vars::CharacterSetResults()) results_collation_ = collation;
    if (index == vars::CharacterSetConnection()) {
      connection_collation_ = collation;
      variables_.Set(vars::CollationConnection(), TextValue(collation->name));
    }
    if (index == vars::CharacterSetDatabase()) {
      variables_.Set(vars::CollationDatabase(), TextValue(collation->name));
    }
    if (index == vars::CharacterSetServer()) {
      variables_.Set(vars::CollationServer(), TextValue(collation->name));
    }
  } else if (index == vars::CollationConnection() || index == vars::CollationDatabase() ||
             index == vars::CollationServer()) {
    const types::Collation& collation = RequireCollation(value.text);
    value.text = collation.name;
    if (index == vars::CollationConnection()) {
      connection_collation_ = &collation;
      variables_.Set(vars::CharacterSetConnection(), TextValue(collation.charset->name));
    } else if (index == vars::CollationDatabase()) {
      variables_.Set(vars::CharacterSetDatabase(), TextValue(collation.charset->name));
    } else {
      variables_.Set(vars::CharacterSetServer(), TextValue(collation.charset->name));
    }
  } else if (index == vars::SqlMode()) {
    const auto mode = types::SqlModeFromNumber(static_cast<uint64_t>(value.integer));
    if (!mode) throw MakeError(ErrorCode::kWrongValueForVar, "sql_mode", value.integer);
    value.integer = static_cast<int64_t>(*mode);
  } else if (index == vars::Timestamp()) {
    statement_.SetFixedTime(value.real > 0 ? std::llround(value.real * 1e6) : 0);
  } else if (index == vars::LastInsertId() || index == vars::Identity()) {
    statement_.set_last_insert_id(static_cast<uint64_t>(value.integer));
  } else if (index == vars::RandSeed1() || index == vars::RandSeed2()) {
    const auto seed = static_cast<uint64_t>(std::exchange(value.integer, 0));  // It reads as 0.
    statement_.SetRandSeed(index == vars::RandSeed1() ? 0 : 1, seed);
  } else if (index == vars::TimeZone()) {
    ValidateTimeZone(value.text);
  } else if (index == vars::MaxJoinSize()) {
    variables_.Set(vars::SqlBigSelects(), SqlBigSelectsFor(value));
  }
  variables_.Set(index, std::move(value));
  CacheVariable(index);
  TrackVariable(index);
}

void SessionSettings::TrackVariable(VariableIndex index) {
  if (!(capabilities_ & protocol::capability::kSessionTrack)) return;
  const std::string& tracked = Variable(vars::SessionTrackSystemVariables()).text;
  const VariableDef& def = AllVariables()[index];
  if (tracked != "*") {
    const std::string list = "," + tracked + ",";
    if (!list.contains("," + std::string(def.name) + ",")) return;
  }
  changes_.variables.emplace_back(def.name, VariableText(def, Variable(index)));
}

VariableValue SessionSettings::CurrentValue(VariableIndex index, bool global) const {
  if (index == vars::ReadOnly() || index == vars::SuperReadOnly() ||
      index == vars::InnodbReadOnly()) {
    if (!instance_.accepts_writes()) return IntegerValue(1);
    return globals_.Get(index);
  }
  index = CanonicalVariable(index);
  if (global) return globals_.Get(index);
  if (!AllVariables()[index].has_session()) return globals_.Get(index);
  if (index == vars::LastInsertId() || index == vars::Identity())
    return IntegerValue(statement_.last_insert_id());
  if (index == vars::PseudoThreadId() && Variable(index).integer == 0)
    return IntegerValue(id_.value());
  if (index == vars::WarningCount()) return IntegerValue(statement_.previous_warning_count());
  if (index == vars::ErrorCount()) return IntegerValue(statement_.previous_error_count());
  if (index == vars::Timestamp()) {
    VariableValue value;
    value.real = static_cast<double>(statement_.time_us()) / 1e6;
    return value;
  }
  return Variable(index);
}

Value SessionSettings::SystemVariable(std::string_view name, plan::VariableScope scope,
                                      DataType* type, Arena* arena) const {
  const VariableIndex index = FindVariableIn(engine_version(), name);
  if (index == kNoVariable) throw MakeError(ErrorCode::kUnknownSystemVariable, name);
  const VariableDef& def = AllVariables()[index];
  if (scope == plan::VariableScope::kGlobal && !def.has_global()) {
    throw MakeError(ErrorCode::kIncorrectGlobalLocalVar, def.name, "SESSION");
  }
  if (scope == plan::VariableScope::kSession && !def.has_session()) {
    throw MakeError(ErrorCode::kIncorrectGlobalLocalVar, def.name, "GLOBAL");
  }
  const bool global = scope == plan::VariableScope::kGlobal || !def.has_session();
  const VariableValue value = CurrentValue(index, global);
  *type = DataType{};
  type->nullable = true;
  switch (def.type) {
    case VariableType::kBool:
    case VariableType::kInt:
      type->id = TypeId::kBigInt;
      type->length = def.type == VariableType::kBool ? 1 : 21;
      return Value::Int(value.integer);
    case VariableType::kUint:
      type->id = TypeId::kBigInt;
      type->is_unsigned = true;
      type->length = 21;
      return Value::Uint(static_cast<uint64_t>(value.integer));
    case VariableType::kDouble:
      type->id = TypeId::kDouble;
      type->scale = 6;
      type->length = 23;
      return Value::Double(value.real);
    case VariableType::kEnum:
    case VariableType::kSet:
    case VariableType::kFlags:
    case VariableType::kString:
      break;
  }
  constexpr uint32_t kMaxTextLength = 65535 / 3;
  type->id = TypeId::kVarchar;
  type->collation = &types::kUtf8mb3Collation;
  type->length = kMaxTextLength;
  if (value.null) return Value::Null();
  const std::string text = VariableText(def, value);
  return Value::String(arena->Copy(text));
}

uint64_t SessionSettings::UnsignedVariable(std::string_view name) const {
  const VariableIndex index = FindVariable(name);
  if (index == kNoVariable) throw MakeError(ErrorCode::kUnknownSystemVariable, name);
  const VariableDef& def = AllVariables()[index];
  const VariableValue value = CurrentValue(index, !def.has_session());
  if (def.type == VariableType::kDouble) return static_cast<uint64_t>(value.real);
  return static_cast<uint64_t>(value.integer);
}

EngineVersion SessionSettings::engine_version() const {
  return static_cast<EngineVersion>(Variable(vars::SixfoldEngineVersion()).integer);
}

std::optional<EngineVersion> SessionSettings::dialect() const {
  if (Variable(vars::PseudoReplicaMode()).integer != 0) return std::nullopt;
  return engine_version();
}

uint64_t SessionSettings::max_allowed_packet() const {
  return static_cast<uint64_t>(Variable(vars::MaxAllowedPacket()).integer);
}

uint64_t SessionSettings::idle_timeout_ms() const {
  const bool interactive = (capabilities_ & protocol::capability::kInteractive) != 0;
  const VariableIndex index = interactive ? vars::InteractiveTimeout() : vars::WaitTimeout();
  return static_cast<uint64_t>(Variable(index).integer) * 1000;
}

}  // namespace sixfold::server
