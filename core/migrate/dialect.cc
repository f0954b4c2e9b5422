#include "core/migrate/dialect.h"

#include <absl/strings/ascii.h>
#include <absl/strings/str_split.h>
#include <fmt/ranges.h>

#include <map>

#include "core/base/arena.h"
#include "core/migrate/connection.h"
#include "core/sql/lexer.h"
#include "core/sql/parser.h"
#include "core/types/error/sql_error.h"
#include "core/types/sql_mode.h"

namespace sixfold::migrate {
namespace {

/// Holds the tokens of a statement and the changes to make to its text.
class TokenEditor {
 public:
  explicit TokenEditor(std::string_view text, uint64_t sql_mode = 0) : lexer_(text, sql_mode) {
    int depth = 0;
    for (sql::Token token = lexer_.Next();
         token.type != sql::TokenType::kEnd && token.type != sql::TokenType::kInvalid;
         token = lexer_.Next()) {
      if (token.type == sql::TokenType::kRightParen) --depth;
      tokens_.push_back(token);
      depths_.push_back(depth);
      if (token.type == sql::TokenType::kLeftParen) ++depth;
    }
  }

  size_t size() const { return tokens_.size(); }
  /// Returns the number of parentheses around a token. A parenthesis does not count for itself.
  int depth(size_t i) const { return depths_[i]; }
  /// Returns the text of a token with its quotes and in upper case, or "" past the end.
  std::string Word(size_t i) const { return absl::AsciiStrToUpper(Text(i, i + 1)); }
  /// Returns the text of the tokens [first, end).
  std::string Text(size_t first, size_t end) const {
    end = std::min(end, size());
    if (first >= end) return "";
    const uint32_t begin = tokens_[first].begin;
    return std::string(lexer_.text().substr(begin, tokens_[end - 1].end - begin));
  }
  std::string Unquoted(size_t i) const {
    Arena arena;
    return i < size() ? std::string(lexer_.Value(tokens_[i], &arena)) : "";
  }
  /// Returns the first token from `first` on with this depth and text, or size().
  size_t Find(std::string_view word, size_t first, int depth = 0) const {
    while (first < size() && (depths_[first] != depth || Word(first) != word)) ++first;
    return std::min(first, size());
  }

  void Replace(size_t i, std::string text) {
    if (i < size()) replacements_[i] = std::move(text);
  }
  void Erase(size_t first, size_t count) {
    for (size_t i = first; i < first + count; ++i) Replace(i, "");
  }
  void Parenthesize(size_t first, size_t last) {
    Replace(first, "(" + Text(first, first + 1));
    Replace(last, (first == last ? "(" : "") + Text(last, last + 1) + ")");
  }
  std::string Result() const {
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

 private:
  sql::Lexer lexer_;
  std::vector<sql::Token> tokens_;
  std::vector<int> depths_;
  std::map<size_t, std::string> replacements_;
};

/// Translates the column or constraint that consists of the tokens [first, end).
void TranslateTableElement(TokenEditor& tokens, size_t first, size_t end) {
  // MariaDB numbers unnamed constraints per table, but their names must be unique in the schema.
  if (tokens.Word(first) == "CONSTRAINT" && tokens.Word(first + 1).starts_with("`CONSTRAINT_") &&
      tokens.Word(first + 2) == "CHECK")
    tokens.Erase(first, 2);
  size_t value = first;
  while (value < end && (tokens.depth(value) != 1 || tokens.Word(value) != "DEFAULT")) ++value;
  if (++value >= end) return;
  const std::string type = tokens.Word(first + 1), word = tokens.Word(value);
  if (word == "(" || word == "NULL" || word == "CURRENT_TIMESTAMP") return;
  if (tokens.Word(value + 1) == "(") {
    tokens.Parenthesize(value, tokens.Find(")", value, 1));
  } else if (word.starts_with('`') || type.ends_with("TEXT") || type.ends_with("BLOB")) {
    tokens.Parenthesize(value, word == "-" || word.starts_with('_') ? value + 1 : value);
  }
}

void TranslateTableOptions(TokenEditor& tokens, size_t first, TranslatedTable* table) {
  for (size_t i = first; i < tokens.size(); ++i) {
    const std::string word = tokens.Word(i);
    const bool assigns = tokens.Word(i + 1) == "=";
    if (word == "TABLESPACE") tokens.Erase(i, assigns ? 3 : 2);
    if (!assigns || tokens.depth(i) != 0) continue;
    if (word == "AUTO_INCREMENT") table->auto_increment = ToNumber(tokens.Word(i + 2));
    if (word == "ENCRYPTION" || word == "`ENCRYPTED`")
      table->encrypted = tokens.Word(i + 2).find('Y') != std::string::npos;
    // MariaDB quotes the names of the options that an engine defines.
    if (word == "AUTO_INCREMENT" || word == "ENCRYPTION" || word.starts_with('`'))
      tokens.Erase(i, 3);
  }
}

std::string MysqlPrivilegeName(const std::string& name) {
  return name == "BINLOG MONITOR" || name == "SLAVE MONITOR" ? "REPLICATION CLIENT" : name;
}

}  // namespace

TranslatedTable TranslateTable(std::string_view create_table) {
  TokenEditor tokens(create_table);
  const size_t open = tokens.Find("(", 0), close = tokens.Find(")", open);
  for (size_t first = open + 1; first < close;) {
    const size_t end = std::min(tokens.Find(",", first, 1), close);
    TranslateTableElement(tokens, first, end);
    first = end + 1;
  }
  TranslatedTable table;
  TranslateTableOptions(tokens, close, &table);
  table.statement = tokens.Result();
  return table;
}

std::string DisableEvent(std::string_view create_event, uint64_t sql_mode) {
  TokenEditor tokens(create_event, sql_mode);
  const size_t status = tokens.Find("ENABLE", 0);
  if (status < tokens.Find("DO", 0)) tokens.Replace(status, "DISABLE ON SLAVE");
  return tokens.Result();
}

std::string KnownSqlModes(std::string_view sql_mode, std::vector<std::string>* unknown) {
  std::vector<std::string> known;
  const std::vector<std::string> modes = absl::StrSplit(std::string(sql_mode), ',');
  for (const std::string& mode : modes) {
    if (mode.empty() || types::ContainsObsoleteSqlMode(mode)) continue;
    (types::ParseSqlMode(mode, nullptr) ? known : *unknown).push_back(mode);
  }
  return fmt::format("{}", fmt::join(known, ","));
}

std::optional<std::string> SyntaxProblem(std::string_view statement, uint64_t sql_mode) {
  try {
    Arena arena;
    sql::Parse(statement, {.sql_mode = sql_mode}, &arena);
    return std::nullopt;
  } catch (const SqlError& error) {
    // Any error of the parser is the answer.
    return error.message();
  }
}

std::string AccountOptions(std::string_view create_user) {
  const TokenEditor tokens(create_user);
  for (size_t i = 0; i < tokens.size(); ++i) {
    const std::string word = tokens.Word(i), next = tokens.Word(i + 1);
    if (word == "REQUIRE" || word == "ACCOUNT" || (word == "WITH" && next.starts_with("MAX_")) ||
        (word == "PASSWORD" && next == "EXPIRE"))
      return tokens.Text(i, tokens.size());
  }
  return "";
}

std::optional<Grant> ParseGrant(std::string_view line) {
  const TokenEditor tokens(line);
  const size_t to = tokens.Find("TO", 0), on = std::min(tokens.Find("ON", 0), to);
  if (tokens.Word(0) != "GRANT" || to == tokens.size()) return std::nullopt;
  Grant grant{.object = tokens.Text(on + 1, to),
              .grantee = tokens.Unquoted(to + 1),
              .with_option = tokens.Find("OPTION", to) < tokens.size()};
  for (size_t first = 1; first < on;) {
    const size_t end = std::min(tokens.Find(",", first), on);
    grant.items.push_back(MysqlPrivilegeName(tokens.Text(first, end)));
    first = end + 1;
  }
  return grant;
}

}  // namespace sixfold::migrate
