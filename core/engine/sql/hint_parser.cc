#include "core/engine/sql/hint_parser.h"

#include <absl/strings/ascii.h>

#include <algorithm>
#include <charconv>
#include <span>
#include <string>

#include "core/base/text.h"
#include "core/engine/sql/parser.h"
#include "core/engine/types/error/sql_error.h"
#include "core/engine/types/names.h"

namespace sixfold::sql {
namespace {

constexpr HintType kHintTypes[] = {
    {"BKA", HintKind::kBka, HintShape::kEachTable},
    {"NO_BKA", HintKind::kBka, HintShape::kEachTable},
    {"BNL", HintKind::kBnl, HintShape::kEachTable},
    {"NO_BNL", HintKind::kBnl, HintShape::kEachTable},
    {"DERIVED_CONDITION_PUSHDOWN", HintKind::kConditionPushdown, HintShape::kEachTable},
    {"NO_DERIVED_CONDITION_PUSHDOWN", HintKind::kConditionPushdown, HintShape::kEachTable},
    {"HASH_JOIN", HintKind::kHashJoin, HintShape::kEachTable},
    {"NO_HASH_JOIN", HintKind::kHashJoin, HintShape::kEachTable},
    {"MERGE", HintKind::kMerge, HintShape::kEachTable},
    {"NO_MERGE", HintKind::kMerge, HintShape::kEachTable},
    {"NO_ICP", HintKind::kIcp, HintShape::kEachIndex},
    {"MRR", HintKind::kMrr, HintShape::kEachIndex},
    {"NO_MRR", HintKind::kMrr, HintShape::kEachIndex},
    {"NO_RANGE_OPTIMIZATION", HintKind::kRangeOptimization, HintShape::kEachIndex},
    {"INDEX", HintKind::kIndex, HintShape::kIndexes},
    {"NO_INDEX", HintKind::kIndex, HintShape::kIndexes},
    {"JOIN_INDEX", HintKind::kJoinIndex, HintShape::kIndexes},
    {"NO_JOIN_INDEX", HintKind::kJoinIndex, HintShape::kIndexes},
    {"GROUP_INDEX", HintKind::kGroupIndex, HintShape::kIndexes},
    {"NO_GROUP_INDEX", HintKind::kGroupIndex, HintShape::kIndexes},
    {"ORDER_INDEX", HintKind::kOrderIndex, HintShape::kIndexes},
    {"NO_ORDER_INDEX", HintKind::kOrderIndex, HintShape::kIndexes},
    {"INDEX_MERGE", HintKind::kIndexMerge, HintShape::kIndexes},
    {"NO_INDEX_MERGE", HintKind::kIndexMerge, HintShape::kIndexes},
    {"SKIP_SCAN", HintKind::kSkipScan, HintShape::kIndexes},
    {"NO_SKIP_SCAN", HintKind::kSkipScan, HintShape::kIndexes},
    {"JOIN_FIXED_ORDER", HintKind::kJoinFixedOrder, HintShape::kBlock},
    {"JOIN_ORDER", HintKind::kJoinOrder, HintShape::kTableOrder},
    {"JOIN_PREFIX", HintKind::kJoinPrefix, HintShape::kTableOrder},
    {"JOIN_SUFFIX", HintKind::kJoinSuffix, HintShape::kTableOrder},
    {"SEMIJOIN", HintKind::kSemijoin, HintShape::kStrategies},
    {"NO_SEMIJOIN", HintKind::kSemijoin, HintShape::kStrategies},
    {"SUBQUERY", HintKind::kSubquery, HintShape::kStrategies},
    {"QB_NAME", HintKind::kBlockName, HintShape::kName},
    {"MAX_EXECUTION_TIME", HintKind::kMaxExecutionTime, HintShape::kMilliseconds},
    {"RESOURCE_GROUP", HintKind::kResourceGroup, HintShape::kName},
    {"SET_VAR", HintKind::kSetVar, HintShape::kAssignment},
};
constexpr std::string_view kSemijoinStrategies[] = {"FIRSTMATCH", "LOOSESCAN", "MATERIALIZATION",
                                                    "DUPSWEEDOUT"};
constexpr std::string_view kSubqueryStrategies[] = {"INTOEXISTS", "MATERIALIZATION"};

const HintType* FindHintType(std::string_view name) {
  const auto* found = std::ranges::find_if(
      kHintTypes, [name](const HintType& type) { return EqualNames(type.name, name); });
  return found == std::end(kHintTypes) ? nullptr : found;
}

bool IsHintWordByte(char c) {
  const auto byte = static_cast<unsigned char>(c);
  return absl::ascii_isalnum(byte) || c == '_' || c == '$' || c == '.' || byte >= 0x80;
}

/// Parses all of `digits` as an integer. Returns false if it is not an integer or is out of range.
template <typename Number>
bool ParseInteger(std::string_view digits, Number* number) {
  const auto [end, error] = std::from_chars(digits.begin(), digits.end(), *number);
  return error == std::errc() && end == digits.end();
}

/// Converts an unquoted hint value to an SQL literal. A number is unchanged, a size such as 16M is
/// expanded to digits, and any other word becomes a quoted string.
std::string HintWordToLiteral(std::string_view word) {
  if (word.find_first_not_of("0123456789.") == std::string_view::npos) return std::string(word);
  const size_t unit = std::string_view("kmg").find(static_cast<char>(word.back() | 0x20));
  uint64_t number = 0;
  if (unit != std::string_view::npos && ParseInteger(word.substr(0, word.size() - 1), &number)) {
    const size_t bits = 10 * (unit + 1);
    if (number <= UINT64_MAX >> bits) return std::to_string(number << bits);
  }
  return fmt::format("'{}'", word);
}

/// Parses one hint comment. Each Parse method returns false on a syntax error and leaves the
/// offending token as the current token.
class HintParser {
 public:
  HintParser(std::string_view text, SourceSpan hints, uint64_t sql_mode, Arena* arena,
             List<ParseWarning>* warnings)
      : text_(text),
        end_(hints.end),
        ansi_quotes_((sql_mode & kModeAnsiQuotes) != 0),
        arena_(arena),
        warnings_(warnings),
        next_(hints.begin) {}

  List<OptimizerHint> Run() {
    Advance();
    bool ok = ParseHint();
    while (ok && !token_.empty()) ok = ParseHint();
    if (!ok) WarnHere(ErrorCode::kWarnOptimizerHintSyntaxError);
    return hints_;
  }

 private:
  /// Returns the offset just past the quote that closes the one at `at`, or `at + 1` if the quote
  /// is never closed.
  size_t SkipQuoted(size_t at) const {
    for (size_t i = at + 1; i < end_; ++i) {
      if (text_[i] != text_[at]) continue;
      if (text_[++i] != text_[at]) return i;
    }
    return at + 1;
  }

  void Advance() {
    while (next_ < end_ && absl::ascii_isspace(static_cast<unsigned char>(text_[next_]))) ++next_;
    begin_ = next_;
    while (next_ < end_ && IsHintWordByte(text_[next_])) ++next_;
    if (next_ == begin_ && next_ < end_) {
      const char c = text_[next_];
      next_ = c == '`' || c == '\'' || c == '"' ? SkipQuoted(next_) : next_ + 1;
    }
    token_ = text_.substr(begin_, next_ - begin_);
  }

  bool Accept(std::string_view mark) {
    if (token_ != mark) return false;
    Advance();
    return true;
  }

  bool IsWord() const { return !token_.empty() && IsHintWordByte(token_[0]); }
  bool IsQuotedBy(char quote) const { return token_.size() > 1 && token_[0] == quote; }

  void WarnHere(ErrorCode what) {
    constexpr size_t kNearBytes = 80;
    const std::string_view near = token_.empty() ? "*/" : text_.substr(begin_);
    const auto line = 1 + std::ranges::count(text_.substr(0, begin_), '\n');
    const std::string message = FormatError(ErrorCode::kParseError, FormatError(what),
                                            TruncateUtf8(near, kNearBytes), line);
    warnings_->Add(arena_, {ErrorCode::kParseError, arena_->Copy(message)});
  }

  bool ParseName(std::string_view* name) {
    if (token_.size() > 2 && (IsQuotedBy('`') || (ansi_quotes_ && IsQuotedBy('"')))) {
      std::string plain;
      for (size_t i = 1; i + 1 < token_.size(); i += token_[i] == token_[0] ? 2 : 1)
        plain += token_[i];
      *name = arena_->Copy(plain);
    } else if (IsWord() && FindHintType(token_) == nullptr && !token_.contains('.')) {
      *name = token_;
    } else {
      return false;
    }
    Advance();
    return true;
  }

  /// Parses a possibly empty, comma-separated list that precedes a closing parenthesis.
  template <typename ParseItem>
  bool ParseList(ParseItem parse_item) {
    if (token_ == ")") return true;
    do {
      if (!parse_item()) return false;
    } while (Accept(","));
    return true;
  }

  bool ParseTable(OptimizerHint* hint) {
    HintedTable table;
    if (!ParseName(&table.alias)) return false;
    if (Accept("@") && (!hint->block.empty() || !ParseName(&table.block))) return false;
    hint->tables.Add(arena_, table);
    return true;
  }

  bool ParseOneName(OptimizerHint* hint) {
    std::string_view name;
    if (!ParseName(&name)) return false;
    hint->names.Add(arena_, name);
    return true;
  }

  bool ParseStrategy(std::span<const std::string_view> known, OptimizerHint* hint) {
    const auto found = std::ranges::find(known, UpperName(token_));
    if (found == known.end()) return false;
    hint->names.Add(arena_, *found);
    Advance();
    return true;
  }

  /// Parses a time in milliseconds. A number that does not fit in 32 bits produces a warning and
  /// leaves the hint without a value.
  bool ParseMilliseconds(OptimizerHint* hint) {
    const std::string_view digits = token_;
    if (digits.empty() || digits.find_first_not_of("0123456789") != std::string_view::npos)
      return false;
    Advance();
    if (uint32_t fits = 0; ParseInteger(digits, &fits)) {
      hint->value = digits;
    } else {
      WarnHere(ErrorCode::kWarnBadMaxExecutionTime);
    }
    return true;
  }

  /// Parses the variable name of SET_VAR. Unlike other names, it may equal the name of a hint, as
  /// max_execution_time does.
  bool ParseVariable(OptimizerHint* hint) {
    if (!IsWord()) return ParseOneName(hint);
    hint->names.Add(arena_, token_);
    Advance();
    return true;
  }

  bool ParseValue(OptimizerHint* hint) {
    if (!IsWord() && !IsQuotedBy('\'') && !IsQuotedBy('"')) return false;
    hint->value = IsWord() ? arena_->Copy(HintWordToLiteral(token_)) : token_;
    Advance();
    return true;
  }

  bool ParseArguments(OptimizerHint* hint) {
    const auto block = [&] { return !Accept("@") || ParseName(&hint->block); };
    switch (hint->type->shape) {
      case HintShape::kEachTable:
      case HintShape::kTableOrder:
        return block() && ParseList([&] { return ParseTable(hint); });
      case HintShape::kEachIndex:
      case HintShape::kIndexes:
        return block() && ParseTable(hint) && ParseList([&] { return ParseOneName(hint); });
      case HintShape::kBlock:
        return block();
      case HintShape::kStrategies:
        if (hint->type->kind == HintKind::kSubquery)
          return block() && ParseStrategy(kSubqueryStrategies, hint);
        return block() && ParseList([&] { return ParseStrategy(kSemijoinStrategies, hint); });
      case HintShape::kName:
        return ParseOneName(hint);
      case HintShape::kMilliseconds:
        return ParseMilliseconds(hint);
      case HintShape::kAssignment:
        break;
    }
    return ParseVariable(hint) && Accept("=") && ParseValue(hint);
  }

  bool ParseHint() {
    OptimizerHint hint;
    hint.type = FindHintType(token_);
    if (hint.type == nullptr) return false;
    Advance();
    if (!Accept("(") || !ParseArguments(&hint) || !Accept(")")) return false;
    if (hint.type->shape != HintShape::kMilliseconds || !hint.value.empty())
      hints_.Add(arena_, hint);
    return true;
  }

  const std::string_view text_;
  const size_t end_;  // The offset of the closing "*/".
  const bool ansi_quotes_;
  Arena* const arena_;
  List<ParseWarning>* const warnings_;
  List<OptimizerHint> hints_;
  std::string_view token_;  // The current token; empty at the end of the comment.
  size_t begin_ = 0;        // The offset of the current token.
  size_t next_;             // The offset just past the current token.
};

}  // namespace

List<OptimizerHint> ParseHints(std::string_view text, uint32_t keyword, uint64_t sql_mode,
                               Arena* arena, List<ParseWarning>* warnings) {
  size_t at = keyword;
  while (at < text.size() && absl::ascii_isalpha(static_cast<unsigned char>(text[at]))) ++at;
  while (at < text.size() && absl::ascii_isspace(static_cast<unsigned char>(text[at]))) ++at;
  if (!text.substr(at).starts_with("/*+")) return {};
  const size_t end = text.find("*/", at + 3);
  CHECK(end != std::string_view::npos, "the lexer has passed a comment without an end");
  const SourceSpan hints{static_cast<uint32_t>(at + 3), static_cast<uint32_t>(end)};
  return HintParser(text, hints, sql_mode, arena, warnings).Run();
}

}  // namespace sixfold::sql
