// Edits SQL text token by token, so that strings and comments stay intact. The text need not be in
// a dialect that the parser accepts.
#pragma once

#include <algorithm>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "core/sql/lexer.h"

namespace sixfold::sql {

/// Holds the tokens of a statement and the changes to make to its text. The functions that read
/// tokens do not see the changes, and accept any index. The text must outlive the editor.
class TokenEditor {
 public:
  explicit TokenEditor(std::string_view text, uint64_t sql_mode = 0);

  size_t size() const { return tokens_.size(); }
  TokenType type(size_t i) const { return i < size() ? tokens_[i].type : TokenType::kEnd; }
  /// Returns the number of parentheses around a token. A parenthesis does not count for itself.
  int depth(size_t i) const { return i < size() ? depths_[i] : 0; }

  /// Returns the text of a token with its quotes and in upper case.
  std::string Word(size_t i) const;
  /// Returns true if the tokens from `first` on are these words.
  bool HasWords(size_t first, std::initializer_list<std::string_view> words) const;
  bool IsAnyOf(size_t i, std::initializer_list<std::string_view> words) const {
    return std::ranges::count(words, Word(i)) != 0;
  }
  /// Returns the text of the tokens [first, end).
  std::string Text(size_t first, size_t end) const;
  std::string Text(size_t i) const { return Text(i, i + 1); }
  std::string Unquoted(size_t i) const;

  /// Returns the first token from `first` on with this depth and text, or size().
  size_t Find(std::string_view word, size_t first, int depth = 0) const;
  /// Returns the token that `part` points into, or size().
  size_t Containing(std::string_view part) const;

  void Replace(size_t i, std::string text);
  void Erase(size_t first, size_t count);
  /// Puts text before the token `first` and after the token `last`, or their replacements.
  void Surround(size_t first, size_t last, std::string_view before, std::string_view after);

  std::string Result() const;

 private:
  Lexer lexer_;
  std::vector<Token> tokens_;
  std::vector<int> depths_;
  std::map<size_t, std::string> replacements_;
};

}  // namespace sixfold::sql
