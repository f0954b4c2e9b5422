#include "core/engine/exec/functions/json/json_conversion.h"

#include "core/engine/plan/expression/nodes.h"
#include "core/engine/plan/query/block.h"
#include "core/engine/types/error/diagnostics.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/json/json_view.h"

namespace sixfold::exec {

using types::Value;

namespace {

std::string_view NameOf(const Expression& arg) {
  if (const auto* constant = dynamic_cast<const plan::ConstantExpr*>(&arg))
    return NameOf(*constant->inner());
  if (const auto* call = dynamic_cast<const FunctionCall*>(&arg))
    return call->def().name == "cast" ? "cast_as_json" : call->def().name;
  const auto* column = dynamic_cast<const plan::ColumnExpr*>(&arg);
  if (column == nullptr || column->table() == nullptr) return "";
  return column->table()->columns[column->ordinal()].info.name;
}

}  // namespace

types::ConversionContext NumericConversionFor(const Value& value, const Expression& arg,
                                              std::string_view wanted, EvalContext& context) {
  types::ConversionContext conversion = ConversionOf(context);
  if (value.kind() != types::ValueKind::kJson || context.diagnostics == nullptr) return conversion;
  if (!types::JsonView(value.bytes()).CountsAsNumber()) {
    context.diagnostics->Warn(ErrorCode::kInvalidJsonValueForCast, wanted, NameOf(arg),
                              context.diagnostics->row());
  }
  conversion.diagnostics = nullptr;
  return conversion;
}

bool RejectNonTemporalJson(const Value& value, const Expression& arg, EvalContext& context) {
  if (value.kind() != types::ValueKind::kJson) return false;
  const types::JsonView json(value.bytes());
  const types::ConversionContext quiet{.arena = context.arena};
  types::DateTime t;
  int64_t micros;
  if (json.IsTemporal()) return false;
  if (json.type() == types::Json::Type::kString &&
      (types::ToDatetime(value, arg.type(), {}, quiet, &t) ||
       types::ToTime(value, arg.type(), quiet, &micros)))
    return false;
  context.diagnostics->Warn(ErrorCode::kInvalidJsonValueForCast, "DATE/TIME/DATETIME/TIMESTAMP",
                            NameOf(arg), context.diagnostics->row());
  return true;
}

}  // namespace sixfold::exec
