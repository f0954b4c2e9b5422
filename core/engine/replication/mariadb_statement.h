// Translates a statement that MariaDB has logged into one that means the same in MySQL's dialect.
// The result is text, because it also enters the cluster's own binary log.
//
//   MariaDB                          translation
//   IF [NOT] EXISTS in ALTER TABLE   decided from the definition before the statement
//   REFERENCES in a column           a FOREIGN KEY clause, because MySQL ignores the short form
//   FOREIGN KEY name                 a constraint of that name
//   JSON                             LONGTEXT with a CHECK constraint
//   NOT NULL ON UPDATE               a zero default, unless the column has another one
//   ALTER COLUMN ... DEFAULT         MODIFY, if MariaDB also removes ON UPDATE
//   ONLINE, WAIT, ALGORITHM=NOCOPY   nothing
//
// Any other syntax of MariaDB stays as it is, so that the parser rejects it.
#pragma once

#include <functional>
#include <string>

#include "core/engine/catalog/definitions.h"
#include "core/engine/sql/token_editor.h"

namespace sixfold::replication {

struct TranslatedStatement {
  std::string text;
  uint64_t sql_mode = 0;   // The mode in which to execute the text.
  bool has_effect = true;  // False if IF [NOT] EXISTS made the source skip the whole statement.
};

/// Returns the replica's definition of a table of the source, or null.
using TableLookup = std::function<catalog::TablePtr(const sql::TableName&)>;

/// Translates a statement of MariaDB `version`, where 101104 stands for 10.11.4.
TranslatedStatement TranslateMariaDbStatement(std::string_view text, uint64_t sql_mode,
                                              uint32_t version, const TableLookup& find_table);

/// Gives the default value in the column definition [first, end) parentheses, if MySQL needs them.
void ParenthesizeDefault(sql::TokenEditor& tokens, size_t first, size_t end);

}  // namespace sixfold::replication
