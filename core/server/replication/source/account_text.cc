#include "core/server/replication/source/account_text.h"

#include <fmt/format.h>

#include <algorithm>

#include "core/base/bytes.h"
#include "core/engine/sql/ast/admin.h"
#include "core/engine/sql/printer.h"
#include "core/engine/types/sql_mode.h"

namespace sixfold::server {
namespace {

/// An account of the statement that has an IDENTIFIED clause.
struct IdentifiedAccount {
  sql::AccountName name;
  const sql::AuthOption* auth = nullptr;
};

sql::AccountName ResolvedAccount(const sql::AccountName& name, const AccountTextContext& context) {
  return name.is_current ? context.current_user : name;
}

std::string HashLiteral(std::string_view hash, uint64_t sql_mode) {
  const bool is_ascii = std::ranges::all_of(hash, [](unsigned char byte) { return byte < 128; });
  if (!hash.empty() && (!is_ascii || (sql_mode & types::kSqlModeNoBackslashEscapes) != 0))
    return "0x" + ToUpperHex(hash);
  std::string literal;
  sql::AppendString(&literal, hash);
  return literal;
}

/// Returns the clause that sets the account's current plugin and hash. It is empty if the account
/// does not exist, as after ALTER USER IF EXISTS.
std::string IdentifiedClause(const IdentifiedAccount& identified,
                             const AccountTextContext& context) {
  const catalog::Account* account =
      context.accounts.Find(identified.name.user, identified.name.host);
  if (account == nullptr) return "";
  std::string clause = fmt::format("IDENTIFIED WITH '{}'", account->plugin);
  const sql::AuthOption* auth = identified.auth;
  if (auth != nullptr && !auth->has_password && !auth->has_hash && !auth->random_password)
    return clause;
  return clause + " AS " + HashLiteral(account->authentication_string, context.sql_mode);
}

std::string AlterPasswordText(const IdentifiedAccount& account, bool retains_current,
                              const AccountTextContext& context) {
  return fmt::format("ALTER USER {} {}{}", LoggedAccountName(account.name),
                     IdentifiedClause(account, context),
                     retains_current ? " RETAIN CURRENT PASSWORD" : "");
}

/// Returns the index after the IDENTIFIED clause that starts at `index`.
size_t EndOfIdentifiedClause(const sql::TokenEditor& tokens, size_t index) {
  ++index;
  if (tokens.Is(index, "WITH")) index += 2;
  if (tokens.IsAnyOf(index, {"BY", "AS"}))
    index += tokens.IsAnyOf(index + 1, {"RANDOM", "PASSWORD"}) ? 3 : 2;
  return tokens.Is(index, "REPLACE") ? index + 2 : index;
}

/// Replaces the IDENTIFIED clauses of the statement, in order, with `clauses`.
void ReplaceIdentifiedClauses(const std::vector<std::string>& clauses, sql::TokenEditor* tokens) {
  auto clause = clauses.begin();
  for (size_t i = 0; i < tokens->size() && clause != clauses.end(); ++i) {
    if (tokens->Is(i, "IDENTIFIED") && tokens->IsAnyOf(i + 1, {"BY", "WITH"}))
      tokens->Replace(i, EndOfIdentifiedClause(*tokens, i), *clause++);
  }
}

std::string WithHashes(const sql::List<sql::UserSpecification>& users, sql::TokenEditor tokens,
                       const AccountTextContext& context) {
  std::vector<std::string> clauses;
  for (const sql::UserSpecification& user : users) {
    if (!user.has_auth || user.auth.discard_old) continue;
    clauses.push_back(
        IdentifiedClause({ResolvedAccount(user.account, context), &user.auth}, context));
    // RETAIN CURRENT PASSWORD may follow, and needs a clause even if the account is missing.
    if (clauses.back().empty()) clauses.back() = "IDENTIFIED BY ''";
  }
  ReplaceIdentifiedClauses(clauses, &tokens);
  return tokens.Result();
}

std::vector<std::string> LoggedGrant(const sql::GrantStatement& grant, sql::TokenEditor tokens,
                                     const AccountTextContext& context) {
  std::vector<std::string> statements, removed;
  for (size_t i = 0; i < grant.grantee_auths.size(); ++i) {
    if (grant.grantee_auths[i] == nullptr) continue;
    const IdentifiedAccount account{ResolvedAccount(grant.grantees[i], context),
                                    grant.grantee_auths[i]};
    statements.push_back(fmt::format("CREATE USER IF NOT EXISTS {} {}",
                                     LoggedAccountName(account.name),
                                     IdentifiedClause(account, context)));
    statements.push_back(AlterPasswordText(account, /*retains_current=*/false, context));
    removed.emplace_back();
  }
  ReplaceIdentifiedClauses(removed, &tokens);
  statements.push_back(tokens.Result());
  return statements;
}

}  // namespace

std::string LoggedAccountName(const sql::AccountName& name) {
  return sql::PrintIdentifier(name.user) + '@' + sql::PrintIdentifier(name.host);
}

void ResolveCurrentUser(size_t index, const sql::AccountName& name, sql::TokenEditor* tokens) {
  if (!tokens->Is(index, "CURRENT_USER")) return;
  tokens->Replace(index, index + (tokens->Is(index + 1, "(") ? 3 : 1), LoggedAccountName(name));
}

std::vector<std::string> LoggedAccountStatements(const sql::Statement& tree,
                                                 sql::TokenEditor tokens,
                                                 const AccountTextContext& context) {
  // The applier of a MySQL replica has no account, and crashes on some uses of CURRENT_USER.
  for (size_t i = 0; i < tokens.size(); ++i) ResolveCurrentUser(i, context.current_user, &tokens);
  if (const auto* create = sql::TryAs<sql::CreateUserStatement>(&tree))
    return {WithHashes(create->users, std::move(tokens), context)};
  if (const auto* grant = sql::TryAs<sql::GrantStatement>(&tree))
    return LoggedGrant(*grant, std::move(tokens), context);
  if (const auto* set = sql::TryAs<sql::SetPasswordStatement>(&tree)) {
    const sql::AccountName name =
        set->has_account ? ResolvedAccount(set->account, context) : context.current_user;
    return {AlterPasswordText({name}, set->retain_current, context)};
  }
  const auto* alter = sql::TryAs<sql::AlterUserStatement>(&tree);
  if (alter == nullptr) return {tokens.Result()};
  if (!alter->current_user_function) return {WithHashes(alter->users, std::move(tokens), context)};
  const sql::AuthOption& auth = alter->users[0].auth;
  if (!auth.discard_old)
    return {AlterPasswordText({context.current_user}, auth.retain_current, context)};
  return {
      fmt::format("ALTER USER {} DISCARD OLD PASSWORD", LoggedAccountName(context.current_user))};
}

}  // namespace sixfold::server
