// Accounts, roles and privileges. An Account is one row of the catalog; AccountSet is all of them
// as of one LSN, immutable and shared, with MySQL's rules for matching a client to an account and
// for checking a privilege.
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

/// The static privileges, in the order of SHOW GRANTS.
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

/// "CREATE TEMPORARY TABLES"
std::string_view PrivilegeName(Privilege privilege);
std::optional<Privilege> FindPrivilege(std::string_view upper_case_name);
/// The dynamic privileges MySQL 8.0 defines, upper case.
const std::set<std::string, std::less<>>& DynamicPrivileges();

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

/// All privileges that can be given at a level, GRANT OPTION not among them.
extern const PrivilegeSet kGlobalPrivileges, kDatabasePrivileges, kTablePrivileges,
    kColumnPrivileges, kRoutinePrivileges;

struct TableGrant {
  PrivilegeSet privileges;
  std::map<std::string, PrivilegeSet> columns;
};

/// A stored routine that privileges are granted on. Names of routines have no letter case.
struct RoutineName {
  std::string schema;
  bool is_function = false;
  std::string name;  // lower case

  auto operator<=>(const RoutineName&) const = default;
};

/// 0: no limit.
struct ResourceLimits {
  uint64_t questions = 0;  // an hour, as the next two
  uint64_t updates = 0;
  uint64_t connections = 0;
  uint64_t user_connections = 0;  // at a time

  bool any() const { return (questions | updates | connections | user_connections) != 0; }
};

/// kDefault: what the global variable of the same name says.
struct PasswordPolicy {
  static constexpr int64_t kDefault = -1;
  static constexpr int64_t kUnbounded = -1;

  int64_t history = kDefault;          // so many last passwords cannot be used again
  int64_t reuse_days = kDefault;       // nor can those younger than this
  int64_t require_current = kDefault;  // 0 or 1: changing one's own takes the old one
  int64_t failed_logins = 0;           // in a row, then the account is closed; 0: never
  int64_t lock_days = 0;               // for so long, or kUnbounded
  int64_t unlocked_us = 0;             // by ACCOUNT UNLOCK: failures before do not count
};

struct OldPassword {
  int64_t set_s = 0;
  std::string authentication_string;
};

using AccountName = std::pair<std::string, std::string>;  // user, host

struct Account {
  std::string user;
  std::string host = "%";
  std::string plugin = "caching_sha2_password";
  std::string authentication_string;
  bool locked = false;  // roles are locked accounts
  bool password_expired = false;
  bool is_role = false;
  std::string tls_requirement;  // "", "ANY", "X509", "SPECIFIED": by the next three
  std::string tls_cipher, tls_issuer, tls_subject;
  std::string attribute;  // a JSON object: COMMENT is its member "comment"
  PrivilegeSet global;
  std::set<std::string> dynamic;                  // upper case
  std::set<std::string> dynamic_with_grant;       // a subset
  std::map<std::string, PrivilegeSet> databases;  // by name pattern, as granted (\_ and wildcards)
  std::map<std::pair<std::string, std::string>, TableGrant> tables;
  std::map<RoutineName, PrivilegeSet> routines;
  std::map<std::string, PrivilegeSet> restrictions;  // by schema: what `global` does not give there
  std::map<AccountName, bool> roles;                 // granted ones; true: WITH ADMIN OPTION
  std::vector<AccountName> default_roles;
  bool all_roles_default = false;
  int64_t password_changed_s = 0;
  /// Days a password lasts: kDefaultLifetime: what default_password_lifetime says; 0: for ever.
  static constexpr int64_t kDefaultLifetime = -1;
  int64_t password_lifetime_days = kDefaultLifetime;
  PasswordPolicy policy;
  ResourceLimits limits;
  /// The password before this one, where it was retained: both let in.
  std::string second_authentication_string;
  std::vector<OldPassword> old_passwords;  // newest first, as long as the policy asks about them

  /// user@host quoted with backquotes, as SHOW GRANTS prints it.
  std::string Quoted() const;
  /// By PASSWORD EXPIRE, or by its age under the account's or the default lifetime.
  bool PasswordHasExpired(int64_t now_s, int64_t default_lifetime_days) const;
  void SetComment(std::string_view comment);
  /// Members of a JSON object join the attribute; null removes one. False: no JSON object.
  bool MergeAttribute(std::string_view json);
};

std::string EncodeAccount(const Account& account);
/// Nullopt for bytes that are none, or of a newer format.
std::optional<Account> DecodeAccount(std::string_view bytes);

class AccountSet {
 public:
  explicit AccountSet(std::vector<Account> accounts);

  const std::vector<Account>& accounts() const { return accounts_; }
  /// Exactly this account; null: none.
  const Account* Find(std::string_view user, std::string_view host) const;
  /// The account a client logs in to: most specific host first, then named before anonymous.
  const Account* Match(std::string_view user, std::string_view host,
                       std::string_view address) const;

  /// `roles`: the session's active ones.
  bool HasGlobal(const Account& account, const std::vector<AccountName>& roles,
                 Privilege privilege) const;
  bool HasDynamic(const Account& account, const std::vector<AccountName>& roles,
                  std::string_view privilege) const;
  /// On the schema (table ""), the table (column "") or the column; a level includes those above
  /// it.
  bool Has(const Account& account, const std::vector<AccountName>& roles, Privilege privilege,
           std::string_view schema, std::string_view table, std::string_view column) const;
  /// On every schema that a pattern of GRANT (`app\_%`) stands for.
  bool HasOnSchemas(const Account& account, const std::vector<AccountName>& roles,
                    Privilege privilege, std::string_view pattern) const;
  bool HasOnRoutine(const Account& account, const std::vector<AccountName>& roles,
                    Privilege privilege, const RoutineName& routine) const;
  /// Any privilege at all on the schema or something in it: may USE it and see it listed.
  bool SeesSchema(const Account& account, const std::vector<AccountName>& roles,
                  std::string_view schema) const;
  bool SeesTable(const Account& account, const std::vector<AccountName>& roles,
                 std::string_view schema, std::string_view table) const;

  /// The account with the privileges of these roles as its own.
  Account WithRoles(const Account& account, const std::vector<AccountName>& roles) const;
  /// Whether `role` is `account` or reaches it by grants: granting it would close a circle.
  bool Reaches(const AccountName& role, const AccountName& account) const;

 private:
  template <typename Test>
  bool AnyOf(const Account& account, const std::vector<AccountName>& roles, Test test) const;

  std::vector<Account> accounts_;  // in matching order
};

/// The lines of SHOW GRANTS. `quote` stands around names.
std::vector<std::string> ShowGrants(const Account& account, char quote = '`');
/// `hex`: the authentication string as a hexadecimal literal.
std::string ShowCreateUser(const Account& account, bool hex, char quote);

using AccountSetPtr = std::shared_ptr<const AccountSet>;

/// The account with all privileges that a new volume begins with.
Account MasterAccount(std::string_view user, std::string_view plugin,
                      std::string_view authentication_string);

}  // namespace sixfold::catalog
