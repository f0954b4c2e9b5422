// How functions read their arguments and give results: conversions to the kind a function works
// with, NULL as a false return, the collation that string arguments agree on, results in the arena.
#pragma once

#include <cstdint>
#include <initializer_list>
#include <string>
#include <string_view>

#include "core/base/arena.h"
#include "core/exec/plan_names.h"
#include "core/plan/expression/function.h"
#include "core/types/data_type.h"
#include "core/types/text/collation.h"

namespace sixfold::types {
class Decimal;
class TimeZone;
struct ConversionContext;
struct Integer;
}  // namespace sixfold::types

namespace sixfold::exec {

/// Each evaluates argument i and converts it; false: NULL.
/// Text is in the character set of the call's collation (or as it is, where that is none).
bool TextArg(const FunctionCall& call, size_t i, EvalContext& context, std::string_view* out);
/// The argument's own bytes, in its own character set.
bool BytesArg(const FunctionCall& call, size_t i, EvalContext& context, std::string_view* out);
/// The argument's text in utf8mb4, whatever its own set: for what is read as numbers, dates, names.
bool AsciiArg(const FunctionCall& call, size_t i, EvalContext& context, std::string_view* out);
/// ASCII that a function writes into a text of another character set.
std::string_view AsciiIn(const types::Charset& charset, std::string_view ascii,
                         EvalContext& context);
/// Warns of a real or decimal that `integer` is not.
void WarnBeyondInteger(const types::Value& value, const types::DataType& type,
                       const types::Integer& integer, const types::ConversionContext& conversion);
/// Rounded to an integer; unsigned values beyond INT64_MAX keep their bits and set *is_unsigned
/// (may be null).
bool IntArg(const FunctionCall& call, size_t i, EvalContext& context, int64_t* out,
            bool* is_unsigned = nullptr);
/// A number of characters or items: what is beyond the signed range is as many as there are.
bool CountArg(const FunctionCall& call, size_t i, EvalContext& context, int64_t* out);
bool DoubleArg(const FunctionCall& call, size_t i, EvalContext& context, double* out);
bool DecimalArg(const FunctionCall& call, size_t i, EvalContext& context, types::Decimal* out);

const types::TimeZone& SessionZone(EvalContext& context);
/// What core/types' conversions need to know, from the evaluation's surroundings.
types::ConversionContext ConversionOf(EvalContext& context);

/// The value of a literal, or of a literal with a minus sign, at binding time; NULL for all else:
/// parameters are constant too, but not known yet.
types::Value KnownValue(const Expression& expression, Arena* arena);

/// An arena copy as a string value.
types::Value TextResult(EvalContext& context, std::string_view text);

types::Value DecimalValue(EvalContext& context, const types::Decimal& decimal);
/// units / 10^units_scale as a DECIMAL of `scale` digits.
types::Value DecimalResult(EvalContext& context, int64_t units, int units_scale, int scale);

const types::Collation* ConnectionCollation(BindContext& context);

/// A comparison needs one order; a result may be left with none (coercibility 1).
enum class CollationUse : uint8_t { kResult, kComparison };

/// The collation the arguments `from` … agree on by coercibility; 1267, 1270 or 1271 when they do
/// not. Numbers count as text of the connection's collation.
const types::Collation* AgreeOnCollation(const FunctionCall& call, size_t from, size_t to,
                                         BindContext& context, uint8_t* coercibility,
                                         CollationUse use = CollationUse::kResult);
/// The length of a text result that can be as long as it likes.
inline constexpr uint64_t kAnyTextLength = 16777216;
/// The longest text that a function makes of a long one: a little shorter than a LONGTEXT column's,
/// which IsStoredLargeObject tells it from.
inline constexpr uint64_t kLongestMadeText = UINT32_MAX - 1;
/// How long an argument is: ArgLength, or ArgBytes where the result is one of bytes.
using ArgMeasure = uint64_t (*)(const FunctionCall& call, size_t i);
using TextMeasure = uint64_t (*)(const FunctionCall& call, ArgMeasure length);
/// Sets a text result: VARCHAR of `length` characters (TEXT types beyond MySQL's limit) in the
/// collation all arguments [from, to) agree on. NULL where an argument may be.
void BindText(FunctionCall& call, BindContext& context, TextMeasure length, size_t from = 0,
              size_t to = SIZE_MAX);
/// The same of a text that argument `text` alone gives its collation.
void BindTextLike(FunctionCall& call, BindContext& context, size_t text, uint64_t length);
/// All or some of argument `text`: however long that is.
void BindPartOf(FunctionCall& call, BindContext& context, size_t text, uint64_t length);
/// A text result that does not depend on string arguments: in the connection's collation. It may be
/// NULL.
void BindPlainText(FunctionCall& call, BindContext& context, uint64_t length);
void BindBinary(FunctionCall& call, uint64_t length);
/// A name or number of the server's own, in the system's character set.
void BindSystemText(FunctionCall& call, uint64_t length);
/// Functions of text are NULL only where an argument is; in strict mode MySQL says that any may be.
void SetTextNulls(FunctionCall& call, BindContext& context);
/// The same of texts about arguments, whatever those are.
void SetNeverNull(FunctionCall& call, BindContext& context);
void SetNullable(FunctionCall& call);

using BindFunction = void (*)(FunctionCall& call, BindContext& context);
/// For tables of functions: `bind`, and never NULL but for NULL; or NULL of any argument.
template <BindFunction bind>
void NullOfNull(FunctionCall& call, BindContext& context) {
  bind(call, context);
  SetTextNulls(call, context);
}
template <BindFunction bind>
void NullOfAny(FunctionCall& call, BindContext& context) {
  bind(call, context);
  SetNullable(call);
}
/// Integers are BIGINT, of so many characters at most: a table made of them has INT where that is
/// enough. NULL where an argument may be.
void BindInt(FunctionCall& call, uint32_t length = 10, bool is_unsigned = false);
void BindBigInt(FunctionCall& call, bool is_unsigned = false);
/// NULL also of arguments that are not.
void BindNullableInt(FunctionCall& call, uint32_t length, bool is_unsigned = false);
/// Never NULL, whatever the arguments are.
void BindNeverNull(FunctionCall& call, uint32_t length, bool is_unsigned = false);
void BindBool(FunctionCall& call);
void BindDouble(FunctionCall& call);
/// Nullable where any argument is.
bool AnyNullable(const FunctionCall& call);
/// Bits are one, too.
bool IsNumber(const FunctionCall& call, size_t i);

/// Characters a value of the type has at most when shown as text.
uint64_t TextLength(const types::DataType& type);
uint64_t ArgLength(const FunctionCall& call, size_t i);
/// The same in bytes of the argument's character set.
uint64_t ArgBytes(const FunctionCall& call, size_t i);

const types::Charset& CharsetOf(const FunctionCall& call);
/// The set of the argument's own bytes.
const types::Charset& CharsetOfArg(const FunctionCall& call, size_t i);
/// Results longer than max_allowed_packet are NULL with warning 1301.
bool TooLong(const FunctionCall& call, EvalContext& context, uint64_t bytes);

}  // namespace sixfold::exec
