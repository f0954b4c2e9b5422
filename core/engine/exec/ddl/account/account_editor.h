// AccountEditor applies one account management statement to the catalog, in the session's
// transaction. Its methods are defined in account_users.cc, account_passwords.cc, account_roles.cc
// and account_grants.cc. accounts.cc checks the statement's privileges and dispatches to them.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/engine/catalog/accounts.h"
#include "core/engine/exec/plan_names.h"
#include "core/engine/plan/access_control.h"
#include "core/engine/sql/ast/admin.h"
#include "core/engine/types/error/error_codes.h"

namespace sixfold::txn {
class CatalogWriter;
}

namespace sixfold::exec {

/// Collects the accounts for which a statement failed, so that they are reported together.
class FailedAccounts {
 public:
  void Add(std::string_view user, std::string_view host);
  /// Throws one ER_CANNOT_USER (1396) that lists all collected accounts. If `as_note` is set, adds
  /// a note with the code `note` for each instead. Does nothing if no account was added.
  void Report(SessionContext& session, const char* operation, bool as_note, ErrorCode note);

 private:
  std::vector<std::string> names_;
};

/// A password generated for IDENTIFIED BY RANDOM PASSWORD. It is shown only once, in the result of
/// the statement.
struct GeneratedPassword {
  std::string user, host, password;
};

/// Executes one account management statement. The constructor locks mysql.user until the
/// transaction ends, which serializes these statements. The methods throw SqlError on failure.
class AccountEditor {
 public:
  using NameList = sql::List<sql::AccountName>;

  explicit AccountEditor(SessionContext& session);

  void CreateUsers(const sql::CreateUserStatement& tree);
  void AlterUsers(const sql::AlterUserStatement& tree);
  /// Executes DROP USER or DROP ROLE. `operation` names the statement in error messages.
  void DropUsers(const NameList& names, bool if_exists, const char* operation);
  void RenameUsers(const sql::RenameUserStatement& tree);
  void SetPassword(const sql::SetPasswordStatement& tree);

  void CreateRoles(const sql::CreateRoleStatement& tree);
  void SetDefaultRoles(const sql::SetDefaultRoleStatement& tree);

  void Grant(const sql::GrantStatement& tree);
  void Revoke(const sql::RevokeStatement& tree);

  const std::vector<GeneratedPassword>& generated() const { return generated_; }

 private:
  /// Returns `name` with CURRENT_USER replaced by the session's account.
  sql::AccountName ResolveName(const sql::AccountName& name) const;
  /// Returns the account, or null if it does not exist. Put() invalidates the pointer.
  const catalog::Account* Find(const sql::AccountName& name) const;
  /// Writes the account to the catalog and reloads `accounts_`.
  void Put(const catalog::Account& account);
  /// Returns true if the session has the CREATE USER privilege.
  bool MayChangeOthers() const;
  bool IsOwn(const catalog::Account& account) const;
  /// Throws if `account` is another account that has SYSTEM_USER, and the session lacks it.
  void RequireMayChange(const catalog::Account& account) const;

  // Defined in account_passwords.cc.
  /// Throws unless the session could apply `auth` to the existing `account` with ALTER USER. That
  /// requires CREATE USER, except to change one's own password without naming a plugin.
  void RequireMayChangeAuth(const sql::AuthOption& auth, const catalog::Account& account) const;
  void ApplyAuth(const sql::AuthOption& auth, bool is_new, catalog::Account* account);
  void CheckCurrentPassword(const sql::AuthOption& auth, const catalog::Account& account) const;
  /// Implements RETAIN CURRENT PASSWORD, which makes the current password the secondary one.
  void RetainCurrent(const sql::AuthOption& auth, bool plugin_changes,
                     catalog::Account* account) const;
  void SetNewPassword(std::string_view password, catalog::Account* account);
  std::string RandomPassword();

  // Defined in account_users.cc.
  void ApplyOptions(const sql::UserOptions& options, catalog::Account* account);

  // Defined in account_grants.cc.
  /// Returns the session's account merged with the privileges of its active roles. Returns an empty
  /// account if the session's account has been dropped.
  catalog::Account Grantor() const;
  /// Returns the account named by GRANT ... AS, merged with the privileges of the selected roles.
  /// Throws ER_UKNOWN_AUTH_ID_OR_ACCESS_DENIED_FOR_GRANT_AS (3836) if the account does not exist or
  /// lacks a listed role.
  catalog::Account GrantorFromAsClause(const sql::GrantStatement& tree) const;

  // Defined in account_roles.cc.
  /// Returns the roles that `choice` and `listed` select for the account. Returns nullopt if a
  /// listed role is neither granted to the account nor mandatory.
  std::optional<std::vector<catalog::AccountName>> ChosenRoles(const catalog::Account& account,
                                                               sql::RoleChoice choice,
                                                               const NameList& listed) const;
  void GrantRoles(const sql::GrantStatement& tree);
  void RevokeRoles(const sql::RevokeStatement& tree);
  void RequireMayGrantRole(const catalog::AccountName& role) const;
  bool IsMandatory(const catalog::AccountName& role) const;
  void GrantDefaultRoles(const NameList& roles, catalog::Account* account);
  void SetDefaultRoles(sql::RoleChoice choice, const NameList& roles, catalog::Account* account);

  SessionContext& session_;
  txn::CatalogWriter& writer_;
  catalog::AccountSetPtr accounts_;
  std::vector<GeneratedPassword> generated_;
};

/// Returns true if the session has the given global privilege, static or dynamic.
bool HasPrivilege(plan::AccessControl& session, std::string_view privilege);
/// Returns true if `name` refers to the session's own account.
bool IsSessionAccount(const plan::AccessControl& session, const sql::AccountName& name);

}  // namespace sixfold::exec
