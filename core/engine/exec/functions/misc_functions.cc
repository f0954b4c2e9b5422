// Implements the information, locking, UUID and miscellaneous functions.
#include "core/base/clock.h"
#include "core/base/random.h"
#include "core/base/uuid.h"
#include "core/engine/exec/functions/arguments.h"
#include "core/engine/exec/functions/tables.h"
#include "core/engine/exec/functions/user_locks.h"
#include "core/engine/exec/functions/uuid_short.h"
#include "core/engine/exec/server_files.h"
#include "core/engine/plan/expression/execution.h"
#include "core/engine/plan/session_context.h"
#include "core/engine/types/error/diagnostics.h"
#include "core/engine/types/error/error_classes.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"
#include "core/engine/types/numeric/saturating_cast.h"
#include "core/engine/types/text/charset.h"
#include "core/engine/types/text/message_text.h"

namespace sixfold::exec {
namespace {

using std::string_view;
using types::Value;

// Binds a function that returns a name. Names are system constants in the system character set,
// regardless of the connection's character set.
template <uint32_t length>
void BindName(FunctionCall& call, BindContext&) {
  BindSystemText(call, length);
}

void BindUuidText(FunctionCall& call, BindContext& context) { BindPlainText(call, context, 36); }

Value EvalDatabase(const FunctionCall&, EvalContext& context) {
  const std::string& schema = context.session().current_schema();
  return schema.empty() ? Value::Null() : TextResult(context, schema);
}
Value EvalUser(const FunctionCall&, EvalContext& context) {
  return TextResult(context, context.session().user() + "@" + context.session().host());
}
Value EvalCurrentUser(const FunctionCall&, EvalContext& context) {
  return TextResult(context, context.session().account());
}

Value ServerVariable(std::string_view name, EvalContext& context) {
  types::DataType type;
  return context.instance().SystemVariable(name, plan::VariableScope::kGlobal, &type,
                                           context.arena);
}

Value EvalVersion(const FunctionCall&, EvalContext& context) {
  return ServerVariable("version", context);
}

Value EvalAuroraVersion(const FunctionCall&, EvalContext& context) {
  return ServerVariable("aurora_version", context);
}

Value EvalConnectionId(const FunctionCall&, EvalContext& context) {
  const uint64_t replayed = context.environment->UnsignedVariable("pseudo_thread_id");
  return Value::Uint(replayed != 0 ? replayed : context.instance().connection_id().value());
}
Value EvalRowCount(const FunctionCall&, EvalContext& context) {
  return Value::Int(context.session().row_count());
}
Value EvalFoundRows(const FunctionCall&, EvalContext& context) {
  return Value::Int(static_cast<int64_t>(context.session().found_rows()));
}

Value EvalLastInsertId(const FunctionCall& call, EvalContext& context) {
  if (call.args().empty()) return Value::Uint(context.session().last_insert_id());
  int64_t id;
  const bool is_null = !IntArg(call, 0, context, &id);
  context.session().set_last_insert_id(is_null ? 0 : static_cast<uint64_t>(id));
  if (context.execution != nullptr) context.execution->sets_insert_id = true;
  if (is_null) return Value::Null();
  return Value::Uint(static_cast<uint64_t>(id));
}

/// Converts a timeout that is not negative. The result can be added to a time without overflow.
uint64_t WaitMillis(double seconds) {
  return static_cast<uint64_t>(types::SaturatingCast<int64_t>(seconds * 1000));
}

Value EvalSleep(const FunctionCall& call, EvalContext& context) {
  double seconds;
  if (!DoubleArg(call, 0, context, &seconds) || seconds < 0)
    throw MakeError(ErrorCode::kWrongArguments, "sleep");
  context.session().WaitFor([] { return false; }, WaitMillis(seconds),
                            /*sleeps=*/true);
  return Value::Int(0);
}

Value EvalBenchmark(const FunctionCall& call, EvalContext& context) {
  int64_t count;
  if (!IntArg(call, 0, context, &count) || count < 0) return Value::Null();
  for (int64_t i = 0; i < count; ++i) {
    (void)call.EvalArg(1, context);
    if (i % 1024 == 0) context.environment->CheckInterrupted();
  }
  return Value::Int(0);
}

/// Returns a UUID in the version 1 format, like MySQL: a timestamp followed by a random node ID.
Value EvalUuid(const FunctionCall&, EvalContext& context) {
  // The timestamp counts 100 ns intervals since 1582-10-15.
  const uint64_t time = static_cast<uint64_t>(context.instance().clock().WallMicros()) * 10 +
                        0x01B21DD213814000ull + context.session().random().Uniform(10);
  const uint64_t node = context.session().random().Next64();
  return TextResult(context,
                    fmt::format("{:08x}-{:04x}-{:04x}-{:04x}-{:012x}", static_cast<uint32_t>(time),
                                static_cast<uint16_t>(time >> 32), 0x1000 | (time >> 48 & 0x0fff),
                                0x8000 | (node >> 48 & 0x3fff), node & 0xffffffffffffull));
}

Value EvalUuidShort(const FunctionCall&, EvalContext& context) {
  const uint64_t seconds =
      static_cast<uint64_t>(context.instance().clock().WallMicros()) / 1'000'000;
  return Value::Uint(NextUuidShort(context.instance().connection_id().value(), seconds));
}

void BindIsUuid(FunctionCall& call, BindContext&) {
  BindBool(call);
  types::DataType type = call.type();
  type.nullable = true;
  call.set_type(std::move(type));
}

std::optional<Uuid> ParseUuid(string_view text) {
  if (text.size() == 38 && text.front() == '{' && text.back() == '}') text = text.substr(1, 36);
  if (text.size() == 32) {
    std::string dashed(text);
    for (const size_t at : {8, 13, 18, 23}) dashed.insert(at, "-");
    return Uuid::Parse(dashed);
  }
  return Uuid::Parse(text);
}

Value EvalIsUuid(const FunctionCall& call, EvalContext& context) {
  string_view text;
  if (!Utf8Arg(call, 0, context, &text)) return Value::Null();
  return Value::Bool(ParseUuid(text).has_value());
}

/// Swaps the time fields of a binary UUID. The stored form starts with the high part of the
/// timestamp, so that UUIDs sort in the order in which they were generated.
std::string SwapUuid(string_view bytes, bool to_stored) {
  std::string swapped;
  if (to_stored) {
    swapped += bytes.substr(6, 2);
    swapped += bytes.substr(4, 2);
    swapped += bytes.substr(0, 4);
  } else {
    swapped += bytes.substr(4, 4);
    swapped += bytes.substr(2, 2);
    swapped += bytes.substr(0, 2);
  }
  return swapped.append(bytes.substr(8));
}

Value EvalUuidToBin(const FunctionCall& call, EvalContext& context) {
  string_view text;
  int64_t swap = 0;
  if (!Utf8Arg(call, 0, context, &text)) return Value::Null();
  if (call.args().size() > 1 && !IntArg(call, 1, context, &swap)) swap = 0;
  const auto uuid = ParseUuid(text);
  if (!uuid) {
    const types::Collation* collation = call.arg(0).type().collation;
    const bool binary = collation != nullptr && collation->IsBinary();
    throw MakeError(ErrorCode::kWrongValueForType, "string",
                    types::ValueInMessage(text, binary ? collation : nullptr), "uuid_to_bin");
  }
  return TextResult(context, swap ? SwapUuid(uuid->view(), true) : std::string(uuid->view()));
}

Value EvalBinToUuid(const FunctionCall& call, EvalContext& context) {
  string_view bytes;
  int64_t swap = 0;
  if (!BytesArg(call, 0, context, &bytes)) return Value::Null();
  if (call.args().size() > 1 && !IntArg(call, 1, context, &swap)) swap = 0;
  if (bytes.size() != 16)
    throw MakeError(ErrorCode::kWrongValueForType, "string",
                    types::ValueInMessage(bytes, call.arg(0).type().collation), "bin_to_uuid");
  Uuid uuid;
  const std::string plain = swap ? SwapUuid(bytes, false) : std::string(bytes);
  std::copy(plain.begin(), plain.end(), uuid.bytes.begin());
  return TextResult(context, uuid.ToString());
}

bool LockNameArg(const FunctionCall& call, EvalContext& context, std::string* name) {
  string_view text;
  if (!Utf8Arg(call, 0, context, &text) || text.empty() || text.size() > 64) {
    throw MakeError(ErrorCode::kUserLockWrongName, text);
  }
  name->clear();
  types::MapCase(types::kUtf8mb4Charset, text, types::CaseMapping::kLower, name);
  return true;
}

/// Runs `request` on the instance that keeps the session's user-level locks.
int64_t RequestUserLock(EvalContext& context, const plan::UserLockRequest& request) {
  if (plan::SharedUserLocks* shared = context.session().shared_user_locks())
    if (const std::optional<int64_t> result = shared->Run(request)) return *result;
  return RunUserLockRequest(context.session(), request);
}

int64_t RequestUserLock(const FunctionCall& call, EvalContext& context,
                        plan::UserLockOperation operation) {
  std::string name;
  LockNameArg(call, context, &name);
  return RequestUserLock(context, {.operation = operation, .name = name});
}

Value EvalGetLock(const FunctionCall& call, EvalContext& context) {
  std::string name;
  double seconds;
  LockNameArg(call, context, &name);
  if (!DoubleArg(call, 1, context, &seconds)) seconds = 0;
  // A negative timeout means an infinite wait.
  const uint64_t timeout_ms = seconds < 0 ? INT64_MAX : WaitMillis(seconds);
  return Value::Int(RequestUserLock(context, {plan::UserLockOperation::kGet, name, timeout_ms}));
}

Value EvalReleaseLock(const FunctionCall& call, EvalContext& context) {
  const int64_t released = RequestUserLock(call, context, plan::UserLockOperation::kRelease);
  return released < 0 ? Value::Null() : Value::Int(released);
}

Value EvalIsFreeLock(const FunctionCall& call, EvalContext& context) {
  return Value::Bool(RequestUserLock(call, context, plan::UserLockOperation::kFindOwner) == 0);
}

Value EvalIsUsedLock(const FunctionCall& call, EvalContext& context) {
  const int64_t owner = RequestUserLock(call, context, plan::UserLockOperation::kFindOwner);
  return owner == 0 ? Value::Null() : Value::Uint(owner);
}

Value EvalReleaseAllLocks(const FunctionCall&, EvalContext& context) {
  return Value::Uint(RequestUserLock(context, {.operation = plan::UserLockOperation::kReleaseAll}));
}

Value EvalAnyValue(const FunctionCall& call, EvalContext& context) {
  return call.EvalArg(0, context);
}

void BindAsFirst(FunctionCall& call, BindContext&) {
  call.set_type(call.arg(0).type());
  call.set_coercibility(call.arg(0).coercibility());
}

void BindNameConst(FunctionCall& call, BindContext&) { call.set_type(call.arg(1).type()); }
Value EvalNameConst(const FunctionCall& call, EvalContext& context) {
  return call.EvalArg(1, context);
}

void BindFile(FunctionCall& call, BindContext&) { BindBinary(call, UINT32_MAX); }

/// Evaluates LOAD_FILE. Returns NULL if the file cannot be read, including for lack of privileges.
Value EvalLoadFile(const FunctionCall& call, EvalContext& context) {
  string_view name;
  if (!Utf8Arg(call, 0, context, &name)) return Value::Null();
  std::string contents;
  try {
    ServerFileReader file(ServerFilePath(context.session(), name));
    for (std::string piece = file.Next(); !piece.empty(); piece = file.Next()) {
      contents += piece;
      if (ExceedsMaxPacket(call, context, contents.size())) return Value::Null();
    }
  } catch (const SqlError& error) {
    const ErrorCode code = error.code();
    const bool unreadable = IsAccessDenied(code) || code == ErrorCode::kOptionPreventsStatement ||
                            code == ErrorCode::kFileNotFound || code == ErrorCode::kErrorOnRead;
    if (!unreadable) throw;
    return Value::Null();
  }
  return TextResult(context, contents);
}

void BindUnsigned(FunctionCall& call, BindContext&) { BindBigInt(call, true); }
void BindSigned(FunctionCall& call, BindContext&) { BindBigInt(call, false); }
void BindNullableFlag(FunctionCall& call, BindContext&) { BindNullableInt(call, 1); }
void BindNullableUnsigned(FunctionCall& call, BindContext&) { BindNullableInt(call, 21, true); }
void BindBytes16(FunctionCall& call, BindContext&) { BindBinary(call, 16); }

constexpr FunctionDef kMiscTable[] = {
    {"any_value", 1, 1, BindAsFirst, EvalAnyValue},
    {"aurora_version", 0, 0, BindName<60>, EvalAuroraVersion, false},
    {"benchmark", 2, 2, BindNullableFlag, EvalBenchmark, false},
    {"bin_to_uuid", 1, 2, BindUuidText, EvalBinToUuid},
    {"connection_id", 0, 0, BindUnsigned, EvalConnectionId, false},
    {"current_user", 0, 0, BindName<288>, EvalCurrentUser, false},
    {"database", 0, 0, BindName<34>, EvalDatabase, false},
    {"found_rows", 0, 0, BindSigned, EvalFoundRows, false},
    {"get_lock", 2, 2, BindNullableFlag, EvalGetLock, false},
    {"is_free_lock", 1, 1, BindNullableFlag, EvalIsFreeLock, false},
    {"is_used_lock", 1, 1, BindNullableUnsigned, EvalIsUsedLock, false},
    {"is_uuid", 1, 1, BindIsUuid, EvalIsUuid},
    {"last_insert_id", 0, 1, BindUnsigned, EvalLastInsertId, false},
    {"load_file", 1, 1, BindFile, EvalLoadFile, false},
    {"name_const", 2, 2, BindNameConst, EvalNameConst},
    {"release_all_locks", 0, 0, BindUnsigned, EvalReleaseAllLocks, false},
    {"release_lock", 1, 1, BindNullableFlag, EvalReleaseLock, false},
    {"row_count", 0, 0, BindSigned, EvalRowCount, false},
    {"schema", 0, 0, BindName<34>, EvalDatabase, false},
    {"session_user", 0, 0, BindName<288>, EvalUser, false},
    {"sleep", 1, 1, BindSigned, EvalSleep, false},
    {"system_user", 0, 0, BindName<288>, EvalUser, false},
    {"user", 0, 0, BindName<288>, EvalUser, false},
    {"uuid", 0, 0, BindName<36>, EvalUuid, false},
    {"uuid_short", 0, 0, BindUnsigned, EvalUuidShort, false},
    {"uuid_to_bin", 1, 2, BindBytes16, EvalUuidToBin},
    {"version", 0, 0, BindName<60>, EvalVersion, false},
};

}  // namespace

FunctionTable MiscFunctions() { return kMiscTable; }

}  // namespace sixfold::exec
