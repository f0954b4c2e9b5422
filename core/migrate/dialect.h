// Translates the output of a source's SHOW CREATE and SHOW GRANTS statements into statements for
// Sixfold. The functions work on tokens, so they never change a name, a string or a comment.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/engine/sql/ast/ddl.h"

namespace sixfold::migrate {

struct TranslatedTable {
  std::string statement;        // Without the AUTO_INCREMENT option, which changes with the rows.
  uint64_t auto_increment = 0;  // The value of that option, or 0.
  bool encrypted = false;       // True if an option for encryption was removed.
};

/// Removes the options that concern the source's files. Gives MariaDB's default expressions the
/// parentheses that MySQL requires, and removes its generated names of CHECK constraints.
TranslatedTable TranslateTable(std::string_view create_table);

/// Returns the syntax tree, which points into `table`, or null if Sixfold cannot parse it.
const sql::CreateTableStatement* ParseTable(const TranslatedTable& table, Arena* arena);

/// Returns the statement with DISABLE ON SLAVE in place of ENABLE.
std::string DisableEvent(std::string_view create_event, uint64_t sql_mode);

/// Returns the modes of a sql_mode value that Sixfold has, and adds the others to `unknown`.
std::string KnownSqlModes(std::string_view sql_mode, std::vector<std::string>* unknown);

/// Returns the reason why Sixfold cannot parse the statement, or nullopt if it can.
std::optional<std::string> SyntaxProblem(std::string_view statement, uint64_t sql_mode);

/// Returns the clauses of a CREATE USER statement that follow the authentication and the default
/// roles: TLS requirements, resource limits, password policy and locking.
std::string AccountOptions(std::string_view create_user);

/// A GRANT statement without its grantee.
struct Grant {
  std::vector<std::string> items;  // Privileges with their column lists, or roles.
  std::string object;              // The text of the ON clause. Empty for roles.
  std::string grantee;             // The user name.
  bool with_option = false;        // WITH GRANT OPTION or WITH ADMIN OPTION.
};

/// Parses a line of SHOW GRANTS. Returns nullopt if it is not a GRANT statement.
std::optional<Grant> ParseGrant(std::string_view line);

}  // namespace sixfold::migrate
