// Implements GRANT and REVOKE of privileges at the four levels: global, schema, table (including
// columns) and routine.
#include <algorithm>

#include "core/base/versions/version_differences.h"
#include "core/engine/catalog/versioned_privileges.h"
#include "core/engine/exec/ddl/account/account_editor.h"
#include "core/engine/exec/ddl/version_rules.h"
#include "core/engine/plan/session_context.h"
#include "core/engine/plan/virtual_table.h"
#include "core/engine/txn/catalog/catalog_view.h"
#include "core/engine/txn/transaction.h"
#include "core/engine/types/error/diagnostics.h"
#include "core/engine/types/error/sql_error.h"
#include "core/engine/types/names.h"
#include "core/engine/types/text/collation.h"

namespace sixfold::exec {
namespace {

using catalog::Account;
using catalog::Privilege;
using catalog::PrivilegeSet;
using catalog::RoutineName;
using sql::GrantLevel;
using sql::GrantObject;

PrivilegeSet Only(Privilege privilege) {
  PrivilegeSet one;
  one.Add(privilege);
  return one;
}

/// The object named in the ON clause.
struct GrantTarget {
  enum class Kind { kGlobal, kSchema, kTable, kRoutine };

  Kind kind = Kind::kGlobal;
  std::string schema;
  std::string name;
  bool is_function = false;

  PrivilegeSet allowed() const {
    switch (kind) {
      case Kind::kGlobal:
        return catalog::kGlobalPrivileges;
      case Kind::kSchema:
        return catalog::kDatabasePrivileges;
      case Kind::kTable:
        return catalog::kTablePrivileges;
      case Kind::kRoutine:
        return catalog::kRoutinePrivileges;
    }
    return {};
  }
  RoutineName routine() const { return {schema, is_function, LowerName(name)}; }
};

template <typename Statement>
GrantTarget ResolveGrantTarget(const SessionContext& session, const Statement& tree) {
  GrantTarget target;
  if (tree.level == GrantLevel::kGlobal) {
    if (tree.object == GrantObject::kTable) return target;
    throw MakeError(ErrorCode::kIllegalGrantForTable);
  }
  target.schema =
      tree.name.schema.empty() ? std::string_view(session.current_schema()) : tree.name.schema;
  if (target.schema.empty()) throw MakeError(ErrorCode::kNoDbError);
  if (EqualNames(target.schema, "information_schema")) {
    throw MakeError(ErrorCode::kDbaccessDeniedError, session.user(), session.host(), target.schema);
  }
  target.kind = GrantTarget::Kind::kSchema;
  if (tree.level == GrantLevel::kDatabase) return target;
  target.name = tree.name.table;
  target.kind =
      tree.object == GrantObject::kTable ? GrantTarget::Kind::kTable : GrantTarget::Kind::kRoutine;
  target.is_function = tree.object == GrantObject::kFunction;
  return target;
}

/// The privileges that a statement lists, grouped by where the account stores them.
struct RequestedPrivileges {
  PrivilegeSet whole;                                         // Privileges on the whole object.
  std::vector<std::pair<std::string, PrivilegeSet>> columns;  // Privileges on single columns.
  std::vector<std::string> dynamic;                           // Dynamic privileges, in upper case.
};

void AddStatic(const GrantTarget& target, Privilege privilege, const sql::PrivilegeItem& item,
               RequestedPrivileges* requested) {
  if (!target.allowed().Has(privilege) && privilege != Privilege::kGrantOption) {
    throw target.kind == GrantTarget::Kind::kSchema
        ? MakeError(ErrorCode::kWrongUsage, "DB GRANT", "GLOBAL PRIVILEGES")
        : MakeError(ErrorCode::kIllegalGrantForTable);
  }
  if (item.columns.empty()) return requested->whole.Add(privilege);
  if (target.kind != GrantTarget::Kind::kTable || !catalog::kColumnPrivileges.Has(privilege)) {
    throw MakeError(ErrorCode::kWrongUsage, "COLUMN GRANT", "NON-COLUMN PRIVILEGES");
  }
  for (const std::string_view column : item.columns)
    requested->columns.emplace_back(column, Only(privilege));
}

template <typename Statement>
RequestedPrivileges CollectPrivileges(SessionContext& session, const GrantTarget& target,
                                      const Statement& tree) {
  const EngineVersion version = EngineVersionOf(session);
  const std::set<std::string> known = catalog::DynamicPrivilegesIn(version);
  RequestedPrivileges requested;
  if (tree.all) {
    requested.whole = target.allowed();
    if (target.kind == GrantTarget::Kind::kGlobal)
      requested.dynamic.assign(known.begin(), known.end());
  }
  for (const sql::PrivilegeItem& item : tree.privileges) {
    if (item.name == "USAGE") continue;
    const std::string name = UpperName(item.name);
    if (const auto privilege = catalog::FindPrivilege(name)) {
      AddStatic(target, *privilege, item, &requested);
      continue;
    }
    if (!ExistsIn(version, DifferenceKind::kPrivilege, name) && AcceptsAllVersions(session)) {
      for (std::string& equivalent : catalog::EquivalentPrivileges(version, name))
        requested.dynamic.push_back(std::move(equivalent));
      continue;
    }
    if (!known.contains(name)) throw MakeError(ErrorCode::kSyntaxError);
    if (target.kind != GrantTarget::Kind::kGlobal)
      throw MakeError(ErrorCode::kIllegalPrivilegeLevelFor, name);
    requested.dynamic.push_back(name);
  }
  return requested;
}

template <typename Statement>
void WarnIfSuperListed(SessionContext& session, const Statement& tree) {
  for (const sql::PrivilegeItem& item : tree.privileges) {
    if (UpperName(item.name) != "SUPER") continue;
    session.diagnostics().Add(types::Severity::kWarning, ErrorCode::kWarnDeprecatedSyntax,
                              "The SUPER privilege identifier is deprecated");
  }
}

void RequireOnRoutine(const Account& grantor, const GrantTarget& target, std::string_view name) {
  const Privilege privilege = catalog::FindPrivilege(name).value_or(Privilege::kGrantOption);
  if (catalog::AccountSet({}).HasOnRoutine(grantor, {}, privilege, target.routine())) return;
  throw MakeError(ErrorCode::kProcaccessDeniedError,
                  privilege == Privilege::kGrantOption ? "grant" : LowerName(name), grantor.user,
                  grantor.host, target.schema + "." + target.name);
}

/// Throws unless the grantor has GRANT OPTION and every listed privilege on the target.
void RequireMayGrant(SessionContext& session, const Account& grantor, const GrantTarget& target,
                     const RequestedPrivileges& requested) {
  const std::string table = target.kind == GrantTarget::Kind::kTable ? target.name : std::string();
  const auto require = [&](std::string_view privilege) {
    if (target.kind == GrantTarget::Kind::kSchema)
      return session.RequireOnSchemas(privilege, target.schema);
    if (target.kind == GrantTarget::Kind::kRoutine)
      return RequireOnRoutine(grantor, target, privilege);
    session.RequirePrivilege(privilege, target.schema, table, "");
  };
  require("GRANT OPTION");
  for (int i = 0; i < catalog::kPrivilegeCount; ++i) {
    const auto privilege = static_cast<Privilege>(i);
    if (requested.whole.Has(privilege)) require(catalog::PrivilegeName(privilege));
  }
  for (const std::string& name : requested.dynamic) session.RequirePrivilege(name, "", "", "");
  for (const auto& [column, set] : requested.columns) {
    for (int i = 0; i < catalog::kPrivilegeCount; ++i) {
      const auto privilege = static_cast<Privilege>(i);
      if (set.Has(privilege))
        session.RequirePrivilege(catalog::PrivilegeName(privilege), target.schema, table, column);
    }
  }
}

/// Throws unless the routine, table or columns exist. A table may be missing if the statement
/// grants CREATE on it.
void RequireObject(SessionContext& session, const GrantTarget& target,
                   const RequestedPrivileges& requested) {
  txn::CatalogView& catalog = session.transaction().catalog();
  if (target.kind == GrantTarget::Kind::kRoutine) {
    const auto type =
        target.is_function ? catalog::RoutineType::kFunction : catalog::RoutineType::kProcedure;
    if (catalog.FindRoutine(target.schema, type, target.name) != nullptr) return;
    throw MakeError(ErrorCode::kSpDoesNotExist, catalog::RoutineTypeName(type), target.name);
  }
  if (target.kind != GrantTarget::Kind::kTable) return;
  const catalog::TablePtr table = catalog.FindTable(target.schema, target.name);
  if (table != nullptr) {
    for (const auto& [column, set] : requested.columns) {
      const std::string& name = column;
      const bool known = std::any_of(table->columns.begin(), table->columns.end(),
                                     [&name](const auto& c) { return EqualNames(c.name, name); });
      if (!known) throw MakeError(ErrorCode::kBadFieldError, column, target.name);
    }
    return;
  }
  const bool is_virtual = session.virtual_tables().Find(target.schema, target.name) != nullptr;
  if (!requested.whole.Has(Privilege::kCreate) && !is_virtual &&
      catalog.FindView(target.schema, target.name) == nullptr) {
    throw MakeError(ErrorCode::kNoSuchTable, target.schema, target.name);
  }
}

void ChangeDynamic(const RequestedPrivileges& requested, bool grant, bool grant_option,
                   Account* account) {
  for (const std::string& name : requested.dynamic) {
    if (grant) {
      account->dynamic.insert(name);
      if (grant_option) account->dynamic_with_grant.insert(name);
    } else {
      account->dynamic.erase(name);
      account->dynamic_with_grant.erase(name);
    }
  }
}

PrivilegeSet RestrictedIn(const Account& account, const std::string& schema) {
  const auto found = account.restrictions.find(schema);
  return found == account.restrictions.end() ? PrivilegeSet() : found->second;
}

/// Updates the account's partial revokes; call it before `granted` is added globally. The account
/// inherits the grantor's restrictions on privileges that it did not have yet. Its restrictions on
/// `granted` are lifted in the schemas where the grantor is not restricted.
void InheritRestrictions(const Account& grantor, PrivilegeSet granted, Account* account) {
  for (auto& [schema, restricted] : account->restrictions)
    restricted.RemoveAll(PrivilegeSet(granted.bits() & ~RestrictedIn(grantor, schema).bits()));
  for (const auto& [schema, restricted] : grantor.restrictions) {
    PrivilegeSet lacking(restricted.bits() & granted.bits() & ~account->global.bits());
    if (const auto own = account->databases.find(schema); own != account->databases.end())
      lacking.RemoveAll(own->second);
    account->restrictions[schema].AddAll(lacking);
  }
  std::erase_if(account->restrictions, [](const auto& entry) { return entry.second.empty(); });
}

/// Throws unless `other` has all of the session's own restrictions on `granted`. GRANT ... AS may
/// add restrictions but must not remove any.
void RequireAsRestricted(const Account& own, const Account& other, PrivilegeSet granted) {
  for (const auto& [schema, restricted] : own.restrictions) {
    if ((restricted.bits() & granted.bits() & ~RestrictedIn(other, schema).bits()) != 0)
      throw MakeError(ErrorCode::kUnknownAuthIdOrAccessDeniedForGrantAs);
  }
}

void GrantAt(const GrantTarget& target, const RequestedPrivileges& requested, Account* account) {
  switch (target.kind) {
    case GrantTarget::Kind::kGlobal:
      return account->global.AddAll(requested.whole);
    case GrantTarget::Kind::kSchema: {
      // For a partially revoked privilege, it is enough to lift the restriction.
      PrivilegeSet rest = requested.whole;
      if (const auto held = account->restrictions.find(target.schema);
          held != account->restrictions.end()) {
        const PrivilegeSet lifted(held->second.bits() & requested.whole.bits());
        rest.RemoveAll(lifted);
        held->second.RemoveAll(lifted);
        if (held->second.empty()) account->restrictions.erase(held);
      }
      if (rest.empty()) return;  // USAGE
      return account->databases[target.schema].AddAll(rest);
    }
    case GrantTarget::Kind::kTable: {
      if (requested.whole.empty() && requested.columns.empty()) return;
      catalog::TableGrant& on_table = account->tables[{target.schema, target.name}];
      on_table.privileges.AddAll(requested.whole);
      for (const auto& [column, set] : requested.columns) on_table.columns[column].AddAll(set);
      return;
    }
    case GrantTarget::Kind::kRoutine:
      if (!requested.whole.empty()) account->routines[target.routine()].AddAll(requested.whole);
      return;
  }
}

/// Records a partial revoke of global privileges in one schema. Returns false if the account has
/// none of the privileges globally.
bool AddPartialRevoke(const GrantTarget& target, PrivilegeSet taken, Account* account) {
  PrivilegeSet restricted(taken.bits() & account->global.bits());
  restricted.Remove(Privilege::kGrantOption);
  if (restricted.empty()) return false;
  account->restrictions[target.schema].AddAll(restricted);
  return true;
}

void RevokeOnTable(const GrantTarget& target, const RequestedPrivileges& requested, bool all,
                   Account* account) {
  const auto held = account->tables.find({target.schema, target.name});
  if (held == account->tables.end()) {
    throw MakeError(ErrorCode::kNonexistingTableGrant, account->user, account->host, target.name);
  }
  catalog::TableGrant& on_table = held->second;
  on_table.privileges.RemoveAll(requested.whole);
  for (auto& [column, set] : on_table.columns) set.RemoveAll(requested.whole);
  if (all) on_table.columns.clear();
  for (const auto& [column, set] : requested.columns) on_table.columns[column].RemoveAll(set);
  std::erase_if(on_table.columns, [](const auto& entry) { return entry.second.empty(); });
  if (on_table.privileges.empty() && on_table.columns.empty()) account->tables.erase(held);
}

void RevokeAt(const GrantTarget& target, const RequestedPrivileges& requested, bool all,
              bool partial, Account* account) {
  switch (target.kind) {
    case GrantTarget::Kind::kGlobal:
      account->global.RemoveAll(requested.whole);
      for (auto& [schema, set] : account->restrictions)
        set = PrivilegeSet(set.bits() & account->global.bits());
      std::erase_if(account->restrictions, [](const auto& entry) { return entry.second.empty(); });
      return;
    case GrantTarget::Kind::kSchema: {
      const auto held = account->databases.find(target.schema);
      const bool restricted = partial && AddPartialRevoke(target, requested.whole, account);
      if (held == account->databases.end()) {
        if (restricted) return;
        throw MakeError(ErrorCode::kNonexistingGrant, account->user, account->host);
      }
      held->second.RemoveAll(requested.whole);
      if (held->second.empty()) account->databases.erase(held);
      return;
    }
    case GrantTarget::Kind::kTable:
      return RevokeOnTable(target, requested, all, account);
    case GrantTarget::Kind::kRoutine: {
      const auto held = account->routines.find(target.routine());
      if (held == account->routines.end()) {
        throw MakeError(ErrorCode::kNonexistingProcGrant, account->user, account->host,
                        target.name);
      }
      held->second.RemoveAll(requested.whole);
      if (held->second.empty()) account->routines.erase(held);
    }
  }
}

void RevokeEverything(Account* account) {
  account->global = PrivilegeSet();
  account->dynamic.clear();
  account->dynamic_with_grant.clear();
  account->databases.clear();
  account->tables.clear();
  account->routines.clear();
  account->restrictions.clear();
}

}  // namespace

Account AccountEditor::Grantor() const {
  sql::AccountName current;
  current.is_current = true;
  const Account* own = Find(current);
  return own == nullptr ? Account() : accounts_->WithRoles(*own, session_.active_roles());
}

Account AccountEditor::GrantorFromAsClause(const sql::GrantStatement& tree) const {
  if (const Account* named = Find(tree.as_user)) {
    if (const auto roles = ChosenRoles(*named, tree.as_choice, tree.as_roles))
      return accounts_->WithRoles(*named, *roles);
  }
  throw MakeError(ErrorCode::kUnknownAuthIdOrAccessDeniedForGrantAs);
}

void AccountEditor::Grant(const sql::GrantStatement& tree) {
  if (tree.proxy) throw MakeError(ErrorCode::kNotSupportedYet, "GRANT PROXY");
  if (tree.roles) return GrantRoles(tree);
  WarnIfSuperListed(session_, tree);
  const GrantTarget target = ResolveGrantTarget(session_, tree);
  RequestedPrivileges requested = CollectPrivileges(session_, target, tree);
  if (tree.with_grant_option) requested.whole.Add(Privilege::kGrantOption);
  const bool is_global = target.kind == GrantTarget::Kind::kGlobal;
  if (tree.has_as && !is_global) throw MakeError(ErrorCode::kUnsupportedUseOfGrantAs);
  const Account own = Grantor();
  RequireMayGrant(session_, own, target, requested);
  RequireObject(session_, target, requested);
  const Account grantor = tree.has_as ? GrantorFromAsClause(tree) : own;
  RequireAsRestricted(own, grantor, requested.whole);
  auto auth = tree.grantee_auths.begin();
  for (const sql::AccountName& grantee : tree.grantees) {
    const sql::AuthOption* identified = auth == tree.grantee_auths.end() ? nullptr : *auth++;
    const Account* found = Find(grantee);
    // Scripts written for MySQL 5.7 create users with GRANT ... IDENTIFIED BY.
    if (found == nullptr && identified == nullptr)
      throw MakeError(ErrorCode::kCantCreateUserWithGrant);
    Account account;
    if (found != nullptr) {
      RequireMayChange(*found);
      if (identified != nullptr) RequireMayChangeAuth(*identified, *found);
      account = *found;
    } else {
      session_.RequirePrivilege("CREATE USER", "", "", "");
      account.user = grantee.user;
      account.host = grantee.host;
    }
    if (identified != nullptr) ApplyAuth(*identified, found == nullptr, &account);
    if (is_global) InheritRestrictions(grantor, requested.whole, &account);
    GrantAt(target, requested, &account);
    ChangeDynamic(requested, true, tree.with_grant_option, &account);
    Put(account);
  }
}

void AccountEditor::Revoke(const sql::RevokeStatement& tree) {
  if (tree.proxy) throw MakeError(ErrorCode::kNotSupportedYet, "REVOKE PROXY");
  if (tree.roles) return RevokeRoles(tree);
  WarnIfSuperListed(session_, tree);
  GrantTarget target;
  RequestedPrivileges requested;
  if (tree.all_and_grant_option) {
    session_.RequirePrivilege("CREATE USER", "", "", "");
  } else {
    target = ResolveGrantTarget(session_, tree);
    requested = CollectPrivileges(session_, target, tree);
    RequireMayGrant(session_, Grantor(), target, requested);
  }
  const bool partial = session_.UnsignedVariable("partial_revokes") != 0;
  for (const sql::AccountName& grantee : tree.grantees) {
    const Account* found = Find(grantee);
    if (found == nullptr) {
      const sql::AccountName name = ResolveName(grantee);
      if (tree.ignore_unknown_user) {
        session_.diagnostics().Warn(ErrorCode::kUserDoesNotExist,
                                    fmt::format("'{}'@'{}'", name.user, name.host));
        continue;
      }
      if (tree.all_and_grant_option) throw MakeError(ErrorCode::kRevokeGrants);
      throw MakeError(ErrorCode::kNonexistingGrant, name.user, name.host);
    }
    RequireMayChange(*found);
    Account account = *found;
    if (tree.all_and_grant_option) {
      RevokeEverything(&account);
    } else {
      try {
        RevokeAt(target, requested, tree.all, partial, &account);
      } catch (const SqlError& error) {
        const bool missing = error.code() == ErrorCode::kNonexistingGrant ||
                             error.code() == ErrorCode::kNonexistingTableGrant ||
                             error.code() == ErrorCode::kNonexistingProcGrant;
        if (!tree.if_exists || !missing) throw;
        session_.diagnostics().Add(types::Severity::kWarning, error.code(), error.message());
        continue;
      }
      ChangeDynamic(requested, false, false, &account);
    }
    Put(account);
  }
}

}  // namespace sixfold::exec
