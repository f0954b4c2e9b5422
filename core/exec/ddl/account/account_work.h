// AccountWork: one account statement's changes of account rows. Its parts are in account_users.cc
// (CREATE, ALTER, DROP, RENAME), account_passwords.cc, account_roles.cc and account_grants.cc;
// accounts.cc chooses among them.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/catalog/accounts.h"
#include "core/exec/plan_names.h"
#include "core/sql/ast/admin.h"
#include "core/types/error/error_codes.h"

namespace sixfold::txn {
class CatalogWriter;
}

namespace sixfold::exec {

/// Accounts for which a statement could not be carried out.
class FailedAccounts {
 public:
  void Add(std::string_view user, std::string_view host);
  /// 1396 for all, or with `as_note` a note of the other code for each.
  void Report(SessionContext& session, const char* operation, bool as_note, ErrorCode note);

 private:
  std::vector<std::string> names_;
};

/// What IDENTIFIED BY RANDOM PASSWORD tells once.
struct GeneratedPassword {
  std::string user, host, password;
};

class AccountWork {
 public:
  using NameList = sql::List<sql::AccountName>;

  explicit AccountWork(SessionContext& session);

  void CreateUsers(const sql::CreateUserStatement& tree);
  void AlterUsers(const sql::AlterUserStatement& tree);
  void DropUsers(const NameList& names, bool if_exists, const char* operation);
  void RenameUsers(const sql::RenameUserStatement& tree);
  void SetPassword(const sql::SetPasswordStatement& tree);

  void CreateRoles(const sql::CreateRoleStatement& tree);
  void SetDefaultRoles(const sql::SetDefaultRoleStatement& tree);

  void Grant(const sql::GrantStatement& tree);
  void Revoke(const sql::RevokeStatement& tree);

  const std::vector<GeneratedPassword>& generated() const { return generated_; }

 private:
  sql::AccountName Named(const sql::AccountName& name) const;
  const catalog::Account* Find(const sql::AccountName& name) const;
  void Put(const catalog::Account& account);
  bool MayChangeOthers() const;
  bool IsOwn(const catalog::Account& account) const;
  void RequireMayChange(const catalog::Account& account) const;

  // account_passwords.cc
  void ApplyAuth(const sql::AuthOption& auth, bool is_new, catalog::Account* account);
  void CheckCurrentPassword(const sql::AuthOption& auth, const catalog::Account& account) const;
  void RetainCurrent(const sql::AuthOption& auth, bool plugin_changes,
                     catalog::Account* account) const;
  void SetNewPassword(std::string_view password, catalog::Account* account);
  std::string RandomPassword();

  // account_users.cc
  void ApplyOptions(const sql::UserOptions& options, catalog::Account* account);

  // account_grants.cc
  /// The session's account with what its active roles give; empty where it was dropped.
  catalog::Account Grantor() const;
  /// The same of the account behind GRANT … AS. Throws 3836.
  catalog::Account GrantorNamed(const sql::GrantStatement& tree) const;

  // account_roles.cc
  /// Nullopt where a listed one is not the account's.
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

/// Whether the session has a dynamic or static privilege.
bool HasPrivilege(SessionContext& session, std::string_view privilege);
/// Whether the name is the session's own account.
bool NamesItself(const SessionContext& session, const sql::AccountName& name);

}  // namespace sixfold::exec
