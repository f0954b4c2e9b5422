// Accounts: logins and privilege checks of this process, over the catalog's account rows
// (core/catalog/accounts.h), which are cached as long as the catalog stands still: a GRANT or DROP
// USER is felt by the next statement of every session of every instance. Thread-safe.
//
// Until the first writer has written the catalog, the configured master account is the only one.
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
#include "core/catalog/accounts.h"
#include "core/catalog/definitions.h"
#include "core/protocol/server_auth.h"
#include "core/server/auth/account_usage.h"

namespace sixfold::server {

class GlobalVariables;
class Instance;
class Session;
class StatusCounters;

/// A session's account with its active roles, as of one account set.
struct BoundAccount {
  catalog::AccountSetPtr set;
  Lsn catalog;  // what `set` is the newest of, at least
  catalog::Account account;
  std::vector<catalog::AccountName> active_roles;
  bool exists = false;
  AccountUsage::Seat seat;  // while logged in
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

  /// What to authenticate the session's user against.
  protocol::AuthAccount Login(Session& session);
  /// Once the password was right: binds the session to its account, or throws.
  void Admit(Session& session);
  /// A session that logged in elsewhere: binds it to that account, with those of the roles that it
  /// still has. Throws 1045 and 3118 where the account is gone or locked, 1226 beyond its limits.
  void Readmit(Session& session, const catalog::AccountName& account,
               std::vector<catalog::AccountName> roles);
  /// The password was wrong. Throws 3955 when that closes the account.
  void Refuse(Session& session);
  /// Against the hourly limits of an account that has some. Throws 1226.
  void CountStatement(Session& session, bool changes_rows);
  AccountUsage& usage() { return usage_; }

  /// Of a session that may only change its password: throws 1820 unless it has been changed.
  void RequireChangedPassword(Session& session);

  /// Throws 1044, 1142, 1143 or 1227.
  void Require(Session& session, std::string_view privilege, std::string_view schema,
               std::string_view table, std::string_view column);
  /// All of the columns, or without any, at least one of the table. Throws 1142, 1143.
  void RequireColumns(Session& session, std::string_view privilege, std::string_view schema,
                      std::string_view table, const std::set<std::string, std::less<>>& columns,
                      bool wildcard);
  void RequireGlobal(Session& session, catalog::Privilege privilege);
  /// A dynamic privilege, or SUPER, which it is a part of. Throws 1227.
  void RequireDynamic(Session& session, std::string_view privilege);
  bool HasDynamic(Session& session, std::string_view privilege);
  bool HasGlobal(Session& session, catalog::Privilege privilege);
  /// Returns true if the session has SUPER or CONNECTION_ADMIN.
  bool IsAdministrator(Session& session);
  /// By what was granted, also in performance_schema, where Require() lets nobody write.
  bool WasGranted(Session& session, catalog::Privilege privilege, std::string_view schema,
                  std::string_view table);
  bool SeesSchema(Session& session, std::string_view schema);
  /// 1044 unless the session sees the schema.
  void RequireVisible(Session& session, std::string_view schema);
  bool SeesTable(Session& session, std::string_view schema, std::string_view table);
  /// 1142, of `command`, unless the session sees the table.
  void RequireSight(Session& session, std::string_view command, std::string_view schema,
                    std::string_view table);
  /// What SELECT … FOR UPDATE takes beside SELECT. Throws 1142.
  void RequireToLockRows(Session& session, std::string_view schema, std::string_view table);
  /// Some privilege on the table as a whole, not on columns alone. Throws 1142, of `command`.
  void RequireOnTable(Session& session, std::string_view command, std::string_view schema,
                      std::string_view table);
  /// A privilege that columns can have, on this one.
  bool SeesColumn(Session& session, std::string_view schema, std::string_view table,
                  std::string_view column);
  /// As its definer, or who may read everything, run it or change it.
  bool SeesRoutine(Session& session, const catalog::RoutineDef& routine);
  bool SeesBodyOf(Session& session, const catalog::ViewDef& view);
  /// The session's account as it stands now.
  const BoundAccount& Bound(Session& session) { return Refreshed(session); }
  catalog::AccountSetPtr Current();
  /// The account every new volume begins with.
  catalog::Account Master();
  /// An account with its default roles, for programs that run with their definer's rights; throws
  /// 1449 where it is gone.
  std::unique_ptr<BoundAccount> Definer(std::string_view user_at_host);
  /// Throws 1044.
  void RequireOnSchemas(Session& session, catalog::Privilege privilege, std::string_view pattern);
  /// Throws 1370.
  void RequireRoutine(Session& session, catalog::Privilege privilege,
                      const catalog::RoutineDef& routine);
  /// SET ROLE; throws 3530 for one that is not granted.
  void SetRoles(Session& session, std::vector<catalog::AccountName> roles);
  /// Those of the account and the mandatory ones; true: WITH ADMIN OPTION.
  std::map<catalog::AccountName, bool> GrantedRoles(const catalog::Account& account) const;
  std::vector<catalog::AccountName> MandatoryRoles() const;

 private:
  BoundAccount& Refreshed(Session& session);
  std::vector<catalog::AccountName> RolesAtLogin(const catalog::Account& account) const;
  [[noreturn]] void DenyOnTable(Session& session, std::string_view command, std::string_view table);
  bool HasAny(Session& session, std::initializer_list<catalog::Privilege> privileges,
              std::string_view schema, std::string_view table, std::string_view column);
  /// Of information_schema or performance_schema.
  void RequireToRead(Session& session, std::string_view schema, std::string_view table);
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
  catalog::AccountSetPtr initial_ ABSL_GUARDED_BY(mutex_);  // before the catalog has accounts
};

}  // namespace sixfold::server
