#include "core/migrate/accounts.h"

#include <absl/strings/ascii.h>
#include <absl/strings/match.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "core/base/checksum.h"

namespace sixfold::migrate {
namespace {

constexpr char kNativePassword[] = "mysql_native_password";
/// A well-formed hash that no known password has.
constexpr char kUnusableHash[] = "*0000000000000000000000000000000000000000";

bool BelongsToServer(const std::string& user) {
  return user.starts_with("mysql.") || user == "mariadb.sys" || user == "debian-sys-maint" ||
         user == "rdsadmin" || user == "rdsrepladmin";
}

bool NeedsNameResolution(const std::string& host) {
  return host != "localhost" && !absl::StrContains(host, ':') &&
         std::ranges::any_of(host, absl::ascii_isalpha);
}

}  // namespace

void AccountCopier::Read() {
  accounts_.clear();
  const auto rows = source_.TryQuery(
      fmt::format("SELECT User, Host, plugin, authentication_string, {} FROM mysql.user",
                  server_.is_mariadb ? "is_role" : "'N'"));
  if (!rows) {
    throw MigrationError(
        "cannot read the source's accounts. Grant SELECT on mysql.* to the source "
        "account, or use --no-accounts");
  }
  target_user_ = target_.QueryValue("SELECT SUBSTRING_INDEX(CURRENT_USER(), '@', 1)");
  const Rows existing = target_.Query("SELECT User, Host FROM mysql.user");
  for (const auto& row : *rows) {
    Account account{row[0], row[1].empty() ? "%" : row[1],
                    row[2].empty() ? kNativePassword : row[2], row[3], row[4] == "Y"};
    if (!IsCopied(account, existing) || !ReadDetails(&account)) continue;
    if (!account.is_mariadb_role) CheckAuthentication(&account);
    accounts_.push_back(std::move(account));
  }
}

bool AccountCopier::IsCopied(const Account& account, const Rows& existing) {
  if (BelongsToServer(account.user)) return false;
  const auto skip = [&](std::string_view reason) {
    report_.Warning(fmt::format("account {} is not copied: {}", account.Quoted(), reason));
    return false;
  };
  // An account with a more specific host would take precedence when the master user logs in.
  if (account.user.empty()) return skip("it is anonymous");
  if (account.user == target_user_) return skip("it has the name of the cluster's master user");
  if (account.is_mariadb_role && account.user == "PUBLIC")
    return skip("grant its privileges to a role, and add that role to mandatory_roles");
  if (!state_.Has("account", account.Quoted()) &&
      std::ranges::contains(existing, std::vector{account.user, account.host}))
    return skip("the cluster already has it, and keeps its own password and privileges");
  return true;
}

bool AccountCopier::ReadDetails(Account* account) {
  const std::string name = account->is_mariadb_role ? QuoteName(account->user) : account->Quoted();
  const std::optional<Rows> grants = source_.TryQuery("SHOW GRANTS FOR " + name);
  if (!grants) {  // A server with skip_name_resolve ignores the accounts that have host names.
    report_.Warning(
        fmt::format("account {} is not copied: the source does not show its grants", name));
    return false;
  }
  for (const auto& row : *grants) account->grants.push_back(row[0]);
  if (account->is_mariadb_role) return true;
  account->options = AccountOptions(source_.QueryValue("SHOW CREATE USER " + name));
  if (!server_.is_mariadb && !server_.is_mysql_8()) return true;
  std::vector<std::string> roles;
  for (const auto& row : source_.Query(fmt::format(
           "SELECT {} WHERE User = {} AND Host = {}",
           server_.is_mariadb ? "default_role, '%' FROM mysql.user"
                              : "DEFAULT_ROLE_USER, DEFAULT_ROLE_HOST FROM mysql.default_roles",
           QuoteString(account->user), QuoteString(account->host)))) {
    if (!row[0].empty()) roles.push_back(QuoteName(row[0]) + "@" + QuoteName(row[1]));
  }
  account->default_roles = fmt::format("{}", fmt::join(roles, ", "));
  return true;
}

void AccountCopier::CheckAuthentication(Account* account) {
  if (NeedsNameResolution(account->host)) {
    report_.Warning(
        fmt::format("account {} matches no client, because Sixfold does not resolve "
                    "host names. Rename it to an IP address",
                    account->Quoted()));
  }
  const bool supported =
      account->plugin == kNativePassword || account->plugin == "caching_sha2_password";
  const bool has_password =
      account->password_hash.starts_with('*') || account->password_hash.starts_with("$A$");
  const bool locked = absl::StrContains(account->options, "ACCOUNT LOCK");  // As a role is.
  if (supported && (has_password || (locked && account->password_hash.empty()))) return;
  // The account is still needed if it is the definer of a view or program.
  report_.Warning(fmt::format(
      "account {} {}; it is copied, but cannot log in until you set a password", account->Quoted(),
      supported ? "has no password" : "uses the unsupported plugin " + account->plugin));
  account->plugin = kNativePassword;
  account->password_hash = kUnusableHash;
}

void AccountCopier::CreateAccounts() {
  std::set<std::string> removed = state_.Names("account");
  for (const Account& account : accounts_) {
    removed.erase(account.Quoted());
    Create(account);
  }
  for (const std::string& name : removed) {
    target_.Execute("DROP USER IF EXISTS " + name);
    state_.Erase("account", name);
  }
}

void AccountCopier::Create(const Account& account) {
  const std::string name = account.Quoted();
  const std::string statement =
      account.is_mariadb_role
          ? "CREATE ROLE " + name
          : fmt::format(
                "CREATE USER {} IDENTIFIED WITH {} {} {}", name, account.plugin,
                account.password_hash.empty() ? "" : "AS " + HexLiteral(account.password_hash),
                account.options);
  const std::string hash = fmt::format(
      "{:016x}", Checksum64(fmt::format("{} {} {}", statement, fmt::join(account.grants, ";"),
                                        account.default_roles)));
  if (state_.Get("account", name) == hash) return;
  state_.Set("account", name, "");
  target_.Execute("DROP USER IF EXISTS " + name);
  if (const auto error = target_.TryExecute(statement))
    return report_.Warning(fmt::format("account {} is not copied: {}", name, error->what()));
  state_.Set("account", name, hash);
}

void AccountCopier::GrantPrivileges(Refusals refusals) {
  // This translates the privileges of another engine version.
  target_.Execute("SET pseudo_replica_mode = 1");
  for (const Account& account : accounts_) {
    const std::string name = account.Quoted();
    if (state_.Get("account", name).empty()) continue;
    std::vector<std::string> refused;
    for (const std::string& line : account.grants) {
      // For a role, MariaDB also lists the grants of the roles that it contains.
      if (const auto grant = ParseGrant(line); grant && grant->grantee == account.user)
        GrantTo(account, *grant, &refused);
      if (!line.starts_with("REVOKE ") || !target_.TryExecute(line)) continue;
      target_.Execute("REVOKE ALL PRIVILEGES, GRANT OPTION FROM " + name);
      refused = {"any privilege, because it has a partial revoke and partial_revokes is OFF"};
      break;
    }
    if (!account.default_roles.empty() &&
        target_.TryExecute(fmt::format("SET DEFAULT ROLE {} TO {}", account.default_roles, name)))
      refused.push_back("its default roles");
    if (!refused.empty() && refusals == Refusals::kReport)
      report_.Warning(fmt::format(
          "account {} was copied without the following, which the cluster cannot grant: {}", name,
          fmt::join(refused, "; ")));
  }
}

void AccountCopier::GrantTo(const Account& account, const Grant& grant,
                            std::vector<std::string>* refused) {
  const std::string on = grant.object.empty() ? "" : " ON " + grant.object;
  const char* const option = !grant.with_option ? ""
                             : on.empty()       ? " WITH ADMIN OPTION"
                                                : " WITH GRANT OPTION";
  const auto succeeds = [&](const auto& items) {
    return !target_.TryExecute(
        fmt::format("GRANT {}{} TO {}{}", items, on, account.Quoted(), option));
  };
  if (succeeds(fmt::format("{}", fmt::join(grant.items, ", ")))) return;
  std::vector<std::string> failed;
  for (const std::string& item : grant.items)
    if (!succeeds(item)) failed.push_back(item);
  if (failed.empty()) return;
  refused->push_back(failed.front() == "PROXY" ? "PROXY"
                                               : fmt::format("{}{}", fmt::join(failed, ", "), on));
}

}  // namespace sixfold::migrate
