#include "core/server/logs/logged_text.h"

#include <algorithm>

#include "core/engine/sql/lexer.h"
#include "core/engine/types/format.h"
#include "core/engine/types/names.h"
#include "core/engine/types/sql_mode.h"
#include "core/engine/types/temporal/time_zone.h"

namespace sixfold::server {
namespace {

using sql::Keyword;
using sql::Token;
using sql::TokenType;

constexpr std::string_view kWhitespaceAndSemicolon = " \t\r\n;";

/// Detects the literals of a statement that are passwords: IDENTIFIED BY 'x', IDENTIFIED ... AS
/// 'hash', REPLACE 'x', SET PASSWORD = 'x', SOURCE_PASSWORD = 'x' and OPTIONS (PASSWORD 'x'). These
/// clauses can also occur in the bodies of routines, triggers and events. Values of a column that
/// is named "password" are not treated as passwords. The fourth argument of
/// mysql.rds_set_external_source is one.
class PasswordDetector {
 public:
  explicit PasswordDetector(std::string_view text) : text_(text) {}

  /// Returns true if `token` is a password. Must be called for every token, in order.
  bool IsPassword(const Token& token) {
    if (previous_.type == TokenType::kEnd) first_ = token.keyword;
    const bool is_value =
        token.type == TokenType::kString || token.type == TokenType::kHex ||
        (token.type == TokenType::kParameter && source_arguments_ == kSourcePasswordArgument);
    const bool found =
        is_value && (clause_ == Clause::kPassword || source_arguments_ == kSourcePasswordArgument ||
                     (clause_ == Clause::kIdentified && PrecedesPassword(previous_.keyword)));
    CountSourceArguments(token);
    const bool begins_set = token.keyword == Keyword::kSet && StatementBegins();
    if (token.type == TokenType::kComma || token.type == TokenType::kSemicolon) {
      clause_ = Clause::kNone;
    } else if (token.keyword == Keyword::kIdentified) {
      clause_ = Clause::kIdentified;
    } else if (NamesPassword(token)) {
      clause_ = Clause::kPassword;
    }
    after_set_ = begins_set;
    saw_server_ = saw_server_ || token.keyword == Keyword::kServer;
    previous_ = token;
    return found;
  }

 private:
  enum class Clause { kNone, kIdentified, kPassword };

  static constexpr int kSourcePasswordArgument = 4;

  /// Follows the argument list of mysql.rds_set_external_source and its variants.
  void CountSourceArguments(const Token& token) {
    constexpr std::string_view kProcedures = "rds_set_external_";
    const size_t begin = token.begin + (token.type == TokenType::kQuotedIdentifier ? 1 : 0);
    if (EqualNames(text_.substr(begin, kProcedures.size()), kProcedures)) {
      source_arguments_ = 1;
      depth_ = 0;
    }
    if (token.type == TokenType::kLeftParen) ++depth_;
    if (token.type == TokenType::kRightParen && --depth_ == 0) source_arguments_ = 0;
    if (token.type == TokenType::kComma && depth_ == 1 && source_arguments_ > 0)
      ++source_arguments_;
  }

  static bool PrecedesPassword(Keyword word) {
    return word == Keyword::kBy || word == Keyword::kAs || word == Keyword::kReplace;
  }

  bool StatementBegins() const {
    switch (previous_.keyword) {
      case Keyword::kBegin:
      case Keyword::kThen:
      case Keyword::kElse:
      case Keyword::kDo:
      case Keyword::kLoop:
      case Keyword::kRepeat:
        return true;
      default:
        return previous_.type == TokenType::kEnd || previous_.type == TokenType::kSemicolon ||
               (previous_.type == TokenType::kRightParen && first_ == Keyword::kCreate);
    }
  }

  bool NamesPassword(const Token& token) const {
    if (token.keyword == Keyword::kPassword)
      return after_set_ || first_ == Keyword::kStart ||
             (saw_server_ && (first_ == Keyword::kCreate || first_ == Keyword::kAlter));
    const std::string_view word = text_.substr(token.begin, token.end - token.begin);
    return EqualNames(word, "SOURCE_PASSWORD") || EqualNames(word, "MASTER_PASSWORD");
  }

  const std::string_view text_;
  Clause clause_ = Clause::kNone;
  Keyword first_ = Keyword::kNotKeyword;
  bool after_set_ = false;  // True if the previous token was a SET that begins a statement.
  bool saw_server_ = false;
  int source_arguments_ = 0;  // The number of the current argument of such a call, or 0.
  int depth_ = 0;             // The open parentheses since the name of the procedure.
  Token previous_;
};

void AppendParameter(const plan::Parameter& parameter, std::string* out) {
  if (parameter.value.is_null()) {
    *out += "NULL";
    return;
  }
  std::string text;
  types::AppendText(parameter.value, parameter.type, types::TimeZone::Utc(), &text);
  const bool number =
      !parameter.value.is_string() && text.find_first_of(":- ") == std::string::npos;
  if (number) {
    *out += text;
    return;
  }
  *out += '\'';
  for (const char c : text) {
    if (c == '\'' || c == '\\') *out += '\\';
    *out += c;
  }
  *out += '\'';
}

}  // namespace

std::string LoggedText(std::string_view text, std::span<const plan::Parameter> parameters,
                       uint64_t sql_mode) {
  text = text.substr(0, text.find_last_not_of(kWhitespaceAndSemicolon) + 1);
  text.remove_prefix(std::min(text.find_first_not_of(kWhitespaceAndSemicolon), text.size()));
  std::string out;
  uint32_t copied = 0;
  const auto copy_to = [&](uint32_t end) {
    out += text.substr(copied, end - copied);
    copied = end;
  };
  sql::Lexer lexer(text, sql_mode);
  PasswordDetector passwords(text);
  Token previous;
  size_t parameter = 0;
  bool prepares = false;
  for (Token token = lexer.Next(); token.type != TokenType::kEnd;
       previous = token, token = lexer.Next()) {
    if (token.type == TokenType::kInvalid) {
      // Passwords cannot be recognized from here on, and the token itself may be part of one.
      copy_to(token.begin);
      if (token.begin < text.size()) out += "...";
      return out;
    }
    if (token.begin == 0) prepares = token.keyword == Keyword::kPrepare;
    const bool secret = passwords.IsPassword(token);
    if (prepares && previous.keyword == Keyword::kFrom && token.type == TokenType::kString) {
      copy_to(token.begin);
      out += "...";
      copied = token.end;
    } else if (secret) {
      copy_to(token.begin);
      out += "<secret>";
      if (token.type == TokenType::kParameter) ++parameter;
      copied = token.end;
    } else if (token.type == TokenType::kParameter && parameter < parameters.size()) {
      copy_to(token.begin);
      AppendParameter(parameters[parameter++], &out);
      copied = token.end;
    }
  }
  copy_to(static_cast<uint32_t>(text.size()));
  return out;
}

std::string LoggedTextInUnknownMode(std::string_view text) {
  std::string escaped = LoggedText(text, {}, /*sql_mode=*/0);
  if (!text.contains('\\')) return escaped;
  const std::string verbatim = LoggedText(text, {}, types::kSqlModeNoBackslashEscapes);
  if (escaped == verbatim) return escaped;
  return std::string(escaped.begin(), std::ranges::mismatch(escaped, verbatim).in1) + "...";
}

}  // namespace sixfold::server
