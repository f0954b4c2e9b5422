#include "core/sql/token_editor.h"

#include <absl/strings/ascii.h>

#include <functional>

namespace sixfold::sql {

TokenEditor::TokenEditor(std::string_view text, uint64_t sql_mode) : lexer_(text, sql_mode) {
  int depth = 0;
  for (Token token = lexer_.Next();
       token.type != TokenType::kEnd && token.type != TokenType::kInvalid; token = lexer_.Next()) {
    if (token.type == TokenType::kRightParen) --depth;
    tokens_.push_back(token);
    depths_.push_back(depth);
    if (token.type == TokenType::kLeftParen) ++depth;
  }
}

std::string TokenEditor::Word(size_t i) const { return absl::AsciiStrToUpper(Text(i)); }

bool TokenEditor::HasWords(size_t first, std::initializer_list<std::string_view> words) const {
  for (const std::string_view word : words) {
    if (Word(first++) != word) return false;
  }
  return true;
}

std::string TokenEditor::Text(size_t first, size_t end) const {
  end = std::min(end, size());
  if (first >= end) return "";
  const uint32_t begin = tokens_[first].begin;
  return std::string(lexer_.text().substr(begin, tokens_[end - 1].end - begin));
}

std::string TokenEditor::Unquoted(size_t i) const {
  Arena arena;
  return i < size() ? std::string(lexer_.Value(tokens_[i], &arena)) : "";
}

size_t TokenEditor::Find(std::string_view word, size_t first, int depth) const {
  while (first < size() && (depths_[first] != depth || Word(first) != word)) ++first;
  return std::min(first, size());
}

size_t TokenEditor::Containing(std::string_view part) const {
  const auto contains = [&](const Token& token) {
    const std::less<const char*> before;
    return !before(part.data(), lexer_.text().data() + token.begin) &&
           before(part.data(), lexer_.text().data() + token.end);
  };
  return std::ranges::find_if(tokens_, contains) - tokens_.begin();
}

void TokenEditor::Replace(size_t i, std::string text) {
  if (i < size()) replacements_[i] = std::move(text);
}

void TokenEditor::Erase(size_t first, size_t count) {
  for (size_t i = first; i < size() && i - first < count; ++i) Replace(i, "");
}

void TokenEditor::Surround(size_t first, size_t last, std::string_view before,
                           std::string_view after) {
  if (first > last || last >= size()) return;
  replacements_.try_emplace(first, Text(first)).first->second.insert(0, before);
  replacements_.try_emplace(last, Text(last)).first->second.append(after);
}

std::string TokenEditor::Result() const {
  std::string result;
  size_t copied = 0;
  for (const auto& [i, text] : replacements_) {
    result.append(lexer_.text().substr(copied, tokens_[i].begin - copied));
    if (text.empty() && result.ends_with(' ')) result.pop_back();
    result.append(text);
    copied = tokens_[i].end;
  }
  return result.append(lexer_.text().substr(copied));
}

}  // namespace sixfold::sql
