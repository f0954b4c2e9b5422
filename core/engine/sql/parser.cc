// The parser's token lookahead, syntax errors and entry points.
#include "core/engine/sql/parser.h"

#include <algorithm>
#include <string>

#include "core/base/text.h"
#include "core/base/versions/version_differences.h"
#include "core/base/work_monitor.h"
#include "core/engine/sql/hint_placer.h"
#include "core/engine/sql/parse/grammar.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"

namespace sixfold::sql {
namespace {

constexpr size_t kNearTextBytes = 80;

}  // namespace

Parser::Parser(std::string_view text, const ParseOptions& options, Arena* arena)
    : lexer_(text, options.sql_mode),
      options_(options),
      arena_(arena),
      may_have_hints_(options.may_have_hints ? *options.may_have_hints : MayHaveHints(text)) {
  token_ = lexer_.Next();
}

const Token& Parser::Peek(size_t distance) {
  DCHECK(distance <= ahead_.size());
  if (distance == 0) return token_;
  while (ahead_count_ < distance) {
    ahead_[(ahead_begin_ + ahead_count_) % ahead_.size()] = lexer_.Next();
    ++ahead_count_;
  }
  return ahead_[(ahead_begin_ + distance - 1) % ahead_.size()];
}

void Parser::Advance() {
  CountWork();
  previous_end_ = token_.end;
  if (ahead_count_ == 0) {
    token_ = lexer_.Next();
    return;
  }
  token_ = ahead_[ahead_begin_];
  ahead_begin_ = (ahead_begin_ + 1) % ahead_.size();
  --ahead_count_;
}

bool Parser::Accept(T type) {
  if (token_.type != type) return false;
  Advance();
  return true;
}

bool Parser::Accept(K keyword) {
  if (token_.keyword != keyword) return false;
  Advance();
  return true;
}

bool Parser::Accept(K first, K second) {
  if (token_.keyword != first || !PeekIs(1, second)) return false;
  Advance();
  Advance();
  return true;
}

void Parser::Expect(T type) {
  if (!Accept(type)) SyntaxError();
}

void Parser::Expect(K keyword) {
  if (!Accept(keyword)) SyntaxError();
}

void Parser::Expect(K first, K second) {
  Expect(first);
  Expect(second);
}

void Parser::SyntaxError(std::string_view what) const { SyntaxErrorAt(token_.begin, what); }

void Parser::SyntaxErrorAt(uint32_t begin, std::string_view what) const {
  const std::string_view text = lexer_.text();
  const auto line = 1 + std::count(text.begin(), text.begin() + std::max(begin, token_.end), '\n');
  if (what.empty()) {
    what =
        "You have an error in your SQL syntax; check the manual that corresponds to your MySQL "
        "server version for the right syntax to use";
  }
  throw MakeError(ErrorCode::kParseError, what, TruncateUtf8(text.substr(begin), kNearTextBytes),
                  line);
}

void Parser::RequireSyntax(std::string_view syntax) const {
  const VersionDifference* const row = FindDifference(DifferenceKind::kSyntax, syntax);
  CHECK(row != nullptr, "{}", syntax);
  if (options_.dialect && !row->ExistsIn(*options_.dialect)) SyntaxError();
}

std::string_view Parser::TextBetween(uint32_t begin, uint32_t end) const {
  return lexer_.text().substr(begin, end - begin);
}

// Some clients send a lone comment as a ping, so a comment is a statement that does nothing. A text
// without even a comment is an error.
ParseResult Parser::EmptyStatement() {
  if (lexer_.comments().empty()) throw MakeError(ErrorCode::kEmptyQuery);
  ParseResult result;
  result.statement = New<DoStatement>();
  result.consumed = lexer_.text().size();
  return result;
}

ParseResult Parser::ParseOne() {
  if (Is(T::kEnd)) return EmptyStatement();
  if (Is(T::kSemicolon)) throw MakeError(ErrorCode::kEmptyQuery);
  ParseResult result;
  const uint32_t begin = token_.begin;
  result.statement = ParseStatement();
  if (!AtEnd()) SyntaxError();
  result.statement->span = {begin, previous_end_};
  for (uint32_t i = 0; i < lexer_.nested_comments(); ++i) {
    WarnDeprecated(ErrorCode::kWarnDeprecatedSyntaxNoReplacement, "Nested comment syntax");
  }
  result.statement->warnings = warnings_;
  result.statement->has_locking_clause = has_locking_clause_;
  result.parameter_count = parameters_;
  result.consumed = token_.end;
  if (Is(T::kSemicolon)) {
    result.is_last = lexer_.Next().type == T::kEnd;
  } else {
    result.consumed = lexer_.text().size();
  }
  return result;
}

Expression* Parser::ParseWholeExpression() {
  Expression* expression = ParseExpr();
  if (!Is(T::kEnd)) SyntaxError();
  return expression;
}

QueryExpression* Parser::ParseWholeQuery() {
  HintPlacer hints(lexer_.text(), options_, arena_, &warnings_);
  if (may_have_hints_) hints_ = &hints;
  SelectStatement statement;
  statement.query = ParseQuery();
  hints_ = nullptr;
  if (!Is(T::kEnd)) SyntaxError();
  hints.Place(&statement, HintPlacer::Use::kStored);
  return statement.query;
}

ParseResult Parse(std::string_view text, const ParseOptions& options, Arena* arena) {
  return Parser(text, options, arena).ParseOne();
}

Expression* ParseExpression(std::string_view text, const ParseOptions& options, Arena* arena) {
  return Parser(text, options, arena).ParseWholeExpression();
}

QueryExpression* ParseQuery(std::string_view text, const ParseOptions& options, Arena* arena) {
  return Parser(text, options, arena).ParseWholeQuery();
}

}  // namespace sixfold::sql
