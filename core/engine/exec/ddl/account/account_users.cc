// Implements CREATE, ALTER, DROP and RENAME USER, and the account options that they take.
#include <algorithm>

#include "core/base/clock.h"
#include "core/engine/catalog/builtin_roles.h"
#include "core/engine/exec/ddl/account/account_editor.h"
#include "core/engine/exec/ddl/account/definer_uses.h"
#include "core/engine/exec/ddl/ddl_internal.h"
#include "core/engine/plan/session_context.h"
#include "core/engine/txn/catalog/catalog_view.h"
#include "core/engine/txn/catalog/catalog_writer.h"
#include "core/engine/txn/transaction.h"
#include "core/engine/types/error/diagnostics.h"
#include "core/engine/types/error/sql_error.h"

namespace sixfold::exec {
namespace {

using catalog::Account;
using catalog::PasswordPolicy;

constexpr int64_t kMaxLifetimeDays = 65'535;
constexpr size_t kMaxUserCharacters = 32;
constexpr size_t kMaxHostBytes = 255;

void ApplyExpiry(const sql::UserOptions& options, Account* account) {
  switch (options.expiry) {
    case sql::PasswordExpiry::kNotWritten:
      return;
    case sql::PasswordExpiry::kNow:
      account->password_expired = true;
      return;
    case sql::PasswordExpiry::kDefault:
      account->password_lifetime_days = Account::kDefaultLifetime;
      return;
    case sql::PasswordExpiry::kNever:
      account->password_lifetime_days = 0;
      return;
    case sql::PasswordExpiry::kInterval:
      if (options.expiry_days < 1 || options.expiry_days > kMaxLifetimeDays) {
        throw MakeError(ErrorCode::kWrongValue, "DAY", fmt::format("{}", options.expiry_days));
      }
      account->password_lifetime_days = options.expiry_days;
      return;
  }
}

void ApplyTls(const sql::UserOptions& options, Account* account) {
  if (options.tls == sql::TlsRequirement::kNotWritten) return;
  account->tls_cipher = options.tls_cipher;
  account->tls_issuer = options.tls_issuer;
  account->tls_subject = options.tls_subject;
  switch (options.tls) {
    case sql::TlsRequirement::kSsl:
      account->tls_requirement = "ANY";
      return;
    case sql::TlsRequirement::kX509:
      account->tls_requirement = "X509";
      return;
    case sql::TlsRequirement::kSpecified:
      account->tls_requirement = "SPECIFIED";
      return;
    case sql::TlsRequirement::kNone:
    case sql::TlsRequirement::kNotWritten:
      account->tls_requirement.clear();
  }
}

void ApplyPolicy(const sql::UserOptions& options, PasswordPolicy* policy) {
  if (options.password_history_written) policy->history = options.password_history;
  if (options.password_reuse_written) policy->reuse_days = options.password_reuse_days;
  if (options.require_current_written) {
    policy->require_current = options.require_current == "DEFAULT"    ? PasswordPolicy::kDefault
                              : options.require_current == "OPTIONAL" ? 0
                                                                      : 1;
  }
  if (options.failed_login_attempts >= 0) policy->failed_logins = options.failed_login_attempts;
  if (options.lock_time_written) policy->lock_days = options.lock_time_days;
}

void ApplyLimits(const sql::UserOptions& options, catalog::ResourceLimits* limits) {
  const auto apply = [](int64_t written, uint64_t* limit) {
    if (written >= 0) *limit = static_cast<uint64_t>(written);
  };
  apply(options.max_queries_per_hour, &limits->questions);
  apply(options.max_updates_per_hour, &limits->updates);
  apply(options.max_connections_per_hour, &limits->connections);
  apply(options.max_user_connections, &limits->user_connections);
}

/// Throws ER_CANNOT_USER (1396) for a built-in role, which cannot be dropped or renamed.
void RefuseBuiltinRole(const Account& account, std::string_view operation) {
  if (catalog::FindBuiltinRole(account.user, account.host) == nullptr) return;
  throw MakeError(ErrorCode::kCannotUser, operation,
                  fmt::format("'{}'@'{}', which is a built-in role", account.user, account.host));
}

}  // namespace

void CheckAccountNameLength(const sql::AccountName& name) {
  const auto characters =
      std::count_if(name.user.begin(), name.user.end(), [](char c) { return (c & 0xC0) != 0x80; });
  if (static_cast<size_t>(characters) > kMaxUserCharacters) {
    throw MakeError(ErrorCode::kWrongStringLength, name.user, "user name", kMaxUserCharacters);
  }
  if (name.host.size() > kMaxHostBytes) {
    throw MakeError(ErrorCode::kWrongStringLength, name.host, "host name", kMaxHostBytes);
  }
}

void FailedAccounts::Add(std::string_view user, std::string_view host) {
  names_.push_back(fmt::format("'{}'@'{}'", user, host));
}

void FailedAccounts::Report(SessionContext& session, const char* operation, bool as_note,
                            ErrorCode note) {
  if (names_.empty()) return;
  if (!as_note)
    throw MakeError(ErrorCode::kCannotUser, operation, fmt::to_string(fmt::join(names_, ",")));
  for (const std::string& name : names_) session.diagnostics().Note(note, name);
}

AccountEditor::AccountEditor(SessionContext& session)
    : session_(session), writer_(session.transaction().catalog_writer()) {
  writer_.LockTable("mysql", "user");
  accounts_ = session.transaction().catalog().Accounts();
}

sql::AccountName AccountEditor::ResolveName(const sql::AccountName& name) const {
  if (!name.is_current) return name;
  const std::string& account = session_.account();
  const size_t at = account.rfind('@');
  sql::AccountName current;
  current.user = std::string_view(account).substr(0, at);
  current.host = std::string_view(account).substr(at + 1);
  return current;
}

const Account* AccountEditor::Find(const sql::AccountName& name) const {
  const sql::AccountName named = ResolveName(name);
  return accounts_->Find(named.user, named.host);
}

void AccountEditor::Put(const Account& account) {
  writer_.PutAccount(account);
  accounts_ = session_.transaction().catalog().Accounts();
}

bool AccountEditor::IsOwn(const Account& account) const {
  return session_.account() == account.user + "@" + account.host;
}

/// Requires SYSTEM_USER to change another account that has SYSTEM_USER.
void AccountEditor::RequireMayChange(const Account& account) const {
  if (!IsOwn(account) && account.dynamic.contains("SYSTEM_USER")) {
    session_.RequirePrivilege("SYSTEM_USER", "", "", "");
  }
}

void AccountEditor::ApplyOptions(const sql::UserOptions& options, Account* account) {
  ApplyTls(options, account);
  ApplyLimits(options, &account->limits);
  ApplyExpiry(options, account);
  if (options.locked != sql::YesNo::kNotWritten)
    account->locked = options.locked == sql::YesNo::kYes;
  if (options.locked == sql::YesNo::kNo)
    account->policy.unlocked_us = session_.clock().WallMicros();
  if (options.has_comment) account->SetComment(options.comment_or_attribute);
  if (options.has_attribute && !account->MergeAttribute(options.comment_or_attribute))
    throw MakeError(ErrorCode::kInvalidUserAttributeJson);
}

void AccountEditor::CreateUsers(const sql::CreateUserStatement& tree) {
  std::vector<sql::AccountName> names;
  for (const sql::UserSpecification& user : tree.users) names.push_back(user.account);
  CheckDefinerUses(session_, "CREATE USER", names);
  FailedAccounts failed;
  for (const sql::UserSpecification& user : tree.users) {
    CheckAccountNameLength(user.account);
    if (Find(user.account) != nullptr) {
      failed.Add(user.account.user, user.account.host);
      continue;
    }
    Account account;
    account.user = user.account.user;
    account.host = user.account.host;
    ApplyPolicy(tree.options, &account.policy);  // First, because it applies to the password below.
    ApplyAuth(user.auth, /*is_new=*/true, &account);
    ApplyOptions(tree.options, &account);
    GrantDefaultRoles(tree.default_roles, &account);
    Put(account);
  }
  failed.Report(session_, "CREATE USER", tree.if_not_exists, ErrorCode::kUserAlreadyExists);
}

void AccountEditor::AlterUsers(const sql::AlterUserStatement& tree) {
  FailedAccounts failed;
  for (const sql::UserSpecification& user : tree.users) {
    const sql::AccountName name = ResolveName(user.account);
    const Account* found = Find(name);
    if (found == nullptr) {
      failed.Add(name.user, name.host);
      continue;
    }
    RequireMayChange(*found);
    Account account = *found;
    ApplyPolicy(tree.options, &account.policy);
    if (user.has_auth) ApplyAuth(user.auth, /*is_new=*/false, &account);
    ApplyOptions(tree.options, &account);
    if (tree.has_default_role) SetDefaultRoles(tree.default_role, tree.default_roles, &account);
    Put(account);
  }
  failed.Report(session_, "ALTER USER", tree.if_exists, ErrorCode::kUserDoesNotExist);
}

void AccountEditor::DropUsers(const NameList& names, bool if_exists, const char* operation) {
  CheckDefinerUses(session_, operation, {names.begin(), names.size()});
  FailedAccounts failed;
  for (const sql::AccountName& written : names) {
    const sql::AccountName name = ResolveName(written);
    const Account* found = Find(name);
    if (found == nullptr) {
      failed.Add(name.user, name.host);
      continue;
    }
    RequireMayChange(*found);
    RefuseBuiltinRole(*found, operation);
    const catalog::AccountName key{found->user, found->host};
    if (IsMandatory(key)) throw MakeError(ErrorCode::kMandatoryRole, key.first, key.second);
    writer_.DropAccount(Account(*found));
    // Revoke the dropped account from every account that has it as a role.
    accounts_ = session_.transaction().catalog().Accounts();
    const std::vector<Account> all = accounts_->accounts();
    for (Account account : all) {
      const bool held = account.roles.erase(key) > 0;
      const bool by_default = std::erase(account.default_roles, key) > 0;
      if (held || by_default) Put(account);
    }
  }
  failed.Report(session_, operation, if_exists, ErrorCode::kUserDoesNotExist);
}

void AccountEditor::RenameUsers(const sql::RenameUserStatement& tree) {
  std::vector<sql::AccountName> names;
  for (const sql::RenameUserItem& item : tree.items)
    names.insert(names.end(), {item.from, item.to});
  CheckDefinerUses(session_, "RENAME USER", names);
  FailedAccounts failed;
  for (const sql::RenameUserItem& item : tree.items) {
    CheckAccountNameLength(item.to);
    const Account* found = Find(item.from);
    if (found == nullptr || Find(item.to) != nullptr) {
      const sql::AccountName from = ResolveName(item.from);
      failed.Add(from.user, from.host);
      continue;
    }
    RequireMayChange(*found);
    RefuseBuiltinRole(*found, "RENAME USER");
    Account account = *found;
    const catalog::AccountName before{account.user, account.host};
    const catalog::AccountName after{std::string(item.to.user), std::string(item.to.host)};
    const bool itself = IsOwn(account);
    writer_.DropAccount(account);
    account.user = after.first;
    account.host = after.second;
    Put(account);
    if (itself) session_.RenameAccount(account.user, account.host);
    // Accounts that have the renamed account as a role keep it under its new name.
    const std::vector<Account> all = accounts_->accounts();
    for (Account holder : all) {
      const auto held = holder.roles.find(before);
      if (held == holder.roles.end()) continue;
      const bool admin = held->second;
      holder.roles.erase(held);
      holder.roles[after] = admin;
      std::replace(holder.default_roles.begin(), holder.default_roles.end(), before, after);
      Put(holder);
    }
  }
  failed.Report(session_, "RENAME USER", false, ErrorCode::kUserDoesNotExist);
}

}  // namespace sixfold::exec
