// Implements the general string functions, such as CONCAT, SUBSTRING and TRIM. Positions and counts
// are in characters of the result's character set.
#include <algorithm>

#include "core/engine/exec/functions/arguments.h"
#include "core/engine/exec/functions/string/find_text.h"
#include "core/engine/exec/functions/string/text_types.h"
#include "core/engine/exec/functions/tables.h"
#include "core/engine/types/text/charset.h"
#include "core/engine/types/text/letter_case.h"

namespace sixfold::exec {
namespace {

using std::string_view;
using types::Charset;
using types::Value;

uint64_t SumOfLengths(const FunctionCall& call, ArgMeasure length_of, size_t from) {
  uint64_t sum = 0;
  for (size_t i = from; i < call.args().size(); ++i) sum += length_of(call, i);
  return sum;
}

void BindSameLength(FunctionCall& call, BindContext& context) {
  BindSubstringType(call, context, 0, ArgLength(call, 0));
}
void BindConcat(FunctionCall& call, BindContext& context) {
  BindText(call, context, [](const FunctionCall& texts, ArgMeasure length_of) {
    return SumOfLengths(texts, length_of, 0);
  });
}
void BindConcatWs(FunctionCall& call, BindContext& context) {
  BindText(call, context, [](const FunctionCall& texts, ArgMeasure length_of) {
    return SumOfLengths(texts, length_of, 1) + length_of(texts, 0) * (texts.args().size() - 2);
  });
}
size_t CharOffset(const Charset& charset, string_view text, size_t chars) {
  return types::PrefixBytes(charset, text, chars);
}

Value EvalConcat(const FunctionCall& call, EvalContext& context) {
  std::string joined;
  for (size_t i = 0; i < call.args().size(); ++i) {
    string_view part;
    if (!TextArg(call, i, context, &part)) return Value::Null();
    joined += part;
  }
  if (ExceedsMaxPacket(call, context, joined.size())) return Value::Null();
  return TextResult(context, joined);
}

Value EvalConcatWs(const FunctionCall& call, EvalContext& context) {
  string_view separator;
  if (!TextArg(call, 0, context, &separator)) return Value::Null();
  std::string joined;
  bool first = true;
  for (size_t i = 1; i < call.args().size(); ++i) {
    string_view part;
    if (!TextArg(call, i, context, &part)) continue;
    if (!first) joined += separator;
    first = false;
    joined += part;
  }
  if (ExceedsMaxPacket(call, context, joined.size())) return Value::Null();
  return TextResult(context, joined);
}

template <types::CaseMapping mapping>
Value EvalCase(const FunctionCall& call, EvalContext& context) {
  string_view text;
  if (!TextArg(call, 0, context, &text)) return Value::Null();
  std::string mapped;
  const types::Collation* collation = call.type().collation;
  types::MapCase(collation != nullptr ? *collation : types::kUtf8mb4Collation, text, mapping,
                 &mapped);
  return TextResult(context, mapped);
}

Value EvalLength(const FunctionCall& call, EvalContext& context) {
  string_view text;
  if (!BytesArg(call, 0, context, &text)) return Value::Null();
  return Value::Int(static_cast<int64_t>(text.size()));
}

Value EvalBitLength(const FunctionCall& call, EvalContext& context) {
  const Value bytes = EvalLength(call, context);
  return bytes.is_null() ? bytes : Value::Int(bytes.int_value() * 8);
}

Value EvalCharLength(const FunctionCall& call, EvalContext& context) {
  string_view text;
  if (!BytesArg(call, 0, context, &text)) return Value::Null();
  return Value::Int(static_cast<int64_t>(types::CharLength(CharsetOfArg(call, 0), text)));
}

Value EvalReverse(const FunctionCall& call, EvalContext& context) {
  string_view text;
  if (!TextArg(call, 0, context, &text)) return Value::Null();
  std::string reversed(text.size(), '\0');
  const char* at = text.data();
  const char* end = at + text.size();
  size_t write = text.size();
  while (at < end) {
    const char* start = at;
    types::DecodeChar(CharsetOf(call), &at, end);
    write -= at - start;
    std::copy(start, at, reversed.begin() + write);
  }
  return TextResult(context, reversed);
}

Value EvalRepeat(const FunctionCall& call, EvalContext& context) {
  string_view text;
  int64_t count;
  bool is_unsigned;
  if (!TextArg(call, 0, context, &text) || !IntArg(call, 1, context, &count, &is_unsigned))
    return Value::Null();
  if ((count <= 0 && !is_unsigned) || text.empty()) return Value::String("");
  const auto times = static_cast<uint64_t>(count);
  if (times > UINT32_MAX || ExceedsMaxPacket(call, context, text.size() * times))
    return Value::Null();
  std::string repeated;
  repeated.reserve(text.size() * times);
  for (uint64_t i = 0; i < times; ++i) repeated += text;
  return TextResult(context, repeated);
}

Value EvalSpace(const FunctionCall& call, EvalContext& context) {
  int64_t count;
  if (!IntArg(call, 0, context, &count)) return Value::Null();
  if (count <= 0) return Value::String("");
  if (ExceedsMaxPacket(call, context, static_cast<uint64_t>(count))) return Value::Null();
  return TextResult(context, std::string(static_cast<size_t>(count), ' '));
}

/// Returns up to `count` characters from the 1-based position `start`. A negative position counts
/// from the end.
string_view Substring(const Charset& charset, string_view text, int64_t start, int64_t count) {
  const auto length = static_cast<int64_t>(types::CharLength(charset, text));
  if (start < 0) start += length + 1;
  if (start < 1 || start > length || count <= 0) return {};
  const size_t from = CharOffset(charset, text, static_cast<size_t>(start - 1));
  text.remove_prefix(from);
  return text.substr(0, CharOffset(charset, text, static_cast<size_t>(count)));
}

Value EvalSubstr(const FunctionCall& call, EvalContext& context) {
  string_view text;
  int64_t start, count = INT64_MAX;
  if (!TextArg(call, 0, context, &text) || !CountArg(call, 1, context, &start))
    return Value::Null();
  if (call.args().size() > 2 && !CountArg(call, 2, context, &count)) return Value::Null();
  return TextResult(context, Substring(CharsetOf(call), text, start, count));
}

Value EvalLeft(const FunctionCall& call, EvalContext& context) {
  string_view text;
  int64_t count;
  if (!TextArg(call, 0, context, &text) || !CountArg(call, 1, context, &count))
    return Value::Null();
  return TextResult(context, Substring(CharsetOf(call), text, 1, count));
}

Value EvalRight(const FunctionCall& call, EvalContext& context) {
  string_view text;
  int64_t count;
  if (!TextArg(call, 0, context, &text) || !CountArg(call, 1, context, &count))
    return Value::Null();
  const auto length = static_cast<int64_t>(types::CharLength(CharsetOf(call), text));
  if (count <= 0) return Value::String("");
  return TextResult(context, count >= length
                                 ? text
                                 : Substring(CharsetOf(call), text, length - count + 1, count));
}

string_view TrimText(const Charset& charset, string_view text, string_view remove, bool leading,
                     bool trailing) {
  if (remove.empty()) return text;
  while (leading && text.starts_with(remove)) text.remove_prefix(remove.size());
  while (trailing && text.ends_with(remove) &&
         FindLastText(charset, text, remove, text.size()) == text.size() - remove.size())
    text.remove_suffix(remove.size());
  return text;
}

template <bool leading, bool trailing>
Value EvalTrimSpaces(const FunctionCall& call, EvalContext& context) {
  string_view text;
  if (!TextArg(call, 0, context, &text)) return Value::Null();
  const Charset& charset = CharsetOf(call);
  return TextResult(context,
                    TrimText(charset, text, EncodeAscii(charset, " ", context), leading, trailing));
}

void BindTrim(FunctionCall& call, BindContext& context) {
  BindSubstringType(call, context, 1, ArgLength(call, 1));
}

Value EvalTrim(const FunctionCall& call, EvalContext& context) {
  int64_t side;
  const Charset& charset = CharsetOf(call);
  string_view text, remove = EncodeAscii(charset, " ", context);
  if (!IntArg(call, 0, context, &side) || !TextArg(call, 1, context, &text)) return Value::Null();
  if (call.args().size() > 2 && !TextArg(call, 2, context, &remove)) return Value::Null();
  return TextResult(context, TrimText(charset, text, remove, side != 2, side != 1));
}

/// Evaluates LPAD or RPAD, which truncate the string or pad it with `pad` to `length` characters.
template <bool left>
Value EvalPad(const FunctionCall& call, EvalContext& context) {
  const Charset& charset = CharsetOf(call);
  string_view text, pad;
  int64_t length;
  if (!TextArg(call, 0, context, &text) || !CountArg(call, 1, context, &length))
    return Value::Null();
  if (!TextArg(call, 2, context, &pad)) return Value::Null();
  if (length < 0) return Value::Null();
  const auto have = static_cast<int64_t>(types::CharLength(charset, text));
  if (length <= have) return TextResult(context, Substring(charset, text, 1, length));
  const auto pad_chars = static_cast<int64_t>(types::CharLength(charset, pad));
  if (pad_chars == 0) return Value::String("");
  // The cap is above every max_allowed_packet, and keeps the product from overflowing.
  const uint64_t min_bytes = std::min<uint64_t>(length, UINT32_MAX) * charset.mbminlen;
  if (ExceedsMaxPacket(call, context, min_bytes)) return Value::Null();
  std::string fill;
  for (int64_t missing = length - have; missing > 0; missing -= pad_chars) {
    fill += missing >= pad_chars ? pad : Substring(charset, pad, 1, missing);
  }
  return TextResult(context, left ? fill + std::string(text) : std::string(text) + fill);
}

/// Binds the internal function "full length", which pads the value of a CHAR column with spaces for
/// the SQL mode PAD_CHAR_TO_FULL_LENGTH.
void BindFullLength(FunctionCall& call, BindContext&) {
  call.set_type(call.arg(0).type());
  call.set_coercibility(call.arg(0).coercibility());
}

Value EvalFullLength(const FunctionCall& call, EvalContext& context) {
  const Value value = call.EvalArg(0, context);
  if (value.is_null()) return value;
  const Charset& charset = CharsetOf(call);
  const string_view space = EncodeAscii(charset, " ", context);
  std::string text(value.bytes());
  for (size_t chars = types::CharLength(charset, text); chars < call.type().length; chars++)
    text += space;
  return TextResult(context, text);
}

Value EvalInsert(const FunctionCall& call, EvalContext& context) {
  string_view text, with;
  int64_t position, count;
  if (!TextArg(call, 0, context, &text) || !IntArg(call, 1, context, &position) ||
      !CountArg(call, 2, context, &count) || !TextArg(call, 3, context, &with)) {
    return Value::Null();
  }
  const Charset& charset = CharsetOf(call);
  const auto length = static_cast<int64_t>(types::CharLength(charset, text));
  if (position < 1 || position > length) return TextResult(context, text);
  if (count < 0 || count > length - position + 1) count = length - position + 1;
  const size_t from = CharOffset(charset, text, static_cast<size_t>(position - 1));
  const size_t to = CharOffset(charset, text, static_cast<size_t>(position - 1 + count));
  std::string result(text.substr(0, from));
  result += with;
  result += text.substr(to);
  if (ExceedsMaxPacket(call, context, result.size())) return Value::Null();
  return TextResult(context, result);
}

Value EvalElt(const FunctionCall& call, EvalContext& context) {
  int64_t index;
  if (!IntArg(call, 0, context, &index) || index < 1 ||
      index >= static_cast<int64_t>(call.args().size()))
    return Value::Null();
  string_view text;
  if (!TextArg(call, static_cast<size_t>(index), context, &text)) return Value::Null();
  return TextResult(context, text);
}

void BindQuote(FunctionCall& call, BindContext& context) {
  BindTextLike(call, context, 0, ArgLength(call, 0) * 2 + 2);
}

Value EvalQuote(const FunctionCall& call, EvalContext& context) {
  string_view text;
  const Charset& charset = CharsetOf(call);
  if (!TextArg(call, 0, context, &text))
    return Value::String(EncodeAscii(charset, "NULL", context));
  const string_view quote = EncodeAscii(charset, "'", context);
  const string_view backslash = EncodeAscii(charset, "\\", context);
  std::string quoted(quote);
  const char* at = text.data();
  const char* end = at + text.size();
  while (at < end) {
    const char* start = at;
    const uint32_t c = types::DecodeChar(charset, &at, end);
    if (c == '\'' || c == '\\' || c == 0 || c == 0x1A) quoted += backslash;
    if (c == 0 || c == 0x1A) {
      quoted += EncodeAscii(charset, c == 0 ? "0" : "Z", context);
    } else {
      quoted.append(start, at);
    }
  }
  return TextResult(context, quoted.append(quote));
}

void BindSoundex(FunctionCall& call, BindContext& context) {
  BindTextLike(call, context, 0, std::max<uint64_t>(ArgLength(call, 0), 4));
}

/// Evaluates SOUNDEX with Knuth's algorithm. As in MySQL, the result is not limited to four
/// characters, and the first letter may be from any alphabet.
Value EvalSoundex(const FunctionCall& call, EvalContext& context) {
  string_view text;
  if (!Utf8Arg(call, 0, context, &text)) return Value::Null();
  static constexpr char kCodes[] = "01230120022455012623010202";
  constexpr size_t kMinChars = 4;
  std::string code;
  size_t chars = 0;
  char last = 0;
  while (!text.empty()) {
    const string_view letter =
        text.substr(0, std::max<size_t>(1, types::PrefixBytes(types::kUtf8mb4Charset, text, 1)));
    text.remove_prefix(letter.size());
    const char c =
        letter[0] >= 'a' && letter[0] <= 'z' ? static_cast<char>(letter[0] - 32) : letter[0];
    const bool is_latin = c >= 'A' && c <= 'Z';
    if (!is_latin && (chars > 0 || letter.size() == 1)) continue;
    const char digit = is_latin ? kCodes[c - 'A'] : '0';
    if (chars == 0) {
      code = is_latin ? std::string(1, c) : std::string(letter);
    } else if (digit != '0' && digit != last) {  // Equal codes are merged even across vowels.
      code += digit;
    } else {
      continue;
    }
    ++chars;
    last = digit;
  }
  if (chars > 0 && chars < kMinChars) code.append(kMinChars - chars, '0');
  std::string result;
  types::ConvertCharset(code, types::kUtf8mb4Charset, CharsetOf(call), &result);
  return TextResult(context, result);
}

Value EvalMakeSet(const FunctionCall& call, EvalContext& context) {
  int64_t bits;
  if (!IntArg(call, 0, context, &bits)) return Value::Null();
  std::string joined;
  bool first = true;
  const string_view comma = EncodeAscii(CharsetOf(call), ",", context);
  for (size_t i = 1; i < call.args().size() && i <= 64; ++i) {
    string_view part;
    if ((static_cast<uint64_t>(bits) >> (i - 1) & 1) == 0 || !TextArg(call, i, context, &part))
      continue;
    if (!first) joined += comma;
    first = false;
    joined += part;
  }
  return TextResult(context, joined);
}

Value EvalExportSet(const FunctionCall& call, EvalContext& context) {
  int64_t bits, count = 64;
  string_view on, off, separator = EncodeAscii(CharsetOf(call), ",", context);
  if (!IntArg(call, 0, context, &bits) || !TextArg(call, 1, context, &on) ||
      !TextArg(call, 2, context, &off))
    return Value::Null();
  if (call.args().size() > 3 && !TextArg(call, 3, context, &separator)) return Value::Null();
  if (call.args().size() > 4 && !IntArg(call, 4, context, &count)) return Value::Null();
  if (count < 0 || count > 64) count = 64;
  std::string text;
  for (int64_t i = 0; i < count; ++i) {
    if (i != 0) text += separator;
    text += static_cast<uint64_t>(bits) >> i & 1 ? on : off;
  }
  return TextResult(context, text);
}

void BindCharsetName(FunctionCall& call, BindContext& context) {
  BindSystemText(call, 64);
  SetNotNullUnlessStrict(call, context);
}

Value EvalCharset(const FunctionCall& call, EvalContext& context) {
  const types::Collation* collation = call.arg(0).type().collation;
  return TextResult(context, collation != nullptr ? collation->charset->name : "binary");
}

Value EvalCollation(const FunctionCall& call, EvalContext& context) {
  const types::Collation* collation = call.arg(0).type().collation;
  return TextResult(context, collation != nullptr ? collation->name : "binary");
}

void BindCoercibility(FunctionCall& call, BindContext&) { BindNotNullInt(call, 10); }
Value EvalCoercibility(const FunctionCall& call, EvalContext&) {
  return Value::Int(call.arg(0).coercibility());
}

void BindLength(FunctionCall& call, BindContext&) { BindInt(call, 10); }

constexpr FunctionDef kStringTable[] = {
    {"bit_length", 1, 1, BindLength, EvalBitLength},
    {"char_length", 1, 1, BindLength, EvalCharLength},
    {"character_length", 1, 1, BindLength, EvalCharLength},
    {"charset", 1, 1, BindCharsetName, EvalCharset},
    {"coercibility", 1, 1, BindCoercibility, EvalCoercibility},
    {"collation", 1, 1, BindCharsetName, EvalCollation},
    {"concat", 1, -1, BindConcat, EvalConcat},
    {"concat_ws", 2, -1, BindConcatWs, EvalConcatWs},
    {"elt", 2, -1, AlwaysNullable<BindElt>, EvalElt},
    {"export_set", 3, 5, BindExportSet, EvalExportSet},
    {"insert", 4, 4, BindInsertText, EvalInsert},
    {"lcase", 1, 1, BindSameLength, EvalCase<types::CaseMapping::kLower>},
    {"left", 2, 2, BindLeftOrRight, EvalLeft},
    {"length", 1, 1, BindLength, EvalLength},
    {"lower", 1, 1, BindSameLength, EvalCase<types::CaseMapping::kLower>},
    {"lpad", 3, 3, BindPad, EvalPad<true>},
    {"ltrim", 1, 1, BindSameLength, EvalTrimSpaces<true, false>},
    {"make_set", 2, -1, BindMakeSet, EvalMakeSet},
    {"mid", 2, 3, BindSubstring, EvalSubstr},
    {"octet_length", 1, 1, BindLength, EvalLength},
    {"quote", 1, 1, BindQuote, EvalQuote},
    {"repeat", 2, 2, BindRepeat, EvalRepeat},
    {"reverse", 1, 1, BindSameLength, EvalReverse},
    {"right", 2, 2, BindLeftOrRight, EvalRight},
    {"full length", 1, 1, BindFullLength, EvalFullLength},
    {"rpad", 3, 3, BindPad, EvalPad<false>},
    {"rtrim", 1, 1, BindSameLength, EvalTrimSpaces<false, true>},
    {"soundex", 1, 1, BindSoundex, EvalSoundex},
    {"space", 1, 1, BindSpace, EvalSpace},
    {"substr", 2, 3, BindSubstring, EvalSubstr},
    {"substring", 2, 3, BindSubstring, EvalSubstr},
    {"trim", 2, 3, BindTrim, EvalTrim},
    {"ucase", 1, 1, BindSameLength, EvalCase<types::CaseMapping::kUpper>},
    {"upper", 1, 1, BindSameLength, EvalCase<types::CaseMapping::kUpper>},
};

}  // namespace

FunctionTable StringFunctions() { return kStringTable; }

}  // namespace sixfold::exec
