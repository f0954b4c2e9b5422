// Implements roles: creating, granting and revoking them, and choosing the default roles.
#include <algorithm>

#include "core/base/arena.h"
#include "core/engine/exec/ddl.h"
#include "core/engine/exec/ddl/account/account_editor.h"
#include "core/engine/exec/ddl/account/definer_uses.h"
#include "core/engine/plan/session_context.h"
#include "core/engine/types/error/diagnostics.h"
#include "core/engine/types/error/sql_error.h"
#include "core/engine/types/text/trim_whitespace.h"

namespace sixfold::exec {
namespace {

using catalog::Account;
using catalog::AccountName;

AccountName NameOf(const sql::AccountName& name) {
  return {std::string(name.user), std::string(name.host)};
}

std::string Quoted(const AccountName& name) {
  return fmt::format("`{}`@`{}`", name.first, name.second);
}

/// Returns `text` without surrounding whitespace and quotes.
std::string Unquoted(std::string_view text) {
  text = types::TrimWhitespace(text);
  const bool quoted = text.size() >= 2 && text.front() == text.back() &&
                      (text.front() == '`' || text.front() == '\'' || text.front() == '"');
  return std::string(quoted ? text.substr(1, text.size() - 2) : text);
}

}  // namespace

std::vector<AccountName> ParseRoleNames(std::string_view text) {
  std::vector<AccountName> names;
  while (!types::TrimWhitespace(text).empty()) {
    const size_t comma = text.find(',');
    const std::string_view item = text.substr(0, comma);
    const size_t at = item.rfind('@');
    names.emplace_back(Unquoted(item.substr(0, at)),
                       at == std::string_view::npos ? "%" : Unquoted(item.substr(at + 1)));
    if (comma == std::string_view::npos) break;
    text.remove_prefix(comma + 1);
  }
  return names;
}

bool AccountEditor::IsMandatory(const AccountName& role) const {
  Arena arena;
  types::DataType type;
  const types::Value text =
      session_.SystemVariable("mandatory_roles", plan::VariableScope::kGlobal, &type, &arena);
  if (text.is_null()) return false;
  const auto names = ParseRoleNames(text.bytes());
  return std::ranges::contains(names, role);
}

void AccountEditor::CreateRoles(const sql::CreateRoleStatement& tree) {
  CheckDefinerUses(session_, "CREATE ROLE", {tree.roles.begin(), tree.roles.size()});
  FailedAccounts failed;
  for (const sql::AccountName& name : tree.roles) {
    if (Find(name) != nullptr) {
      failed.Add(name.user, name.host);
      continue;
    }
    Account role;
    role.user = name.user;
    role.host = name.host;
    role.is_role = role.locked = role.password_expired = true;
    Put(role);
  }
  failed.Report(session_, "CREATE ROLE", tree.if_not_exists, ErrorCode::kUserAlreadyExists);
}

/// Throws unless the session has ROLE_ADMIN or holds the role WITH ADMIN OPTION. Granting or
/// revoking a role that has SYSTEM_USER also requires SYSTEM_USER.
void AccountEditor::RequireMayGrantRole(const AccountName& role) const {
  if (const Account* found = accounts_->Find(role.first, role.second)) RequireMayChange(*found);
  if (HasPrivilege(session_, "ROLE_ADMIN")) return;
  sql::AccountName current;
  current.is_current = true;
  const Account* own = Find(current);
  const auto held =
      own == nullptr ? std::map<AccountName, bool>::const_iterator() : own->roles.find(role);
  if (own != nullptr && held != own->roles.end() && held->second) return;
  throw MakeError(ErrorCode::kSpecificAccessDeniedError, "WITH ADMIN, ROLE_ADMIN, SUPER");
}

void AccountEditor::GrantRoles(const sql::GrantStatement& tree) {
  for (const sql::PrivilegeItem& item : tree.privileges) {
    RequireMayGrantRole(NameOf(ResolveName(item.role)));
  }
  for (const sql::AccountName& grantee : tree.grantees) {
    const Account* found = Find(grantee);
    if (found == nullptr) throw MakeError(ErrorCode::kUnknownAuthid, grantee.user, grantee.host);
    if (found->user.empty()) throw MakeError(ErrorCode::kCannotGrantRolesToAnonymousUser);
    RequireMayChange(*found);
    Account account = *found;
    const AccountName name{account.user, account.host};
    for (const sql::PrivilegeItem& item : tree.privileges) {
      const Account* role = Find(item.role);
      if (role == nullptr)
        throw MakeError(ErrorCode::kUnknownAuthid, item.role.user, item.role.host);
      const AccountName role_name{role->user, role->host};
      if (accounts_->Reaches(role_name, name)) {
        throw MakeError(ErrorCode::kRoleGrantedToItself, Quoted(role_name), Quoted(name));
      }
      account.roles[role_name] |= tree.with_admin_option;
    }
    Put(account);
  }
}

void AccountEditor::RevokeRoles(const sql::RevokeStatement& tree) {
  for (const sql::PrivilegeItem& item : tree.privileges) {
    const AccountName role = NameOf(ResolveName(item.role));
    RequireMayGrantRole(role);
    if (IsMandatory(role)) throw MakeError(ErrorCode::kMandatoryRole, role.first, role.second);
    if (Find(item.role) != nullptr) continue;
    if (!tree.if_exists) throw MakeError(ErrorCode::kUnknownAuthid, role.first, role.second);
    session_.diagnostics().Warn(ErrorCode::kUnknownAuthid, role.first, role.second);
  }
  for (const sql::AccountName& grantee : tree.grantees) {
    const Account* found = Find(grantee);
    if (found == nullptr) {
      if (!tree.ignore_unknown_user)
        throw MakeError(ErrorCode::kUnknownAuthid, grantee.user, grantee.host);
      session_.diagnostics().Warn(ErrorCode::kUnknownAuthid, grantee.user, grantee.host);
      continue;
    }
    RequireMayChange(*found);
    Account account = *found;
    for (const sql::PrivilegeItem& item : tree.privileges) {
      const AccountName role = NameOf(ResolveName(item.role));
      account.roles.erase(role);
      std::erase(account.default_roles, role);
    }
    Put(account);
  }
}

/// Implements CREATE USER ... DEFAULT ROLE, which also grants the roles.
void AccountEditor::GrantDefaultRoles(const NameList& roles, Account* account) {
  for (const sql::AccountName& written : roles) {
    const AccountName role = NameOf(ResolveName(written));
    if (Find(written) == nullptr)
      throw MakeError(ErrorCode::kUnknownAuthid, role.first, role.second);
    RequireMayGrantRole(role);
    account->roles.try_emplace(role, false);
    account->default_roles.push_back(role);
  }
}

std::optional<std::vector<AccountName>> AccountEditor::ChosenRoles(const Account& account,
                                                                   sql::RoleChoice choice,
                                                                   const NameList& listed) const {
  using sql::RoleChoice;
  if (choice == RoleChoice::kDefault && !account.all_roles_default) return account.default_roles;
  std::vector<AccountName> named, others;
  for (const sql::AccountName& role : listed) {
    named.push_back(NameOf(ResolveName(role)));
    if (!account.roles.contains(named.back()) && !IsMandatory(named.back())) return std::nullopt;
  }
  if (choice == RoleChoice::kNone || choice == RoleChoice::kList) return named;
  for (const auto& [role, is_admin] : account.roles) {
    if (!std::ranges::contains(named, role)) others.push_back(role);
  }
  return others;
}

void AccountEditor::SetDefaultRoles(sql::RoleChoice choice, const NameList& roles,
                                    Account* account) {
  account->all_roles_default = choice == sql::RoleChoice::kAll;
  account->default_roles.clear();
  for (const sql::AccountName& written : roles) {
    const AccountName role = NameOf(ResolveName(written));
    if (!account->roles.contains(role) && !IsMandatory(role)) {
      throw MakeError(ErrorCode::kRoleNotGranted, Quoted(role), account->Quoted());
    }
    account->default_roles.push_back(role);
  }
}

void AccountEditor::SetDefaultRoles(const sql::SetDefaultRoleStatement& tree) {
  for (const sql::AccountName& name : tree.accounts) {
    const Account* found = Find(name);
    if (found == nullptr) throw MakeError(ErrorCode::kUnknownAuthid, name.user, name.host);
    RequireMayChange(*found);
    Account account = *found;
    SetDefaultRoles(tree.choice, tree.roles, &account);
    Put(account);
  }
}

}  // namespace sixfold::exec
