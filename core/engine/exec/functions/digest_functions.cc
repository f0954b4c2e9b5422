// Implements STATEMENT_DIGEST and STATEMENT_DIGEST_TEXT. The digest is the SHA-256 hash of the
// normalized statement text. Statements with the same normalized text have the same digest, but it
// differs from the digest that MySQL computes.
#include "core/engine/exec/functions/arguments.h"
#include "core/engine/exec/functions/tables.h"
#include "core/engine/plan/execution_environment.h"
#include "core/engine/sql/digest_text.h"
#include "core/engine/sql/parser.h"
#include "core/engine/types/error/error_classes.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"

namespace sixfold::exec {
namespace {

using types::Value;

bool DigestArg(const FunctionCall& call, EvalContext& context, std::string* out) {
  std::string_view text;
  if (!Utf8Arg(call, 0, context, &text)) return false;
  const uint64_t mode = context.environment->sql_mode();
  Arena arena;
  try {
    sql::Parse(text, {.sql_mode = mode, .allow_parameters = true}, &arena);
  } catch (const SqlError& error) {
    if (!IsStatementError(error.code())) throw;
    // Disclose the parse error only if the text is a constant in the calling statement.
    if (call.arg(0).IsConstant())
      throw MakeError(ErrorCode::kParseErrorInDigestFn, error.message());
    throw MakeError(ErrorCode::kUndisclosedParseErrorInDigestFn);
  }
  *out = sql::DigestText(text, mode);
  return true;
}

void BindDigest(FunctionCall& call, BindContext& context) { BindPlainText(call, context, 64); }
void BindDigestText(FunctionCall& call, BindContext& context) {
  BindPlainText(call, context, kUnboundedTextLength);
}

Value EvalDigestText(const FunctionCall& call, EvalContext& context) {
  std::string text;
  return DigestArg(call, context, &text) ? TextResult(context, text) : Value::Null();
}

Value EvalDigest(const FunctionCall& call, EvalContext& context) {
  std::string text;
  if (!DigestArg(call, context, &text)) return Value::Null();
  return TextResult(context, sql::DigestOf(text));
}

constexpr FunctionDef kDigestTable[] = {
    {"statement_digest", 1, 1, BindDigest, EvalDigest},
    {"statement_digest_text", 1, 1, BindDigestText, EvalDigestText},
};

}  // namespace

FunctionTable DigestFunctions() { return kDigestTable; }

}  // namespace sixfold::exec
