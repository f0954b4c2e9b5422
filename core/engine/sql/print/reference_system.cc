// Prints CREATE [OR REPLACE] and DROP SPATIAL REFERENCE SYSTEM.
#include "core/engine/sql/print/statement_printer.h"

namespace sixfold::sql {

void Printer::Print(const ReferenceSystemStatement& statement) {
  Text(statement.drop ? "DROP " : statement.or_replace ? "CREATE OR REPLACE " : "CREATE ");
  Text("SPATIAL REFERENCE SYSTEM ");
  if (statement.if_exists) Text(statement.drop ? "IF EXISTS " : "IF NOT EXISTS ");
  Text(std::to_string(statement.srid));
  const auto attribute = [this](std::string_view word,
                                const std::optional<std::string_view>& text) {
    if (!text) return;
    Text(word);
    Quoted(*text);
  };
  attribute(" NAME ", statement.name);
  attribute(" DEFINITION ", statement.definition);
  attribute(" ORGANIZATION ", statement.organization);
  if (statement.organization) {
    Text(" IDENTIFIED BY ");
    Text(std::to_string(statement.organization_srid));
  }
  attribute(" DESCRIPTION ", statement.description);
}

}  // namespace sixfold::sql
