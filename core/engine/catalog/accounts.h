// Defines accounts, roles and privileges.
//
// An Account is one row of the catalog. An AccountSet holds all accounts as of one log sequence
// number (LSN); it is immutable and shared between sessions. It implements MySQL's rules for
// matching a client to an account and for checking a privilege.
#pragma once

#include <compare>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace sixfold::catalog {

/// The static privileges, in the order in which SHOW GRANTS lists them.
enum class Privilege : uint8_t {
  kSelect,
  kInsert,
  kUpdate,
  kDelete,
  kCreate,
  kDrop,
  kReload,
  kShutdown,
  kProcess,
  kFile,
  kReferences,
  kIndex,
  kAlter,
  kShowDatabases,
  kSuper,
  kCreateTemporaryTables,
  kLockTables,
  kExecute,
  kReplicationSlave,
  kReplicationClient,
  kCreateView,
  kShowView,
  kCreateRoutine,
  kAlterRoutine,
  kCreateUser,
  kEvent,
  kTrigger,
  kCreateTablespace,
  kCreateRole,
  kDropRole,
  kGrantOption,
};
inline constexpr int kPrivilegeCount = static_cast<int>(Privilege::kGrantOption) + 1;

/// Returns the SQL name of the privilege, such as "CREATE TEMPORARY TABLES".
std::string_view PrivilegeName(Privilege privilege);
/// Returns the static privilege with the given name, or nullopt if there is none.
std::optional<Privilege> FindPrivilege(std::string_view upper_case_name);
/// Returns the names of the dynamic privileges that MySQL 8.0 defines, in upper case.
const std::set<std::string, std::less<>>& DynamicPrivileges();

/// A set of static privileges, stored as a bit mask.
class PrivilegeSet {
 public:
  constexpr PrivilegeSet() = default;
  constexpr explicit PrivilegeSet(uint64_t bits) : bits_(bits) {}
  bool Has(Privilege p) const { return bits_ >> static_cast<int>(p) & 1; }
  void Add(Privilege p) { bits_ |= uint64_t{1} << static_cast<int>(p); }
  void Remove(Privilege p) { bits_ &= ~(uint64_t{1} << static_cast<int>(p)); }
  void AddAll(PrivilegeSet other) { bits_ |= other.bits_; }
  void RemoveAll(PrivilegeSet other) { bits_ &= ~other.bits_; }
  bool empty() const { return bits_ == 0; }
  uint64_t bits() const { return bits_; }
  bool operator==(const PrivilegeSet&) const = default;

 private:
  uint64_t bits_ = 0;
};

/// The privileges that can be granted at each level, excluding GRANT OPTION.
extern const PrivilegeSet kGlobalPrivileges, kDatabasePrivileges, kTablePrivileges,
    kColumnPrivileges, kRoutinePrivileges;

/// The privileges that an account has on one table and on its individual columns.
struct TableGrant {
  PrivilegeSet privileges;
  std::map<std::string, PrivilegeSet> columns;
};

/// Identifies a stored routine on which privileges are granted. Routine names are case-insensitive.
struct RoutineName {
  std::string schema;
  bool is_function = false;
  std::string name;  // In lower case.

  auto operator<=>(const RoutineName&) const = default;
};

/// The resource limits of an account. A value of 0 means no limit.
struct ResourceLimits {
  uint64_t questions = 0;         // MAX_QUERIES_PER_HOUR.
  uint64_t updates = 0;           // MAX_UPDATES_PER_HOUR.
  uint64_t connections = 0;       // MAX_CONNECTIONS_PER_HOUR.
  uint64_t user_connections = 0;  // MAX_USER_CONNECTIONS (simultaneous connections).

  bool any() const { return (questions | updates | connections | user_connections) != 0; }
};

/// The password management options of an account. A field that is kDefault takes its value from the
/// corresponding global system variable.
struct PasswordPolicy {
  static constexpr int64_t kDefault = -1;
  static constexpr int64_t kUnbounded = -1;

  int64_t history = kDefault;     // The number of recent passwords that cannot be reused.
  int64_t reuse_days = kDefault;  // Passwords newer than this cannot be reused.
  /// 1 if changing one's own password requires the current one, 0 if it does not.
  int64_t require_current = kDefault;
  /// The number of consecutive failed logins that locks the account, or 0 for no limit.
  int64_t failed_logins = 0;
  int64_t lock_days = 0;  // The duration of that lock, or kUnbounded.
  /// The time of the last ACCOUNT UNLOCK. Earlier failed logins do not count.
  int64_t unlocked_us = 0;
};

/// An entry of an account's password history.
struct OldPassword {
  /// The time at which the password was set, in seconds since the Unix epoch.
  int64_t set_s = 0;
  std::string authentication_string;
};

using AccountName = std::pair<std::string, std::string>;  // User name and host.

/// A user account or a role, with its credentials and privileges.
struct Account {
  std::string user;
  std::string host = "%";
  std::string plugin = "caching_sha2_password";
  std::string authentication_string;
  bool locked = false;  // Roles are locked accounts.
  bool password_expired = false;
  bool is_role = false;
  /// The REQUIRE clause: "", "ANY", "X509" or "SPECIFIED". "SPECIFIED" refers to the cipher, issuer
  /// and subject below.
  std::string tls_requirement;
  std::string tls_cipher, tls_issuer, tls_subject;
  std::string attribute;  // A JSON object. COMMENT is stored as its member "comment".
  PrivilegeSet global;
  std::set<std::string> dynamic;             // Dynamic privileges, in upper case.
  std::set<std::string> dynamic_with_grant;  // The subset granted WITH GRANT OPTION.
  /// Schema privileges, keyed by the name pattern as it was granted, with wildcards and escapes.
  std::map<std::string, PrivilegeSet> databases;
  std::map<std::pair<std::string, std::string>, TableGrant> tables;
  std::map<RoutineName, PrivilegeSet> routines;
  /// Partial revokes: for each schema, the privileges in `global` that do not apply to it.
  std::map<std::string, PrivilegeSet> restrictions;
  /// The granted roles. The value is true for a role granted WITH ADMIN OPTION.
  std::map<AccountName, bool> roles;
  std::vector<AccountName> default_roles;
  bool all_roles_default = false;
  int64_t password_changed_s = 0;
  /// `password_lifetime_days` is the number of days after which the password expires. The value
  /// kDefaultLifetime selects default_password_lifetime, and 0 means that it never expires.
  static constexpr int64_t kDefaultLifetime = -1;
  int64_t password_lifetime_days = kDefaultLifetime;
  PasswordPolicy policy;
  ResourceLimits limits;
  /// The secondary password (RETAIN CURRENT PASSWORD), or empty. A login may use either password.
  std::string second_authentication_string;
  /// The password history, newest first. An entry is retained while the policy needs it.
  std::vector<OldPassword> old_passwords;

  /// Returns user@host quoted with backticks, as SHOW GRANTS prints it.
  std::string Quoted() const;
  /// Returns true if the password was expired with PASSWORD EXPIRE or has exceeded its lifetime.
  /// `default_lifetime_days` applies if the account has no lifetime of its own.
  bool PasswordHasExpired(int64_t now_s, int64_t default_lifetime_days) const;
  /// Sets the member "comment" of `attribute`.
  void SetComment(std::string_view comment);
  /// Merges the members of a JSON object into `attribute`. A member whose value is null is removed.
  /// Returns false if `json` is not a JSON object.
  bool MergeAttribute(std::string_view json);
};

/// Returns the value of the account's catalog row.
std::string EncodeAccount(const Account& account);
/// Decodes a catalog row. Returns nullopt if the bytes are malformed or have an unknown format
/// version.
std::optional<Account> DecodeAccount(std::string_view bytes);

/// An immutable snapshot of all accounts and roles.
///
/// The privilege checks take the session's active roles in `roles`. They consider the account
/// itself, those roles, and all roles granted to those roles, directly or indirectly.
class AccountSet {
 public:
  explicit AccountSet(std::vector<Account> accounts);

  const std::vector<Account>& accounts() const { return accounts_; }
  /// Returns the account with exactly this user name and host, or null if there is none. The host
  /// is compared case-insensitively.
  const Account* Find(std::string_view user, std::string_view host) const;
  /// Returns the account that a client logs in to, or null if none matches. The most specific host
  /// takes precedence, and then a named user over the anonymous user.
  const Account* Match(std::string_view user, std::string_view host,
                       std::string_view address) const;

  /// Returns true if the account has the static privilege at the global level.
  bool HasGlobal(const Account& account, const std::vector<AccountName>& roles,
                 Privilege privilege) const;
  /// Returns true if the account has the dynamic privilege, or has SUPER and SUPER implies it.
  bool HasDynamic(const Account& account, const std::vector<AccountName>& roles,
                  std::string_view privilege) const;
  /// Returns true if the account has the privilege on a schema (`table` is empty), a table
  /// (`column` is empty) or a column. A privilege granted at a higher level also counts.
  bool Has(const Account& account, const std::vector<AccountName>& roles, Privilege privilege,
           std::string_view schema, std::string_view table, std::string_view column) const;
  /// Returns true if the account has the privilege on every schema that matches a GRANT pattern
  /// such as `app\_%`.
  bool HasOnSchemas(const Account& account, const std::vector<AccountName>& roles,
                    Privilege privilege, std::string_view pattern) const;
  /// Returns true if the account has the privilege on the routine, on its schema or globally.
  bool HasOnRoutine(const Account& account, const std::vector<AccountName>& roles,
                    Privilege privilege, const RoutineName& routine) const;
  /// Returns true if the account may USE the schema and see it listed. This requires SHOW
  /// DATABASES, or any privilege on the schema or on an object in it.
  bool CanSeeSchema(const Account& account, const std::vector<AccountName>& roles,
                    std::string_view schema) const;
  /// Returns true if the account has any privilege on the table or on one of its columns.
  bool CanSeeTable(const Account& account, const std::vector<AccountName>& roles,
                   std::string_view schema, std::string_view table) const;

  /// Returns a copy of the account into which the privileges of the roles have been merged.
  Account WithRoles(const Account& account, const std::vector<AccountName>& roles) const;
  /// Returns true if `role` is `account` or has been granted `account`, directly or indirectly.
  /// Granting `role` to `account` would then create a cycle.
  bool Reaches(const AccountName& role, const AccountName& account) const;

 private:
  /// Returns true if `test` holds for the account or for any role reachable from `roles`.
  template <typename Test>
  bool AnyOf(const Account& account, const std::vector<AccountName>& roles, Test test) const;

  std::vector<Account> accounts_;  // In the order in which Match() tries them.
};

/// Returns the lines that SHOW GRANTS prints. `quote` is the identifier quote character.
std::vector<std::string> ShowGrants(const Account& account, char quote = '`');
/// Returns the statement that SHOW CREATE USER prints. If `hex` is true, the authentication string
/// is printed as a hexadecimal literal.
std::string ShowCreateUser(const Account& account, bool hex, char quote);

using AccountSetPtr = std::shared_ptr<const AccountSet>;

/// Returns the initial account of a new volume (the storage of a cluster). It has all privileges.
Account MasterAccount(std::string_view user, std::string_view plugin,
                      std::string_view authentication_string);

}  // namespace sixfold::catalog
