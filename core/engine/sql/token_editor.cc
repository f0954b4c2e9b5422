#include "core/engine/sql/token_editor.h"

#include <absl/strings/ascii.h>

#include <algorithm>
#include <functional>
#include <utility>

#include "core/engine/types/names.h"

namespace sixfold::sql {
namespace {

/// Returns true if the lexer could read the two bytes as parts of one word or quoted token.
bool JoinsTokens(char left, char right) {
  const auto is_in_word = [](unsigned char byte) {
    return absl::ascii_isalnum(byte) || byte == '_' || byte == '$' || byte >= 0x80;
  };
  const bool is_quote = right == '\'' || right == '"' || right == '`';
  return is_quote ? left == right : is_in_word(left) && is_in_word(right);
}

}  // namespace

TokenEditor::TokenEditor(std::string_view text, uint64_t sql_mode) : lexer_(text, sql_mode) {
  ReadTokens({0, static_cast<uint32_t>(text.size())}, /*keeps_version_comments=*/true);
  trailer_ = text.substr(tokens_.empty() ? 0 : tokens_.back().token.end);
}

TokenEditor::TokenEditor(std::string_view text, SourceSpan span, uint64_t sql_mode)
    : lexer_(text, sql_mode) {
  ReadTokens(span, /*keeps_version_comments=*/false);
  if (!tokens_.empty()) tokens_.front().separator = "";
}

void TokenEditor::ReadTokens(SourceSpan span, bool keeps_version_comments) {
  int depth = 0;
  for (uint32_t previous_end = 0;;) {
    const bool was_in_comment = lexer_.Save().in_version_comment;
    const Token token = lexer_.Next();
    if (token.type == TokenType::kEnd || token.type == TokenType::kInvalid ||
        token.begin >= span.end)
      return;
    const std::string_view gap = lexer_.text().substr(previous_end, token.begin - previous_end);
    previous_end = token.end;
    if (token.begin < span.begin) continue;
    const bool has_marker =
        was_in_comment != lexer_.Save().in_version_comment || gap.find("/*!") != gap.npos;
    if (token.type == TokenType::kRightParen) --depth;
    tokens_.push_back({token, depth, has_marker && !keeps_version_comments ? " " : gap});
    if (token.type == TokenType::kLeftParen) ++depth;
  }
}

std::string TokenEditor::Word(size_t i) const { return absl::AsciiStrToUpper(Text(i)); }

bool TokenEditor::Is(size_t i, std::string_view word) const {
  if (i >= size() || !EqualNames(lexer_.TextOf(tokens_[i].token), word)) return false;
  return type(i) != TokenType::kIdentifier || type(i - 1) != TokenType::kDot ||
         !tokens_[i].separator.empty();
}

bool TokenEditor::IsAnyOf(size_t i, Words words) const {
  return std::ranges::any_of(words, [&](std::string_view word) { return Is(i, word); });
}

bool TokenEditor::HasWords(size_t first, Words words) const {
  for (const std::string_view word : words) {
    if (!Is(first++, word)) return false;
  }
  return true;
}

std::string TokenEditor::Text(size_t first, size_t end) const {
  end = std::min(end, size());
  if (first >= end) return "";
  const uint32_t begin = tokens_[first].token.begin;
  return std::string(lexer_.text().substr(begin, tokens_[end - 1].token.end - begin));
}

std::string TokenEditor::Unquoted(size_t i) const {
  Arena arena;
  return i < size() ? std::string(lexer_.Value(tokens_[i].token, &arena)) : "";
}

size_t TokenEditor::FindAnyOf(Words words, size_t first, int depth) const {
  while (first < size() && (tokens_[first].depth != depth || !IsAnyOf(first, words))) ++first;
  return std::min(first, size());
}

size_t TokenEditor::FindAtOffset(uint32_t offset) const {
  const auto begin = [](const Item& item) { return item.token.begin; };
  return std::ranges::lower_bound(tokens_, offset, {}, begin) - tokens_.begin();
}

size_t TokenEditor::Containing(std::string_view part) const {
  const auto contains = [&](const Item& item) {
    const std::less<const char*> before;
    return !before(part.data(), lexer_.text().data() + item.token.begin) &&
           before(part.data(), lexer_.text().data() + item.token.end);
  };
  return std::ranges::find_if(tokens_, contains) - tokens_.begin();
}

void TokenEditor::Replace(size_t first, size_t end, std::string text) {
  for (size_t i = first; i < std::min(end, size()); ++i) replacements_[i] = std::exchange(text, {});
}

void TokenEditor::Surround(size_t first, size_t last, std::string_view before,
                           std::string_view after) {
  if (first > last || last >= size()) return;
  replacements_.try_emplace(first, Text(first)).first->second.insert(0, before);
  replacements_.try_emplace(last, Text(last)).first->second.append(after);
}

std::string TokenEditor::Result() const {
  std::string result;
  for (size_t i = 0; i < size(); ++i) {
    const auto replacement = replacements_.find(i);
    const std::string_view text = replacement == replacements_.end()
                                      ? lexer_.TextOf(tokens_[i].token)
                                      : std::string_view(replacement->second);
    result.append(tokens_[i].separator);
    if (text.empty()) {
      if (tokens_[i].separator.ends_with(' ')) result.pop_back();
      continue;
    }
    const bool is_at_change = replacement != replacements_.end() || replacements_.contains(i - 1);
    if (is_at_change && !result.empty() && JoinsTokens(result.back(), text.front())) result += ' ';
    result.append(text);
  }
  return result.append(trailer_);
}

}  // namespace sixfold::sql
