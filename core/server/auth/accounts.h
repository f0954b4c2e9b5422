// Accounts performs the logins and privilege checks of a compute process.
//
// It reads the accounts from the catalog (core/engine/catalog/accounts.h) and caches them until the
// catalog changes. A GRANT or DROP USER therefore takes effect with the next statement of every
// session on every instance. Until the first writer has initialized the catalog, the configured
// master account is the only account.
//
// Privilege checks consider the session's account and its active roles. The class is thread-safe,
// but only the thread that is running a session may pass that session.
#pragma once

#include <functional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/clock.h"
#include "core/base/ids.h"
#include "core/base/mutex.h"
#include "core/base/random.h"
#include "core/engine/catalog/accounts.h"
#include "core/engine/catalog/definitions.h"
#include "core/protocol/server_auth.h"
#include "core/server/auth/account_usage.h"

namespace sixfold::server {

class GlobalVariables;
class Instance;
class Session;
class StatusCounters;

/// Holds a session's account and active roles. They are refreshed when the catalog changes.
struct BoundAccount {
  /// All accounts, at the time that `account` was copied from them.
  catalog::AccountSetPtr set;
  Lsn catalog;  // The catalog LSN at which `set` was last known to be current.
  catalog::Account account;
  std::vector<catalog::AccountName> active_roles;
  /// False if no account matched the user name and host at login.
  bool exists = false;
  /// True for an account of the server itself. It is not in the catalog and keeps its privileges.
  bool internal = false;
  AccountUsage::ConnectionSlot connection_slot;  // Held while the session is logged in.
};

class Accounts {
 public:
  Accounts(const Clock& clock, Random& random, Instance& instance, const GlobalVariables& globals,
           StatusCounters& counters)
      : clock_(clock),
        random_(random),
        instance_(instance),
        globals_(globals),
        counters_(counters) {}

  /// Finds the account that matches the session's user and host, and returns the credentials to
  /// authenticate against. If none matches, `exists` is false in the result. After checking the
  /// password, call Admit() or RecordFailedLogin().
  protocol::AuthAccount Login(Session& session);
  /// Completes a login after the password has been verified, and activates the default roles.
  /// Throws SqlError if the account is locked, its TLS requirements are not met, it has reached a
  /// connection limit, or its password has expired and the client cannot handle that.
  void Admit(Session& session);
  /// Binds a session that has migrated from another process to `account`, and activates those of
  /// `roles` that are still granted. Throws ER_ACCESS_DENIED_ERROR (1045) if the account no longer
  /// exists, ER_ACCOUNT_HAS_BEEN_LOCKED (3118) if it is locked, and the errors of
  /// AccountUsage::Connect().
  void Readmit(Session& session, const catalog::AccountName& account,
               std::vector<catalog::AccountName> roles);
  /// Records a wrong password. Throws the error of AccountUsage::CountLogin() if the account is now
  /// temporarily locked.
  void RecordFailedLogin(Session& session);
  /// Counts a statement against the hourly limits of the session's account. Throws
  /// ER_USER_LIMIT_REACHED (1226) if one has been reached.
  void CountStatement(Session& session, bool changes_rows);
  AccountUsage& usage() { return usage_; }

  /// Checks again whether the session's password has expired, and throws ER_MUST_CHANGE_PASSWORD
  /// (1820) if it has.
  void RequireChangedPassword(Session& session);

  /// Checks that the session has the named privilege on a column, table or database. An empty
  /// `column`, `table` or `schema` selects the next higher level. Depending on the level, throws
  /// ER_COLUMNACCESS_DENIED_ERROR (1143), ER_TABLEACCESS_DENIED_ERROR (1142),
  /// ER_DBACCESS_DENIED_ERROR (1044) or ER_SPECIFIC_ACCESS_DENIED_ERROR (1227).
  void Require(Session& session, std::string_view privilege, std::string_view schema,
               std::string_view table, std::string_view column);
  /// Checks that the session has the privilege on all of `columns` or, if that is empty, on at
  /// least one column of the table. Throws ER_TABLEACCESS_DENIED_ERROR (1142) or
  /// ER_COLUMNACCESS_DENIED_ERROR (1143). `wildcard` is true if the statement does not name the
  /// columns, as in SELECT *; the error then names none either.
  void RequireColumns(Session& session, std::string_view privilege, std::string_view schema,
                      std::string_view table, const std::set<std::string, std::less<>>& columns,
                      bool wildcard);
  /// Throws ER_SPECIFIC_ACCESS_DENIED_ERROR (1227) unless the session has the global privilege.
  void RequireGlobal(Session& session, catalog::Privilege privilege);
  /// Throws ER_SPECIFIC_ACCESS_DENIED_ERROR (1227) unless HasDynamic() is true.
  void RequireDynamic(Session& session, std::string_view privilege);
  /// Throws ER_SPECIFIC_ACCESS_DENIED_ERROR (1227) unless the built-in role is active, directly or
  /// through another role, or the session's account is the master account.
  void RequireBuiltinRole(Session& session, std::string_view role);
  /// Returns true if the session has the dynamic privilege, or has SUPER and SUPER includes it.
  bool HasDynamic(Session& session, std::string_view privilege);
  bool HasGlobal(Session& session, catalog::Privilege privilege);
  /// Returns true if the session has SUPER or CONNECTION_ADMIN.
  bool IsAdministrator(Session& session);
  /// Returns true if the privilege on the table has been granted. Only the grants count here,
  /// whereas Require() refuses every change to performance_schema regardless of them.
  bool WasGranted(Session& session, catalog::Privilege privilege, std::string_view schema,
                  std::string_view table);
  /// Returns true if the session has any privilege in the database. information_schema and
  /// performance_schema are always visible.
  bool CanSeeSchema(Session& session, std::string_view schema);
  /// Throws ER_DBACCESS_DENIED_ERROR (1044) unless CanSeeSchema() is true.
  void RequireSchemaVisible(Session& session, std::string_view schema);
  /// Returns true if the session has any privilege on the table or on one of its columns. The
  /// tables of information_schema and performance_schema are always visible.
  bool CanSeeTable(Session& session, std::string_view schema, std::string_view table);
  /// Throws ER_TABLEACCESS_DENIED_ERROR (1142), naming `command`, unless CanSeeTable() is true.
  void RequireTableVisible(Session& session, std::string_view command, std::string_view schema,
                           std::string_view table);
  /// Checks for UPDATE, DELETE or LOCK TABLES, one of which SELECT ... FOR UPDATE needs in addition
  /// to SELECT. Throws ER_TABLEACCESS_DENIED_ERROR (1142).
  void RequireToLockRows(Session& session, std::string_view schema, std::string_view table);
  /// Throws ER_TABLEACCESS_DENIED_ERROR (1142), naming `command`, unless the session has some
  /// privilege on the whole table. Column privileges are not sufficient.
  void RequireOnTable(Session& session, std::string_view command, std::string_view schema,
                      std::string_view table);
  /// Returns true if the session has SELECT, INSERT, UPDATE or REFERENCES on the column, or if the
  /// table is virtual.
  bool CanSeeColumn(Session& session, std::string_view schema, std::string_view table,
                    std::string_view column);
  /// Returns true if the session's account is the routine's definer, has the global SELECT or
  /// SHOW_ROUTINE privilege, or has EXECUTE, ALTER ROUTINE or CREATE ROUTINE for the routine.
  bool CanSeeRoutine(Session& session, const catalog::RoutineDef& routine);
  /// Returns true if the session's account is the view's definer, or has both SHOW VIEW and SELECT
  /// on the view.
  bool CanSeeViewDefinition(Session& session, const catalog::ViewDef& view);
  /// Returns the session's account, which is reloaded first if the catalog has changed.
  const BoundAccount& Bound(Session& session) { return RefreshAccount(session); }
  /// Returns the current set of all accounts.
  catalog::AccountSetPtr Current();
  /// Returns the master account as configured, which is the first account of a new volume.
  catalog::Account Master();
  /// Returns an account with its default roles, for a view or stored program that runs with the
  /// privileges of its definer. Throws ER_NO_SUCH_USER (1449) if the account does not exist.
  std::unique_ptr<BoundAccount> Definer(std::string_view user_at_host);
  /// Throws ER_DBACCESS_DENIED_ERROR (1044) unless the session has the privilege on all databases
  /// that match `pattern`.
  void RequireOnSchemas(Session& session, catalog::Privilege privilege, std::string_view pattern);
  /// Throws ER_PROCACCESS_DENIED_ERROR (1370) unless the session has the privilege on the routine.
  void RequireRoutine(Session& session, catalog::Privilege privilege,
                      const catalog::RoutineDef& routine);
  /// Replaces the session's active roles, for SET ROLE. Throws ER_ROLE_NOT_GRANTED (3530) if one of
  /// them has not been granted.
  void SetRoles(Session& session, std::vector<catalog::AccountName> roles);
  /// Returns the roles granted to the account, including the mandatory roles. The value is true for
  /// a role that was granted WITH ADMIN OPTION.
  std::map<catalog::AccountName, bool> GrantedRoles(const catalog::Account& account) const;
  /// Returns the roles listed in the variable mandatory_roles.
  std::vector<catalog::AccountName> MandatoryRoles() const;

 private:
  BoundAccount& RefreshAccount(Session& session);
  bool IsMaster(const BoundAccount& bound) const;
  /// Returns true if the role has been granted, or is a built-in role and the account is the master
  /// account.
  bool MayActivate(const BoundAccount& bound, const catalog::AccountName& role) const;
  std::vector<catalog::AccountName> RolesAtLogin(const catalog::Account& account) const;
  [[noreturn]] void DenyOnTable(Session& session, std::string_view command, std::string_view table);
  bool HasAny(Session& session, std::initializer_list<catalog::Privilege> privileges,
              std::string_view schema, std::string_view table, std::string_view column);
  /// Throws unless the session may read this table of information_schema or performance_schema.
  void RequireVirtualTableReadable(Session& session, std::string_view schema,
                                   std::string_view table);
  /// Throws unless the connection satisfies require_secure_transport and the account's REQUIRE
  /// clause.
  void RequireTransport(Session& session, const catalog::Account& account) const;
  int64_t NowSeconds() const;
  bool PasswordHasExpired(const catalog::Account& account) const;

  const Clock& clock_;
  Random& random_;
  Instance& instance_;
  const GlobalVariables& globals_;
  StatusCounters& counters_;
  AccountUsage usage_;
  Mutex mutex_;
  catalog::AccountSetPtr initial_ ABSL_GUARDED_BY(mutex_);  // Used until the catalog has accounts.
};

}  // namespace sixfold::server
