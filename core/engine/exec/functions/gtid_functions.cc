// Implements GTID_SUBSET and GTID_SUBTRACT, which operate on GTID sets of the form
// "uuid:first-last:..., uuid:...". The functions that wait for GTIDs are in server_functions.cc.
#include "core/engine/binlog/gtid_set.h"
#include "core/engine/exec/functions/arguments.h"
#include "core/engine/exec/functions/tables.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"

namespace sixfold::exec {
namespace {

using binlog::GtidSet;
using types::Value;

GtidSet ReadGtids(std::string_view text) {
  std::optional<GtidSet> set = GtidSet::Parse(text);
  if (!set) throw MakeError(ErrorCode::kMalformedGtidSetSpecification, text);
  return *std::move(set);
}

bool GtidArgs(const FunctionCall& call, EvalContext& context, GtidSet* a, GtidSet* b) {
  std::string_view first, second;
  if (!Utf8Arg(call, 0, context, &first) || !Utf8Arg(call, 1, context, &second)) return false;
  *a = ReadGtids(first);
  *b = ReadGtids(second);
  return true;
}

void BindGtidSubset(FunctionCall& call, BindContext&) { BindBool(call); }
void BindGtidSubtract(FunctionCall& call, BindContext& context) {
  BindPlainText(call, context, ArgLength(call, 0) + ArgLength(call, 1));
}

Value EvalGtidSubset(const FunctionCall& call, EvalContext& context) {
  GtidSet a, b;
  return GtidArgs(call, context, &a, &b) ? Value::Bool(b.Contains(a)) : Value::Null();
}

Value EvalGtidSubtract(const FunctionCall& call, EvalContext& context) {
  GtidSet a, b;
  if (!GtidArgs(call, context, &a, &b)) return Value::Null();
  a.Subtract(b);
  return TextResult(context, a.ToString());
}

constexpr FunctionDef kGtidTable[] = {
    {"gtid_subset", 2, 2, BindGtidSubset, EvalGtidSubset},
    {"gtid_subtract", 2, 2, BindGtidSubtract, EvalGtidSubtract},
};

}  // namespace

FunctionTable GtidFunctions() { return kGtidTable; }

}  // namespace sixfold::exec
