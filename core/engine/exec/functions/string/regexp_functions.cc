// Implements REGEXP_LIKE (also written REGEXP or RLIKE), REGEXP_INSTR, REGEXP_REPLACE and
// REGEXP_SUBSTR. Like MySQL 8.0, it uses ICU.
#include <unicode/regex.h>
#include <unicode/unistr.h>

#include <algorithm>
#include <memory>

#include "core/base/work_monitor.h"
#include "core/engine/exec/functions/arguments.h"
#include "core/engine/exec/functions/tables.h"
#include "core/engine/plan/expression/nodes.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"
#include "core/engine/types/text/charset.h"

namespace sixfold::exec {
namespace {

using std::string_view;
using types::Value;

/// The collation and the default case sensitivity of a call, which are determined at bind time.
struct RegexpState : CallState {
  const types::Collation* collation = nullptr;
  bool ignore_case = true;
};

// A fixed limit that takes the place of both regexp_time_limit and regexp_stack_limit.
constexpr int kMaxBacktracking = 8'000'000;

/// Throws ER_CHARACTER_SET_MISMATCH (3995) if the subject, the pattern and the replacement include
/// both a binary string and text.
void RejectBinaryWithText(const FunctionCall& call) {
  const string_view name = call.def().name == "regexp" ? "regexp_like" : call.def().name;
  const size_t strings = name == "regexp_replace" ? 3 : 2;
  const types::Collation* first = nullptr;
  for (size_t i = 0; i < strings; ++i) {
    const types::DataType& type = call.arg(i).type();
    const bool is_string =
        type.IsString() || type.id == types::TypeId::kEnum || type.id == types::TypeId::kSet;
    if (!is_string || type.collation == nullptr) continue;
    // The type of a parameter follows that of the other operands.
    if (dynamic_cast<const plan::ParameterExpr*>(&call.arg(i)) != nullptr &&
        static_cast<const plan::ParameterExpr&>(call.arg(i)).example() == nullptr)
      continue;
    if (first == nullptr) first = type.collation;
    if (first->IsBinary() != type.collation->IsBinary())
      throw MakeError(ErrorCode::kCharacterSetMismatch, first->name, type.collation->name, name);
  }
}

void BindPattern(FunctionCall& call, BindContext& context) {
  // A table whose definition has such a call must remain usable.
  if (!context.in_table_definition) RejectBinaryWithText(call);
  uint8_t coercibility;
  auto state = std::make_unique<RegexpState>();
  state->collation =
      AggregateCollations(call, 0, 2, context, &coercibility, CollationUse::kComparison);
  const string_view name = state->collation->name;
  state->ignore_case = name.ends_with("_ci");
  call.set_state(std::move(state));
}

[[noreturn]] void RaiseRegexpError(UErrorCode status) {
  switch (status) {
    case U_REGEX_RULE_SYNTAX:
      throw MakeError(ErrorCode::kRegexpRuleSyntax, 1, 1);
    case U_REGEX_BAD_ESCAPE_SEQUENCE:
      throw MakeError(ErrorCode::kRegexpBadEscapeSequence);
    case U_REGEX_MISMATCHED_PAREN:
      throw MakeError(ErrorCode::kRegexpMismatchedParen);
    case U_REGEX_MISSING_CLOSE_BRACKET:
      throw MakeError(ErrorCode::kRegexpMissingCloseBracket);
    case U_REGEX_PROPERTY_SYNTAX:
      throw MakeError(ErrorCode::kRegexpIllegalArgument);
    case U_REGEX_UNIMPLEMENTED:
      throw MakeError(ErrorCode::kRegexpUnimplemented);
    case U_REGEX_BAD_INTERVAL:
      throw MakeError(ErrorCode::kRegexpBadInterval);
    case U_REGEX_MAX_LT_MIN:
      throw MakeError(ErrorCode::kRegexpMaxLtMin);
    case U_REGEX_INVALID_BACK_REF:
      throw MakeError(ErrorCode::kRegexpInvalidBackRef);
    case U_REGEX_LOOK_BEHIND_LIMIT:
      throw MakeError(ErrorCode::kRegexpLookBehindLimit);
    case U_REGEX_INVALID_RANGE:
      throw MakeError(ErrorCode::kRegexpInvalidRange);
    case U_REGEX_TIME_OUT:
      throw MakeError(ErrorCode::kRegexpTimeOut);
    case U_REGEX_STACK_OVERFLOW:
      throw MakeError(ErrorCode::kRegexpStackOverflow);
    default:
      throw MakeError(ErrorCode::kRegexpError, u_errorName(status));
  }
}

void RequireOk(UErrorCode status) {
  if (U_FAILURE(status)) RaiseRegexpError(status);
}

/// Converts a match_type argument to ICU flags: "c" is case-sensitive, "i" is case-insensitive, "m"
/// is multi-line mode, "n" lets a dot match line terminators, and "u" recognizes only Unix line
/// endings.
uint32_t ParseFlags(string_view match_type, bool ignore_case) {
  uint32_t flags = 0;
  for (const char c : match_type) {
    switch (c) {
      case 'c':
        ignore_case = false;
        break;
      case 'i':
        ignore_case = true;
        break;
      case 'm':
        flags |= UREGEX_MULTILINE;
        break;
      case 'n':
        flags |= UREGEX_DOTALL;
        break;
      case 'u':
        flags |= UREGEX_UNIX_LINES;
        break;
      default:
        throw MakeError(ErrorCode::kWrongArguments, "regexp_like");
    }
  }
  return ignore_case ? flags | UREGEX_CASE_INSENSITIVE : flags;
}

icu::UnicodeString ToUnicode(string_view text) {
  return icu::UnicodeString::fromUTF8(
      icu::StringPiece(text.data(), static_cast<int32_t>(text.size())));
}

/// Caches one compiled pattern, and recompiles it when the pattern or the flags change.
class CompiledPattern {
 public:
  icu::RegexMatcher& Get(string_view pattern, uint32_t flags) {
    if (matcher_ == nullptr || pattern != pattern_ || flags != flags_) {
      if (pattern.empty()) throw MakeError(ErrorCode::kRegexpIllegalArgument);
      UErrorCode status = U_ZERO_ERROR;
      auto matcher = std::make_unique<icu::RegexMatcher>(ToUnicode(pattern), flags, status);
      // Check before changing the cache, so that a failed matcher is never reused.
      RequireOk(status);
      matcher_ = std::move(matcher);
      matcher_->setTimeLimit(kMaxBacktracking / 10'000, status);
      matcher_->setStackLimit(kMaxBacktracking, status);
      pattern_ = pattern;
      flags_ = flags;
    }
    return *matcher_;
  }

 private:
  std::unique_ptr<icu::RegexMatcher> matcher_;
  std::string pattern_;
  uint32_t flags_ = 0;
};

/// Returns a matcher from a small thread-local cache, so that the rows of a statement share one
/// compiled pattern.
icu::RegexMatcher& MatcherFor(string_view pattern, uint32_t flags) {
  static thread_local CompiledPattern cache[8];
  return cache[(pattern.size() * 31 + flags) % 8].Get(pattern, flags);
}

struct Subject {
  string_view pattern;
  uint32_t flags = 0;
  icu::UnicodeString unicode;
  int64_t position = 1, occurrence = 1;
  icu::RegexMatcher* matcher = nullptr;

  /// Acquires and resets the matcher. Call this only after all arguments have been evaluated,
  /// because an argument may be a call that uses the same cached matcher.
  void Start() {
    matcher = &MatcherFor(pattern, flags);
    matcher->reset(unicode);
  }
};

/// Reads the text, the pattern and the match type (argument `type_at`) into `*subject`. Returns
/// false if one of them is NULL.
bool ReadSubjectArgs(const FunctionCall& call, EvalContext& context, size_t type_at,
                     Subject* subject) {
  string_view text, match_type;
  if (!Utf8Arg(call, 0, context, &text) || !Utf8Arg(call, 1, context, &subject->pattern))
    return false;
  if (call.args().size() > type_at && !Utf8Arg(call, type_at, context, &match_type)) return false;
  const auto& state = *static_cast<const RegexpState*>(call.state());
  subject->flags = ParseFlags(match_type, state.ignore_case);
  subject->unicode = ToUnicode(text);
  return true;
}

bool ReadPositionArg(const FunctionCall& call, EvalContext& context, size_t at, Subject* subject) {
  if (call.args().size() > at && !IntArg(call, at, context, &subject->position)) return false;
  const int32_t length = subject->unicode.countChar32();
  if (subject->position < 1 || subject->position > length + 1)
    throw MakeError(ErrorCode::kRegexpIndexOutofboundsError);
  return true;
}

/// Finds the requested occurrence at or after the start position. Returns false if there is none.
bool FindMatch(Subject* subject) {
  subject->Start();
  UErrorCode status = U_ZERO_ERROR;
  const int32_t start =
      subject->unicode.moveIndex32(0, static_cast<int32_t>(subject->position - 1));
  bool found = subject->matcher->find(start, status);
  for (int64_t n = 1; found && n < subject->occurrence; ++n) found = subject->matcher->find(status);
  RequireOk(status);
  return found;
}

Value EvalRegexpLike(const FunctionCall& call, EvalContext& context) {
  Subject subject;
  if (!ReadSubjectArgs(call, context, 2, &subject)) return Value::Null();
  subject.Start();
  UErrorCode status = U_ZERO_ERROR;
  const bool found = subject.matcher->find(0, status);
  RequireOk(status);
  return Value::Bool(found);
}

Value EvalRegexpInstr(const FunctionCall& call, EvalContext& context) {
  Subject subject;
  int64_t return_end = 0;
  if (!ReadSubjectArgs(call, context, 5, &subject) || !ReadPositionArg(call, context, 2, &subject))
    return Value::Null();
  if (call.args().size() > 3 && !IntArg(call, 3, context, &subject.occurrence))
    return Value::Null();
  if (call.args().size() > 4 && !IntArg(call, 4, context, &return_end)) return Value::Null();
  if (!FindMatch(&subject)) return Value::Int(0);
  UErrorCode status = U_ZERO_ERROR;
  const int32_t at = return_end ? subject.matcher->end(status) : subject.matcher->start(status);
  return Value::Int(subject.unicode.countChar32(0, at) + 1);
}

Value ResultOfUtf8(const FunctionCall& call, string_view text, EvalContext& context) {
  std::string converted;
  types::ConvertCharset(text, types::kUtf8mb4Charset, CharsetOf(call), &converted);
  return TextResult(context, converted);
}

Value EvalRegexpSubstr(const FunctionCall& call, EvalContext& context) {
  Subject subject;
  if (!ReadSubjectArgs(call, context, 4, &subject) || !ReadPositionArg(call, context, 2, &subject))
    return Value::Null();
  if (call.args().size() > 3 && !IntArg(call, 3, context, &subject.occurrence))
    return Value::Null();
  if (!FindMatch(&subject)) return Value::Null();
  UErrorCode status = U_ZERO_ERROR;
  std::string text;
  subject.matcher->group(status).toUTF8String(text);
  return ResultOfUtf8(call, text, context);
}

Value EvalRegexpReplace(const FunctionCall& call, EvalContext& context) {
  Subject subject;
  string_view with;
  int64_t only = 0;
  if (!ReadSubjectArgs(call, context, 5, &subject) || !Utf8Arg(call, 2, context, &with) ||
      !ReadPositionArg(call, context, 3, &subject)) {
    return Value::Null();
  }
  if (call.args().size() > 4 && !IntArg(call, 4, context, &only)) return Value::Null();
  const icu::UnicodeString replacement = ToUnicode(with);
  subject.Start();
  const int32_t start = subject.unicode.moveIndex32(0, static_cast<int32_t>(subject.position - 1));
  UErrorCode status = U_ZERO_ERROR;
  // ICU's memory is not counted against the session, so the result is built outside it, in pieces.
  std::string text;
  icu::UnicodeString piece;
  const size_t group_references = static_cast<size_t>(std::ranges::count(with, '$'));
  // appendReplacement() starts at the last append position, which is initially the start of the
  // text. This preserves the text before the start position, as MySQL does.
  int64_t n = 0;
  for (bool found = subject.matcher->find(start, status); found && U_SUCCESS(status);
       found = subject.matcher->find(status)) {
    if (only != 0 && ++n != only) continue;
    const auto matched =
        static_cast<size_t>(subject.matcher->end(status) - subject.matcher->start(status));
    // Fails early if the result would exceed the session's memory limit.
    text.reserve(text.size() + group_references * matched);
    subject.matcher->appendReplacement(piece.remove(), replacement, status);
    piece.toUTF8String(text);
    CountWork(1 + static_cast<size_t>(piece.length()));
    if (only != 0) break;
  }
  RequireOk(status);
  subject.matcher->appendTail(piece.remove()).toUTF8String(text);
  return ResultOfUtf8(call, text, context);
}

void BindRegexpLike(FunctionCall& call, BindContext& context) {
  BindPattern(call, context);
  BindBool(call);
}

void BindRegexpInstr(FunctionCall& call, BindContext& context) {
  BindPattern(call, context);
  BindInt(call, 21);
}

void BindRegexpText(FunctionCall& call, BindContext& context) {
  BindPattern(call, context);
  // A replacement can produce a string of any length, but a substring is never longer than the
  // input.
  const bool replaces = call.def().name == "regexp_replace";
  if (replaces) {
    BindTextLike(call, context, 0, UINT32_MAX);
  } else {
    BindSubstringType(call, context, 0, ArgLength(call, 0));
  }
  SetNullable(call);
}

constexpr FunctionDef kRegexpTable[] = {
    {"regexp", 2, 2, BindRegexpLike, EvalRegexpLike},
    {"regexp_instr", 2, 6, BindRegexpInstr, EvalRegexpInstr},
    {"regexp_like", 2, 3, BindRegexpLike, EvalRegexpLike},
    {"regexp_replace", 3, 6, BindRegexpText, EvalRegexpReplace},
    {"regexp_substr", 2, 5, BindRegexpText, EvalRegexpSubstr},
};

}  // namespace

FunctionTable RegexpFunctions() { return kRegexpTable; }

}  // namespace sixfold::exec
