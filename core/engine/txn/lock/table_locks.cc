#include "core/engine/txn/lock/table_locks.h"

#include <algorithm>
#include <tuple>

#include "core/base/check.h"
#include "core/engine/txn/catalog/catalog_store.h"
#include "core/engine/txn/transaction_manager.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"

namespace sixfold::txn {
namespace {

bool IsTable(const TableLocks::LockSpec& entry, std::string_view schema, std::string_view table) {
  return !entry.is_view && entry.schema == schema && entry.table == table;
}

std::string_view NameOf(const TableLocks::LockSpec& entry) {
  return entry.alias.empty() ? entry.table : entry.alias;
}

void RequireUniqueNames(std::span<const TableLocks::LockSpec> wanted) {
  for (size_t i = 0; i < wanted.size(); ++i) {
    for (size_t j = 0; j < i; ++j) {
      if (!wanted[i].alias.empty() && wanted[i].schema == wanted[j].schema &&
          wanted[i].alias == wanted[j].alias) {
        throw MakeError(ErrorCode::kNonuniqTable, wanted[i].alias);
      }
    }
  }
}

}  // namespace

TableLocks::TableLocks(TransactionManager& manager, Scope scope, ConnectionId connection)
    : manager_(manager), scope_(scope), owner_(manager.NewTransactionId()) {
  owner_.set_connection(connection);
  if (scope_ == Scope::kNamed) manager_.table_lockers().fetch_add(1);
}

TableLocks::~TableLocks() { Release(); }

void TableLocks::Release() {
  if (released_) return;
  released_ = true;
  tables_.clear();
  manager_.locks().ReleaseAll(owner_);
  if (scope_ == Scope::kNamed) manager_.table_lockers().fetch_sub(1);
}

void TableLocks::LockKey(std::string_view key, LockMode mode, const LockWaitOptions& wait_options,
                         WaitFor what) {
  LockWaitOptions own = wait_options;
  own.what = what;
  RequireHeld(manager_.locks().LockRecord(owner_, key, mode, own));
}

void TableLocks::Lock(std::vector<LockSpec> wanted, const LockWaitOptions& wait_options) {
  RequireUniqueNames(wanted);
  tables_.insert(tables_.end(), wanted.begin(), wanted.end());
  // All sessions lock in the same order, to avoid deadlocks. The strongest lock on a table comes
  // first, so that it never needs an upgrade.
  std::sort(tables_.begin(), tables_.end(), [](const LockSpec& a, const LockSpec& b) {
    return std::tie(a.schema, a.table, b.write) < std::tie(b.schema, b.table, a.write);
  });
  const auto writes = [](const LockSpec& entry) { return entry.write; };
  if (!has_change_intention_ && std::any_of(tables_.begin(), tables_.end(), writes)) {
    LockKey(InstanceLockKey(InstanceWide::kChanges), LockMode::kIntendExclusive, wait_options,
            WaitFor::kGlobalReadLock);
    has_change_intention_ = true;
  }
  for (const LockSpec& entry : tables_) {
    if (entry.write)
      LockKey(SchemaLockKey(entry.schema), LockMode::kIntendExclusive, wait_options,
              WaitFor::kSchemaMetadata);
    const LockMode mode = entry.is_view ? LockMode::kIntendShared  // only the definition
                          : entry.write ? LockMode::kExclusive
                                        : LockMode::kShared;
    LockKey(TableLockKey(entry.schema, entry.table), mode, wait_options);
  }
}

void TableLocks::LockEverything(const LockWaitOptions& wait_options) {
  CHECK(scope_ == Scope::kEverything);
  LockKey(InstanceLockKey(InstanceWide::kChanges), LockMode::kShared, wait_options,
          WaitFor::kGlobalReadLock);
  LockKey(InstanceLockKey(InstanceWide::kCommits), LockMode::kShared, wait_options,
          WaitFor::kCommitLock);
}

bool TableLocks::HasView(std::string_view schema, std::string_view view) const {
  return std::any_of(tables_.begin(), tables_.end(), [&](const LockSpec& entry) {
    return entry.is_view && entry.schema == schema && entry.table == view;
  });
}

std::vector<TableLocks::LockSpec> TableLocks::Renamed(std::string_view schema,
                                                      std::string_view table,
                                                      std::string_view new_schema,
                                                      std::string_view new_table) const {
  std::vector<LockSpec> renamed{
      {std::string(new_schema), std::string(new_table), std::string(new_table), true}};
  for (const LockSpec& entry : tables_) {
    if (!IsTable(entry, schema, table) || NameOf(entry) == table) continue;
    renamed.push_back({renamed[0].schema, renamed[0].table, entry.alias, entry.write});
  }
  return renamed;
}

void TableLocks::Forget(std::string_view schema, std::string_view table) {
  const auto gone = [&](const LockSpec& entry) { return IsTable(entry, schema, table); };
  if (std::erase_if(tables_, gone) == 0) return;
  manager_.locks().UnlockRecord(owner_, TableLockKey(schema, table));
}

void TableLocks::CheckNamed(std::span<const Transaction::NamedTable> tables) const {
  if (scope_ == Scope::kEverything) return;
  std::vector<const LockSpec*> used;
  for (const Transaction::NamedTable& named : tables) {
    if (named.is_view) {
      if (named.alias.empty() || HasView(named.schema, named.table)) continue;
      throw MakeError(ErrorCode::kTableNotLocked, named.alias);
    }
    const auto entry = std::find_if(tables_.begin(), tables_.end(), [&](const LockSpec& e) {
      return IsTable(e, named.schema, named.table) &&
             (named.alias.empty() || NameOf(e) == named.alias);
    });
    const std::string_view name = named.alias.empty() ? named.table : named.alias;
    if (entry == tables_.end()) throw MakeError(ErrorCode::kTableNotLocked, name);
    if (named.alias.empty()) continue;
    if (std::ranges::contains(used, &*entry)) {
      throw MakeError(ErrorCode::kTableNotLocked, name);
    }
    if (named.writes && !entry->write) {
      throw MakeError(ErrorCode::kTableNotLockedForWrite, name);
    }
    used.push_back(&*entry);
  }
}

void TableLocks::CheckChanged(std::string_view schema, std::string_view table) const {
  if (scope_ == Scope::kEverything) throw MakeError(ErrorCode::kCantUpdateWithReadlock);
  const LockMode held = Held(schema, table);
  if (held == LockMode::kNone) throw MakeError(ErrorCode::kTableNotLocked, table);
  if (held != LockMode::kExclusive) throw MakeError(ErrorCode::kTableNotLockedForWrite, table);
}

LockMode TableLocks::Held(std::string_view schema, std::string_view table) const {
  LockMode held = LockMode::kNone;
  for (const LockSpec& entry : tables_) {
    if (!IsTable(entry, schema, table)) continue;
    if (entry.write) return LockMode::kExclusive;
    held = LockMode::kShared;
  }
  return held;
}

bool TableLocks::Covers(std::string_view schema, std::string_view table, LockMode mode) const {
  const bool reads = mode == LockMode::kIntendShared || mode == LockMode::kShared;
  if (scope_ == Scope::kEverything && !reads) {
    throw MakeError(ErrorCode::kCantUpdateWithReadlock);
  }
  switch (Held(schema, table)) {
    case LockMode::kExclusive:
      return true;
    case LockMode::kShared:
      if (!reads) throw MakeError(ErrorCode::kTableNotLockedForWrite, table);
      return true;
    default:
      return false;  // A table that is reached through a foreign key is locked on use.
  }
}

bool TableLocks::HoldsExclusiveMetadataLock(std::string_view schema, std::string_view table) const {
  return Held(schema, table) == LockMode::kExclusive;
}

}  // namespace sixfold::txn
