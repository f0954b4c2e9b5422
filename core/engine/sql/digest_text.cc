#include "core/engine/sql/digest_text.h"

#include <fmt/format.h>
#include <openssl/evp.h>

#include <algorithm>
#include <vector>

#include "core/base/text.h"
#include "core/engine/sql/lexer.h"

namespace sixfold::sql {
namespace {

constexpr std::string_view kValue = "?", kValues = "?, ...", kRow = "(?)", kWideRow = "(...)",
                           kRows = "(?) /* , ... */", kWideRows = "(...) /* , ... */";

bool IsLiteral(const Token& token) {
  switch (token.type) {
    case TokenType::kString:
    case TokenType::kNationalString:
    case TokenType::kInteger:
    case TokenType::kDecimal:
    case TokenType::kFloat:
    case TokenType::kHex:
    case TokenType::kBit:
    case TokenType::kParameter:
    case TokenType::kInvalid:  // This may be an unterminated string.
      return true;
    default:
      return token.keyword == Keyword::kNull;
  }
}

/// Builds the digest text of one statement, token by token.
class DigestTextBuilder {
 public:
  DigestTextBuilder(std::string_view text, uint64_t sql_mode) : lexer_(text, sql_mode) {}

  std::string Text(size_t max_tokens) {
    for (Token token = lexer_.Next(), next; token.type != TokenType::kEnd; token = next) {
      if (max_tokens-- == 0) {
        TruncateAfterLastRowList();
        break;
      }
      next = lexer_.Next();
      if (token.type == TokenType::kSemicolon) continue;
      if (token.type == TokenType::kIntroducer) continue;
      if (IsLiteral(token)) {
        AddValue();
      } else {
        words_.push_back(NormalizeToken(token, next));
        if (token.type == TokenType::kRightParen) CloseRow();
      }
    }
    std::string text;
    for (const std::string& word : words_) text += (text.empty() ? "" : " ") + word;
    return text;
  }

 private:
  // Removes everything after the last list of rows, so that the digest of a truncated statement
  // does not depend on where in a row it was cut.
  void TruncateAfterLastRowList() {
    const auto rows = std::find_if(words_.rbegin(), words_.rend(), [](const std::string& word) {
      return word == kRows || word == kWideRows;
    });
    if (rows != words_.rend()) words_.erase(rows.base(), words_.end());
  }
  const std::string& Last(size_t back) const { return words_[words_.size() - 1 - back]; }
  void Drop(size_t count) { words_.resize(words_.size() - count); }

  // Appends a value, merging it with its sign and with the preceding values of the same list.
  void AddValue() {
    const bool signed_value =
        words_.size() > 1 && (Last(0) == "-" || Last(0) == "+") &&
        (Last(1) == "(" || Last(1) == "," || Last(1) == "=" || Last(1) == "SELECT");
    if (signed_value) Drop(1);
    if (words_.size() > 1 && Last(0) == "," && (Last(1) == kValue || Last(1) == kValues)) {
      Drop(2);
      words_.emplace_back(kValues);
    } else {
      words_.emplace_back(kValue);
    }
  }

  // Collapses "(", a list of values and ")" into a row, and adjacent rows into a list of rows.
  void CloseRow() {
    if (words_.size() < 3 || Last(2) != "(" || (Last(1) != kValue && Last(1) != kValues)) return;
    const bool wide = Last(1) == kValues;
    Drop(3);
    const std::string_view row = wide ? kWideRow : kRow;
    const std::string_view rows = wide ? kWideRows : kRows;
    if (words_.size() > 1 && Last(0) == "," && (Last(1) == row || Last(1) == rows)) {
      Drop(2);
      words_.emplace_back(rows);
    } else {
      words_.emplace_back(row);
    }
  }

  std::string NormalizeToken(const Token& token, const Token& next) {
    const std::string_view written = lexer_.TextOf(token);
    const bool is_name =
        token.type == TokenType::kIdentifier || token.type == TokenType::kQuotedIdentifier;
    if (!is_name) return std::string(written);
    if (token.keyword != Keyword::kNotKeyword) {
      const KeywordInfo& info = InfoOf(token.keyword);
      const bool is_word = info.keyword_class == KeywordClass::kReserved || words_.empty() ||
                           next.type == TokenType::kLeftParen;
      if (is_word) return std::string(info.text);
    }
    return "`" + std::string(lexer_.Value(token, &arena_)) + "`";
  }

  Lexer lexer_;
  Arena arena_;
  std::vector<std::string> words_;
};

}  // namespace

std::string DigestText(std::string_view text, uint64_t sql_mode, size_t max_tokens) {
  return DigestTextBuilder(text, sql_mode).Text(max_tokens);
}

std::string DigestOf(std::string_view digest_text) {
  unsigned char digest[EVP_MAX_MD_SIZE];
  unsigned int size = 0;
  EVP_Digest(digest_text.data(), digest_text.size(), digest, &size, EVP_sha256(), nullptr);
  std::string hex;
  for (unsigned int i = 0; i < size; ++i) hex += fmt::format("{:02x}", digest[i]);
  return hex;
}

std::string SummaryDigestText(std::string_view text, uint64_t sql_mode) {
  constexpr size_t kMaxSummaryTokens = 2'000, kMaxSummaryBytes = 4096;
  return std::string(TruncateUtf8(DigestText(text, sql_mode, kMaxSummaryTokens), kMaxSummaryBytes));
}

}  // namespace sixfold::sql
