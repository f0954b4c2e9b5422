// Implements Aurora's functions lambda_sync and lambda_async.
#include "core/engine/exec/functions/arguments.h"
#include "core/engine/exec/functions/json/json_arguments.h"
#include "core/engine/exec/functions/tables.h"
#include "core/engine/plan/query/plan_memory.h"
#include "core/engine/plan/services/remote_functions.h"
#include "core/engine/plan/session_context.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"
#include "core/engine/types/text/charset.h"

namespace sixfold::exec {
namespace {

using RemoteMethod = std::string (plan::RemoteFunctions::*)(std::string_view, std::string_view);

constexpr uint32_t kCallIdLength = 36;

/// Returns a collation of utf8mb4 with which the connection's literals can be compared.
const types::Collation* LambdaResultCollation(BindContext& context) {
  const types::Collation* connection = ConnectionCollation(context);
  return connection->charset == &types::kUtf8mb4Charset ? connection : &types::kUtf8mb4Collation;
}

void BindLambdaSync(FunctionCall& call, BindContext& context) {
  call.set_type({.id = types::TypeId::kLongText,
                 .length = kMaxComputedTextLength,
                 .collation = LambdaResultCollation(context)});
}

void BindLambdaAsync(FunctionCall& call, BindContext& context) {
  call.set_type({.id = types::TypeId::kVarchar,
                 .length = kCallIdLength,
                 .collation = LambdaResultCollation(context)});
}

types::Value CallRemoteFunction(const FunctionCall& call, EvalContext& context,
                                RemoteMethod method) {
  const std::string_view name = call.def().name;
  std::string_view function, payload;
  // Returning NULL instead would silently drop the call.
  if (!Utf8Arg(call, 0, context, &function) || !Utf8Arg(call, 1, context, &payload)) {
    throw MakeError(ErrorCode::kWrongArguments,
                    fmt::format("{}: the function name and the payload must not be NULL", name));
  }
  // This only validates the payload. Its text is sent unchanged, so that numbers keep their digits.
  const types::DataType text{.id = types::TypeId::kLongText,
                             .collation = &types::kUtf8mb4Collation};
  ViewOfDocument(types::Value::String(payload), text, 2, name, ConversionOf(context));
  plan::RemoteFunctions* const remote = context.session().remote_functions();
  if (remote == nullptr) throw MakeError(ErrorCode::kNotSupportedYet, name);
  const auto* caller = dynamic_cast<const plan::CallingView*>(call.state());
  std::string result;
  plan::RunAsDefinerOf(caller == nullptr ? nullptr : caller->view.get(), context.session(),
                       [&] { result = (remote->*method)(function, payload); });
  return TextResult(context, result);
}

types::Value EvalLambdaSync(const FunctionCall& call, EvalContext& context) {
  return CallRemoteFunction(call, context, &plan::RemoteFunctions::CallSync);
}

types::Value EvalLambdaAsync(const FunctionCall& call, EvalContext& context) {
  return CallRemoteFunction(call, context, &plan::RemoteFunctions::CallAsync);
}

constexpr FunctionDef kLambdaTable[] = {
    {"lambda_async", 2, 2, BindLambdaAsync, EvalLambdaAsync, false, /*has_external_effects=*/true},
    {"lambda_sync", 2, 2, BindLambdaSync, EvalLambdaSync, false, /*has_external_effects=*/true},
};

}  // namespace

FunctionTable LambdaFunctions() { return kLambdaTable; }

}  // namespace sixfold::exec
