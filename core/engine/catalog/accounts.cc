#include "core/engine/catalog/accounts.h"

#include <algorithm>

#include "core/engine/catalog/builtin_roles.h"
#include "core/engine/types/names.h"

namespace sixfold::catalog {
namespace {

constexpr std::string_view kPrivilegeNames[kPrivilegeCount] = {"SELECT",
                                                               "INSERT",
                                                               "UPDATE",
                                                               "DELETE",
                                                               "CREATE",
                                                               "DROP",
                                                               "RELOAD",
                                                               "SHUTDOWN",
                                                               "PROCESS",
                                                               "FILE",
                                                               "REFERENCES",
                                                               "INDEX",
                                                               "ALTER",
                                                               "SHOW DATABASES",
                                                               "SUPER",
                                                               "CREATE TEMPORARY TABLES",
                                                               "LOCK TABLES",
                                                               "EXECUTE",
                                                               "REPLICATION SLAVE",
                                                               "REPLICATION CLIENT",
                                                               "CREATE VIEW",
                                                               "SHOW VIEW",
                                                               "CREATE ROUTINE",
                                                               "ALTER ROUTINE",
                                                               "CREATE USER",
                                                               "EVENT",
                                                               "TRIGGER",
                                                               "CREATE TABLESPACE",
                                                               "CREATE ROLE",
                                                               "DROP ROLE",
                                                               "GRANT OPTION"};

constexpr PrivilegeSet SetOf(std::initializer_list<Privilege> list) {
  uint64_t bits = 0;
  for (const Privilege p : list) bits |= uint64_t{1} << static_cast<int>(p);
  return PrivilegeSet(bits);
}

/// Returns true if `text` matches a schema or host pattern. The syntax is that of LIKE, with
/// backslash as the escape character.
bool PatternMatches(std::string_view pattern, std::string_view text, bool ignore_case) {
  const auto same = [&](char a, char b) {
    const auto lower = [](char c) { return c >= 'A' && c <= 'Z' ? static_cast<char>(c + 32) : c; };
    return ignore_case ? lower(a) == lower(b) : a == b;
  };
  size_t p = 0, t = 0, star = std::string_view::npos, star_text = 0;
  while (t < text.size()) {
    const bool escaped = p + 1 < pattern.size() && pattern[p] == '\\';
    if (p < pattern.size() && pattern[p] == '%') {
      star = ++p;
      star_text = t;
    } else if (p < pattern.size() &&
               (pattern[p] == '_' || same(pattern[escaped ? p + 1 : p], text[t]))) {
      p += escaped ? 2 : 1;
      ++t;
    } else if (star != std::string_view::npos) {
      p = star;
      t = ++star_text;
    } else {
      return false;
    }
  }
  while (p < pattern.size() && pattern[p] == '%') ++p;
  return p == pattern.size();
}

/// Returns true if `pattern` matches every name that the pattern `other` matches.
bool PatternCovers(std::string_view pattern, std::string_view other) {
  constexpr int kOne = 256, kAny = 257;
  const auto symbols = [](std::string_view text) {
    std::vector<int> all;
    for (size_t i = 0; i < text.size(); ++i) {
      const bool escaped = text[i] == '\\' && i + 1 < text.size();
      all.push_back(escaped ? text[++i] : text[i] == '_' ? kOne : text[i] == '%' ? kAny : text[i]);
    }
    return all;
  };
  const std::vector<int> wanted = symbols(other);
  // covered[n] is true if the symbols processed so far cover the first n symbols of `other`.
  std::vector<bool> covered(wanted.size() + 1);
  covered[0] = true;
  for (const int symbol : symbols(pattern)) {
    if (symbol == kAny) {
      std::fill(std::find(covered.begin(), covered.end(), true), covered.end(), true);
      continue;
    }
    for (size_t n = wanted.size(); n > 0; --n)
      covered[n] =
          covered[n - 1] && (symbol == kOne ? wanted[n - 1] != kAny : wanted[n - 1] == symbol);
    covered[0] = false;
  }
  return covered.back();
}

std::optional<uint32_t> ParseIpv4(std::string_view text) {
  uint32_t address = 0;
  int parts = 0;
  while (parts < 4) {
    uint32_t part = 0;
    size_t digits = 0;
    while (digits < text.size() && digits < 3 && text[digits] >= '0' && text[digits] <= '9')
      part = part * 10 + (text[digits++] - '0');
    if (digits == 0 || part > 255) return std::nullopt;
    address = address << 8 | part;
    text.remove_prefix(digits);
    if (++parts == 4) break;
    if (text.empty() || text.front() != '.') return std::nullopt;
    text.remove_prefix(1);
  }
  return text.empty() ? std::optional(address) : std::nullopt;
}

/// Returns true if `host` has the form 192.168.1.0/255.255.255.0 and `address` is in that network.
bool NetmaskMatches(std::string_view host, std::string_view address) {
  const size_t slash = host.find('/');
  if (slash == std::string_view::npos) return false;
  const auto network = ParseIpv4(host.substr(0, slash)), mask = ParseIpv4(host.substr(slash + 1)),
             client = ParseIpv4(address);
  return network && mask && client && (*client & *mask) == *network;
}

bool HostMatches(std::string_view pattern, std::string_view host, std::string_view address) {
  if (NetmaskMatches(pattern, address)) return true;
  return PatternMatches(pattern, host, true) || PatternMatches(pattern, address, true);
}

/// Returns the specificity of a host; higher ranks are tried first. Literal hosts rank above
/// patterns, and a pattern ranks higher the later its first wildcard appears.
size_t HostRank(std::string_view host) {
  const size_t wildcard = host.find_first_of("%_");
  return wildcard == std::string_view::npos ? SIZE_MAX : wildcard;
}

/// Returns the global privileges that apply to the schema after partial revokes.
PrivilegeSet GlobalPrivilegesInSchema(const Account& account, std::string_view schema) {
  PrivilegeSet global = account.global;
  if (account.restrictions.empty()) return global;
  const auto restriction = account.restrictions.find(std::string(schema));
  if (restriction != account.restrictions.end()) global.RemoveAll(restriction->second);
  return global;
}

bool HasOnSchema(const Account& account, Privilege privilege, std::string_view schema) {
  if (GlobalPrivilegesInSchema(account, schema).Has(privilege)) return true;
  for (const auto& [pattern, set] : account.databases) {
    if (set.Has(privilege) && PatternMatches(pattern, schema, false)) return true;
  }
  return false;
}

}  // namespace

const PrivilegeSet kGlobalPrivileges((uint64_t{1} << static_cast<int>(Privilege::kGrantOption)) -
                                     1);
const PrivilegeSet kDatabasePrivileges = SetOf(
    {Privilege::kSelect, Privilege::kInsert, Privilege::kUpdate, Privilege::kDelete,
     Privilege::kCreate, Privilege::kDrop, Privilege::kReferences, Privilege::kIndex,
     Privilege::kAlter, Privilege::kCreateTemporaryTables, Privilege::kLockTables,
     Privilege::kExecute, Privilege::kCreateView, Privilege::kShowView, Privilege::kCreateRoutine,
     Privilege::kAlterRoutine, Privilege::kEvent, Privilege::kTrigger});
const PrivilegeSet kTablePrivileges =
    SetOf({Privilege::kSelect, Privilege::kInsert, Privilege::kUpdate, Privilege::kDelete,
           Privilege::kCreate, Privilege::kDrop, Privilege::kReferences, Privilege::kIndex,
           Privilege::kAlter, Privilege::kCreateView, Privilege::kShowView, Privilege::kTrigger});
const PrivilegeSet kColumnPrivileges =
    SetOf({Privilege::kSelect, Privilege::kInsert, Privilege::kUpdate, Privilege::kReferences});
const PrivilegeSet kRoutinePrivileges = SetOf({Privilege::kExecute, Privilege::kAlterRoutine});

std::string_view PrivilegeName(Privilege privilege) {
  return kPrivilegeNames[static_cast<int>(privilege)];
}

std::optional<Privilege> FindPrivilege(std::string_view upper_case_name) {
  for (int i = 0; i < kPrivilegeCount; ++i) {
    if (kPrivilegeNames[i] == upper_case_name) return static_cast<Privilege>(i);
  }
  return std::nullopt;
}

const std::set<std::string, std::less<>>& DynamicPrivileges() {
  static const std::set<std::string, std::less<>> kNames = {"APPLICATION_PASSWORD_ADMIN",
                                                            "AUDIT_ABORT_EXEMPT",
                                                            "AUDIT_ADMIN",
                                                            "AUTHENTICATION_POLICY_ADMIN",
                                                            "BACKUP_ADMIN",
                                                            "BINLOG_ADMIN",
                                                            "BINLOG_ENCRYPTION_ADMIN",
                                                            "CLONE_ADMIN",
                                                            "CONNECTION_ADMIN",
                                                            "ENCRYPTION_KEY_ADMIN",
                                                            "FIREWALL_EXEMPT",
                                                            "FLUSH_OPTIMIZER_COSTS",
                                                            "FLUSH_STATUS",
                                                            "FLUSH_TABLES",
                                                            "FLUSH_USER_RESOURCES",
                                                            "GROUP_REPLICATION_ADMIN",
                                                            "GROUP_REPLICATION_STREAM",
                                                            "INNODB_REDO_LOG_ARCHIVE",
                                                            "INNODB_REDO_LOG_ENABLE",
                                                            "PASSWORDLESS_USER_ADMIN",
                                                            "PERSIST_RO_VARIABLES_ADMIN",
                                                            "REPLICATION_APPLIER",
                                                            "REPLICATION_SLAVE_ADMIN",
                                                            "RESOURCE_GROUP_ADMIN",
                                                            "RESOURCE_GROUP_USER",
                                                            "ROLE_ADMIN",
                                                            "SENSITIVE_VARIABLES_OBSERVER",
                                                            "SERVICE_CONNECTION_ADMIN",
                                                            "SESSION_VARIABLES_ADMIN",
                                                            "SET_USER_ID",
                                                            "SHOW_ROUTINE",
                                                            "SYSTEM_USER",
                                                            "SYSTEM_VARIABLES_ADMIN",
                                                            "TABLE_ENCRYPTION_ADMIN",
                                                            "TELEMETRY_LOG_ADMIN",
                                                            "XA_RECOVER_ADMIN"};
  return kNames;
}

bool Account::PasswordHasExpired(int64_t now_s, int64_t default_lifetime_days) const {
  if (password_expired) return true;
  const int64_t days =
      password_lifetime_days == kDefaultLifetime ? default_lifetime_days : password_lifetime_days;
  constexpr int64_t kDaySeconds = 86'400;
  // The master account's password comes from the configuration and has no change time.
  return days > 0 && password_changed_s > 0 && now_s >= password_changed_s + days * kDaySeconds;
}

AccountSet::AccountSet(std::vector<Account> accounts) : accounts_(std::move(accounts)) {
  std::stable_sort(accounts_.begin(), accounts_.end(), [](const Account& a, const Account& b) {
    if (HostRank(a.host) != HostRank(b.host)) return HostRank(a.host) > HostRank(b.host);
    return !a.user.empty() && b.user.empty();
  });
}

const Account* AccountSet::Find(std::string_view user, std::string_view host) const {
  for (const Account& account : accounts_) {
    if (account.user == user && EqualNames(account.host, host)) return &account;
  }
  return FindBuiltinRole(user, host);
}

const Account* AccountSet::Match(std::string_view user, std::string_view host,
                                 std::string_view address) const {
  for (const Account& account : accounts_) {
    const bool named = account.user.empty() || account.user == user;
    if (named && HostMatches(account.host, host, address)) return &account;
  }
  return nullptr;
}

template <typename Test>
bool AccountSet::AnyOf(const Account& account, const std::vector<AccountName>& roles,
                       Test test) const {
  if (test(account)) return true;
  // Roles may be granted to roles, so visit each role reachable from the active ones once.
  std::vector<AccountName> open = roles;
  std::set<AccountName> seen;
  while (!open.empty()) {
    const AccountName name = open.back();
    open.pop_back();
    if (!seen.insert(name).second) continue;
    const Account* role = Find(name.first, name.second);
    if (role == nullptr) continue;
    if (test(*role)) return true;
    for (const auto& [granted, admin] : role->roles) open.push_back(granted);
  }
  return false;
}

bool AccountSet::HasGlobal(const Account& account, const std::vector<AccountName>& roles,
                           Privilege privilege) const {
  return AnyOf(account, roles, [&](const Account& a) { return a.global.Has(privilege); });
}

bool AccountSet::HasDynamic(const Account& account, const std::vector<AccountName>& roles,
                            std::string_view privilege) const {
  // SUPER implies the dynamic privileges that were split off from it. It does not imply these,
  // which were added later, or the FLUSH privileges, which were split off from RELOAD.
  constexpr std::string_view kNeverInSuper[] = {"BACKUP_ADMIN", "SHOW_ROUTINE", "SYSTEM_USER",
                                                "XA_RECOVER_ADMIN"};
  const bool in_super =
      !privilege.starts_with("FLUSH_") && !std::ranges::contains(kNeverInSuper, privilege);
  return AnyOf(account, roles, [&](const Account& a) {
    return a.dynamic.contains(std::string(privilege)) ||
           (in_super && a.global.Has(Privilege::kSuper));
  });
}

bool AccountSet::Has(const Account& account, const std::vector<AccountName>& roles,
                     Privilege privilege, std::string_view schema, std::string_view table,
                     std::string_view column) const {
  return AnyOf(account, roles, [&](const Account& a) {
    if (HasOnSchema(a, privilege, schema)) return true;
    if (table.empty()) return false;
    const auto grant = a.tables.find({std::string(schema), std::string(table)});
    if (grant == a.tables.end()) return false;
    if (grant->second.privileges.Has(privilege)) return true;
    for (const auto& [name, set] : grant->second.columns) {
      if (!column.empty() && set.Has(privilege) && EqualNames(name, column)) return true;
    }
    return false;
  });
}

bool AccountSet::HasOnSchemas(const Account& account, const std::vector<AccountName>& roles,
                              Privilege privilege, std::string_view pattern) const {
  return AnyOf(account, roles, [&](const Account& a) {
    return GlobalPrivilegesInSchema(a, pattern).Has(privilege) ||
           std::ranges::any_of(a.databases, [&](const auto& grant) {
             return grant.second.Has(privilege) && PatternCovers(grant.first, pattern);
           });
  });
}

bool AccountSet::HasOnRoutine(const Account& account, const std::vector<AccountName>& roles,
                              Privilege privilege, const RoutineName& routine) const {
  return AnyOf(account, roles, [&](const Account& a) {
    if (HasOnSchema(a, privilege, routine.schema)) return true;
    const auto grant = a.routines.find(routine);
    return grant != a.routines.end() && grant->second.Has(privilege);
  });
}

bool AccountSet::CanSeeSchema(const Account& account, const std::vector<AccountName>& roles,
                              std::string_view schema) const {
  return AnyOf(account, roles, [&](const Account& a) {
    PrivilegeSet global = GlobalPrivilegesInSchema(a, schema);
    global.Remove(Privilege::kGrantOption);
    if ((global.bits() & kDatabasePrivileges.bits()) != 0 ||
        a.global.Has(Privilege::kShowDatabases))
      return true;
    for (const auto& [pattern, set] : a.databases) {
      if (!set.empty() && PatternMatches(pattern, schema, false)) return true;
    }
    for (const auto& [name, grant] : a.tables) {
      if (name.first == schema) return true;
    }
    for (const auto& [routine, set] : a.routines) {
      if (routine.schema == schema) return true;
    }
    return false;
  });
}

bool AccountSet::CanSeeTable(const Account& account, const std::vector<AccountName>& roles,
                             std::string_view schema, std::string_view table) const {
  return AnyOf(account, roles, [&](const Account& a) {
    if ((GlobalPrivilegesInSchema(a, schema).bits() & kTablePrivileges.bits()) != 0) return true;
    for (const auto& [pattern, set] : a.databases) {
      if ((set.bits() & kTablePrivileges.bits()) != 0 && PatternMatches(pattern, schema, false))
        return true;
    }
    return a.tables.contains({std::string(schema), std::string(table)});
  });
}

Account AccountSet::WithRoles(const Account& account, const std::vector<AccountName>& roles) const {
  Account merged = account;
  AnyOf(account, roles, [&](const Account& a) {
    // A partial revoke remains only if no role grants the privilege without that restriction.
    for (auto& [schema, set] : merged.restrictions) {
      PrivilegeSet given = a.global;
      if (const auto own = a.restrictions.find(schema); own != a.restrictions.end())
        given.RemoveAll(own->second);
      set.RemoveAll(given);
    }
    for (const auto& [schema, set] : a.restrictions) {
      PrivilegeSet revoked = set;
      revoked.RemoveAll(merged.global);
      merged.restrictions[schema].AddAll(revoked);
    }
    merged.global.AddAll(a.global);
    merged.dynamic.insert(a.dynamic.begin(), a.dynamic.end());
    merged.dynamic_with_grant.insert(a.dynamic_with_grant.begin(), a.dynamic_with_grant.end());
    for (const auto& [pattern, set] : a.databases) merged.databases[pattern].AddAll(set);
    for (const auto& [name, grant] : a.tables) {
      TableGrant& into = merged.tables[name];
      into.privileges.AddAll(grant.privileges);
      for (const auto& [column, set] : grant.columns) into.columns[column].AddAll(set);
    }
    for (const auto& [routine, set] : a.routines) merged.routines[routine].AddAll(set);
    return false;
  });
  std::erase_if(merged.restrictions, [](const auto& entry) { return entry.second.empty(); });
  return merged;
}

bool AccountSet::Reaches(const AccountName& role, const AccountName& account) const {
  if (role == account) return true;
  const Account* found = Find(role.first, role.second);
  if (found == nullptr) return false;
  std::vector<AccountName> granted;
  for (const auto& [name, admin] : found->roles) granted.push_back(name);
  return AnyOf(Account(), granted, [&](const Account& a) {
    return a.user == account.first && a.host == account.second && !(a.user.empty());
  });
}

Account MasterAccount(std::string_view user, std::string_view plugin,
                      std::string_view authentication_string) {
  Account account;
  account.user = user;
  account.plugin = plugin;
  account.authentication_string = authentication_string;
  account.global = kGlobalPrivileges;
  account.global.Add(Privilege::kGrantOption);
  for (const std::string& name : DynamicPrivileges()) {
    account.dynamic.insert(name);
    account.dynamic_with_grant.insert(name);
  }
  return account;
}

}  // namespace sixfold::catalog
