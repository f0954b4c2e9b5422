#include "core/server/auth/accounts.h"

#include <algorithm>
#include <array>

#include "core/base/check.h"
#include "core/base/clock.h"
#include "core/engine/catalog/builtin_roles.h"
#include "core/engine/catalog/versioned_privileges.h"
#include "core/engine/exec/ddl.h"
#include "core/engine/exec/ddl/version_rules.h"
#include "core/engine/plan/query/plan_memory.h"
#include "core/engine/txn/transaction_manager.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"
#include "core/engine/types/names.h"
#include "core/protocol/constants.h"
#include "core/protocol/password.h"
#include "core/protocol/tls_session.h"
#include "core/server/instance.h"
#include "core/server/monitor/status_counters.h"
#include "core/server/session/session.h"
#include "core/server/system_tables/virtual_table_registry.h"
#include "core/server/variables/session_variables.h"
#include "core/server/variables/versioned_variables.h"

namespace sixfold::server {
namespace {

using catalog::Account;
using catalog::AccountName;
using catalog::AccountSet;
using catalog::Privilege;

catalog::RoutineName GrantedNameOf(const catalog::RoutineDef& routine) {
  return {routine.schema, routine.type == catalog::RoutineType::kFunction, LowerName(routine.name)};
}

std::string PlainName(const Account& account) { return account.user + "@" + account.host; }

bool HasOnSomeColumn(const BoundAccount& bound, Privilege privilege, std::string_view schema,
                     std::string_view table) {
  const Account all = bound.set->WithRoles(bound.account, bound.active_roles);
  const auto grant = all.tables.find({std::string(schema), std::string(table)});
  return grant != all.tables.end() &&
         std::ranges::any_of(grant->second.columns,
                             [&](const auto& column) { return column.second.Has(privilege); });
}

}  // namespace

Account Accounts::Master() {
  const ClusterConfig& cluster = instance_.cluster();
  const EngineVersion version = EngineVersionOf(globals_);
  const std::string policy = globals_.Get(FindVariable("authentication_policy")).text;
  const std::string_view chosen = exec::PluginOfPolicy(policy);
  const std::string plugin = cluster.master_auth_plugin.empty() && !chosen.empty()
                                 ? std::string(chosen)
                                 : cluster.MasterAuthPluginIn(version);
  Account master =
      catalog::MasterAccount(cluster.master_user, plugin,
                             protocol::HashPassword(plugin, cluster.master_password, &random_));
  catalog::UpgradePrivileges(version, &master);
  return master;
}

catalog::AccountSetPtr Accounts::Current() {
  txn::TransactionManager& manager = *instance_.transactions();
  catalog::AccountSetPtr set = manager.Accounts();
  if (set != nullptr && !set->accounts().empty()) return set;
  // The first commit creates this schema together with the master account. If it exists, every
  // account was dropped, and that must not bring the initial password back.
  if (manager.catalog().Schema("mysql").definition != nullptr) return manager.Accounts();
  MutexLock lock(mutex_);
  if (initial_ == nullptr) {
    initial_ = std::make_shared<AccountSet>(std::vector<Account>{Master()});
  }
  return initial_;
}

protocol::AuthAccount Accounts::Login(Session& session) {
  auto bound = std::make_unique<BoundAccount>();
  bound->set = Current();
  const Account* found =
      bound->set->Match(session.user(), session.host(), session.security().client().ip);
  protocol::AuthAccount answer;
  if (found != nullptr) {
    bound->account = *found;
    bound->exists = true;
    answer.exists = true;
    answer.name = PlainName(*found);
    // A role has no authentication plugin. Use the default, so that the client gets as far as the
    // error that the account is locked.
    answer.plugin = found->is_role ? protocol::kCachingSha2Plugin : found->plugin;
    answer.stored = found->authentication_string;
    answer.second = found->second_authentication_string;
  }
  session.security().set_bound_account(std::move(bound));
  return answer;
}

int64_t Accounts::NowSeconds() const { return clock_.WallMicros() / 1'000'000; }

void Accounts::RecordFailedLogin(Session& session) {
  const BoundAccount& bound = *session.security().bound_account();
  if (bound.exists)
    usage_.CountLogin(bound.account, session.host(), /*allowed=*/false, clock_.WallMicros());
}

/// Enforces require_secure_transport and the account's REQUIRE clause (SSL, X509 and so on).
void Accounts::RequireTransport(Session& session, const Account& account) const {
  if (session.security().tls() == nullptr && !session.security().client().ip.empty() &&
      globals_.IsOn("require_secure_transport")) {
    throw MakeError(ErrorCode::kSecureTransportRequired);
  }
  if (account.tls_requirement.empty()) return;
  const auto differs = [](const std::string& wanted, std::string_view given) {
    return !wanted.empty() && wanted != given;
  };
  bool allowed = session.security().tls() != nullptr;
  if (allowed && account.tls_requirement != "ANY") {
    const protocol::PeerCertificate peer = session.security().tls()->peer();
    const bool by_cipher_only = account.tls_requirement == "SPECIFIED" &&
                                account.tls_issuer.empty() && account.tls_subject.empty();
    allowed = (peer.verified || by_cipher_only) &&
              !differs(account.tls_cipher, session.security().tls()->cipher()) &&
              !differs(account.tls_issuer, peer.issuer) &&
              !differs(account.tls_subject, peer.subject);
  }
  if (!allowed) {
    throw MakeError(ErrorCode::kAccessDeniedError, session.user(), session.host(), "YES");
  }
}

std::vector<AccountName> Accounts::RolesAtLogin(const Account& account) const {
  if (!account.all_roles_default && !globals_.IsOn("activate_all_roles_on_login"))
    return account.default_roles;
  std::vector<AccountName> roles;
  for (const auto& [role, admin] : GrantedRoles(account)) roles.push_back(role);
  return roles;
}

void Accounts::Admit(Session& session) {
  BoundAccount& bound = *session.security().bound_account();
  CHECK(bound.exists);
  usage_.CountLogin(bound.account, session.host(), /*allowed=*/true, clock_.WallMicros());
  if (bound.account.locked) {
    StatusCounters::Add(counters_.locked_connects);
    throw MakeError(ErrorCode::kAccountHasBeenLocked, session.user(), session.host());
  }
  RequireTransport(session, bound.account);
  session.security().set_must_change_password(PasswordHasExpired(bound.account));
  if (session.security().must_change_password() &&
      (session.settings().capabilities() & protocol::capability::kCanHandleExpiredPasswords) == 0 &&
      globals_.IsOn("disconnect_on_expired_password")) {
    throw MakeError(ErrorCode::kMustChangePasswordLogin);
  }
  const auto max_user_connections = globals_.Get(FindVariable("max_user_connections")).integer;
  bound.connection_slot =
      usage_.Connect(bound.account, static_cast<uint64_t>(max_user_connections), NowSeconds());
  bound.active_roles = RolesAtLogin(bound.account);
  session.SetAccount(PlainName(bound.account));
}

void Accounts::Readmit(Session& session, const AccountName& name, std::vector<AccountName> roles) {
  auto bound = std::make_unique<BoundAccount>();
  bound->set = Current();
  const Account* const found = bound->set->Find(name.first, name.second);
  if (found == nullptr || found->is_role)
    throw MakeError(ErrorCode::kAccessDeniedError, session.user(), session.host(), "YES");
  if (found->locked)
    throw MakeError(ErrorCode::kAccountHasBeenLocked, session.user(), session.host());
  bound->account = *found;
  bound->exists = true;
  const auto max_user_connections = globals_.Get(FindVariable("max_user_connections")).integer;
  bound->connection_slot =
      usage_.Connect(bound->account, static_cast<uint64_t>(max_user_connections), NowSeconds());
  std::erase_if(roles, [&](const AccountName& role) { return !MayActivate(*bound, role); });
  bound->active_roles = std::move(roles);
  session.security().set_bound_account(std::move(bound));
  session.SetAccount(PlainName(session.security().bound_account()->account));
}

void Accounts::CountStatement(Session& session, bool changes_rows) {
  usage_.CountStatement(session.security().bound_account()->account, changes_rows, NowSeconds());
}

std::vector<AccountName> Accounts::MandatoryRoles() const {
  return exec::ParseRoleNames(globals_.Get(FindVariable("mandatory_roles")).text);
}

std::map<AccountName, bool> Accounts::GrantedRoles(const Account& account) const {
  std::map<AccountName, bool> roles = account.roles;
  for (AccountName& role : MandatoryRoles()) {
    if (role != AccountName(account.user, account.host)) roles.try_emplace(std::move(role), false);
  }
  return roles;
}

bool Accounts::PasswordHasExpired(const Account& account) const {
  if (account.plugin == protocol::kIamPlugin) return false;  // It has no password.
  const auto lifetime = globals_.Get(FindVariable("default_password_lifetime")).integer;
  return account.PasswordHasExpired(clock_.WallMicros() / 1'000'000, lifetime);
}

void Accounts::RequireChangedPassword(Session& session) {
  session.security().set_must_change_password(PasswordHasExpired(RefreshAccount(session).account));
  if (session.security().must_change_password()) throw MakeError(ErrorCode::kMustChangePassword);
}

BoundAccount& Accounts::RefreshAccount(Session& session) {
  CHECK(session.security().bound_account() != nullptr);
  BoundAccount& bound = *session.security().bound_account();
  // Read the LSN before the accounts, so that a concurrent change is detected by the next call.
  const Lsn catalog = instance_.transactions()->CatalogLsn();
  if (catalog == bound.catalog && catalog != Lsn()) return bound;
  catalog::AccountSetPtr set = Current();
  bound.catalog = catalog;
  if (set == bound.set) return bound;
  const Account* account =
      bound.internal ? nullptr : set->Find(bound.account.user, bound.account.host);
  if (account != nullptr) {
    bound.account = *account;
  } else if (!bound.internal) {
    // The account was dropped after the login. The session stays open, as in MySQL, but has no
    // privileges.
    Account empty;
    empty.user = bound.account.user;
    empty.host = bound.account.host;
    bound.account = std::move(empty);
  }
  bound.set = std::move(set);
  std::erase_if(bound.active_roles,
                [&](const AccountName& role) { return !MayActivate(bound, role); });
  return bound;
}

void Accounts::SetRoles(Session& session, std::vector<AccountName> roles) {
  BoundAccount& bound = RefreshAccount(session);
  for (const AccountName& role : roles) {
    if (!MayActivate(bound, role)) {
      throw MakeError(ErrorCode::kRoleNotGranted, fmt::format("`{}`@`{}`", role.first, role.second),
                      bound.account.Quoted());
    }
  }
  bound.active_roles = std::move(roles);
}

std::unique_ptr<BoundAccount> Accounts::Definer(std::string_view user_at_host) {
  const size_t at = user_at_host.rfind('@');
  const std::string_view user = user_at_host.substr(0, at), host = user_at_host.substr(at + 1);
  auto bound = std::make_unique<BoundAccount>();
  bound->set = Current();
  const Account* account = bound->set->Find(user, host);
  if (account == nullptr) throw MakeError(ErrorCode::kNoSuchUser, user, host);
  bound->account = *account;
  bound->active_roles = RolesAtLogin(*account);
  bound->exists = true;
  return bound;
}

void Accounts::RequireOnSchemas(Session& session, Privilege privilege, std::string_view pattern) {
  const BoundAccount& bound = RefreshAccount(session);
  if (bound.set->HasOnSchemas(bound.account, bound.active_roles, privilege, pattern)) return;
  throw MakeError(ErrorCode::kDbaccessDeniedError, bound.account.user, bound.account.host, pattern);
}

void Accounts::RequireRoutine(Session& session, Privilege privilege,
                              const catalog::RoutineDef& routine) {
  const BoundAccount& bound = RefreshAccount(session);
  if (bound.set->HasOnRoutine(bound.account, bound.active_roles, privilege, GrantedNameOf(routine)))
    return;
  throw MakeError(ErrorCode::kProcaccessDeniedError,
                  privilege == Privilege::kExecute ? "execute" : "alter routine",
                  bound.account.user, bound.account.host, routine.schema + "." + routine.name);
}

bool Accounts::HasGlobal(Session& session, Privilege privilege) {
  const BoundAccount& bound = RefreshAccount(session);
  return bound.set->HasGlobal(bound.account, bound.active_roles, privilege);
}

bool Accounts::IsAdministrator(Session& session) {
  return HasGlobal(session, Privilege::kSuper) || HasDynamic(session, "CONNECTION_ADMIN");
}

bool Accounts::WasGranted(Session& session, Privilege privilege, std::string_view schema,
                          std::string_view table) {
  const BoundAccount& bound = RefreshAccount(session);
  return bound.set->Has(bound.account, bound.active_roles, privilege, schema, table, "");
}

void Accounts::RequireSchemaVisible(Session& session, std::string_view schema) {
  if (CanSeeSchema(session, schema)) return;
  const Account& account = RefreshAccount(session).account;
  throw MakeError(ErrorCode::kDbaccessDeniedError, account.user, account.host, schema);
}

bool Accounts::CanSeeSchema(Session& session, std::string_view schema) {
  if (IsVirtualSchema(schema)) return true;
  const BoundAccount& bound = RefreshAccount(session);
  return bound.set->CanSeeSchema(bound.account, bound.active_roles, schema);
}

bool Accounts::CanSeeTable(Session& session, std::string_view schema, std::string_view table) {
  if (IsVirtualSchema(schema)) return true;
  const BoundAccount& bound = RefreshAccount(session);
  return bound.set->CanSeeTable(bound.account, bound.active_roles, schema, table);
}

void Accounts::DenyOnTable(Session& session, std::string_view command, std::string_view table) {
  throw MakeError(ErrorCode::kTableaccessDeniedError, command, RefreshAccount(session).account.user,
                  session.host(), table);
}

void Accounts::RequireTableVisible(Session& session, std::string_view command,
                                   std::string_view schema, std::string_view table) {
  if (!CanSeeTable(session, schema, table)) DenyOnTable(session, command, table);
}

void Accounts::RequireToLockRows(Session& session, std::string_view schema,
                                 std::string_view table) {
  using enum Privilege;
  if (!HasAny(session, {kUpdate, kDelete, kLockTables}, schema, table, "") &&
      !HasOnSomeColumn(RefreshAccount(session), kUpdate, schema, table))
    DenyOnTable(session, plan::PlanMemory::kLockRows, table);
}

bool Accounts::HasAny(Session& session, std::initializer_list<Privilege> privileges,
                      std::string_view schema, std::string_view table, std::string_view column) {
  const BoundAccount& bound = RefreshAccount(session);
  return std::ranges::any_of(privileges, [&](Privilege privilege) {
    return bound.set->Has(bound.account, bound.active_roles, privilege, schema, table, column);
  });
}

void Accounts::RequireOnTable(Session& session, std::string_view command, std::string_view schema,
                              std::string_view table) {
  using enum Privilege;
  if (IsVirtualSchema(schema) ||
      HasAny(session,
             {kSelect, kInsert, kUpdate, kDelete, kCreate, kDrop, kReferences, kIndex, kAlter,
              kCreateView, kShowView, kTrigger},
             schema, table, ""))
    return;
  DenyOnTable(session, command, table);
}

bool Accounts::CanSeeColumn(Session& session, std::string_view schema, std::string_view table,
                            std::string_view column) {
  using enum Privilege;
  return IsVirtualSchema(schema) ||
         HasAny(session, {kSelect, kInsert, kUpdate, kReferences}, schema, table, column);
}

bool Accounts::CanSeeRoutine(Session& session, const catalog::RoutineDef& routine) {
  using enum Privilege;
  if (routine.definer == session.account() || HasGlobal(session, kSelect) ||
      HasDynamic(session, "SHOW_ROUTINE"))
    return true;
  const BoundAccount& bound = RefreshAccount(session);
  return std::ranges::any_of(std::array{kExecute, kAlterRoutine, kCreateRoutine},
                             [&](Privilege privilege) {
                               return bound.set->HasOnRoutine(bound.account, bound.active_roles,
                                                              privilege, GrantedNameOf(routine));
                             });
}

bool Accounts::CanSeeViewDefinition(Session& session, const catalog::ViewDef& view) {
  return view.definer == session.account() ||
         (HasAny(session, {Privilege::kShowView}, view.schema, view.name, "") &&
          HasAny(session, {Privilege::kSelect}, view.schema, view.name, ""));
}

void Accounts::RequireVirtualTableReadable(Session& session, std::string_view schema,
                                           std::string_view table) {
  if (EqualNames(schema, "information_schema")) {
    if (table.starts_with("INNODB_") || table == "FILES")
      RequireGlobal(session, Privilege::kProcess);
    return;
  }
  // Any account may read these tables. They reveal no more about other sessions than the account's
  // PROCESS privilege allows.
  constexpr std::string_view kPublicTables[] = {"global_status",
                                                "global_variables",
                                                "persisted_variables",
                                                "processlist",
                                                "session_account_connect_attrs",
                                                "session_status",
                                                "session_variables",
                                                "variables_info"};
  if (std::ranges::contains(kPublicTables, table) ||
      HasAny(session, {Privilege::kSelect}, schema, table, ""))
    return;
  DenyOnTable(session, "SELECT", table);
}

void Accounts::RequireGlobal(Session& session, Privilege privilege) {
  if (HasGlobal(session, privilege)) return;
  throw MakeError(ErrorCode::kSpecificAccessDeniedError, catalog::PrivilegeName(privilege));
}

bool Accounts::HasDynamic(Session& session, std::string_view privilege) {
  const BoundAccount& bound = RefreshAccount(session);
  return bound.set->HasDynamic(bound.account, bound.active_roles, privilege);
}

void Accounts::RequireDynamic(Session& session, std::string_view privilege) {
  if (HasDynamic(session, privilege)) return;
  throw MakeError(ErrorCode::kSpecificAccessDeniedError, fmt::format("SUPER or {}", privilege));
}

bool Accounts::IsMaster(const BoundAccount& bound) const {
  const Account& account = bound.account;
  return account.user == instance_.cluster().master_user && account.host == "%" &&
         bound.set->Find(account.user, account.host) != nullptr;
}

bool Accounts::MayActivate(const BoundAccount& bound, const AccountName& role) const {
  return GrantedRoles(bound.account).contains(role) ||
         (IsMaster(bound) && catalog::FindBuiltinRole(role.first, role.second) != nullptr);
}

void Accounts::RequireBuiltinRole(Session& session, std::string_view role) {
  const BoundAccount& bound = RefreshAccount(session);
  const AccountName name(role, "%");
  const auto includes = [&](const AccountName& active) { return bound.set->Reaches(active, name); };
  if (IsMaster(bound) || std::ranges::any_of(bound.active_roles, includes)) return;
  throw MakeError(ErrorCode::kSpecificAccessDeniedError, role);
}

void Accounts::Require(Session& session, std::string_view name, std::string_view schema,
                       std::string_view table, std::string_view column) {
  const auto privilege = catalog::FindPrivilege(name);
  if (!privilege) return RequireDynamic(session, name);
  const BoundAccount& bound = RefreshAccount(session);
  const Account& account = bound.account;
  if (IsVirtualSchema(schema)) {
    if (*privilege == Privilege::kSelect)
      return RequireVirtualTableReadable(session, schema, table);
    if (table.empty() || EqualNames(schema, "information_schema"))
      throw MakeError(ErrorCode::kDbaccessDeniedError, account.user, account.host, schema);
    DenyOnTable(session, catalog::PrivilegeName(*privilege), table);
  }
  if (account.global.Has(*privilege) && account.restrictions.empty()) return;
  if (schema.empty()) {
    if (bound.set->HasGlobal(account, bound.active_roles, *privilege)) return;
    throw MakeError(ErrorCode::kSpecificAccessDeniedError, catalog::PrivilegeName(*privilege));
  }
  if (bound.set->Has(account, bound.active_roles, *privilege, schema, table, column)) return;
  if (table.empty()) {
    throw MakeError(ErrorCode::kDbaccessDeniedError, account.user, account.host, schema);
  }
  if (!column.empty() && bound.set->CanSeeTable(account, bound.active_roles, schema, table)) {
    throw MakeError(ErrorCode::kColumnaccessDeniedError, catalog::PrivilegeName(*privilege),
                    account.user, session.host(), column, table);
  }
  DenyOnTable(session, catalog::PrivilegeName(*privilege), table);
}

void Accounts::RequireColumns(Session& session, std::string_view name, std::string_view schema,
                              std::string_view table,
                              const std::set<std::string, std::less<>>& columns, bool wildcard) {
  const auto privilege = catalog::FindPrivilege(name);
  CHECK(privilege.has_value(), "{}", name);
  const BoundAccount& bound = RefreshAccount(session);
  if (bound.account.global.Has(*privilege) && bound.account.restrictions.empty()) return;
  const auto has = [&](std::string_view column) {
    return bound.set->Has(bound.account, bound.active_roles, *privilege, schema, table, column);
  };
  if (IsVirtualSchema(schema) || has("")) return Require(session, name, schema, table, "");
  if (!HasOnSomeColumn(bound, *privilege, schema, table))
    return Require(session, name, schema, table, "");
  for (const std::string& column : columns) {
    if (!has(column)) Require(session, name, schema, table, wildcard ? std::string_view() : column);
  }
}

}  // namespace sixfold::server
