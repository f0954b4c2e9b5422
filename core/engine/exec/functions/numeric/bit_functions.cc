// Implements the bit operators. They work on unsigned 64-bit integers, or byte by byte if the
// operands are binary strings.
#include <bit>

#include "core/engine/exec/functions/arguments.h"
#include "core/engine/exec/functions/tables.h"
#include "core/engine/types/convert.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"
#include "core/engine/types/text/collation.h"

namespace sixfold::exec {
namespace {

using types::Value;

bool IsBinaryText(const types::DataType& type) {
  return type.IsString() && type.collation != nullptr && type.collation->IsBinary();
}

bool WorksOnBytes(const FunctionCall& call) { return call.type().IsString(); }

/// Reads argument `i` as 64 bits. Decimal and floating-point values are converted as signed
/// numbers, so large ones are clamped to INT64_MAX. Returns false if the argument is NULL.
bool BitsArg(const FunctionCall& call, size_t i, EvalContext& context, uint64_t* out) {
  const types::TypeId id = call.arg(i).type().id;
  const bool is_exact =
      id != types::TypeId::kDecimal && id != types::TypeId::kDouble && id != types::TypeId::kFloat;
  int64_t bits;
  bool is_unsigned;
  if (!IntArg(call, i, context, &bits, &is_unsigned)) return false;
  if (!is_exact && is_unsigned && bits < 0) bits = INT64_MAX;
  *out = static_cast<uint64_t>(bits);
  return true;
}

// Binds a bit operator. It works on bytes if every operand is a binary string or NULL, unless all
// of them are hexadecimal literals or NULL.
void BindBits(FunctionCall& call, BindContext&) {
  bool all_binary = true;
  bool all_literals = true;
  uint64_t length = 0;
  for (size_t i = 0; i < call.args().size(); ++i) {
    const types::DataType& type = call.arg(i).type();
    const bool is_null = type.id == types::TypeId::kNull;
    all_binary &= is_null || IsBinaryText(type);
    all_literals &= is_null || type.IsHexLiteral();
    length = std::max(length, ArgLength(call, i));
  }
  if (all_binary && !all_literals) return BindBinary(call, length);
  BindBigInt(call, true);
}

// Binds a shift. The count is always a number, so only the left operand determines the result type.
void BindShift(FunctionCall& call, BindContext&) {
  const types::DataType& type = call.arg(0).type();
  if (IsBinaryText(type) && !type.IsHexLiteral()) return BindBinary(call, ArgLength(call, 0));
  BindBigInt(call, true);
}

struct And {
  static uint64_t Apply(uint64_t a, uint64_t b) { return a & b; }
};
struct Or {
  static uint64_t Apply(uint64_t a, uint64_t b) { return a | b; }
};
struct Xor {
  static uint64_t Apply(uint64_t a, uint64_t b) { return a ^ b; }
};

template <typename Operation>
Value EvalBytes(const FunctionCall& call, EvalContext& context) {
  std::string_view a, b;
  if (!BytesArg(call, 0, context, &a) || !BytesArg(call, 1, context, &b)) return Value::Null();
  if (a.size() != b.size()) throw MakeError(ErrorCode::kInvalidBitwiseOperandsSize);
  std::string result(a.size(), '\0');
  for (size_t i = 0; i < a.size(); ++i)
    result[i] = static_cast<char>(
        Operation::Apply(static_cast<unsigned char>(a[i]), static_cast<unsigned char>(b[i])));
  return TextResult(context, result);
}

template <typename Operation>
Value EvalBits(const FunctionCall& call, EvalContext& context) {
  if (WorksOnBytes(call)) return EvalBytes<Operation>(call, context);
  uint64_t a, b;
  if (!BitsArg(call, 0, context, &a) || !BitsArg(call, 1, context, &b)) return Value::Null();
  return Value::Uint(Operation::Apply(a, b));
}

// Shifts `bytes`, treated as one big-endian number, by `count` bits.
std::string ShiftBytes(std::string_view bytes, uint64_t count, bool left) {
  std::string result(bytes.size(), '\0');
  const auto total = static_cast<int64_t>(bytes.size() * 8);
  if (count >= static_cast<uint64_t>(total)) return result;
  const int64_t move = left ? static_cast<int64_t>(count) : -static_cast<int64_t>(count);
  for (int64_t to = 0; to < total; ++to) {
    const int64_t from = to + move;
    if (from < 0 || from >= total || (bytes[from / 8] >> (7 - from % 8) & 1) == 0) continue;
    result[to / 8] = static_cast<char>(result[to / 8] | 1 << (7 - to % 8));
  }
  return result;
}

template <bool left>
Value EvalShift(const FunctionCall& call, EvalContext& context) {
  uint64_t count;
  if (!BitsArg(call, 1, context, &count)) return Value::Null();
  if (WorksOnBytes(call)) {
    std::string_view bytes;
    return BytesArg(call, 0, context, &bytes) ? TextResult(context, ShiftBytes(bytes, count, left))
                                              : Value::Null();
  }
  uint64_t bits;
  if (!BitsArg(call, 0, context, &bits)) return Value::Null();
  if (count >= 64) return Value::Uint(0);
  return Value::Uint(left ? bits << count : bits >> count);
}

Value EvalInvert(const FunctionCall& call, EvalContext& context) {
  if (WorksOnBytes(call)) {
    std::string_view bytes;
    if (!BytesArg(call, 0, context, &bytes)) return Value::Null();
    std::string result(bytes);
    for (char& byte : result) byte = static_cast<char>(~byte);
    return TextResult(context, result);
  }
  uint64_t bits;
  return BitsArg(call, 0, context, &bits) ? Value::Uint(~bits) : Value::Null();
}

void BindBitCount(FunctionCall& call, BindContext&) { BindBigInt(call); }

Value EvalBitCount(const FunctionCall& call, EvalContext& context) {
  if (IsBinaryText(call.arg(0).type()) && !call.arg(0).type().IsHexLiteral()) {
    std::string_view bytes;
    if (!BytesArg(call, 0, context, &bytes)) return Value::Null();
    int64_t count = 0;
    for (const char byte : bytes) count += std::popcount(static_cast<unsigned char>(byte));
    return Value::Int(count);
  }
  uint64_t bits;
  return BitsArg(call, 0, context, &bits) ? Value::Int(std::popcount(bits)) : Value::Null();
}

constexpr FunctionDef kBitTable[] = {
    {"&", 2, 2, BindBits, EvalBits<And>},
    {"|", 2, 2, BindBits, EvalBits<Or>},
    {"^", 2, 2, BindBits, EvalBits<Xor>},
    {"<<", 2, 2, BindShift, EvalShift<true>},
    {">>", 2, 2, BindShift, EvalShift<false>},
    {"~", 1, 1, BindBits, EvalInvert},
    {"bit_count", 1, 1, BindBitCount, EvalBitCount},
};

}  // namespace

FunctionTable BitFunctions() { return kBitTable; }

}  // namespace sixfold::exec
