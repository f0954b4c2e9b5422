// Implements the functions that search for one string in another. LOCATE and INSTR use the
// collation of the string that is searched, and FIND_IN_SET and STRCMP the common collation of
// their arguments. REPLACE and SUBSTRING_INDEX compare bytes.
#include "core/engine/exec/functions/arguments.h"
#include "core/engine/exec/functions/string/find_text.h"
#include "core/engine/exec/functions/string/text_types.h"
#include "core/engine/exec/functions/tables.h"
#include "core/engine/types/convert.h"
#include "core/engine/types/enum_members.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"
#include "core/engine/types/store.h"
#include "core/engine/types/text/charset.h"

namespace sixfold::exec {
namespace {

using std::string_view;
using types::Charset;
using types::Value;

/// Stores the collation for the comparison. The call's type cannot hold it, because the result is a
/// number.
struct SearchState : CallState {
  const types::Collation* collation;
};

void BindSearch(FunctionCall& call, BindContext& context) {
  uint8_t coercibility;
  auto state = std::make_unique<SearchState>();
  state->collation =
      AggregateCollations(call, 0, 2, context, &coercibility, CollationUse::kComparison);
  call.set_state(std::move(state));
  BindInt(call, 11);
}

/// Binds LOCATE or INSTR. Argument `text` is the string that is searched.
template <size_t text>
void BindLocate(FunctionCall& call, BindContext& context) {
  const types::Collation* collation = call.arg(text).type().collation;
  if (collation == nullptr) return BindSearch(call, context);
  auto state = std::make_unique<SearchState>();
  state->collation = collation;
  call.set_state(std::move(state));
  BindInt(call, 11);
}

const types::Collation& SearchCollation(const FunctionCall& call) {
  return *static_cast<const SearchState*>(call.state())->collation;
}

/// Reads argument `i` in the character set of the search collation. Returns false if it is NULL.
bool SearchArg(const FunctionCall& call, size_t i, EvalContext& context, string_view* out) {
  const Value value = call.EvalArg(i, context);
  if (value.is_null()) return false;
  *out = types::ToTextIn(value, call.arg(i).type(), *SearchCollation(call).charset,
                         ConversionOf(context));
  return true;
}

/// Reads the string to search for like SearchArg(). Throws ER_CANNOT_CONVERT_STRING (3854) if the
/// character set of the search collation cannot represent it.
bool NeedleArg(const FunctionCall& call, size_t i, EvalContext& context, string_view* out) {
  const Charset& from = CharsetOfArg(call, i);
  const Charset& to = *SearchCollation(call).charset;
  if (&from == &to || SearchCollation(call).IsBinary()) return SearchArg(call, i, context, out);
  string_view bytes;
  if (!BytesArg(call, i, context, &bytes)) return false;
  std::string converted;
  const bool is_binary = from.kind == types::CharsetKind::kBinary;
  if (is_binary ? types::WellFormedBytes(to, bytes) != bytes.size()
                : types::ConvertCharset(bytes, from, to, &converted) > 0)
    throw MakeError(ErrorCode::kCannotConvertString, types::HexEscaped(bytes), from.name, to.name);
  *out = is_binary ? bytes : context.arena->Copy(converted);
  return true;
}

Value Locate(const types::Collation& collation, string_view text, string_view needle,
             int64_t from) {
  const Charset& charset = *collation.charset;
  const auto length = static_cast<int64_t>(types::CharLength(charset, text));
  if (from < 1 || from > length + 1) return Value::Int(0);
  if (needle.empty()) return Value::Int(from);
  size_t found_length, at = types::PrefixBytes(charset, text, static_cast<size_t>(from - 1));
  // MySQL accepts only a match with as many bytes as the needle, so 'é' is not found in 'hello'.
  while ((at = collation.Find(text, needle, at, &found_length)) != string_view::npos &&
         found_length != needle.size())
    at += types::PrefixBytes(charset, text.substr(at), 1);
  if (at == string_view::npos) return Value::Int(0);
  return Value::Int(static_cast<int64_t>(types::CharLength(charset, text.substr(0, at))) + 1);
}

Value EvalLocate(const FunctionCall& call, EvalContext& context) {
  string_view needle, text;
  int64_t from = 1;
  if (!NeedleArg(call, 0, context, &needle) || !SearchArg(call, 1, context, &text))
    return Value::Null();
  if (call.args().size() > 2 && !IntArg(call, 2, context, &from)) return Value::Null();
  return Locate(SearchCollation(call), text, needle, from);
}

Value EvalInstr(const FunctionCall& call, EvalContext& context) {
  string_view text, needle;
  if (!SearchArg(call, 0, context, &text) || !NeedleArg(call, 1, context, &needle))
    return Value::Null();
  return Locate(SearchCollation(call), text, needle, 1);
}

void BindStrcmp(FunctionCall& call, BindContext& context) {
  BindSearch(call, context);
  BindInt(call, 2);
}

void BindFindInSet(FunctionCall& call, BindContext& context) {
  BindSearch(call, context);
  BindInt(call, 3);
}

/// Returns true if two strings are equal. Trailing spaces count even under PAD SPACE.
bool EqualWithoutPadding(const types::Collation& collation, string_view a, string_view b) {
  const auto spaces = [&](string_view text) {
    return text.size() - types::TrimTrailingSpaces(*collation.charset, text).size();
  };
  return collation.Equal(a, b) && (!collation.pad_space || spaces(a) == spaces(b));
}

/// Returns the result of FIND_IN_SET for `element`, which is at `position` of the list. For a
/// constant in a SET column, it is the position in the column's definition.
Value PositionInSet(const FunctionCall& call, string_view element, int64_t position) {
  const types::DataType& list = call.arg(1).type();
  const bool by_definition = list.id == types::TypeId::kSet && list.members != nullptr &&
                             call.arg(0).IsConstant() &&
                             &CharsetOfArg(call, 1) == SearchCollation(call).charset;
  return Value::Int(by_definition ? types::FindMemberIndex(list, element) : position);
}

Value EvalFindInSet(const FunctionCall& call, EvalContext& context) {
  string_view needle, list;
  if (!SearchArg(call, 0, context, &needle) || !SearchArg(call, 1, context, &list))
    return Value::Null();
  const types::Collation& collation = SearchCollation(call);
  const Charset& charset = *collation.charset;
  const string_view separator = EncodeAscii(charset, ",", context);
  if (list.empty() || FindText(charset, needle, separator, 0) != string_view::npos)
    return Value::Int(0);
  for (int64_t index = 1;; ++index) {
    const size_t comma = FindText(charset, list, separator, 0);
    const string_view element = list.substr(0, comma);
    if (EqualWithoutPadding(collation, element, needle)) return PositionInSet(call, element, index);
    if (comma == string_view::npos) return Value::Int(0);
    list.remove_prefix(comma + separator.size());
  }
}

Value EvalStrcmp(const FunctionCall& call, EvalContext& context) {
  string_view a, b;
  if (!SearchArg(call, 0, context, &a) || !SearchArg(call, 1, context, &b)) return Value::Null();
  const int order = SearchCollation(call).Compare(a, b);
  return Value::Int(order < 0 ? -1 : order > 0 ? 1 : 0);
}

/// Evaluates REPLACE, which compares bytes regardless of the collation.
Value EvalReplace(const FunctionCall& call, EvalContext& context) {
  string_view text, from, to;
  if (!TextArg(call, 0, context, &text) || !TextArg(call, 1, context, &from) ||
      !TextArg(call, 2, context, &to)) {
    return Value::Null();
  }
  if (from.empty()) return TextResult(context, text);
  std::string replaced;
  size_t at = 0;
  const Charset& charset = CharsetOf(call);
  for (size_t found; (found = FindText(charset, text, from, at)) != string_view::npos;
       at = found + from.size()) {
    replaced += text.substr(at, found - at);
    replaced += to;
  }
  replaced += text.substr(at);
  if (ExceedsMaxPacket(call, context, replaced.size())) return Value::Null();
  return TextResult(context, replaced);
}

void BindSubstringIndex(FunctionCall& call, BindContext& context) {
  BindSubstringType(call, context, 0, ArgLength(call, 0));
}

Value EvalSubstringIndex(const FunctionCall& call, EvalContext& context) {
  string_view text, delimiter;
  int64_t count;
  if (!TextArg(call, 0, context, &text) || !TextArg(call, 1, context, &delimiter) ||
      !CountArg(call, 2, context, &count)) {
    return Value::Null();
  }
  if (delimiter.empty() || count == 0) return Value::String("");
  const Charset& charset = CharsetOf(call);
  if (count > 0) {
    size_t at = 0;
    for (;; at += delimiter.size()) {
      at = FindText(charset, text, delimiter, at);
      if (at == string_view::npos) return TextResult(context, text);
      if (--count == 0) return TextResult(context, text.substr(0, at));
    }
  }
  size_t end = text.size();
  while (true) {
    const size_t at = FindLastText(charset, text, delimiter, end);
    if (at == string_view::npos) return TextResult(context, text);
    if (++count == 0) return TextResult(context, text.substr(at + delimiter.size()));
    end = at;
  }
}

constexpr FunctionDef kSearchTable[] = {
    {"find_in_set", 2, 2, BindFindInSet, EvalFindInSet},
    {"instr", 2, 2, BindLocate<0>, EvalInstr},
    {"locate", 2, 3, BindLocate<1>, EvalLocate},
    {"replace", 3, 3, BindReplace, EvalReplace},
    {"strcmp", 2, 2, BindStrcmp, EvalStrcmp},
    {"substring_index", 3, 3, BindSubstringIndex, EvalSubstringIndex},
};

}  // namespace

FunctionTable SearchFunctions() { return kSearchTable; }

}  // namespace sixfold::exec
