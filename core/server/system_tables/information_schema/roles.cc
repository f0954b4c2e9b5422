// The information_schema tables that describe the roles of the session's account and their
// privileges.
#include <algorithm>
#include <set>

#include "core/server/auth/accounts.h"
#include "core/server/server.h"
#include "core/server/session/session.h"
#include "core/server/system_tables/virtual_table_registry.h"

namespace sixfold::server {
namespace {

using catalog::Account;
using catalog::AccountName;
using catalog::Privilege;
using catalog::PrivilegeSet;
using Column = VirtualColumn;
using Type = VirtualColumn::Type;

constexpr std::string_view kRoleSchema = "information_schema";

constexpr Column kApplicableRoles[] = {{"USER", Type::kText, 97},
                                       {"HOST", Type::kText, 256},
                                       {"GRANTEE", Type::kText, 97},
                                       {"GRANTEE_HOST", Type::kText, 256},
                                       {"ROLE_NAME", Type::kText, 255},
                                       {"ROLE_HOST", Type::kText, 256},
                                       {"IS_GRANTABLE", Type::kText, 3, false},
                                       {"IS_DEFAULT", Type::kText, 3},
                                       {"IS_MANDATORY", Type::kText, 3, false}};

std::string_view YesOrNo(bool yes) { return yes ? "YES" : "NO"; }

bool Contains(const std::vector<AccountName>& names, const AccountName& name) {
  return std::ranges::contains(names, name);
}

/// Calls `visit(grantee, role, with_admin_option)` for each role that is granted to the session's
/// account, directly or through other roles.
template <typename Visit>
void ForEachApplicableRole(Session& session, Visit visit) {
  Accounts& accounts = session.server().accounts();
  const BoundAccount& bound = accounts.Bound(session);
  std::vector<Account> open = {bound.account};
  open[0].roles = accounts.GrantedRoles(bound.account);
  std::set<AccountName> seen;
  while (!open.empty()) {
    const Account holder = std::move(open.back());
    open.pop_back();
    for (const auto& [role, admin] : holder.roles) {
      visit(holder, role, admin);
      const Account* found = bound.set->Find(role.first, role.second);
      if (found != nullptr && seen.insert(role).second) open.push_back(*found);
    }
  }
}

void FillApplicable(Session& session, bool only_admin, VirtualRow& row) {
  Accounts& accounts = session.server().accounts();
  const Account own = accounts.Bound(session).account;
  const std::vector<AccountName> mandatory = accounts.MandatoryRoles();
  ForEachApplicableRole(session, [&](const Account& holder, const AccountName& role, bool admin) {
    if (only_admin && !admin) return;
    row.Text(own.user).Text(own.host).Text(holder.user).Text(holder.host);
    row.Text(role.first).Text(role.second).Text(YesOrNo(admin));
    row.Text(YesOrNo(own.all_roles_default || Contains(own.default_roles, role)));
    row.Text(YesOrNo(Contains(mandatory, role))).Send();
  });
}

void FillApplicableRoles(Session& session, const VirtualHints&, VirtualRow& row) {
  FillApplicable(session, false, row);
}

void FillAdministrableRoles(Session& session, const VirtualHints&, VirtualRow& row) {
  FillApplicable(session, true, row);
}

constexpr Column kEnabledRoles[] = {{"ROLE_NAME", Type::kText, 255},
                                    {"ROLE_HOST", Type::kText, 255},
                                    {"IS_DEFAULT", Type::kText, 3},
                                    {"IS_MANDATORY", Type::kText, 3, false}};

void FillEnabledRoles(Session& session, const VirtualHints&, VirtualRow& row) {
  Accounts& accounts = session.server().accounts();
  const BoundAccount& bound = accounts.Bound(session);
  const std::vector<AccountName> mandatory = accounts.MandatoryRoles();
  for (const AccountName& role : bound.active_roles) {
    row.Text(role.first).Text(role.second);
    row.Text(YesOrNo(Contains(bound.account.default_roles, role)));
    row.Text(YesOrNo(Contains(mandatory, role))).Send();
  }
}

/// Calls `visit` once for each active role and for each role that those inherit.
template <typename Visit>
void ForEachActiveRole(Session& session, Visit visit) {
  const BoundAccount& bound = session.server().accounts().Bound(session);
  std::vector<AccountName> open = bound.active_roles;
  std::set<AccountName> seen;
  while (!open.empty()) {
    const AccountName name = open.back();
    open.pop_back();
    const Account* role = bound.set->Find(name.first, name.second);
    if (role == nullptr || !seen.insert(name).second) continue;
    visit(*role);
    for (const auto& [granted, admin] : role->roles) open.push_back(granted);
  }
}

/// Formats privileges like the SET columns of MySQL's grant tables, as in "Select,Insert".
std::string PrivilegeWords(PrivilegeSet set) {
  std::string words;
  for (int i = 0; i < catalog::kPrivilegeCount; ++i) {
    const auto privilege = static_cast<Privilege>(i);
    if (privilege == Privilege::kGrantOption || !set.Has(privilege)) continue;
    if (!words.empty()) words += ',';
    bool upper = true;
    for (const char c : catalog::PrivilegeName(privilege)) {
      words += upper || c < 'A' || c > 'Z' ? c : static_cast<char>(c - 'A' + 'a');
      upper = c == ' ';
    }
  }
  return words;
}

constexpr Column kRoleTableGrants[] = {{"GRANTOR", Type::kText, 97},
                                       {"GRANTOR_HOST", Type::kText, 256},
                                       {"GRANTEE", Type::kText, 32, false},
                                       {"GRANTEE_HOST", Type::kText, 255, false},
                                       {"TABLE_CATALOG", Type::kText, 3, false},
                                       {"TABLE_SCHEMA", Type::kText, 64, false},
                                       {"TABLE_NAME", Type::kText, 64, false},
                                       {"PRIVILEGE_TYPE", Type::kText, 128, false},
                                       {"IS_GRANTABLE", Type::kText, 3, false}};

void FillRoleTableGrants(Session& session, const VirtualHints&, VirtualRow& row) {
  ForEachActiveRole(session, [&row](const Account& role) {
    for (const auto& [name, grant] : role.tables) {
      if (grant.privileges.empty()) continue;
      row.Nulls(2).Text(role.user).Text(role.host).Text("def").Text(name.first).Text(name.second);
      row.Text(PrivilegeWords(grant.privileges));
      row.Text(YesOrNo(grant.privileges.Has(Privilege::kGrantOption))).Send();
    }
  });
}

constexpr Column kRoleColumnGrants[] = {{"GRANTOR", Type::kText, 97},
                                        {"GRANTOR_HOST", Type::kText, 256},
                                        {"GRANTEE", Type::kText, 32, false},
                                        {"GRANTEE_HOST", Type::kText, 255, false},
                                        {"TABLE_CATALOG", Type::kText, 3, false},
                                        {"TABLE_SCHEMA", Type::kText, 64, false},
                                        {"TABLE_NAME", Type::kText, 64, false},
                                        {"COLUMN_NAME", Type::kText, 64, false},
                                        {"PRIVILEGE_TYPE", Type::kText, 31, false},
                                        {"IS_GRANTABLE", Type::kText, 3, false}};

void FillRoleColumnGrants(Session& session, const VirtualHints&, VirtualRow& row) {
  ForEachActiveRole(session, [&row](const Account& role) {
    for (const auto& [name, grant] : role.tables) {
      for (const auto& [column, set] : grant.columns) {
        row.Nulls(2).Text(role.user).Text(role.host).Text("def").Text(name.first);
        row.Text(name.second).Text(column).Text(PrivilegeWords(set));
        row.Text(YesOrNo(grant.privileges.Has(Privilege::kGrantOption))).Send();
      }
    }
  });
}

constexpr Column kRoleRoutineGrants[] = {{"GRANTOR", Type::kText, 97},
                                         {"GRANTOR_HOST", Type::kText, 256},
                                         {"GRANTEE", Type::kText, 32, false},
                                         {"GRANTEE_HOST", Type::kText, 255, false},
                                         {"SPECIFIC_CATALOG", Type::kText, 3, false},
                                         {"SPECIFIC_SCHEMA", Type::kText, 64, false},
                                         {"SPECIFIC_NAME", Type::kText, 64, false},
                                         {"ROUTINE_CATALOG", Type::kText, 3, false},
                                         {"ROUTINE_SCHEMA", Type::kText, 64, false},
                                         {"ROUTINE_NAME", Type::kText, 64, false},
                                         {"PRIVILEGE_TYPE", Type::kText, 27, false},
                                         {"IS_GRANTABLE", Type::kText, 3, false}};

void FillRoleRoutineGrants(Session& session, const VirtualHints&, VirtualRow& row) {
  ForEachActiveRole(session, [&row](const Account& role) {
    for (const auto& [routine, set] : role.routines) {
      row.Nulls(2).Text(role.user).Text(role.host);
      for (int i = 0; i < 2; ++i) row.Text("def").Text(routine.schema).Text(routine.name);
      row.Text(PrivilegeWords(set)).Text(YesOrNo(set.Has(Privilege::kGrantOption))).Send();
    }
  });
}

constexpr VirtualTableSpec kRoleTables[] = {
    {kRoleSchema, "APPLICABLE_ROLES", kApplicableRoles, FillApplicableRoles},
    {kRoleSchema, "ADMINISTRABLE_ROLE_AUTHORIZATIONS", kApplicableRoles, FillAdministrableRoles},
    {kRoleSchema, "ENABLED_ROLES", kEnabledRoles, FillEnabledRoles},
    {kRoleSchema, "ROLE_TABLE_GRANTS", kRoleTableGrants, FillRoleTableGrants},
    {kRoleSchema, "ROLE_COLUMN_GRANTS", kRoleColumnGrants, FillRoleColumnGrants},
    {kRoleSchema, "ROLE_ROUTINE_GRANTS", kRoleRoutineGrants, FillRoleRoutineGrants},
};

}  // namespace

std::span<const VirtualTableSpec> RoleInformation() { return kRoleTables; }

}  // namespace sixfold::server
