// Executes LOCK TABLES, UNLOCK TABLES and LOCK INSTANCE, and checks the DDL statements of a session
// that holds table locks. Such a statement needs a WRITE lock on each table that it changes.
#include "core/server/statements/table_lock_statements.h"

#include <algorithm>
#include <set>
#include <utility>

#include "core/engine/exec/ddl.h"
#include "core/engine/exec/statement.h"
#include "core/engine/sql/ast/statement_traits.h"
#include "core/engine/txn/catalog/catalog_view.h"
#include "core/engine/txn/catalog/missing_table.h"
#include "core/engine/txn/lock/instance_lock.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"
#include "core/server/auth/accounts.h"
#include "core/server/dispatch/statement_runner.h"
#include "core/server/dispatch/with_catalog.h"
#include "core/server/instance.h"
#include "core/server/server.h"
#include "core/server/session/session.h"
#include "core/server/system_tables/visible_tables.h"
#include "core/server/variables/variable_ids.h"

namespace sixfold::server {
namespace {

using sql::Statement;
using txn::TableLocks;

/// Appends the lock requests for one item of LOCK TABLES. A temporary table is private to the
/// session and needs no lock.
void AddLockRequest(Session& session, const FullName& name, std::string_view alias, bool write,
                    std::vector<TableLocks::LockSpec>* wanted) {
  session.RequirePrivilege("LOCK TABLES", name.first, "", "");
  session.RequirePrivilege("SELECT", name.first, name.second, "");
  txn::CatalogView& catalog = session.transaction().catalog();
  const catalog::TablePtr table = catalog.FindTable(name.first, name.second);
  if (table == nullptr) {
    if (catalog.FindView(name.first, name.second) != nullptr)
      return AddViewToLock(session, name, alias, write, wanted);
    // System tables are read without a lock, but dump programs request one anyway.
    if (session.virtual_tables().Has(name.first, name.second)) return;
    txn::ThrowMissingTable(catalog, name.first, name.second);
  }
  if (table->temporary) {
    for (const auto& [schema, part] : table->merge.tables)
      wanted->push_back({schema, part, "", write});
    return;
  }
  if (write && !session.server().instance().accepts_writes()) {
    throw MakeError(ErrorCode::kOptionPreventsStatement, "--read-only");
  }
  wanted->push_back(
      {name.first, name.second, std::string(alias.empty() ? name.second : alias), write});
}

/// Appends lock requests for the underlying tables of the MERGE tables in `wanted`.
void AddMergeChildTables(Session& session, std::vector<TableLocks::LockSpec>* wanted) {
  for (size_t i = 0; i < wanted->size(); ++i) {
    const TableLocks::LockSpec merge = (*wanted)[i];
    const auto table = session.transaction().catalog().FindTable(merge.schema, merge.table);
    if (table == nullptr) continue;
    for (const std::pair<std::string, std::string>& part : table->merge.tables) {
      const bool named = std::any_of(wanted->begin(), wanted->end(), [&](const auto& other) {
        return other.schema == part.first && other.table == part.second &&
               other.alias == part.second;
      });
      if (!named) wanted->push_back({part.first, part.second, part.second, merge.write});
    }
  }
}

}  // namespace

FullName ResolvedName(Session& session, const sql::TableName& name) {
  const std::string_view schema =
      name.schema.empty() ? std::string_view(session.current_schema()) : name.schema;
  if (schema.empty()) throw MakeError(ErrorCode::kNoDbError);
  return {std::string(schema), std::string(name.table)};
}

void AddViewToLock(Session& session, const FullName& view, std::string_view alias, bool write,
                   std::vector<TableLocks::LockSpec>* wanted) {
  WithPlan(session, QueryOver(view.first, view.second), [&](const exec::PreparedStatement& plan) {
    for (const auto& used : plan.tables()) {
      const bool itself = !used.alias.empty();
      wanted->push_back({std::string(used.schema), std::string(used.table),
                         std::string(itself && !alias.empty() ? alias : used.alias),
                         write && !used.is_view, used.is_view});
    }
  });
}

void LockNamedTables(Session& session, std::vector<TableLocks::LockSpec> wanted) {
  auto locks = std::make_shared<TableLocks>(*session.server().instance().transactions(),
                                            TableLocks::Scope::kNamed, session.connection_id());
  const size_t count = wanted.size();
  locks->Lock(std::move(wanted), session.MetadataLockWaitOptions());
  if (session.activity().waits().statement_lock_ns() == 0)
    session.work().immediate_table_locks += count;
  session.resources().set_table_locks(std::move(locks));
}

std::vector<std::pair<FullName, FullName>> TablesRenamedBy(Session& session,
                                                           const Statement& tree) {
  std::vector<std::pair<FullName, FullName>> renames;
  if (const auto* rename = sql::TryAs<sql::RenameTableStatement>(&tree)) {
    for (const sql::RenameItem& item : rename->items) {
      renames.push_back({ResolvedName(session, item.from), ResolvedName(session, item.to)});
    }
  } else if (const auto* alter = sql::TryAs<sql::AlterTableStatement>(&tree)) {
    for (const sql::AlterItem* item : alter->items) {
      if (item->action != sql::AlterAction::kRenameTable) continue;
      const FullName from = ResolvedName(session, alter->name);
      if (session.resources().HasTemporaryTable(from.first, from.second))
        continue;  // A temporary table is not visible to other sessions.
      renames.push_back({from, ResolvedName(session, item->table)});
    }
  }
  return renames;
}

std::vector<FullName> TablesChangedBy(Session& session, const Statement& tree) {
  using Kind = Statement::Kind;
  std::vector<FullName> names;
  const auto add = [&](const sql::TableName& name) {
    names.push_back(ResolvedName(session, name));
  };
  switch (tree.kind) {
    case Kind::kCreateTable:
      add(sql::As<sql::CreateTableStatement>(tree).name);
      break;
    case Kind::kAlterTable:
      add(sql::As<sql::AlterTableStatement>(tree).name);
      break;
    case Kind::kDropTable:
      for (const sql::TableName& name : sql::As<sql::DropTableStatement>(tree).tables) add(name);
      break;
    case Kind::kTruncateTable:
      add(sql::As<sql::TruncateTableStatement>(tree).table);
      break;
    case Kind::kCreateIndex:
      add(sql::As<sql::CreateIndexStatement>(tree).table);
      break;
    case Kind::kDropIndex:
      add(sql::As<sql::DropIndexStatement>(tree).table);
      break;
    case Kind::kCreateView:
      add(sql::As<sql::CreateViewStatement>(tree).name);
      break;
    default:
      break;
  }
  return names;
}

bool ChangesTemporaryTablesOnly(Session& session, const Statement& tree) {
  if (tree.kind == Statement::Kind::kCreateTable || tree.kind == Statement::Kind::kCreateView)
    return false;
  const std::vector<FullName> names = TablesChangedBy(session, tree);
  return !names.empty() && std::all_of(names.begin(), names.end(), [&](const FullName& name) {
    return session.resources().HasTemporaryTable(name.first, name.second);
  });
}

exec::StatementResult LockTables(StatementContext& context,
                                 const sql::LockTablesStatement& statement) {
  Session& session = context.session;
  context.runner.committer().CommitAndWait();
  if (session.resources().HasLockedTables()) session.resources().ReleaseTableLocks();
  std::vector<TableLocks::LockSpec> wanted = WithCatalog(session, [&](txn::CatalogView&) {
    std::vector<TableLocks::LockSpec> named;
    for (const sql::LockTableItem& item : statement.items) {
      AddLockRequest(session, ResolvedName(session, item.table), item.alias,
                     item.lock == sql::TableLock::kWrite, &named);
    }
    AddMergeChildTables(session, &named);
    if (session.transaction_state().read_only() &&
        std::ranges::any_of(named, &TableLocks::LockSpec::write))
      throw MakeError(ErrorCode::kCantExecuteInReadOnlyTransaction);
    return named;
  });
  if (session.resources().table_locks() == nullptr) {
    LockNamedTables(session, std::move(wanted));
  } else if (std::any_of(wanted.begin(), wanted.end(), [](const auto& w) { return w.write; })) {
    throw MakeError(ErrorCode::kCantUpdateWithReadlock);
  }  // Otherwise the global read lock remains in place and is sufficient.
  return {};
}

exec::StatementResult UnlockTables(StatementContext& context) {
  // Releasing the global read lock does not commit: an open transaction continues.
  if (context.session.resources().HasLockedTables()) context.runner.committer().CommitAndWait();
  context.session.resources().ReleaseTableLocks();
  return {};
}

exec::StatementResult LockInstance(StatementContext& context,
                                   const sql::LockInstanceStatement& statement) {
  Session& session = context.session;
  const BoundAccount& bound = context.server.accounts().Bound(session);
  if (!bound.set->HasDynamic(bound.account, bound.active_roles, "BACKUP_ADMIN")) {
    throw MakeError(ErrorCode::kSpecificAccessDeniedError, "BACKUP_ADMIN");
  }
  if (statement.unlock) {
    session.resources().set_backup_lock(nullptr);
  } else if (session.resources().backup_lock() == nullptr) {
    auto lock = std::make_unique<txn::InstanceLock>(*context.server.instance().transactions());
    lock->LockForBackup(session.MetadataLockWaitOptions());
    session.resources().set_backup_lock(std::move(lock));
  }
  return {};
}

namespace {

/// Rejects the statements that are not allowed under LOCK TABLES. Throws ER_TABLE_NOT_LOCKED (1100)
/// for account statements, whose tables cannot be locked, and ER_LOCK_OR_ACTIVE_TRANSACTION (1192)
/// for the others.
void RequireAllowedUnderLockTables(const Statement& tree) {
  if (sql::HasTrait(tree, sql::Trait::kAccountManagement))
    throw MakeError(ErrorCode::kTableNotLocked, "user");
  if (sql::HasTrait(tree, sql::Trait::kForbiddenUnderLockTables))
    throw MakeError(ErrorCode::kLockOrActiveTransaction);
}

/// Returns the table whose triggers the statement changes, or an empty list.
std::vector<FullName> TableOfTriggers(Session& session, const Statement& tree) {
  if (const auto* create = sql::TryAs<sql::CreateTriggerStatement>(&tree)) {
    const std::string schema = ResolvedName(session, create->name).first;
    return {{schema, std::string(create->table.table)}};
  }
  const auto* drop = sql::TryAs<sql::DropRoutineStatement>(&tree);
  if (drop == nullptr) return {};
  const FullName trigger = ResolvedName(session, drop->name);
  return WithCatalog(session, [&](txn::CatalogView& catalog) {
    std::vector<FullName> tables;
    for (const catalog::TablePtr& table : catalog.ListTables(trigger.first)) {
      const bool has = std::ranges::any_of(
          table->triggers, [&](const auto& one) { return one.name == trigger.second; });
      if (has) tables.push_back({table->schema, table->name});
    }
    return tables;
  });
}

}  // namespace

LockedTablesDdlGuard::LockedTablesDdlGuard(Session& session, const Statement& tree)
    : session_(session) {
  using Kind = Statement::Kind;
  if (!session.resources().HasLockedTables()) return;
  RequireAllowedUnderLockTables(tree);
  TableLocks& locks = *session.resources().table_locks();
  for (const FullName& name : TablesChangedBy(session, tree)) {
    // CREATE TABLE for a locked table changes nothing; it only reports that the table exists.
    if (tree.kind == Kind::kCreateTable && locks.Has(name.first, name.second)) continue;
    if (!session.resources().HasTemporaryTable(name.first, name.second)) {
      locks.CheckChanged(name.first, name.second);
      if (tree.kind == Kind::kDropTable) removed_.push_back(name);
    }
  }
  for (const FullName& name : TableOfTriggers(session, tree)) {
    locks.CheckChanged(name.first, name.second);
  }
  LockNewNames(TablesRenamedBy(session, tree));
}

// A renamed table stays locked, under its new name.
void LockedTablesDdlGuard::LockNewNames(const std::vector<std::pair<FullName, FullName>>& renames) {
  TableLocks& locks = *session_.resources().table_locks();
  std::set<FullName> names, live;
  for (const auto& [from, to] : renames) {
    locks.CheckChanged(from.first, from.second);
    if (!locks.HoldsExclusiveMetadataLock(to.first, to.second)) {
      locks.Lock(locks.Renamed(from.first, from.second, to.first, to.second),
                 session_.MetadataLockWaitOptions());
      added_.push_back(to);
    }
    names.insert({from, to});
    live.erase(from);
    live.insert(to);
  }
  for (const FullName& name : names) {
    if (!live.contains(name)) removed_.push_back(name);
  }
}

LockedTablesDdlGuard::~LockedTablesDdlGuard() {
  if (session_.resources().table_locks() == nullptr) return;
  for (const FullName& name : added_)
    session_.resources().table_locks()->Forget(name.first, name.second);
}

void LockedTablesDdlGuard::Committed() {
  for (const FullName& name : removed_)
    session_.resources().table_locks()->Forget(name.first, name.second);
  added_.clear();
  // Dropping the last locked table has the same effect as UNLOCK TABLES.
  if (!removed_.empty() && session_.resources().table_locks()->empty())
    session_.resources().ReleaseTableLocks();
}

}  // namespace sixfold::server
