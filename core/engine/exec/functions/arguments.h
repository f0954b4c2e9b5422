// Provides the building blocks of scalar functions: evaluating arguments, constructing result
// values, and setting a call's result type at bind time.
//
// Each `...Arg` function evaluates argument `i` of a call, converts it, stores it in `*out`, and
// returns false if the argument is NULL. Converted strings and result values are allocated in the
// arena of the EvalContext.
#pragma once

#include <cstdint>
#include <initializer_list>
#include <string>
#include <string_view>

#include "core/base/arena.h"
#include "core/engine/exec/plan_names.h"
#include "core/engine/plan/expression/function.h"
#include "core/engine/types/data_type.h"
#include "core/engine/types/text/collation.h"

namespace sixfold::types {
class Decimal;
class TimeZone;
struct ConversionContext;
struct Integer;
}  // namespace sixfold::types

namespace sixfold::exec {

/// Reads argument `i` as a string in the character set of the call's result, or unconverted if the
/// result has no collation. Returns false if it is NULL. Throws ER_CANNOT_CONVERT_STRING (3854) if
/// it is a binary string that is not valid in that character set.
bool TextArg(const FunctionCall& call, size_t i, EvalContext& context, std::string_view* out);
/// Reads argument `i` as a string in its own character set. Returns false if it is NULL.
bool BytesArg(const FunctionCall& call, size_t i, EvalContext& context, std::string_view* out);
/// Reads argument `i` as a utf8mb4 string, for functions that parse numbers, dates or names.
/// Returns false if it is NULL.
bool Utf8Arg(const FunctionCall& call, size_t i, EvalContext& context, std::string_view* out);
/// Returns the ASCII string `ascii` encoded in `charset`. The result is `ascii` itself if the
/// character set is ASCII-based, and is otherwise allocated in the arena.
std::string_view EncodeAscii(const types::Charset& charset, std::string_view ascii,
                             EvalContext& context);
/// Adds a truncation warning if the DOUBLE or DECIMAL `value` was out of range when it was
/// converted to `integer`. A DOUBLE is checked against the signed 64-bit range.
void WarnIfIntegerOverflow(const types::Value& value, const types::DataType& type,
                           const types::Integer& integer,
                           const types::ConversionContext& conversion);
/// Reads argument `i`, rounded to an integer. Returns false if it is NULL. An unsigned value above
/// INT64_MAX keeps its bit pattern; `*is_unsigned` reports how to interpret the result.
/// `is_unsigned` may be null.
bool IntArg(const FunctionCall& call, size_t i, EvalContext& context, int64_t* out,
            bool* is_unsigned = nullptr);
/// Reads argument `i` as a count of characters or items. Unsigned values above INT64_MAX are
/// clamped to INT64_MAX. Returns false if the argument is NULL.
bool CountArg(const FunctionCall& call, size_t i, EvalContext& context, int64_t* out);
/// Reads argument `i` as a double. Returns false if it is NULL.
bool DoubleArg(const FunctionCall& call, size_t i, EvalContext& context, double* out);
/// Reads argument `i` as a decimal. Returns false if it is NULL.
bool DecimalArg(const FunctionCall& call, size_t i, EvalContext& context, types::Decimal* out);

/// Returns the session's time zone, or the system time zone if the session's is unknown.
const types::TimeZone& SessionZone(EvalContext& context);
/// Returns the settings that the conversions in core/engine/types need: the diagnostics, the arena
/// and, if there is a session, its SQL mode, time zone and statement time.
types::ConversionContext ConversionOf(EvalContext& context);

/// Returns the value of `expression` if it is known at bind time: a literal, or unary minus or
/// GET_FORMAT applied to known values. Returns NULL otherwise. This includes parameters, which are
/// constant but have no value yet.
types::Value BindTimeValue(const Expression& expression, Arena* arena);

/// Copies `text` into the arena and returns it as a string value.
types::Value TextResult(EvalContext& context, std::string_view text);

/// Copies `decimal` into the arena and returns it as a DECIMAL value.
types::Value DecimalValue(EvalContext& context, const types::Decimal& decimal);
/// Returns units / 10^units_scale as a DECIMAL value, truncated to `scale` fractional digits.
types::Value DecimalResult(EvalContext& context, int64_t units, int units_scale, int scale);

/// Returns the connection's collation, or the default utf8mb4 collation if there is none.
const types::Collation* ConnectionCollation(BindContext& context);

/// The purpose of an aggregated collation. A comparison requires a definite collation, whereas a
/// result may have none (coercibility 1).
enum class CollationUse : uint8_t { kResult, kComparison };

/// Returns the common collation of the arguments [from, to) under MySQL's coercibility rules, and
/// stores its coercibility in `*coercibility`. Numbers count as strings in the connection's
/// collation.
///
/// Throws ER_CANT_AGGREGATE_2COLLATIONS (1267), ER_CANT_AGGREGATE_3COLLATIONS (1270) or
/// ER_CANT_AGGREGATE_NCOLLATIONS (1271) if the collations conflict.
const types::Collation* AggregateCollations(const FunctionCall& call, size_t from, size_t to,
                                            BindContext& context, uint8_t* coercibility,
                                            CollationUse use = CollationUse::kResult);
/// The declared length of a string result whose length has no known bound.
inline constexpr uint64_t kUnboundedTextLength = 16777216;
/// The maximum declared length of a string computed by a function. It is one less than the length
/// of a LONGTEXT column, which lets IsStoredLargeObject() distinguish the two.
inline constexpr uint64_t kMaxComputedTextLength = UINT32_MAX - 1;
/// A function that returns the maximum length of argument `i`: ArgBytes() if the result is a binary
/// string, and ArgLength() otherwise.
using ArgMeasure = uint64_t (*)(const FunctionCall& call, size_t i);
/// A function that computes the maximum length of a call's result from the lengths of its
/// arguments.
using TextMeasure = uint64_t (*)(const FunctionCall& call, ArgMeasure length);
/// Sets the result type to a string of `length` characters in the common collation of the arguments
/// [from, to). The type is VARCHAR, or a TEXT type above 65,535 bytes. Nullability is set by
/// SetTextNullability().
void BindText(FunctionCall& call, BindContext& context, TextMeasure length, size_t from = 0,
              size_t to = SIZE_MAX);
/// Works like BindText(), but the result has `length` characters and the collation of the argument
/// at position `text`.
void BindTextLike(FunctionCall& call, BindContext& context, size_t text, uint64_t length);
/// Sets the result type of a function that returns all or part of argument `text`. Unlike
/// BindTextLike(), it does not cap `length` at kUnboundedTextLength bytes.
void BindSubstringType(FunctionCall& call, BindContext& context, size_t text, uint64_t length);
/// Sets the result type to a nullable string of `length` characters in the connection's collation.
/// If that collation is not ASCII-based, the function produces utf8mb4 and the binder adds a
/// conversion.
void BindPlainText(FunctionCall& call, BindContext& context, uint64_t length);
/// Sets the result type to a nullable binary string of `length` bytes.
void BindBinary(FunctionCall& call, uint64_t length);
/// Sets the result type to a nullable string in the system character set (utf8mb3), for values that
/// the server itself supplies, such as user names and the version.
void BindSystemText(FunctionCall& call, uint64_t length);
/// Makes a string result nullable if any argument is nullable. In strict SQL mode it is always
/// nullable, as in MySQL.
void SetTextNullability(FunctionCall& call, BindContext& context);
/// Marks a string result as NOT NULL regardless of the arguments, for functions such as CHARSET().
/// In strict SQL mode it is always nullable, as in MySQL.
void SetNotNullUnlessStrict(FunctionCall& call, BindContext& context);
/// Marks the result as nullable.
void SetNullable(FunctionCall& call);

using BindFunction = void (*)(FunctionCall& call, BindContext& context);
/// Calls `bind` and then SetTextNullability(). Use it in a function table for a function that
/// returns NULL only if an argument is NULL.
template <BindFunction bind>
void NullIfArgNull(FunctionCall& call, BindContext& context) {
  bind(call, context);
  SetTextNullability(call, context);
}
/// Calls `bind` and then marks the result as nullable. Use it in a function table for a function
/// that can return NULL for any arguments.
template <BindFunction bind>
void AlwaysNullable(FunctionCall& call, BindContext& context) {
  bind(call, context);
  SetNullable(call);
}
/// Sets the result type to a BIGINT with a display width of `length`, nullable if any argument is.
/// A table created from the result uses INT if the width allows it.
void BindInt(FunctionCall& call, uint32_t length = 10, bool is_unsigned = false);
/// Sets the result type to a BIGINT of full width, nullable if any argument is.
void BindBigInt(FunctionCall& call, bool is_unsigned = false);
/// Sets the result type to a BIGINT that is nullable even if no argument is.
void BindNullableInt(FunctionCall& call, uint32_t length, bool is_unsigned = false);
/// Sets the result type to a BIGINT that is NOT NULL regardless of the arguments.
void BindNotNullInt(FunctionCall& call, uint32_t length, bool is_unsigned = false);
/// Sets the result type to a Boolean BIGINT, nullable if any argument is.
void BindBool(FunctionCall& call);
/// Sets the result type to a nullable DOUBLE.
void BindDouble(FunctionCall& call);
/// Returns true if any argument is nullable.
bool AnyNullable(const FunctionCall& call);
/// Returns true if argument `i` has a numeric type or the type BIT.
bool IsNumber(const FunctionCall& call, size_t i);

/// Returns the maximum number of characters in the text form of a value of `type`.
uint64_t TextLength(const types::DataType& type);
/// Returns the maximum length of argument `i` in characters.
uint64_t ArgLength(const FunctionCall& call, size_t i);
/// Returns the maximum length of argument `i` in bytes of its own character set.
uint64_t ArgBytes(const FunctionCall& call, size_t i);

/// Returns the character set of the call's result, or utf8mb4 if it has none.
const types::Charset& CharsetOf(const FunctionCall& call);
/// Returns the character set of argument `i`, or utf8mb4 if it has none.
const types::Charset& CharsetOfArg(const FunctionCall& call, size_t i);
/// Returns true and adds the warning ER_WARN_ALLOWED_PACKET_OVERFLOWED (1301) if `bytes` exceeds
/// max_allowed_packet. The caller must then return NULL.
bool ExceedsMaxPacket(const FunctionCall& call, EvalContext& context, uint64_t bytes);

}  // namespace sixfold::exec
