// Prints an account as the statements of SHOW GRANTS and SHOW CREATE USER. Executing those
// statements recreates the account.
#include <fmt/format.h>

#include "core/base/bytes.h"
#include "core/engine/catalog/accounts.h"

namespace sixfold::catalog {
namespace {

std::string QuotedName(std::string_view name, char quote) {
  std::string quoted(1, quote);
  for (const char c : name) {
    if (c == quote) quoted += c;
    quoted += c;
  }
  return quoted + quote;
}

std::string QuotedAccount(const AccountName& account, char quote) {
  return QuotedName(account.first, quote) + "@" + QuotedName(account.second, quote);
}

std::string QuotedText(std::string_view text) {
  std::string quoted = "'";
  for (const char c : text) {
    if (c == '\'' || c == '\\') quoted += c;
    quoted += c;
  }
  return quoted + '\'';
}

void AddTo(std::string* list, std::string_view item, std::string_view separator = ", ") {
  if (!list->empty()) *list += separator;
  *list += item;
}

std::string PrivilegeList(PrivilegeSet set, PrivilegeSet all) {
  PrivilegeSet plain = set;
  plain.Remove(Privilege::kGrantOption);
  if (plain.empty()) return "USAGE";
  if ((plain.bits() & all.bits()) == all.bits()) return "ALL PRIVILEGES";
  std::string text;
  for (int i = 0; i < kPrivilegeCount; ++i) {
    const auto privilege = static_cast<Privilege>(i);
    if (plain.Has(privilege)) AddTo(&text, PrivilegeName(privilege));
  }
  return text;
}

std::string ColumnList(const TableGrant& grant, Privilege privilege, char quote) {
  std::string columns;
  for (const auto& [column, set] : grant.columns) {
    if (set.Has(privilege)) AddTo(&columns, QuotedName(column, quote));
  }
  return columns;
}

/// Returns the privilege list of a table grant. A privilege on the whole table hides the same
/// privilege on its columns.
std::string TablePrivilegeList(const TableGrant& grant, char quote) {
  std::string whole = PrivilegeList(grant.privileges, kTablePrivileges);
  if (grant.columns.empty() || whole == "ALL PRIVILEGES") return whole;
  std::string text;
  for (int i = 0; i < kPrivilegeCount; ++i) {
    const auto privilege = static_cast<Privilege>(i);
    if (privilege == Privilege::kGrantOption) continue;
    if (grant.privileges.Has(privilege)) {
      AddTo(&text, PrivilegeName(privilege));
    } else if (const std::string columns = ColumnList(grant, privilege, quote); !columns.empty()) {
      AddTo(&text, fmt::format("{} ({})", PrivilegeName(privilege), columns));
    }
  }
  return text;
}

std::string_view Option(PrivilegeSet set) {
  return set.Has(Privilege::kGrantOption) ? " WITH GRANT OPTION" : "";
}

void AddDynamic(const Account& account, const std::string& to, std::vector<std::string>* lines) {
  for (const bool with_grant : {true, false}) {
    std::string names;
    for (const std::string& name : account.dynamic) {
      if (account.dynamic_with_grant.contains(name) == with_grant) AddTo(&names, name, ",");
    }
    if (names.empty()) continue;
    lines->push_back(
        fmt::format("GRANT {} ON *.*{}{}", names, to, with_grant ? " WITH GRANT OPTION" : ""));
  }
}

void AddRoles(const Account& account, const std::string& to, char quote,
              std::vector<std::string>* lines) {
  for (const bool admin : {true, false}) {
    std::string names;
    for (const auto& [role, with_admin] : account.roles) {
      if (with_admin == admin) AddTo(&names, QuotedAccount(role, quote), ",");
    }
    if (names.empty()) continue;
    lines->push_back(fmt::format("GRANT {}{}{}", names, to, admin ? " WITH ADMIN OPTION" : ""));
  }
}

/// Returns the DEFAULT ROLE clause. MySQL quotes these names with backticks in every SQL mode.
std::string DefaultRoles(const Account& account) {
  if (account.all_roles_default) return " DEFAULT ROLE ALL";
  std::string names;
  for (const AccountName& role : account.default_roles)
    AddTo(&names, QuotedAccount(role, '`'), ",");
  return names.empty() ? names : " DEFAULT ROLE " + names;
}

std::string Requirement(const Account& account) {
  if (account.tls_requirement.empty()) return "NONE";
  if (account.tls_requirement == "ANY") return "SSL";
  if (account.tls_requirement != "SPECIFIED") return account.tls_requirement;
  std::string text;
  if (!account.tls_subject.empty()) text += "SUBJECT " + QuotedText(account.tls_subject);
  if (!account.tls_issuer.empty()) AddTo(&text, "ISSUER " + QuotedText(account.tls_issuer), " ");
  if (!account.tls_cipher.empty()) AddTo(&text, "CIPHER " + QuotedText(account.tls_cipher), " ");
  return text;
}

std::string Limits(const ResourceLimits& limits) {
  std::string text;
  const auto add = [&text](const char* name, uint64_t limit) {
    if (limit != 0) text += fmt::format(" {} {}", name, limit);
  };
  add("MAX_QUERIES_PER_HOUR", limits.questions);
  add("MAX_UPDATES_PER_HOUR", limits.updates);
  add("MAX_CONNECTIONS_PER_HOUR", limits.connections);
  add("MAX_USER_CONNECTIONS", limits.user_connections);
  return text.empty() ? text : " WITH" + text;
}

std::string Expiry(const Account& account) {
  if (account.password_expired) return "";
  if (account.password_lifetime_days == Account::kDefaultLifetime) return " DEFAULT";
  if (account.password_lifetime_days == 0) return " NEVER";
  return fmt::format(" INTERVAL {} DAY", account.password_lifetime_days);
}

std::string Policy(const PasswordPolicy& policy) {
  const auto number = [](int64_t value, const char* unit) {
    return value == PasswordPolicy::kDefault ? std::string("DEFAULT")
                                             : fmt::format("{}{}", value, unit);
  };
  std::string text =
      fmt::format(" PASSWORD HISTORY {} PASSWORD REUSE INTERVAL {} PASSWORD REQUIRE CURRENT{}",
                  number(policy.history, ""), number(policy.reuse_days, " DAY"),
                  policy.require_current == PasswordPolicy::kDefault ? " DEFAULT"
                  : policy.require_current == 0                      ? " OPTIONAL"
                                                                     : "");
  if (policy.failed_logins != 0)
    text += fmt::format(" FAILED_LOGIN_ATTEMPTS {}", policy.failed_logins);
  if (policy.lock_days == PasswordPolicy::kUnbounded) {
    text += " PASSWORD_LOCK_TIME UNBOUNDED";
  } else if (policy.lock_days != 0) {
    text += fmt::format(" PASSWORD_LOCK_TIME {}", policy.lock_days);
  }
  return text;
}

}  // namespace

std::string Account::Quoted() const { return QuotedAccount({user, host}, '`'); }

std::vector<std::string> ShowGrants(const Account& account, char quote) {
  const std::string grantee = QuotedAccount({account.user, account.host}, quote);
  std::vector<std::string> lines;
  const std::string to = " TO " + grantee;
  // At the global level, unlike the others, MySQL lists each privilege instead of printing ALL.
  lines.push_back(fmt::format("GRANT {} ON *.*{}{}",
                              PrivilegeList(account.global, PrivilegeSet(UINT64_MAX)), to,
                              Option(account.global)));
  AddDynamic(account, to, &lines);
  for (const auto& [schema, set] : account.restrictions) {
    lines.push_back(fmt::format("REVOKE {} ON {}.* FROM {}",
                                PrivilegeList(set, PrivilegeSet(UINT64_MAX)),
                                QuotedName(schema, quote), grantee));
  }
  for (const auto& [pattern, set] : account.databases) {
    lines.push_back(fmt::format("GRANT {} ON {}.*{}{}", PrivilegeList(set, kDatabasePrivileges),
                                QuotedName(pattern, quote), to, Option(set)));
  }
  for (const auto& [name, grant] : account.tables) {
    lines.push_back(fmt::format("GRANT {} ON {}.{}{}{}", TablePrivilegeList(grant, quote),
                                QuotedName(name.first, quote), QuotedName(name.second, quote), to,
                                Option(grant.privileges)));
  }
  for (const auto& [routine, set] : account.routines) {
    lines.push_back(fmt::format(
        "GRANT {} ON {} {}.{}{}{}", PrivilegeList(set, PrivilegeSet(UINT64_MAX)),
        routine.is_function ? "FUNCTION" : "PROCEDURE", QuotedName(routine.schema, quote),
        QuotedName(routine.name, quote), to, Option(set)));
  }
  AddRoles(account, to, quote, &lines);
  return lines;
}

std::string ShowCreateUser(const Account& account, bool hex, char quote) {
  std::string password;
  if (!account.authentication_string.empty()) {
    password = " AS " + (hex ? "0x" + ToUpperHex(account.authentication_string)
                             : QuotedText(account.authentication_string));
  }
  std::string text = fmt::format(
      "CREATE USER {} IDENTIFIED WITH '{}'{}{} REQUIRE {}{} PASSWORD EXPIRE{} ACCOUNT {}{}",
      QuotedAccount({account.user, account.host}, quote), account.plugin, password,
      DefaultRoles(account), Requirement(account), Limits(account.limits), Expiry(account),
      account.locked ? "LOCK" : "UNLOCK", Policy(account.policy));
  if (!account.attribute.empty()) text += " ATTRIBUTE " + QuotedText(account.attribute);
  return text;
}

}  // namespace sixfold::catalog
