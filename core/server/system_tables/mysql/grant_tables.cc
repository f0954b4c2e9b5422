// The grant tables of the `mysql` schema. Accounts are stored in the catalog, and these tables
// present them in MySQL's format. Rows are added with GRANT and CREATE USER, and can also be
// removed with DELETE (see grant_table_changes.cc).
#include "core/server/system_tables/virtual_table_registry.h"
#include "core/server/system_tables/visible_accounts.h"

namespace sixfold::server {
namespace {

using catalog::Account;
using catalog::PasswordPolicy;
using catalog::Privilege;
using catalog::PrivilegeSet;
using Column = VirtualColumn;
using Type = VirtualColumn::Type;

constexpr std::string_view kGrantSchema = "mysql";

constexpr Column Flag(std::string_view name) { return {name, Type::kText, 1, false}; }

constexpr Column kUser[] = {{"Host", Type::kText, 255, false},
                            {"User", Type::kText, 32, false},
                            Flag("Select_priv"),
                            Flag("Insert_priv"),
                            Flag("Update_priv"),
                            Flag("Delete_priv"),
                            Flag("Create_priv"),
                            Flag("Drop_priv"),
                            Flag("Reload_priv"),
                            Flag("Shutdown_priv"),
                            Flag("Process_priv"),
                            Flag("File_priv"),
                            Flag("Grant_priv"),
                            Flag("References_priv"),
                            Flag("Index_priv"),
                            Flag("Alter_priv"),
                            Flag("Show_db_priv"),
                            Flag("Super_priv"),
                            Flag("Create_tmp_table_priv"),
                            Flag("Lock_tables_priv"),
                            Flag("Execute_priv"),
                            Flag("Repl_slave_priv"),
                            Flag("Repl_client_priv"),
                            Flag("Create_view_priv"),
                            Flag("Show_view_priv"),
                            Flag("Create_routine_priv"),
                            Flag("Alter_routine_priv"),
                            Flag("Create_user_priv"),
                            Flag("Event_priv"),
                            Flag("Trigger_priv"),
                            Flag("Create_tablespace_priv"),
                            {"ssl_type", Type::kText, 9, false},
                            {"ssl_cipher", Type::kLongText, 0, false},
                            {"x509_issuer", Type::kLongText, 0, false},
                            {"x509_subject", Type::kLongText, 0, false},
                            {"max_questions", Type::kUint32, 0, false},
                            {"max_updates", Type::kUint32, 0, false},
                            {"max_connections", Type::kUint32, 0, false},
                            {"max_user_connections", Type::kUint32, 0, false},
                            {"plugin", Type::kText, 64, false},
                            {"authentication_string", Type::kLongText},
                            Flag("password_expired"),
                            {"password_last_changed", Type::kDatetime},
                            {"password_lifetime", Type::kUint32},
                            Flag("account_locked"),
                            Flag("Create_role_priv"),
                            Flag("Drop_role_priv"),
                            {"Password_reuse_history", Type::kUint32},
                            {"Password_reuse_time", Type::kUint32},
                            {"Password_require_current", Type::kText, 1},
                            {"User_attributes", Type::kLongText}};

constexpr Privilege kUserFlags[] = {Privilege::kSelect,
                                    Privilege::kInsert,
                                    Privilege::kUpdate,
                                    Privilege::kDelete,
                                    Privilege::kCreate,
                                    Privilege::kDrop,
                                    Privilege::kReload,
                                    Privilege::kShutdown,
                                    Privilege::kProcess,
                                    Privilege::kFile,
                                    Privilege::kGrantOption,
                                    Privilege::kReferences,
                                    Privilege::kIndex,
                                    Privilege::kAlter,
                                    Privilege::kShowDatabases,
                                    Privilege::kSuper,
                                    Privilege::kCreateTemporaryTables,
                                    Privilege::kLockTables,
                                    Privilege::kExecute,
                                    Privilege::kReplicationSlave,
                                    Privilege::kReplicationClient,
                                    Privilege::kCreateView,
                                    Privilege::kShowView,
                                    Privilege::kCreateRoutine,
                                    Privilege::kAlterRoutine,
                                    Privilege::kCreateUser,
                                    Privilege::kEvent,
                                    Privilege::kTrigger,
                                    Privilege::kCreateTablespace};

std::string_view YesFlag(bool on) { return on ? "Y" : "N"; }

void PutUnlessDefault(int64_t number, VirtualRow& row) {
  number == PasswordPolicy::kDefault ? row.Null() : row.Uint(static_cast<uint64_t>(number));
}

void PutPassword(Session& session, const Account& account, VirtualRow& row) {
  row.Text(account.plugin).Text(account.authentication_string);
  row.Text(YesFlag(account.password_expired));
  if (account.password_changed_s == 0) {
    row.Null();
  } else {
    row.Datetime(LocalDatetime(session, account.password_changed_s));
  }
  PutUnlessDefault(account.password_lifetime_days, row);
}

void FillUser(Session& session, const VirtualHints&, VirtualRow& row) {
  ForEachAccount(session, [&](const Account& account) {
    row.Text(account.host).Text(account.user);
    for (const Privilege privilege : kUserFlags) row.Text(YesFlag(account.global.Has(privilege)));
    row.Text(account.tls_requirement).Text(account.tls_cipher).Text(account.tls_issuer);
    row.Text(account.tls_subject).Uint(account.limits.questions).Uint(account.limits.updates);
    row.Uint(account.limits.connections).Uint(account.limits.user_connections);
    PutPassword(session, account, row);
    row.Text(YesFlag(account.locked)).Text(YesFlag(account.global.Has(Privilege::kCreateRole)));
    row.Text(YesFlag(account.global.Has(Privilege::kDropRole)));
    PutUnlessDefault(account.policy.history, row);
    PutUnlessDefault(account.policy.reuse_days, row);
    const int64_t require = account.policy.require_current;
    require == PasswordPolicy::kDefault ? row.Null() : row.Text(YesFlag(require != 0));
    account.attribute.empty() ? row.Null() : row.Text("{\"metadata\": " + account.attribute + "}");
    row.Send();
  });
}

constexpr Column kDb[] = {{"Host", Type::kText, 255, false},
                          {"Db", Type::kText, 64, false},
                          {"User", Type::kText, 32, false},
                          Flag("Select_priv"),
                          Flag("Insert_priv"),
                          Flag("Update_priv"),
                          Flag("Delete_priv"),
                          Flag("Create_priv"),
                          Flag("Drop_priv"),
                          Flag("Grant_priv"),
                          Flag("References_priv"),
                          Flag("Index_priv"),
                          Flag("Alter_priv"),
                          Flag("Create_tmp_table_priv"),
                          Flag("Lock_tables_priv"),
                          Flag("Create_view_priv"),
                          Flag("Show_view_priv"),
                          Flag("Create_routine_priv"),
                          Flag("Alter_routine_priv"),
                          Flag("Execute_priv"),
                          Flag("Event_priv"),
                          Flag("Trigger_priv")};

constexpr Privilege kDbFlags[] = {Privilege::kSelect,
                                  Privilege::kInsert,
                                  Privilege::kUpdate,
                                  Privilege::kDelete,
                                  Privilege::kCreate,
                                  Privilege::kDrop,
                                  Privilege::kGrantOption,
                                  Privilege::kReferences,
                                  Privilege::kIndex,
                                  Privilege::kAlter,
                                  Privilege::kCreateTemporaryTables,
                                  Privilege::kLockTables,
                                  Privilege::kCreateView,
                                  Privilege::kShowView,
                                  Privilege::kCreateRoutine,
                                  Privilege::kAlterRoutine,
                                  Privilege::kExecute,
                                  Privilege::kEvent,
                                  Privilege::kTrigger};

void FillDb(Session& session, const VirtualHints&, VirtualRow& row) {
  ForEachAccount(session, [&](const Account& account) {
    for (const auto& [schema, set] : account.databases) {
      row.Text(account.host).Text(schema).Text(account.user);
      for (const Privilege privilege : kDbFlags) row.Text(YesFlag(set.Has(privilege)));
      row.Send();
    }
  });
}

struct SetWord {
  Privilege privilege;
  std::string_view word;
};

constexpr SetWord kSetWords[] = {{Privilege::kSelect, "Select"},
                                 {Privilege::kInsert, "Insert"},
                                 {Privilege::kUpdate, "Update"},
                                 {Privilege::kDelete, "Delete"},
                                 {Privilege::kCreate, "Create"},
                                 {Privilege::kDrop, "Drop"},
                                 {Privilege::kExecute, "Execute"},
                                 {Privilege::kAlterRoutine, "Alter Routine"},
                                 {Privilege::kGrantOption, "Grant"},
                                 {Privilege::kReferences, "References"},
                                 {Privilege::kIndex, "Index"},
                                 {Privilege::kAlter, "Alter"},
                                 {Privilege::kCreateView, "Create View"},
                                 {Privilege::kShowView, "Show view"},
                                 {Privilege::kTrigger, "Trigger"}};

std::string SetWords(PrivilegeSet set) {
  std::string words;
  for (const SetWord& entry : kSetWords) {
    if (set.Has(entry.privilege)) words += (words.empty() ? "" : ",") + std::string(entry.word);
  }
  return words;
}

constexpr Column kTablesPriv[] = {
    {"Host", Type::kText, 255, false},      {"Db", Type::kText, 64, false},
    {"User", Type::kText, 32, false},       {"Table_name", Type::kText, 64, false},
    {"Grantor", Type::kText, 288, false},   {"Timestamp", Type::kDatetime},
    {"Table_priv", Type::kText, 98, false}, {"Column_priv", Type::kText, 31, false}};

void FillTablesPriv(Session& session, const VirtualHints&, VirtualRow& row) {
  ForEachAccount(session, [&](const Account& account) {
    for (const auto& [name, grant] : account.tables) {
      PrivilegeSet columns;
      for (const auto& [column, set] : grant.columns) columns.AddAll(set);
      row.Text(account.host).Text(name.first).Text(account.user).Text(name.second).Text("").Null();
      row.Text(SetWords(grant.privileges)).Text(SetWords(columns)).Send();
    }
  });
}

constexpr Column kColumnsPriv[] = {
    {"Host", Type::kText, 255, false},       {"Db", Type::kText, 64, false},
    {"User", Type::kText, 32, false},        {"Table_name", Type::kText, 64, false},
    {"Column_name", Type::kText, 64, false}, {"Timestamp", Type::kDatetime},
    {"Column_priv", Type::kText, 31, false}};

void FillColumnsPriv(Session& session, const VirtualHints&, VirtualRow& row) {
  ForEachAccount(session, [&](const Account& account) {
    for (const auto& [name, grant] : account.tables) {
      for (const auto& [column, set] : grant.columns) {
        row.Text(account.host).Text(name.first).Text(account.user).Text(name.second).Text(column);
        row.Null().Text(SetWords(set)).Send();
      }
    }
  });
}

constexpr Column kProcsPriv[] = {
    {"Host", Type::kText, 255, false},       {"Db", Type::kText, 64, false},
    {"User", Type::kText, 32, false},        {"Routine_name", Type::kText, 64, false},
    {"Routine_type", Type::kText, 9, false}, {"Grantor", Type::kText, 288, false},
    {"Proc_priv", Type::kText, 27, false},   {"Timestamp", Type::kDatetime}};

void FillProcsPriv(Session& session, const VirtualHints&, VirtualRow& row) {
  ForEachAccount(session, [&](const Account& account) {
    for (const auto& [routine, set] : account.routines) {
      row.Text(account.host).Text(routine.schema).Text(account.user).Text(routine.name);
      row.Text(routine.is_function ? "FUNCTION" : "PROCEDURE").Text("").Text(SetWords(set));
      row.Null().Send();
    }
  });
}

constexpr Column kProxiesPriv[] = {{"Host", Type::kText, 255, false},
                                   {"User", Type::kText, 32, false},
                                   {"Proxied_host", Type::kText, 255, false},
                                   {"Proxied_user", Type::kText, 32, false},
                                   {"With_grant", Type::kInt32, 0, false},
                                   {"Grantor", Type::kText, 288, false},
                                   {"Timestamp", Type::kDatetime}};

constexpr Column kRoleEdges[] = {{"FROM_HOST", Type::kText, 255, false},
                                 {"FROM_USER", Type::kText, 32, false},
                                 {"TO_HOST", Type::kText, 255, false},
                                 {"TO_USER", Type::kText, 32, false},
                                 Flag("WITH_ADMIN_OPTION")};

void FillRoleEdges(Session& session, const VirtualHints&, VirtualRow& row) {
  ForEachAccount(session, [&](const Account& account) {
    for (const auto& [role, admin] : account.roles) {
      row.Text(role.second).Text(role.first).Text(account.host).Text(account.user);
      row.Text(YesFlag(admin)).Send();
    }
  });
}

constexpr Column kDefaultRoles[] = {{"HOST", Type::kText, 255, false},
                                    {"USER", Type::kText, 32, false},
                                    {"DEFAULT_ROLE_HOST", Type::kText, 255, false},
                                    {"DEFAULT_ROLE_USER", Type::kText, 32, false}};

void FillDefaultRoles(Session& session, const VirtualHints&, VirtualRow& row) {
  ForEachAccount(session, [&](const Account& account) {
    const auto send = [&](const catalog::AccountName& role) {
      row.Text(account.host).Text(account.user).Text(role.second).Text(role.first).Send();
    };
    for (const catalog::AccountName& role : account.default_roles) send(role);
    if (!account.all_roles_default) return;
    for (const auto& [role, is_admin] : account.roles) send(role);
  });
}

constexpr Column kGlobalGrants[] = {{"USER", Type::kText, 32, false},
                                    {"HOST", Type::kText, 255, false},
                                    {"PRIV", Type::kText, 32, false},
                                    Flag("WITH_GRANT_OPTION")};

void FillGlobalGrants(Session& session, const VirtualHints&, VirtualRow& row) {
  ForEachAccount(session, [&](const Account& account) {
    for (const std::string& name : account.dynamic) {
      row.Text(account.user).Text(account.host).Text(name);
      row.Text(YesFlag(account.dynamic_with_grant.contains(name))).Send();
    }
  });
}

constexpr Column kPasswordHistory[] = {{"Host", Type::kText, 255, false},
                                       {"User", Type::kText, 32, false},
                                       {"Password_timestamp", Type::kDatetime6, 0, false},
                                       {"Password", Type::kLongText}};

void FillPasswordHistory(Session& session, const VirtualHints&, VirtualRow& row) {
  ForEachAccount(session, [&](const Account& account) {
    for (const catalog::OldPassword& old : account.old_passwords) {
      row.Text(account.host).Text(account.user).Datetime(LocalDatetime(session, old.set_s));
      row.Text(old.authentication_string).Send();
    }
  });
}

constexpr VirtualTableSpec kGrantTables[] = {
    {kGrantSchema, "user", kUser, FillUser},
    {kGrantSchema, "db", kDb, FillDb},
    {kGrantSchema, "tables_priv", kTablesPriv, FillTablesPriv},
    {kGrantSchema, "columns_priv", kColumnsPriv, FillColumnsPriv},
    {kGrantSchema, "procs_priv", kProcsPriv, FillProcsPriv},
    {kGrantSchema, "proxies_priv", kProxiesPriv, nullptr},
    {kGrantSchema, "role_edges", kRoleEdges, FillRoleEdges},
    {kGrantSchema, "default_roles", kDefaultRoles, FillDefaultRoles},
    {kGrantSchema, "global_grants", kGlobalGrants, FillGlobalGrants},
    {kGrantSchema, "password_history", kPasswordHistory, FillPasswordHistory},
};

}  // namespace

std::span<const VirtualTableSpec> GrantTables() { return kGrantTables; }

}  // namespace sixfold::server
