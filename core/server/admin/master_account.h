// Computes the master account as `sixfoldctl password set` leaves it: able to log in with the new
// password and to administer the cluster, whatever was done to it before. As in Amazon RDS, a reset
// also restores the account's privileges.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/random.h"
#include "core/base/versions/engine_version.h"
#include "core/engine/catalog/accounts.h"

namespace sixfold::server {

/// Holds the name, authentication plugin and new password of the master account.
struct MasterCredentials {
  std::string_view user;
  std::string_view default_plugin;  // Used if the account has to be created.
  std::string_view password;
  EngineVersion version = kOriginalEngineVersion;  // It determines the privileges.
};

/// Holds the result of ResetMasterAccount().
struct MasterAccountReset {
  catalog::Account account;
  /// One sentence for each change other than the password, and for each account of the same user
  /// name that takes precedence for some clients.
  std::vector<std::string> notes;
};

/// Returns the account `user`@`%` with the new password. It is created if `accounts` lacks it.
/// Otherwise it is unlocked and gets all global privileges; its secondary password, resource limits
/// and certificate requirements are removed. Password validation and history do not apply.
MasterAccountReset ResetMasterAccount(const catalog::AccountSet& accounts,
                                      const MasterCredentials& credentials, int64_t now_us,
                                      Random& random);

}  // namespace sixfold::server
