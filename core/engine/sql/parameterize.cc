#include "core/engine/sql/parameterize.h"

#include <charconv>
#include <cmath>
#include <cstdlib>

#include "core/engine/sql/lexer.h"

namespace sixfold::sql {
namespace {

constexpr size_t kMaxTextBytes = 16 * 1024;
constexpr size_t kMaxLiterals = 512;
constexpr size_t kMaxNesting = 64;

// The state of one nesting level of parentheses.
struct Level {
  // True where literals must not be replaced: in a select list, GROUP BY, ORDER BY, LIMIT or the
  // arguments of a function.
  bool keep_literals = false;
  bool value_list = false;  // True in an IN list or a row of VALUES.
  bool is_search = false;   // True in the parentheses of AGAINST.
};

/// Scans a statement with a window of five tokens and builds its cache key.
class LiteralScanner {
 public:
  LiteralScanner(std::string_view text, uint64_t sql_mode, Arena* arena, ParameterizedText* result)
      : lexer_(text, sql_mode), text_(text), arena_(arena), result_(result) {}

  bool Run();

 private:
  using K = Keyword;
  using T = TokenType;

  Level& level() { return levels_[depth_]; }
  bool OpenLevel();
  void HandleKeyword();
  void Advance();
  bool IsComparison(const Token& token) const {
    return token.type >= T::kLess && token.type <= T::kNullSafeEqual;
  }
  bool IsOperand(const Token& token) const;
  bool EndsOperand(const Token& token) const;
  bool IsLiteralContext() const;
  void Replace();

  Lexer lexer_;
  std::string_view text_;
  Arena* arena_;
  ParameterizedText* result_;
  Token third_previous_;
  Token second_previous_;
  Token previous_;
  Token token_;
  Token next_;
  Level levels_[kMaxNesting];
  size_t depth_ = 0;
  size_t copied_ = 0;
  size_t search_end_ = 0;  // The end of the last AGAINST (...).
  bool insert_ = false;
  bool in_values_ = false;       // True after the VALUES keyword of an INSERT.
  bool between_ = false;         // True between BETWEEN and its AND.
  bool and_of_between_ = false;  // True if the preceding AND belongs to a BETWEEN.
};

void LiteralScanner::Advance() {
  third_previous_ = second_previous_;
  second_previous_ = previous_;
  previous_ = token_;
  token_ = next_;
  next_ = lexer_.Next();
}

// Returns true if `token` is a name or a closing parenthesis, so that a literal compared with it
// can be replaced.
bool LiteralScanner::IsOperand(const Token& token) const {
  return token.type == T::kQuotedIdentifier || token.type == T::kRightParen ||
         (token.type == T::kIdentifier &&
          (token.keyword == K::kNotKeyword ||
           InfoOf(token.keyword).keyword_class != KeywordClass::kReserved));
}

bool LiteralScanner::EndsOperand(const Token& token) const {
  switch (token.type) {
    case T::kRightParen:
    case T::kComma:
    case T::kEnd:
    case T::kSemicolon:
    case T::kAndAnd:
      return true;
    default:
      break;
  }
  switch (token.keyword) {
    case K::kAnd:
    case K::kOr:
    case K::kXor:
    case K::kWhere:
    case K::kGroup:
    case K::kHaving:
    case K::kOrder:
    case K::kLimit:
    case K::kFor:
    case K::kLock:
    case K::kUnion:
    case K::kExcept:
    case K::kIntersect:
    case K::kWindow:
    case K::kInto:
    case K::kOn:
    case K::kThen:
    case K::kJoin:
    case K::kInner:
    case K::kLeft:
    case K::kRight:
    case K::kCross:
    case K::kNatural:
    case K::kStraightJoin:
      return true;
    default:
      return false;
  }
}

bool LiteralScanner::IsLiteralContext() const {
  const Level& here = levels_[depth_];
  if (here.keep_literals) return false;
  if (!EndsOperand(next_)) return false;
  const bool negative = previous_.type == T::kMinus;
  if (negative && (token_.type == T::kString || previous_.end != token_.begin)) return false;
  const Token& left = negative ? second_previous_ : previous_;
  const Token& before_left = negative ? third_previous_ : second_previous_;
  if (here.value_list) return left.type == T::kLeftParen || left.type == T::kComma;
  // The bound on a relevance decides whether the full-text index can be used.
  if (IsComparison(left)) return IsOperand(before_left) && before_left.end != search_end_;
  if (negative) return false;
  if (left.keyword == K::kBetween) return next_.keyword == K::kAnd;
  return left.keyword == K::kAnd && and_of_between_;
}

void LiteralScanner::Replace() {
  TextLiteral literal;
  literal.span = {token_.begin, token_.end};
  const std::string_view written = lexer_.TextOf(token_);
  literal.text = written;
  char mark[64];
  char* end = mark;
  *end++ = '?';
  switch (token_.type) {
    case T::kInteger: {
      literal.type = LiteralType::kInteger;
      const auto [at, error] =
          std::from_chars(written.data(), written.data() + written.size(), literal.integer);
      if (error != std::errc()) return;  // The value is too large, so it stays in the key.
      // The type of a negated literal of this size depends on its value.
      if (literal.integer >> 63 != 0 && previous_.type == T::kMinus) return;
      *end++ = literal.integer >> 63 != 0 ? 'u' : 'i';
      break;
    }
    case T::kDecimal: {
      literal.type = LiteralType::kDecimal;
      const size_t point = written.find('.');
      *end++ = 'd';
      end = std::to_chars(end, mark + 30, written.size()).ptr;
      *end++ = '.';
      end = std::to_chars(end, mark + sizeof(mark), written.size() - point).ptr;
      break;
    }
    case T::kFloat:
      // A literal that overflows stays in the key, so that the binder rejects it.
      if (!std::isfinite(std::strtod(std::string(written).c_str(), nullptr))) return;
      literal.type = LiteralType::kFloat;
      *end++ = 'f';
      break;
    default:
      literal.type = LiteralType::kString;
      literal.text = lexer_.Value(token_, arena_);
      *end++ = 's';
      break;
  }
  result_->key.append(text_, copied_, token_.begin - copied_);
  result_->key.append(mark, end);
  copied_ = token_.end;
  result_->literals.push_back(literal);
}

// Enters a nesting level at '('. Returns false if the nesting is too deep.
bool LiteralScanner::OpenLevel() {
  if (depth_ + 1 >= kMaxNesting) return false;
  Level inner{.is_search = previous_.keyword == K::kAgainst};
  const bool row = in_values_ && depth_ == 0 &&
                   (previous_.type == T::kComma || previous_.keyword == K::kValues ||
                    previous_.keyword == K::kValue);
  const bool in_list = previous_.keyword == K::kIn &&
                       (IsOperand(second_previous_) || second_previous_.keyword == K::kNot);
  const bool query = next_.keyword == K::kSelect || next_.type == T::kLeftParen;
  const bool call = IsOperand(previous_) && previous_.type != T::kRightParen;
  inner.value_list = row || (in_list && !query);
  inner.keep_literals = level().keep_literals || (call && !query && !in_values_);
  if (previous_.keyword != K::kNotKeyword && !inner.value_list && !query &&
      InfoOf(previous_.keyword).keyword_class != KeywordClass::kOrdinary) {
    // A reserved word before '(' is an operator (AND, WHERE) or a function (IF, LEFT).
    switch (previous_.keyword) {
      case K::kAnd:
      case K::kOr:
      case K::kXor:
      case K::kNot:
      case K::kWhere:
      case K::kOn:
      case K::kHaving:
      case K::kFrom:
      case K::kJoin:
        break;
      default:
        inner.keep_literals = true;
    }
  }
  if (in_values_ && !row && depth_ >= 1) inner.keep_literals = true;
  levels_[++depth_] = inner;
  return true;
}

void LiteralScanner::HandleKeyword() {
  switch (token_.keyword) {
    case K::kSelect:
      in_values_ = false;
      level().keep_literals = true;
      break;
    case K::kFrom:
      // FROM ends the select list, so literals can be replaced again unless the enclosing level
      // forbids it.
      level().keep_literals = depth_ > 0 && levels_[depth_ - 1].keep_literals;
      break;
    case K::kGroup:
    case K::kOrder:
    case K::kLimit:
      level().keep_literals = true;
      break;
    case K::kHaving:
      level().keep_literals = depth_ > 0 && levels_[depth_ - 1].keep_literals;
      break;
    case K::kValues:
    case K::kValue:
      if (insert_ && depth_ == 0 && previous_.type != T::kDot && next_.type == T::kLeftParen) {
        in_values_ = true;
      }
      break;
    case K::kOn:
      in_values_ = false;
      break;
    case K::kBetween:
      between_ = IsOperand(previous_) || previous_.keyword == K::kNot;
      break;
    case K::kAnd:
      and_of_between_ = between_;
      between_ = false;
      break;
    default:
      break;
  }
}

bool LiteralScanner::Run() {
  result_->cacheable = false;
  result_->key.clear();
  result_->literals.clear();
  if (text_.size() > kMaxTextBytes) return false;
  next_ = lexer_.Next();
  Advance();
  switch (token_.keyword) {
    case K::kSelect:
    case K::kUpdate:
    case K::kDelete:
      break;
    case K::kInsert:
    case K::kReplace:
      insert_ = true;
      break;
    default:
      return false;
  }
  while (token_.type != T::kEnd) {
    switch (token_.type) {
      case T::kSemicolon:
        if (next_.type != T::kEnd) return false;
        break;
      case T::kInvalid:
      case T::kParameter:
        return false;
      case T::kLeftParen:
        if (!OpenLevel()) return false;
        break;
      case T::kRightParen:
        if (depth_ == 0) return false;
        if (level().is_search) search_end_ = token_.end;
        --depth_;
        break;
      case T::kIdentifier:
        if (token_.keyword != K::kNotKeyword) HandleKeyword();
        break;
      case T::kInteger:
      case T::kDecimal:
      case T::kFloat:
      case T::kString:
        if (IsLiteralContext()) Replace();
        break;
      default:
        break;
    }
    if (token_.keyword != K::kAnd) and_of_between_ = false;
    Advance();
  }
  if (depth_ != 0 || result_->literals.size() > kMaxLiterals) return false;
  result_->key.append(text_, copied_);
  result_->cacheable = true;
  return true;
}

}  // namespace

void Parameterize(std::string_view text, uint64_t sql_mode, Arena* arena,
                  ParameterizedText* result) {
  LiteralScanner(text, sql_mode, arena, result).Run();
}

}  // namespace sixfold::sql
