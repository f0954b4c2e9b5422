#include "core/engine/plan/expression/aggregate_types.h"

#include "core/engine/plan/execution_environment.h"
#include "core/engine/plan/expression/nodes.h"
#include "core/engine/types/compare_values.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"
#include "core/engine/types/result_type.h"
#include "core/engine/types/text/collation.h"

namespace sixfold::plan {

namespace {

using types::DataType;
using types::TypeId;

DataType BigInt(bool is_unsigned, bool nullable) {
  DataType type;
  type.id = TypeId::kBigInt;
  type.is_unsigned = is_unsigned;
  type.length = 21;
  type.nullable = nullable;
  return type;
}

DataType DoubleType(int scale = 31) {
  DataType type;
  type.id = TypeId::kDouble;
  type.scale = static_cast<uint8_t>(scale);
  type.length = scale < 31 ? 17u + static_cast<uint32_t>(scale) : 23u;
  return type;
}

DataType DecimalType(int precision, int scale) {
  DataType type;
  type.id = TypeId::kDecimal;
  type.precision = static_cast<uint8_t>(std::min(65, precision));
  type.scale = static_cast<uint8_t>(std::min(30, scale));
  type.length = type.precision + 2u;
  return type;
}

bool IsExact(const DataType& type) {
  return type.IsInteger() || type.id == TypeId::kDecimal || type.id == TypeId::kYear ||
         type.id == TypeId::kBit || type.id == TypeId::kNull;
}

DataType SumType(const DataType& arg, int extra_scale, int extra_precision) {
  if (!IsExact(arg) && !arg.IsTemporal()) {
    const bool is_real = arg.id == TypeId::kFloat || arg.id == TypeId::kDouble;
    return DoubleType(is_real ? std::min(31, arg.scale + extra_scale) : 31);
  }
  const int digits = arg.id == TypeId::kNull ? 0 : types::IntegerDigitsOf(arg) + arg.scale;
  return DecimalType(digits + extra_precision, arg.scale + extra_scale);
}

DataType JsonType() {
  DataType type;
  type.id = TypeId::kJson;
  return type;
}

DataType GroupConcatType(std::span<Expression* const> args, ExecutionEnvironment& environment) {
  DataType type;
  type.id = TypeId::kText;
  const uint64_t limit = environment.UnsignedVariable("group_concat_max_len");
  type.length = static_cast<uint32_t>(std::min<uint64_t>(limit, UINT32_MAX));
  type.collation = environment.connection_collation();
  uint8_t best = 7;
  for (const Expression* arg : args) {
    if (arg->type().collation == nullptr || arg->coercibility() >= best) continue;
    best = arg->coercibility();
    type.collation = arg->type().collation;
  }
  if (type.collation->IsBinary()) type.id = TypeId::kBlob;
  return type;
}

// Returns the result type of BIT_AND, BIT_OR and BIT_XOR. The length limit is the one of MySQL.
DataType BitsType(const DataType& arg) {
  constexpr uint64_t kMaxBytes = 511;
  if (!IsByteString(arg)) return BigInt(true, false);
  const uint64_t length = types::TextLengthOf(arg);
  if (length > kMaxBytes) throw MakeError(ErrorCode::kInvalidBitwiseAggregateOperandsSize);
  DataType type;
  type.id = TypeId::kVarbinary;
  type.collation = &types::kBinaryCollation;
  type.length = static_cast<uint32_t>(length);
  type.nullable = false;
  return type;
}

}  // namespace

bool IsByteString(const DataType& type) {
  return type.IsString() && type.collation != nullptr && type.collation->IsBinary() &&
         !type.IsHexLiteral();
}

types::DataType AggregateType(AggregateKind kind, std::span<Expression* const> args,
                              ExecutionEnvironment& environment) {
  switch (kind) {
    case AggregateKind::kCountStar:
    case AggregateKind::kCount:
      return BigInt(false, false);
    case AggregateKind::kGrouping:
      return BigInt(false, false);
    case AggregateKind::kBitAnd:
    case AggregateKind::kBitOr:
    case AggregateKind::kBitXor:
      return BitsType(args[0]->type());
    case AggregateKind::kSum:
      return SumType(args[0]->type(), 0, 22);
    case AggregateKind::kAvg: {
      const int increment =
          static_cast<int>(environment.UnsignedVariable("div_precision_increment"));
      return SumType(args[0]->type(), increment, increment);
    }
    case AggregateKind::kMin:
    case AggregateKind::kMax:
    case AggregateKind::kFirst: {
      DataType type = args[0]->type();
      type.nullable = true;
      if (type.zerofill && type.IsInteger()) type.length = 0;
      type.zerofill = false;
      return type;
    }
    case AggregateKind::kStdPop:
    case AggregateKind::kStdSamp:
    case AggregateKind::kVarPop:
    case AggregateKind::kVarSamp:
      return DoubleType();
    case AggregateKind::kGroupConcat:
      return GroupConcatType(args, environment);
    case AggregateKind::kJsonObjectAgg:
      if (const types::Collation* keys = args[0]->type().collation;
          keys != nullptr && keys->IsBinary())
        throw MakeError(ErrorCode::kInvalidJsonCharset, "binary");
      [[fallthrough]];
    case AggregateKind::kJsonArrayAgg:
      return JsonType();
    case AggregateKind::kCollect:
      return {.id = types::TypeId::kGeometry, .collation = &types::kBinaryCollation};
  }
  return {};
}

types::DataType WindowType(sql::AggregateFunction function, std::span<Expression* const> args) {
  using F = sql::AggregateFunction;
  switch (function) {
    case F::kRowNumber:
    case F::kRank:
    case F::kDenseRank:
    case F::kNtile:
      return BigInt(true, false);
    case F::kCumeDist:
    case F::kPercentRank: {
      DataType type = DoubleType();
      type.nullable = false;
      return type;
    }
    case F::kLead:
    case F::kLag: {
      DataType type = args[0]->type();
      const bool nullable = args.size() < 3 || type.nullable || args[2]->type().nullable;
      if (args.size() > 2) type = UnionType(type, args[2]->type());
      type.nullable = nullable;
      return type;
    }
    default: {
      DataType type = args[0]->type();
      type.nullable = true;
      return type;
    }
  }
}

uint64_t HashAggregate(const Aggregate& aggregate) {
  auto hash = static_cast<uint64_t>(aggregate.kind);
  for (const Expression* arg : aggregate.args) hash = hash * 1'000'003 + HashExpression(arg);
  return hash;
}

bool SameAggregate(const Aggregate& a, const Aggregate& b) {
  if (a.kind != b.kind || a.distinct != b.distinct || a.args.size() != b.args.size() ||
      a.separator != b.separator || !a.order_by.empty() || !b.order_by.empty()) {
    return false;
  }
  for (size_t i = 0; i < a.args.size(); i++) {
    if (!SameExpression(a.args[i], b.args[i])) return false;
  }
  return true;
}

}  // namespace sixfold::plan
