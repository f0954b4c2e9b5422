// Implements account passwords: new and random passwords, retained secondary passwords, and the
// password reuse policy.
#include <absl/strings/match.h>

#include <algorithm>

#include "core/base/random.h"
#include "core/base/versions/version_differences.h"
#include "core/engine/exec/ddl/account/account_editor.h"
#include "core/engine/exec/ddl/account/password_strength.h"
#include "core/engine/exec/ddl/version_rules.h"
#include "core/engine/plan/session_context.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"
#include "core/protocol/password.h"

namespace sixfold::exec {
namespace {

using catalog::Account;
using catalog::OldPassword;
using catalog::PasswordPolicy;

constexpr int64_t kSecondsADay = 86'400;

struct ReuseRules {
  uint64_t history = 0;
  int64_t oldest_s = INT64_MAX;  // Passwords set after this Unix time cannot be reused.

  bool Forbids(size_t position, const OldPassword& old) const {
    return position < history || old.set_s > oldest_s;
  }
};

ReuseRules RulesOf(SessionContext& session, const PasswordPolicy& policy) {
  ReuseRules rules;
  rules.history = policy.history == PasswordPolicy::kDefault
                      ? session.UnsignedVariable("password_history")
                      : static_cast<uint64_t>(policy.history);
  const int64_t days =
      policy.reuse_days == PasswordPolicy::kDefault
          ? static_cast<int64_t>(session.UnsignedVariable("password_reuse_interval"))
          : policy.reuse_days;
  if (days > 0) rules.oldest_s = session.statement_time_us() / 1'000'000 - days * kSecondsADay;
  return rules;
}

/// Makes an account use IAM authentication, which leaves it without passwords.
void ApplyIamAuth(const sql::AuthOption& auth, Account* account) {
  constexpr std::string_view kAuthenticationString = "RDS";
  if (auth.has_password || auth.random_password || auth.retain_current)
    throw MakeError(ErrorCode::kSetPasswordAuthPlugin);
  if (auth.has_hash && auth.hash != kAuthenticationString)
    throw MakeError(ErrorCode::kPasswordFormat);
  account->plugin = protocol::kIamPlugin;
  account->authentication_string = kAuthenticationString;
  account->second_authentication_string.clear();
  account->old_passwords.clear();
  account->password_expired = false;
}

bool DefaultsToNativePassword(SessionContext& session) {
  const EngineVersion version = EngineVersionOf(session);
  Arena arena;
  types::DataType type;
  const auto text_of = [&](std::string_view name) -> std::string_view {
    if (!ExistsIn(version, DifferenceKind::kVariable, name)) return {};
    const types::Value value =
        session.SystemVariable(name, plan::VariableScope::kGlobal, &type, &arena);
    return value.is_string() ? value.bytes() : std::string_view();
  };
  return DefaultAuthenticationPlugin(version, text_of("authentication_policy"),
                                     text_of("default_authentication_plugin")) ==
         protocol::kNativePlugin;
}

}  // namespace

bool AccountEditor::MayChangeOthers() const { return HasPrivilege(session_, "CREATE USER"); }

void AccountEditor::RequireMayChangeAuth(const sql::AuthOption& auth,
                                         const Account& account) const {
  if (IsOwn(account) && auth.plugin.empty()) return;
  session_.RequirePrivilege("CREATE USER", "", "", "");
}

/// Verifies the REPLACE clause, in which users state their current password in order to change it.
/// Throws if the clause is wrong, names another account, or is required but missing.
void AccountEditor::CheckCurrentPassword(const sql::AuthOption& auth,
                                         const Account& account) const {
  const bool own = session_.account() == account.user + "@" + account.host;
  if (auth.has_current_password) {
    if (!own) throw MakeError(ErrorCode::kCurrentPasswordNotRequired);
    if (!protocol::PasswordMatches(account.plugin, auth.current_password,
                                   account.authentication_string)) {
      throw MakeError(ErrorCode::kIncorrectCurrentPassword);
    }
    return;
  }
  if (!own || MayChangeOthers()) return;
  const bool required = account.policy.require_current == PasswordPolicy::kDefault
                            ? session_.UnsignedVariable("password_require_current") != 0
                            : account.policy.require_current != 0;
  if (required) throw MakeError(ErrorCode::kMissingCurrentPassword);
}

void AccountEditor::RetainCurrent(const sql::AuthOption& auth, bool plugin_changes,
                                  Account* account) const {
  if (!MayChangeOthers()) {
    session_.RequirePrivilege("APPLICATION_PASSWORD_ADMIN", "", "", "");
  }
  if (plugin_changes) {
    throw MakeError(ErrorCode::kPasswordCannotBeRetainedOnPluginChange, account->user,
                    account->host);
  }
  if (account->authentication_string.empty()) {
    throw MakeError(ErrorCode::kSecondPasswordCannotBeEmpty, account->user, account->host);
  }
  if (auth.has_password ? auth.password.empty() : auth.has_hash && auth.hash.empty()) {
    throw MakeError(ErrorCode::kCurrentPasswordCannotBeRetained, account->user, account->host);
  }
  account->second_authentication_string = account->authentication_string;
}

void AccountEditor::SetNewPassword(std::string_view password, Account* account) {
  const ReuseRules rules = RulesOf(session_, account->policy);
  std::vector<OldPassword>& old = account->old_passwords;
  for (size_t i = 0; i < old.size() && !password.empty(); ++i) {
    if (rules.Forbids(i, old[i]) &&
        protocol::PasswordMatches(account->plugin, password, old[i].authentication_string)) {
      throw MakeError(ErrorCode::kCredentialsContradictToHistory, account->user, account->host);
    }
  }
  account->authentication_string =
      protocol::HashPassword(account->plugin, password, &session_.random());
  if (password.empty()) return;
  old.insert(old.begin(),
             {session_.statement_time_us() / 1'000'000, account->authentication_string});
  size_t keep = 0;
  while (keep < old.size() && rules.Forbids(keep, old[keep])) ++keep;
  old.resize(keep);
}

std::string AccountEditor::RandomPassword() {
  constexpr std::string_view kCharacters =
      "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789.,-+*;:_!%&/()=?><";
  std::string password(session_.UnsignedVariable("generated_random_password_length"), ' ');
  for (char& c : password) c = kCharacters[session_.random().Next64() % kCharacters.size()];
  return password;
}

void AccountEditor::ApplyAuth(const sql::AuthOption& auth, bool is_new, Account* account) {
  if (is_new && auth.plugin.empty() && DefaultsToNativePassword(session_))
    account->plugin = protocol::kNativePlugin;
  if (auth.discard_old) {
    account->second_authentication_string.clear();
    return;
  }
  if (absl::EqualsIgnoreCase(auth.plugin.empty() ? account->plugin : std::string(auth.plugin),
                             std::string(protocol::kIamPlugin)))
    return ApplyIamAuth(auth, account);
  if (!auth.plugin.empty() && !protocol::KnownAuthPlugin(auth.plugin)) {
    throw SqlError(ErrorCode::kPluginIsNotLoaded, "HY000",
                   fmt::format("Plugin '{}' is not loaded", auth.plugin));
  }
  if (!is_new) CheckCurrentPassword(auth, *account);
  const bool plugin_changes = !auth.plugin.empty() && account->plugin != auth.plugin;
  if (auth.retain_current) RetainCurrent(auth, plugin_changes, account);
  if (!auth.plugin.empty()) {
    account->plugin = auth.plugin;
    account->authentication_string.clear();
  }
  if (plugin_changes) {
    account->second_authentication_string.clear();
    account->old_passwords.clear();
  }
  account->password_expired = false;
  const bool may_have_none = is_new && !auth.has_hash && !auth.random_password;
  if (auth.has_password || may_have_none) RequireStrongPassword(session_, auth.password);
  if (auth.has_password) {
    if (account->plugin == protocol::kCachingSha2Plugin &&
        auth.password.size() > protocol::kMaxSha2PasswordBytes) {
      throw MakeError(ErrorCode::kCannotUser, is_new ? "CREATE USER" : "ALTER USER",
                      fmt::format("'{}'@'{}'", account->user, account->host));
    }
    SetNewPassword(auth.password, account);
  } else if (auth.has_hash) {
    if (!protocol::ValidAuthenticationString(account->plugin, auth.hash)) {
      throw MakeError(ErrorCode::kPasswordFormat);
    }
    account->authentication_string = auth.hash;
  } else if (auth.random_password) {
    const std::string password = RandomPassword();
    SetNewPassword(password, account);
    generated_.push_back({account->user, account->host, password});
  } else if (!is_new && !auth.plugin.empty()) {
    account->password_expired = true;  // The new plugin has no password yet.
  }
  if (account->authentication_string.empty()) account->second_authentication_string.clear();
  account->password_changed_s = session_.statement_time_us() / 1'000'000;
}

void AccountEditor::SetPassword(const sql::SetPasswordStatement& tree) {
  sql::AccountName name = tree.account;
  if (!tree.has_account) name.is_current = true;
  const Account* found = Find(name);
  if (found == nullptr) throw MakeError(ErrorCode::kPasswordNoMatch);
  RequireMayChange(*found);
  Account account = *found;
  sql::AuthOption auth;
  auth.password = tree.password;
  auth.has_password = !tree.to_random;
  auth.random_password = tree.to_random;
  auth.has_current_password = tree.has_current_password;
  auth.current_password = tree.current_password;
  auth.retain_current = tree.retain_current;
  ApplyAuth(auth, /*is_new=*/false, &account);
  Put(account);
}

}  // namespace sixfold::exec
