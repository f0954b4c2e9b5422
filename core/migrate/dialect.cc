#include "core/migrate/dialect.h"

#include <absl/strings/ascii.h>
#include <absl/strings/str_split.h>
#include <fmt/ranges.h>

#include <map>

#include "core/base/arena.h"
#include "core/engine/replication/mariadb_statement.h"
#include "core/engine/sql/parser.h"
#include "core/engine/sql/token_editor.h"
#include "core/engine/types/error/sql_error.h"
#include "core/engine/types/sql_mode.h"
#include "core/migrate/connection.h"

namespace sixfold::migrate {
namespace {

using sql::TokenEditor;

/// Translates the column or constraint that consists of the tokens [first, end).
void TranslateTableElement(TokenEditor& tokens, size_t first, size_t end) {
  // MariaDB numbers unnamed constraints per table, but their names must be unique in the schema.
  if (tokens.Word(first) == "CONSTRAINT" && tokens.Word(first + 1).starts_with("`CONSTRAINT_") &&
      tokens.Word(first + 2) == "CHECK")
    tokens.Erase(first, 2);
  replication::ParenthesizeDefault(tokens, first, end);
}

void TranslateTableOptions(TokenEditor& tokens, size_t first, TranslatedTable* table) {
  for (size_t i = first; i < tokens.size(); ++i) {
    const std::string word = tokens.Word(i);
    const bool assigns = tokens.Word(i + 1) == "=";
    if (word == "TABLESPACE") tokens.Erase(i, assigns ? 3 : 2);
    if (!assigns || tokens.depth(i) != 0) continue;
    if (word == "AUTO_INCREMENT") table->auto_increment = ToNumber(tokens.Word(i + 2));
    if (word == "ENCRYPTION" || word == "`ENCRYPTED`")
      table->encrypted = tokens.Word(i + 2).contains('Y');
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

const sql::CreateTableStatement* ParseTable(const TranslatedTable& table, Arena* arena) {
  if (SyntaxProblem(table.statement, /*sql_mode=*/0)) return nullptr;
  return sql::TryAs<sql::CreateTableStatement>(sql::Parse(table.statement, {}, arena).statement);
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
