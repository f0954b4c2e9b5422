// The *_PRIVILEGES tables and USER_ATTRIBUTES of information_schema. They show the accounts stored
// in the catalog (see core/engine/catalog/accounts.h).
#include "core/server/system_tables/virtual_table_registry.h"
#include "core/server/system_tables/visible_accounts.h"

namespace sixfold::server {
namespace {

using catalog::Account;
using catalog::Privilege;
using catalog::PrivilegeSet;
using Column = VirtualColumn;
using Type = VirtualColumn::Type;

std::string Grantee(const Account& account) {
  return fmt::format("'{}'@'{}'", account.user, account.host);
}

template <typename Visit>
void ForEachPrivilege(PrivilegeSet set, Visit visit) {
  bool any = false;
  for (int i = 0; i < catalog::kPrivilegeCount; ++i) {
    const auto privilege = static_cast<Privilege>(i);
    if (privilege == Privilege::kGrantOption || !set.Has(privilege)) continue;
    any = true;
    visit(catalog::PrivilegeName(privilege));
  }
  if (!any) visit("USAGE");
}

std::string_view Grantable(PrivilegeSet set) {
  return set.Has(Privilege::kGrantOption) ? "YES" : "NO";
}

constexpr Column kUserPrivileges[] = {{"GRANTEE", Type::kText, 292, false},
                                      {"TABLE_CATALOG", Type::kText, 512, false},
                                      {"PRIVILEGE_TYPE", Type::kText, 64, false},
                                      {"IS_GRANTABLE", Type::kText, 3, false}};

void FillUserPrivileges(Session& session, const VirtualHints&, VirtualRow& row) {
  ForEachAccount(session, [&](const Account& account) {
    ForEachPrivilege(account.global, [&](std::string_view name) {
      row.Text(Grantee(account)).Text("def").Text(name).Text(Grantable(account.global)).Send();
    });
    for (const std::string& name : account.dynamic) {
      row.Text(Grantee(account)).Text("def").Text(name);
      row.Text(account.dynamic_with_grant.contains(name) ? "YES" : "NO").Send();
    }
  });
}

constexpr Column kSchemaPrivileges[] = {{"GRANTEE", Type::kText, 292, false},
                                        {"TABLE_CATALOG", Type::kText, 512, false},
                                        {"TABLE_SCHEMA", Type::kText, 64, false},
                                        {"PRIVILEGE_TYPE", Type::kText, 64, false},
                                        {"IS_GRANTABLE", Type::kText, 3, false}};

void FillSchemaPrivileges(Session& session, const VirtualHints&, VirtualRow& row) {
  ForEachAccount(session, [&](const Account& account) {
    for (const auto& entry : account.databases) {
      const auto& set = entry.second;
      ForEachPrivilege(set, [&](std::string_view name) {
        row.Text(Grantee(account)).Text("def").Text(entry.first).Text(name);
        row.Text(Grantable(set)).Send();
      });
    }
  });
}

constexpr Column kTablePrivileges[] = {
    {"GRANTEE", Type::kText, 292, false},       {"TABLE_CATALOG", Type::kText, 512, false},
    {"TABLE_SCHEMA", Type::kText, 64, false},   {"TABLE_NAME", Type::kText, 64, false},
    {"PRIVILEGE_TYPE", Type::kText, 64, false}, {"IS_GRANTABLE", Type::kText, 3, false}};

void FillTablePrivileges(Session& session, const VirtualHints&, VirtualRow& row) {
  ForEachAccount(session, [&](const Account& account) {
    for (const auto& entry : account.tables) {
      const auto& name = entry.first;
      const auto& privileges = entry.second.privileges;
      if (privileges.empty()) continue;
      ForEachPrivilege(privileges, [&](std::string_view privilege) {
        row.Text(Grantee(account)).Text("def").Text(name.first).Text(name.second).Text(privilege);
        row.Text(Grantable(privileges)).Send();
      });
    }
  });
}

constexpr Column kColumnPrivileges[] = {
    {"GRANTEE", Type::kText, 292, false},     {"TABLE_CATALOG", Type::kText, 512, false},
    {"TABLE_SCHEMA", Type::kText, 64, false}, {"TABLE_NAME", Type::kText, 64, false},
    {"COLUMN_NAME", Type::kText, 64, false},  {"PRIVILEGE_TYPE", Type::kText, 64, false},
    {"IS_GRANTABLE", Type::kText, 3, false}};

void FillColumnPrivileges(Session& session, const VirtualHints&, VirtualRow& row) {
  ForEachAccount(session, [&](const Account& account) {
    for (const auto& entry : account.tables) {
      const auto& name = entry.first;
      const auto& grant = entry.second;
      for (const auto& column : grant.columns) {
        ForEachPrivilege(column.second, [&](std::string_view privilege) {
          row.Text(Grantee(account))
              .Text("def")
              .Text(name.first)
              .Text(name.second)
              .Text(column.first);
          row.Text(privilege).Text(Grantable(grant.privileges)).Send();
        });
      }
    }
  });
}

constexpr Column kUserAttributes[] = {{"USER", Type::kText, 32, false},
                                      {"HOST", Type::kText, 255, false},
                                      {"ATTRIBUTE", Type::kLongText}};

void FillUserAttributes(Session& session, const VirtualHints&, VirtualRow& row) {
  ForEachAccount(session, [&](const Account& account) {
    row.Text(account.user).Text(account.host).TextOrNull(account.attribute).Send();
  });
}

constexpr VirtualTableSpec kAccountTables[] = {
    {kInformationSchema, "USER_PRIVILEGES", kUserPrivileges, FillUserPrivileges},
    {kInformationSchema, "SCHEMA_PRIVILEGES", kSchemaPrivileges, FillSchemaPrivileges},
    {kInformationSchema, "TABLE_PRIVILEGES", kTablePrivileges, FillTablePrivileges},
    {kInformationSchema, "COLUMN_PRIVILEGES", kColumnPrivileges, FillColumnPrivileges},
    {kInformationSchema, "USER_ATTRIBUTES", kUserAttributes, FillUserAttributes},
};

}  // namespace

std::span<const VirtualTableSpec> AccountInformation() { return kAccountTables; }

}  // namespace sixfold::server
