#include "core/server/admin/master_account.h"

#include <fmt/format.h>

#include <utility>

#include "core/engine/catalog/versioned_privileges.h"
#include "core/protocol/password.h"

namespace sixfold::server {
namespace {

void RemoveLoginObstacles(MasterAccountReset* reset) {
  catalog::Account& account = reset->account;
  if (std::exchange(account.locked, false)) reset->notes.push_back("The account was unlocked.");
  if (!std::exchange(account.second_authentication_string, {}).empty())
    reset->notes.push_back("The secondary password was discarded.");
  if (std::exchange(account.limits, {}).any())
    reset->notes.push_back("The resource limits were removed.");
  if (!account.tls_requirement.empty() && account.tls_requirement != "ANY") {
    account.tls_requirement = "ANY";
    account.tls_cipher = account.tls_issuer = account.tls_subject = "";
    reset->notes.push_back("The certificate and cipher requirements were replaced by REQUIRE SSL.");
  }
}

void RestorePrivileges(const catalog::Account& initial, MasterAccountReset* reset) {
  catalog::Account& account = reset->account;
  if (account.global == initial.global && account.dynamic == initial.dynamic &&
      account.dynamic_with_grant == initial.dynamic_with_grant && account.restrictions.empty())
    return;
  account.global = initial.global;
  account.dynamic = initial.dynamic;
  account.dynamic_with_grant = initial.dynamic_with_grant;
  account.restrictions.clear();
  reset->notes.push_back("All global privileges were granted again.");
}

}  // namespace

MasterAccountReset ResetMasterAccount(const catalog::AccountSet& accounts,
                                      const MasterCredentials& credentials, int64_t now_us,
                                      Random& random) {
  catalog::Account initial =
      catalog::MasterAccount(credentials.user, credentials.default_plugin, "");
  catalog::UpgradePrivileges(credentials.version, &initial);
  const catalog::Account* const existing = accounts.Find(initial.user, initial.host);
  MasterAccountReset reset{initial, {}};
  if (existing == nullptr || existing->is_role) {
    reset.notes.push_back("The account did not exist and was created with all privileges.");
  } else {
    reset.account = *existing;
    RemoveLoginObstacles(&reset);
    RestorePrivileges(initial, &reset);
  }
  catalog::Account& account = reset.account;
  if (account.plugin == protocol::kIamPlugin) {
    account.plugin = credentials.default_plugin;
    reset.notes.push_back("The account no longer uses IAM authentication.");
  }
  account.authentication_string =
      protocol::HashPassword(account.plugin, credentials.password, &random);
  account.password_expired = false;
  account.password_changed_s = now_us / 1'000'000;
  account.policy.unlocked_us = now_us;  // This ends a lock caused by FAILED_LOGIN_ATTEMPTS.
  for (const catalog::Account& other : accounts.accounts())
    if (other.user == account.user && other.host != account.host)
      reset.notes.push_back(
          fmt::format("The account {} is unchanged and takes precedence for clients of that host.",
                      other.Quoted()));
  return reset;
}

}  // namespace sixfold::server
