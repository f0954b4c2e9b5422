// The lexer for MySQL's SQL dialect.
//
// The lexer only finds the boundaries of tokens; their values are decoded on demand. Comments are
// skipped, except for version comments. The content of /*! ... */ is tokenized as if the comment
// markers were whitespace, and so is that of /*!NNNNN ... */ if NNNNN is at most kMysqlVersion.
// Optimizer hints are skipped like ordinary comments and parsed separately (see hint_parser.h).
//
// A word that immediately follows a '.' is never a keyword. A malformed token, such as an
// unterminated string or an x'...' literal with an odd number of digits, is returned as kInvalid,
// which no grammar rule accepts.
#pragma once

#include <cstdint>
#include <string_view>
#include <vector>

#include "core/base/arena.h"
#include "core/engine/sql/ast/node.h"
#include "core/engine/sql/keyword.h"

namespace sixfold::sql {

/// The MySQL version (8.0.36) that the number in a /*!NNNNN version comment is compared with.
inline constexpr uint32_t kMysqlVersion = 80036;

enum class TokenType : uint8_t {
  kEnd,
  kInvalid,
  kIdentifier,
  kQuotedIdentifier,
  kString,
  kNationalString,  // N'…'
  kIntroducer,      // _utf8mb4
  kInteger,
  kDecimal,
  kFloat,
  kHex,           // 0x… or x'…'
  kBit,           // 0b… or b'…'
  kUserVariable,  // @name, @'name', and the host part of an account
  kAtAt,
  kParameter,
  kLeftParen,
  kRightParen,
  kLeftBrace,
  kRightBrace,
  kComma,
  kDot,
  kSemicolon,
  kColon,
  kPlus,
  kMinus,
  kStar,
  kSlash,
  kPercent,
  kCaret,
  kTilde,
  kAmpersand,
  kPipe,
  kLess,
  kLessEqual,
  kGreater,
  kGreaterEqual,
  kEqual,
  kNotEqual,
  kNullSafeEqual,
  kShiftLeft,
  kShiftRight,
  kAndAnd,
  kOrOr,
  kExclamation,
  kAssign,     // :=
  kArrow,      // ->
  kArrowText,  // ->>
};

/// A token, which covers the bytes [begin, end) of the text.
struct Token {
  TokenType type = TokenType::kEnd;
  bool plain = true;  // False for a quoted token that contains escapes or doubled quotes.
  Keyword keyword = Keyword::kNotKeyword;
  uint32_t begin = 0;
  uint32_t end = 0;
};

/// Splits SQL text into tokens. The text must outlive the lexer.
class Lexer {
 public:
  /// The position of the lexer in the text. See Save() and Restore().
  struct State {
    uint32_t position = 0;
    bool in_version_comment = false;
    uint32_t nested_comments = 0;
    /// True if the next token is a word that directly follows a '.'.
    bool word_follows_dot = false;
  };

  Lexer(std::string_view text, uint64_t sql_mode);

  /// Returns the next token, or a token of type kEnd at the end of the text.
  Token Next();
  /// Returns the current position, to which Restore() can rewind the lexer.
  State Save() const { return state_; }
  void Restore(const State& state) { state_ = state; }

  std::string_view text() const { return text_; }
  /// Returns the source text of `token`, including any quotes.
  std::string_view TextOf(const Token& token) const {
    return text_.substr(token.begin, token.end - token.begin);
  }
  /// Returns the comments seen so far, in order. The opening and closing markers of a version
  /// comment whose content is tokenized are listed separately. After Restore(), a comment may be
  /// listed twice.
  const std::vector<SourceSpan>& comments() const { return comments_; }
  /// Returns the number of comments seen so far that were nested inside version comments.
  uint32_t nested_comments() const { return state_.nested_comments; }

  /// Returns the unquoted name of an identifier or user variable, or the decoded value of a string.
  /// The result points into the text, or into `arena` if it had to be unescaped.
  std::string_view Value(const Token& token, Arena* arena) const;
  /// Returns the bytes of a hexadecimal or bit literal, allocated in `arena`.
  std::string_view Bytes(const Token& token, Arena* arena) const;

 private:
  char At(uint32_t position) const { return position < size_ ? text_[position] : '\0'; }
  /// Skips whitespace and comments. Returns false if a comment is unterminated.
  bool SkipWhitespace();
  /// Skips a /* comment, or only the opening marker of a version comment whose content is
  /// tokenized. Returns false if the comment is unterminated.
  bool SkipBlockComment();
  void SkipLine();
  /// Returns the offset just past the word that starts at `position`.
  uint32_t SkipWord(uint32_t position) const;
  Token Word();
  Token Number();
  /// Scans a quoted token that starts at offset `begin` and has its opening quote at offset
  /// `quote`.
  Token Quoted(TokenType type, uint32_t begin, uint32_t quote);
  /// Scans x'...' or b'...'.
  Token QuotedDigits(TokenType type, uint32_t begin);
  Token AtSign();
  /// Scans a '.' or a number that starts with one.
  Token Point();
  Token Operator();
  /// Returns a token for the given bytes and moves the position past them.
  Token Make(TokenType type, uint32_t begin, uint32_t length);
  std::string_view Unescape(std::string_view body, char quote, Arena* arena) const;
  std::string_view UnescapeDoubledQuotes(std::string_view body, char quote, Arena* arena) const;

  std::string_view text_;
  uint32_t size_;
  bool ansi_quotes_;
  bool backslash_escapes_;
  bool ignore_space_;
  State state_;
  std::vector<SourceSpan> comments_;
};

}  // namespace sixfold::sql
