// Implements the functions in arguments.h that set a call's result type: its maximum length, its
// collation and its nullability.
#include <algorithm>

#include "core/engine/exec/functions/arguments.h"
#include "core/engine/plan/execution_environment.h"
#include "core/engine/types/metadata.h"
#include "core/engine/types/sql_mode.h"
#include "core/engine/types/text/charset.h"

namespace sixfold::exec {

using types::Collation;
using types::DataType;
using types::TypeId;

bool IsNumber(const FunctionCall& call, size_t i) {
  const DataType& type = call.arg(i).type();
  return type.IsNumeric() || type.id == TypeId::kBit;
}

bool AnyNullable(const FunctionCall& call) {
  return std::any_of(call.args().begin(), call.args().end(),
                     [](const Expression* e) { return e->type().nullable; });
}

namespace {

// Sets a nullable string result type. `length` is capped at `max_bytes` bytes, because a length
// that was computed as a sum or product can be very large.
void SetText(FunctionCall& call, const Collation* collation, uint64_t length, uint8_t coercibility,
             uint64_t max_bytes = kUnboundedTextLength) {
  DataType type;
  type.collation = collation;
  const bool binary = collation->IsBinary();
  const uint64_t width = collation->charset->mbmaxlen;
  if (length != kUnboundedTextLength) length = std::min(length, max_bytes / width);
  const uint64_t bytes = length * width;
  if (bytes <= 65535) {
    type.id = binary ? TypeId::kVarbinary : TypeId::kVarchar;
  } else if (bytes <= 16777215) {
    type.id = binary ? TypeId::kMediumBlob : TypeId::kMediumText;
  } else {
    type.id = binary ? TypeId::kLongBlob : TypeId::kLongText;
  }
  type.length = static_cast<uint32_t>(std::min(length, kMaxComputedTextLength));
  type.nullable = true;
  call.set_type(type);
  call.set_coercibility(coercibility);
}

void SetNumber(FunctionCall& call, TypeId id, uint32_t length, bool is_unsigned) {
  DataType type;
  type.id = id;
  type.length = length;
  type.is_unsigned = is_unsigned;
  type.nullable = id == TypeId::kDouble || AnyNullable(call);
  if (id == TypeId::kDouble) type.scale = 31;
  call.set_type(type);
  call.set_coercibility(5);
}

}  // namespace

void SetNullable(FunctionCall& call) {
  DataType type = call.type();
  type.nullable = true;
  call.set_type(std::move(type));
}

namespace {

void SetStrictNulls(FunctionCall& call, BindContext& context, bool nullable) {
  const uint64_t mode = context.environment != nullptr ? context.environment->sql_mode() : 0;
  DataType type = call.type();
  type.nullable = nullable || (mode & types::kSqlModeStrict) != 0;
  call.set_type(std::move(type));
}

}  // namespace

void SetTextNullability(FunctionCall& call, BindContext& context) {
  SetStrictNulls(call, context, AnyNullable(call));
}
void SetNotNullUnlessStrict(FunctionCall& call, BindContext& context) {
  SetStrictNulls(call, context, false);
}

void BindText(FunctionCall& call, BindContext& context, TextMeasure length, size_t from,
              size_t to) {
  uint8_t coercibility;
  const Collation* collation = AggregateCollations(call, from, to, context, &coercibility);
  SetText(call, collation, length(call, collation->IsBinary() ? ArgBytes : ArgLength),
          coercibility);
  SetTextNullability(call, context);
}

void BindTextLike(FunctionCall& call, BindContext& context, size_t text, uint64_t length) {
  uint8_t coercibility;
  const Collation* collation = AggregateCollations(call, text, text + 1, context, &coercibility);
  SetText(call, collation, length, coercibility);
  SetTextNullability(call, context);
}

void BindSubstringType(FunctionCall& call, BindContext& context, size_t text, uint64_t length) {
  uint8_t coercibility;
  const Collation* collation = AggregateCollations(call, text, text + 1, context, &coercibility);
  SetText(call, collation, length, coercibility, UINT64_MAX);
  SetTextNullability(call, context);
}

void BindSystemText(FunctionCall& call, uint64_t length) {
  constexpr uint8_t kSystemConstant = 3;
  SetText(call, &types::kUtf8mb3Collation, length, kSystemConstant);
}

void BindPlainText(FunctionCall& call, BindContext& context, uint64_t length) {
  const Collation* collation = ConnectionCollation(context);
  if (!collation->charset->IsAsciiBased()) {
    context.converted_to = collation;
    collation = &types::kUtf8mb4Collation;
  }
  SetText(call, collation, length, 4);
}

void BindBinary(FunctionCall& call, uint64_t length) {
  SetText(call, &types::kBinaryCollation, length, 4);
}
void BindInt(FunctionCall& call, uint32_t length, bool is_unsigned) {
  SetNumber(call, TypeId::kBigInt, length, is_unsigned);
}
void BindNullableInt(FunctionCall& call, uint32_t length, bool is_unsigned) {
  BindInt(call, length, is_unsigned);
  SetNullable(call);
}
void BindNotNullInt(FunctionCall& call, uint32_t length, bool is_unsigned) {
  BindInt(call, length, is_unsigned);
  DataType type = call.type();
  type.nullable = false;
  call.set_type(std::move(type));
}
void BindBigInt(FunctionCall& call, bool is_unsigned) {
  SetNumber(call, TypeId::kBigInt, 21, is_unsigned);
}
void BindBool(FunctionCall& call) {
  SetNumber(call, TypeId::kBigInt, 1, false);
  DataType type = call.type();
  type.is_boolean = true;
  call.set_type(std::move(type));
}
void BindDouble(FunctionCall& call) { SetNumber(call, TypeId::kDouble, 23, false); }

uint64_t TextLength(const DataType& type) {
  constexpr uint64_t kMaxDoubleLength = 22;
  if (type.id == TypeId::kNull) return 0;
  if (type.id == TypeId::kDouble) return kMaxDoubleLength;
  if (type.IsString()) return type.length;
  return types::DisplayLength(type);
}

uint64_t ArgLength(const FunctionCall& call, size_t i) { return TextLength(call.arg(i).type()); }
uint64_t ArgBytes(const FunctionCall& call, size_t i) {
  const DataType& type = call.arg(i).type();
  if (type.collation == nullptr) return types::DisplayLength(type);
  return ArgLength(call, i) * type.collation->charset->mbmaxlen;
}

}  // namespace sixfold::exec
