#include "core/engine/catalog/session_dependence.h"

#include <algorithm>

#include "core/base/arena.h"
#include "core/engine/sql/lexer.h"
#include "core/engine/types/names.h"

namespace sixfold::catalog {

bool DependsOnSession(const TableDef& table, std::string_view expression) {
  constexpr std::string_view kFunctions[] = {"date_format", "dayname", "from_unixtime", "monthname",
                                             "unix_timestamp"};
  Arena arena;
  sql::Lexer lexer(expression, /*sql_mode=*/0);
  for (sql::Token token = lexer.Next();
       token.type != sql::TokenType::kEnd && token.type != sql::TokenType::kInvalid;
       token = lexer.Next()) {
    const bool is_quoted = token.type == sql::TokenType::kQuotedIdentifier;
    if (!is_quoted && token.type != sql::TokenType::kIdentifier) continue;
    const std::string_view name = lexer.Value(token, &arena);
    const ColumnDef* column = table.FindColumn(name);
    if (column != nullptr && column->type.id == types::TypeId::kTimestamp) return true;
    if (!is_quoted && std::ranges::any_of(kFunctions, [&](std::string_view function) {
          return EqualNames(function, name);
        }))
      return true;
  }
  return false;
}

std::vector<uint32_t> SessionDependentColumns(const TableDef& table) {
  std::vector<uint32_t> ordinals;
  for (uint32_t c = 0; c < table.columns.size(); ++c) {
    const ColumnDef& column = table.columns[c];
    if (!column.generated) continue;
    const bool partitions =
        column.hidden && (std::ranges::contains(table.partitioning.by.columns, c) ||
                          std::ranges::contains(table.partitioning.sub_by.columns, c));
    if (!partitions &&
        (column.type.id == types::TypeId::kTimestamp || DependsOnSession(table, *column.generated)))
      ordinals.push_back(c);
  }
  return ordinals;
}

}  // namespace sixfold::catalog
