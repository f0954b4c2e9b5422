// Rewrites account statements for the binary log, so that they contain hashes and no passwords.
#pragma once

#include <string>
#include <vector>

#include "core/engine/catalog/accounts.h"
#include "core/engine/sql/ast/statement.h"
#include "core/engine/sql/token_editor.h"

namespace sixfold::server {

/// Holds what the rewriting needs to know of the session that has executed the statement.
struct AccountTextContext {
  const catalog::AccountSet& accounts;  // The accounts after the statement.
  sql::AccountName current_user;
  uint64_t sql_mode = 0;
};

/// Returns the statements that have the effect of `tree` on a MySQL 8.0 replica. There are several
/// only for GRANT ... IDENTIFIED BY, which MySQL 8.0 does not accept.
std::vector<std::string> LoggedAccountStatements(const sql::Statement& tree,
                                                 sql::TokenEditor tokens,
                                                 const AccountTextContext& context);

/// Replaces the token at `index` with `name` if it is CURRENT_USER, with or without parentheses.
void ResolveCurrentUser(size_t index, const sql::AccountName& name, sql::TokenEditor* tokens);

/// Returns the name of an account with both parts quoted as identifiers.
std::string LoggedAccountName(const sql::AccountName& name);

}  // namespace sixfold::server
