#include "core/server/handoff/session_move.h"

#include <algorithm>
#include <bit>

#include "core/base/arena.h"
#include "core/engine/exec/functions/tables.h"
#include "core/engine/plan/services/shared_user_locks.h"
#include "core/engine/txn/transaction_manager.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"
#include "core/engine/types/json/json_print.h"
#include "core/engine/types/numeric/decimal.h"
#include "core/engine/types/temporal/temporal.h"
#include "core/engine/types/temporal/time_zone.h"
#include "core/engine/types/text/collation.h"
#include "core/protocol/constants.h"
#include "core/server/auth/accounts.h"
#include "core/server/handoff/session_state.h"
#include "core/server/instance.h"
#include "core/server/server.h"
#include "core/server/session/session.h"
#include "core/server/variables/variable_ids.h"

namespace sixfold::server {
namespace {

using types::DataType;
using types::TypeId;
using types::Value;
using types::ValueKind;

// The maximum wait for this instance to catch up. It is short because the proxy gives up after
// confirm_handoff_ms.
constexpr uint64_t kCatchUpMs = 500;

const std::vector<VariableValue>& VariableDefaults() {
  static const std::vector<VariableValue> kDefaults = [] {
    std::vector<VariableValue> defaults;
    for (const VariableDef& def : AllVariables()) defaults.push_back(VariableDefault(def));
    return defaults;
  }();
  return kDefaults;
}

SqlError NotRestored(std::string_view what) {
  return SqlError(ErrorCode::kUnknownError, "HY000",
                  fmt::format("{} cannot be restored here", what));
}

const types::Collation& CollationOf(uint16_t id) {
  const types::Collation* collation = types::FindCollation(id);
  if (collation == nullptr) throw NotRestored("a collation");
  return *collation;
}

SessionState::UserVariable SavedVariable(const std::string& name, const DataType& type,
                                         const Value& value) {
  SessionState::UserVariable saved{name, type, value.kind(), 0, ""};
  switch (value.kind()) {
    case ValueKind::kNull:
      break;
    case ValueKind::kDouble:
      saved.bits = std::bit_cast<uint64_t>(value.double_value());
      break;
    case ValueKind::kDecimal:
      saved.bytes = value.decimal().ToString();
      break;
    case ValueKind::kString:
      saved.bytes = value.bytes();
      break;
    case ValueKind::kJson:
      saved.bytes = types::PrintJson(types::JsonView(value.bytes()));
      break;
    case ValueKind::kInt:
    case ValueKind::kUint:
    case ValueKind::kDate:
    case ValueKind::kTime:
    case ValueKind::kDatetime:
      saved.bits = value.uint_value();
      break;
  }
  return saved;
}

/// Returns true if an expression of `type` can have a value of `kind`.
bool MatchesType(ValueKind kind, const DataType& type) {
  switch (kind) {
    case ValueKind::kNull:
      return true;
    case ValueKind::kInt:
    case ValueKind::kUint:
      return type.IsInteger() || type.id == TypeId::kYear;
    case ValueKind::kDouble:
      return type.id == TypeId::kFloat || type.id == TypeId::kDouble;
    case ValueKind::kDecimal:
      return type.id == TypeId::kDecimal;
    case ValueKind::kString:
      return type.IsString() && type.collation != nullptr;
    case ValueKind::kDate:
      return type.id == TypeId::kDate;
    case ValueKind::kTime:
      return type.id == TypeId::kTime;
    case ValueKind::kDatetime:
      return type.id == TypeId::kDatetime || type.id == TypeId::kTimestamp;
    case ValueKind::kJson:
      return type.id == TypeId::kJson;
  }
  return false;
}

/// Returns a type for a value whose saved type does not match it. For example, an ENUM value
/// becomes a VARCHAR, because the list of members is not saved.
DataType PlainType(ValueKind kind, const DataType& given) {
  DataType type;
  type.length = given.length;
  type.scale = given.scale;
  type.precision = given.precision;
  type.is_unsigned = kind == ValueKind::kUint;
  switch (kind) {
    case ValueKind::kNull:
      break;
    case ValueKind::kInt:
    case ValueKind::kUint:
      type.id = TypeId::kBigInt;
      break;
    case ValueKind::kDouble:
      type.id = TypeId::kDouble;
      break;
    case ValueKind::kDecimal:
      type.id = TypeId::kDecimal;
      break;
    case ValueKind::kString:
      type.id = TypeId::kVarchar;
      type.collation = given.collation != nullptr ? given.collation : &types::kBinaryCollation;
      break;
    case ValueKind::kDate:
      type.id = TypeId::kDate;
      break;
    case ValueKind::kTime:
      type.id = TypeId::kTime;
      break;
    case ValueKind::kDatetime:
      type.id = TypeId::kDatetime;
      break;
    case ValueKind::kJson:
      type.id = TypeId::kJson;
      break;
  }
  return type;
}

bool IsDate(const types::DateTime& t) {
  return t.year >= 0 && t.year <= 9999 && t.month >= 0 && t.month <= 12 && t.day >= 0 &&
         t.day <= 31;
}

bool IsTimeOfDay(const types::DateTime& t) {
  return t.hour >= 0 && t.hour <= 23 && t.minute >= 0 && t.minute <= 59 && t.second >= 0 &&
         t.second <= 59 && t.microsecond >= 0 && t.microsecond < types::kMicrosPerSecond;
}

/// Returns the value of a saved user variable, which points into `saved` or `arena`. Throws
/// SqlError if it is invalid.
Value RestoredValue(const SessionState::UserVariable& saved, Arena* arena) {
  const auto integer = static_cast<int64_t>(saved.bits);
  switch (saved.kind) {
    case ValueKind::kNull:
      return Value::Null();
    case ValueKind::kInt:
      return Value::Int(integer);
    case ValueKind::kUint:
      return Value::Uint(saved.bits);
    case ValueKind::kDouble:
      return Value::Double(std::bit_cast<double>(saved.bits));
    case ValueKind::kDecimal: {
      auto* decimal = arena->New<types::Decimal>();
      size_t consumed = 0;
      types::Decimal::FromString(saved.bytes, decimal, &consumed);
      if (consumed == 0 || consumed != saved.bytes.size()) break;
      return Value::DecimalRef(decimal);
    }
    case ValueKind::kString:
      return Value::String(saved.bytes);
    case ValueKind::kDate:
      if (!IsDate(types::UnpackDate(integer))) break;
      return Value::Date(integer);
    case ValueKind::kTime:
      if (integer < -types::kMaxTimeMicros || integer > types::kMaxTimeMicros) break;
      return Value::Time(integer);
    case ValueKind::kDatetime: {
      const types::DateTime t = types::UnpackDatetime(integer);
      if (!IsDate(t) || !IsTimeOfDay(t)) break;
      return Value::Datetime(integer);
    }
    case ValueKind::kJson: {
      types::Json json;
      std::string error;
      size_t error_at = 0;
      if (!types::ParseJson(saved.bytes, &json, &error, &error_at)) break;
      return types::JsonValue(json, arena);
    }
  }
  throw NotRestored("a user variable");
}

void RestoreSettings(SessionSettings& settings, const SessionState& state) {
  std::vector<VariableValue> wanted = VariableDefaults();
  const auto all = AllVariables();
  for (const SessionState::Variable& saved : state.variables) {
    const VariableIndex index = FindVariable(saved.name);
    if (index == kNoVariable || !all[index].has_session()) throw NotRestored(saved.name);
    VariableValue value;
    if (!saved.null && !ParseVariable(all[index], saved.text, &value))
      throw NotRestored(saved.name);
    value.null = saved.null;
    wanted[index] = std::move(value);
  }
  if (types::TimeZone::Find(wanted[vars::TimeZone()].text) == nullptr)
    throw NotRestored("time_zone");
  settings.RestoreVariables(std::move(wanted));
  const types::Collation& client = CollationOf(state.client_collation);
  const types::Collation& connection = CollationOf(state.connection_collation);
  const types::Collation* results =
      state.results_collation == 0 ? nullptr : &CollationOf(state.results_collation);
  if (client.charset->mbminlen != 1) throw NotRestored("character_set_client");
  settings.RestoreCollations(client, connection, results);
  std::string schema = state.schema;
  settings.SwapSchema(&schema);  // SetSchema() would report a change to the client.
}

/// Restores the values that earlier statements have left for the next one.
void RestoreResults(Session& session, const SessionState& state) {
  session.transaction_state().next_transaction() = {state.next_isolation, state.next_read_only,
                                                    state.next_starts_read_only};
  StatementState& statement = session.statement();
  statement.SetFixedTime(state.fixed_time_us);
  statement.set_last_insert_id(state.last_insert_id);
  statement.set_null_is_last_id(state.null_is_last_id);
  statement.set_found_rows(state.found_rows);
}

void RestoreUserVariable(Session& session, const SessionState::UserVariable& saved) {
  Arena arena;
  const Value value = RestoredValue(saved, &arena);
  session.SetUserVariable(
      saved.name, value,
      MatchesType(saved.kind, saved.type) ? saved.type : PlainType(saved.kind, saved.type));
}

void RestoreClient(Session& session, const SessionState& state) {
  session.security().set_user(state.user);
  session.settings().set_capabilities(state.capabilities);
  session.activity().set_connect_attributes(state.attributes);
}

void RestoreContents(Session& session, const SessionState& state) {
  RestoreSettings(session.settings(), state);
  RestoreResults(session, state);
  session.statement().End(state.row_count);
  for (const SessionState::UserVariable& saved : state.user_variables)
    RestoreUserVariable(session, saved);
  session.activity().SetCommand("Sleep", "", false);
  session.activity().SetSchema(state.schema);
}

bool HaveSameSettings(const SessionState& a, const SessionState& b) {
  return a.variables == b.variables && a.schema == b.schema &&
         a.client_collation == b.client_collation &&
         a.connection_collation == b.connection_collation &&
         a.results_collation == b.results_collation;
}

/// Returns true if `variables`, which is sorted by name, has `wanted` with the same value.
bool HasUserVariable(const std::vector<SessionState::UserVariable>& variables,
                     const SessionState::UserVariable& wanted) {
  const auto found =
      std::ranges::lower_bound(variables, wanted.name, {}, &SessionState::UserVariable::name);
  return found != variables.end() && found->name == wanted.name && found->kind == wanted.kind &&
         found->bits == wanted.bits && found->bytes == wanted.bytes &&
         found->type.collation == wanted.type.collation;
}

}  // namespace

bool IsPinnedToProcess(Session& session) {
  const plan::SharedUserLocks* const shared = session.shared_user_locks();
  return (shared != nullptr && shared->holds_any()) || session.security().tls() != nullptr ||
         session.transaction_state().xa() != nullptr || !session.resources().empty() ||
         exec::HoldsNamedLocks(session.connection_id().value());
}

void SaveSession(Session& session, SessionState* state) {
  const SecurityContext& security = session.security();
  const SessionSettings& settings = session.settings();
  const StatementState& statement = session.statement();
  const TransactionState::NextTransaction& next = session.transaction_state().next_transaction();

  state->connection_id = session.connection_id().value();
  state->seen_lsn = session.server().instance().transactions()->SnapshotLsn().value();
  state->user = security.user();
  state->account = {security.bound_account()->account.user, security.bound_account()->account.host};
  state->roles = security.bound_account()->active_roles;
  state->must_change_password = security.must_change_password();
  state->capabilities = settings.capabilities();
  state->attributes = session.activity().connect_attributes();

  state->schema = settings.schema();
  state->client_collation = settings.client_collation()->id;
  state->connection_collation = settings.connection_collation()->id;
  state->results_collation =
      settings.results_collation() == nullptr ? 0 : settings.results_collation()->id;
  const auto all = AllVariables();
  for (VariableIndex i = 0; i < all.size(); ++i) {
    const VariableValue& value = settings.Variable(i);
    if (!all[i].has_session() || value == VariableDefaults()[i]) continue;
    state->variables.push_back(
        {std::string(all[i].name), value.null ? "" : VariableText(all[i], value), value.null});
  }
  state->fixed_time_us = statement.fixed_time_us();
  state->next_isolation = static_cast<int8_t>(next.isolation);
  state->next_read_only = static_cast<int8_t>(next.read_only);
  state->next_starts_read_only = next.start_read_only;

  state->last_insert_id = statement.last_insert_id();
  state->found_rows = statement.found_rows();
  state->row_count = statement.row_count();
  state->null_is_last_id = statement.null_is_last_id();
  for (const auto& [name, slot] : session.user_variables().all())
    state->user_variables.push_back(SavedVariable(name, slot.type, slot.value));
}

bool RestoreSession(Session& session, const SessionState& state) {
  Server& server = session.server();
  const Lsn seen(state.seen_lsn);
  const auto caught_up = [&] { return server.instance().transactions()->SnapshotLsn() >= seen; };
  if (!caught_up() && !session.WaitFor(caught_up, kCatchUpMs, /*sleeps=*/false)) return false;
  RestoreClient(session, state);
  session.security().set_must_change_password(state.must_change_password);
  server.accounts().Readmit(session, state.account, state.roles);
  RestoreContents(session, state);
  return true;
}

void RestorePeerSession(Session& session, const SessionState& state) {
  RestoreClient(session, state);
  AssumePeerAccount(session, state);
  RestoreContents(session, state);
}

void AssumePeerAccount(Session& session, const SessionState& state) {
  session.security().set_must_change_password(state.must_change_password);
  const std::string name = fmt::format("{}@{}", state.account.first, state.account.second);
  if (const BoundAccount* bound = session.security().bound_account();
      bound != nullptr && session.account() == name && bound->active_roles == state.roles)
    return;
  std::unique_ptr<BoundAccount> account = session.server().accounts().Definer(name);
  account->active_roles = state.roles;
  session.security().set_bound_account(std::move(account));
  session.SetAccount(name);
}

SessionState SaveSessionCopy(Session& session) {
  SessionState state;
  SaveSession(session, &state);
  state.challenge.resize(protocol::kScrambleBytes);  // A copy never authenticates.
  return state;
}

void UpdateSession(Session& session, const SessionState& from, const SessionState& to) {
  if (!HaveSameSettings(from, to)) RestoreSettings(session.settings(), to);
  if (from.schema != to.schema) session.activity().SetSchema(to.schema);
  RestoreResults(session, to);
  for (const SessionState::UserVariable& saved : to.user_variables)
    if (!HasUserVariable(from.user_variables, saved)) RestoreUserVariable(session, saved);
}

}  // namespace sixfold::server
