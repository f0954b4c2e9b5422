// Edits SQL text token by token, so that strings and comments stay intact. The text need not be in
// a dialect that the parser accepts.
#pragma once

#include <initializer_list>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "core/engine/sql/lexer.h"

namespace sixfold::sql {

/// Holds the tokens of a statement and the changes to make to its text. The functions that read
/// tokens do not see the changes, and accept any index. The text must outlive the editor.
class TokenEditor {
 public:
  using Words = std::initializer_list<std::string_view>;

  explicit TokenEditor(std::string_view text, uint64_t sql_mode = 0);
  /// Takes only the tokens that start within `span`. The result has no markers of version comments,
  /// because the span may contain only one of a pair.
  TokenEditor(std::string_view text, SourceSpan span, uint64_t sql_mode);

  size_t size() const { return tokens_.size(); }
  TokenType type(size_t i) const { return i < size() ? tokens_[i].token.type : TokenType::kEnd; }
  /// Returns the number of parentheses around a token. A parenthesis does not count for itself.
  int depth(size_t i) const { return i < size() ? tokens_[i].depth : 0; }

  /// Returns the text of a token with its quotes and in upper case.
  std::string Word(size_t i) const;
  /// Returns true if the token is this word or symbol, in any letter case. The second part of a
  /// qualified name, as in `shop.references`, is not a keyword and never matches.
  bool Is(size_t i, std::string_view word) const;
  bool IsAnyOf(size_t i, Words words) const;
  /// Returns true if the tokens from `first` on are these words.
  bool HasWords(size_t first, Words words) const;
  /// Returns the text of the tokens [first, end).
  std::string Text(size_t first, size_t end) const;
  std::string Text(size_t i) const { return Text(i, i + 1); }
  std::string Unquoted(size_t i) const;

  /// Returns the first token from `first` on that has this depth and is one of `words`, or size().
  size_t FindAnyOf(Words words, size_t first, int depth = 0) const;
  size_t Find(std::string_view word, size_t first, int depth = 0) const {
    return FindAnyOf({word}, first, depth);
  }
  /// Returns the first token that starts at or after `offset` in the text, or size().
  size_t FindAtOffset(uint32_t offset) const;
  /// Returns the token that `part` points into, or size().
  size_t Containing(std::string_view part) const;

  /// Replaces the tokens [first, end) with `text`. Indexes do not change.
  void Replace(size_t first, size_t end, std::string text);
  void Replace(size_t i, std::string text) { Replace(i, i + 1, std::move(text)); }
  void Erase(size_t first, size_t count) { Replace(first, first + count, ""); }
  /// Puts text before the token `first` and after the token `last`, or their replacements.
  void Surround(size_t first, size_t last, std::string_view before, std::string_view after);

  /// Returns the edited text. It has a space wherever a change would have joined two tokens.
  std::string Result() const;

 private:
  struct Item {
    Token token;
    int depth;
    std::string_view separator;  // The white space and comments before the token.
  };

  void ReadTokens(SourceSpan span, bool keeps_version_comments);

  Lexer lexer_;
  std::vector<Item> tokens_;
  std::string_view trailer_;  // The text after the last token.
  std::map<size_t, std::string> replacements_;
};

}  // namespace sixfold::sql
