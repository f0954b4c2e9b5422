#include "core/engine/txn/state/metadata_locks.h"

#include <algorithm>
#include <utility>

#include "core/base/check.h"
#include "core/engine/txn/catalog/catalog_store.h"
#include "core/engine/txn/coordination.h"
#include "core/engine/txn/lock/definition_hold.h"
#include "core/engine/txn/lock/table_locks.h"
#include "core/engine/txn/state/temporary_tables.h"
#include "core/engine/txn/transaction_manager.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"

namespace sixfold::txn {

MetadataLocks::MetadataLocks(Transaction& transaction, const TransactionContext& context,
                             const StatementStack& statements, const StatementCounters& counters,
                             const PendingChanges& changes, ReadViews& views)
    : transaction_(transaction),
      context_(context),
      manager_(context.manager()),
      statements_(statements),
      counters_(counters),
      changes_(changes),
      views_(views) {}

const TableLocks* MetadataLocks::table_locks() const {
  const TableLocks* locks = context_.core()->table_locks.get();
  return locks == nullptr || locks->released() ? nullptr : locks;
}

LockWaitOptions MetadataLocks::WaitOptions(WaitFor what) const {
  const TransactionOptions& options = context_.options();
  return {.timeout_ms = options.metadata_wait_timeout_ms,
          .killed = options.killed,
          .waiting = options.waiting,
          .waiter = &views_,
          .waited_us = counters_.lock_wait_us(),
          .what = what};
}

LockOutcome MetadataLocks::Lock(std::string_view lock_key, LockMode mode, WaitFor what,
                                uint64_t extra_weight) {
  LockOwner& owner = context_.lock_owner();
  owner.set_weight(changes_.permanent().changes() + extra_weight);
  const LockOutcome outcome = manager_.locks().LockRecord(owner, lock_key, mode, WaitOptions(what));
  // Rolling back now lets the other transactions of the cycle continue at once.
  if (outcome == LockOutcome::kDeadlock) transaction_.Rollback();
  RequireHeld(outcome);
  return outcome;
}

void MetadataLocks::RequireWritableSchema(std::string_view schema) {
  const catalog::SchemaPtr now = manager_.catalog().Schema(schema).definition;
  if (now != nullptr && now->read_only) throw MakeError(ErrorCode::kSchemaReadOnly, schema);
}

LockOutcome MetadataLocks::LockSchemaName(std::string_view schema, LockMode mode) {
  const TableLocks* locks = table_locks();
  if (locks != nullptr && locks->scope() == TableLocks::Scope::kEverything) {
    throw MakeError(ErrorCode::kCantUpdateWithReadlock);
  }
  const LockOutcome outcome = Lock(SchemaLockKey(schema), mode, WaitFor::kSchemaMetadata);
  if (mode == LockMode::kIntendExclusive) RequireWritableSchema(schema);
  return outcome;
}

LockOutcome MetadataLocks::LockTableName(std::string_view schema, std::string_view table,
                                         LockMode mode) {
  const TableLocks* locks = table_locks();
  if (locks != nullptr && locks->Covers(schema, table, mode)) {
    // Table locks on the coordinator of several writers end with the connection to it.
    LockOwner& holder = context_.core()->table_locks->owner();
    if (holder.routing() == nullptr ||
        manager_.locks().HoldsRecord(holder, TableLockKey(schema, table), LockMode::kIntendShared))
      return LockOutcome::kAlreadyHeld;
  }
  const LockOutcome outcome = Lock(TableLockKey(schema, table), mode, WaitFor::kTableMetadata);
  if (outcome == LockOutcome::kGranted) counters_.Add(&StatementWork::immediate_table_locks);
  return outcome;
}

LockOutcome MetadataLocks::LockRoutineName(std::string_view schema, catalog::RoutineType type,
                                           std::string_view name, LockMode mode) {
  const WaitFor what = type == catalog::RoutineType::kFunction ? WaitFor::kFunctionMetadata
                                                               : WaitFor::kProcedureMetadata;
  return Lock(RoutineKey(schema, type, name), mode, what);
}

// ---- tables and routines in use ----

bool MetadataLocks::TableLocksInUse() const {
  const Coordination* const coordination = manager_.coordination();
  return table_locks() != nullptr ||
         manager_.table_lockers().load(std::memory_order_relaxed) != 0 ||
         (coordination != nullptr && coordination->OthersLockTables());
}

bool MetadataLocks::IsNameLocked(const NamedTable& named) const {
  return std::any_of(locked_names_.begin(), locked_names_.end(),
                     [&](const LockedTableName& locked) {
                       return locked.table == named.table && locked.schema == named.schema &&
                              (locked.writes || !named.writes);
                     });
}

void MetadataLocks::LockStatementTables(std::span<const NamedTable> tables) {
  const bool no_table_locks = table_locks() == nullptr;
  const auto is_locked = [this](const NamedTable& named) { return IsNameLocked(named); };
  if (no_table_locks && std::all_of(tables.begin(), tables.end(), is_locked)) return;
  std::vector<NamedTable> shared;
  for (const NamedTable& named : tables) {
    if (named.is_past) continue;
    const TemporaryTables* own = context_.options().temporary;
    if (own == nullptr || own->Find(named.schema, named.table) == nullptr) shared.push_back(named);
  }
  const bool changes = std::any_of(shared.begin(), shared.end(),
                                   [](const NamedTable& named) { return named.writes; });
  // LOCK TABLES does not list the tables of triggers and functions. They are locked on use.
  if (table_locks() != nullptr && !statements_.in_inner_statement()) {
    if (changes && !statements_.only_plans()) context_.RequireChangesAllowed();
    table_locks()->CheckNamed(shared);
  }
  if (statements_.only_plans()) return;
  if (manager_.is_writer() && changes) LockChangeIntention();
  bool waited = false;
  for (const NamedTable& named : shared) {
    if (no_table_locks && IsNameLocked(named)) continue;
    // A reader instance refuses the change with an error of its own.
    const bool writes = named.writes && manager_.is_writer();
    const LockMode mode =
        writes && !named.is_view ? LockMode::kIntendExclusive : LockMode::kIntendShared;
    waited |= LockTableName(named.schema, named.table, mode) == LockOutcome::kWaited;
    if (no_table_locks)
      locked_names_.push_back({std::string(named.schema), std::string(named.table), writes});
  }
  if (waited) views_.ForgetResolvedTables();
}

void MetadataLocks::LockForRowAccess(const catalog::TablePtr& table, LockMode intention) {
  DCHECK(intention == LockMode::kIntendShared || intention == LockMode::kIntendExclusive);
  if (table->temporary) return;
  if (intention == LockMode::kIntendExclusive) LockChangeIntention();
  for (const CheckedTable& checked : checked_tables_) {
    if (checked.intention != LockMode::kIntendExclusive && checked.intention != intention) continue;
    if (checked.table == table ||
        (checked.table->id == table->id && checked.table->version == table->version)) {
      return;
    }
  }
  const bool writes = intention == LockMode::kIntendExclusive;
  if (!IsNameLocked({table->schema, table->name, "", writes}))
    LockTableName(table->schema, table->name, intention);
  if (writes) RequireWritableSchema(table->schema);
  if (!changes_.catalog_changed()) {
    const auto now = manager_.catalog().Table(table->schema, table->name);
    if (now.definition == nullptr || now.definition->version != table->version) {
      throw MakeError(ErrorCode::kTableDefChanged);
    }
  }
  checked_tables_.push_back({table, intention});
}

void MetadataLocks::ForgetTable(TableId table) {
  std::erase_if(checked_tables_,
                [table](const CheckedTable& checked) { return checked.table->id == table; });
  views_.ForgetResolvedTable(table);
}

void MetadataLocks::LockRoutineForUse(std::string_view schema, catalog::RoutineType type,
                                      std::string_view name) {
  if (!manager_.is_writer()) return;
  std::string key = RoutineKey(schema, type, name);
  if (std::ranges::contains(routine_keys_, key)) return;
  if (LockRoutineName(schema, type, name, LockMode::kShared) == LockOutcome::kWaited)
    views_.ForgetResolvedTables();
  routine_keys_.push_back(std::move(key));
}

void MetadataLocks::ReleaseRoutineLocksAfter(size_t count) {
  for (; routine_keys_.size() > count; routine_keys_.pop_back())
    manager_.locks().UnlockRecord(context_.lock_owner(), routine_keys_.back());
}

std::unique_ptr<DefinitionHold> MetadataLocks::HoldTable(std::string_view schema,
                                                         std::string_view table) {
  const TemporaryTables* own = context_.options().temporary;
  if (!manager_.is_writer() || (own != nullptr && own->Find(schema, table) != nullptr)) return {};
  return Hold(TableLockKey(schema, table), LockMode::kIntendShared);
}

std::unique_ptr<DefinitionHold> MetadataLocks::HoldRoutine(std::string_view schema,
                                                           catalog::RoutineType type,
                                                           std::string_view name) {
  if (!manager_.is_writer()) return {};
  return Hold(RoutineKey(schema, type, name), LockMode::kShared);
}

std::unique_ptr<DefinitionHold> MetadataLocks::Hold(std::string_view lock_key, LockMode mode) {
  const LockWaitOptions wait_options = WaitOptions(WaitFor::kTableMetadata);
  auto hold = std::make_unique<DefinitionHold>(manager_, &context_.lock_owner(), lock_key, mode,
                                               wait_options);
  if (hold->waited()) views_.ForgetResolvedTables();
  return hold;
}

// ---- the global read lock ----

void MetadataLocks::LockChangeIntention() {
  if (has_change_intention_) return;
  const TableLocks* locks = table_locks();
  if (locks != nullptr && locks->scope() == TableLocks::Scope::kEverything) {
    throw MakeError(ErrorCode::kCantUpdateWithReadlock);
  }
  if (locks != nullptr && locks->has_change_intention()) return;
  Lock(InstanceLockKey(InstanceWide::kChanges), LockMode::kIntendExclusive,
       WaitFor::kGlobalReadLock);
  has_change_intention_ = true;
}

void MetadataLocks::ReleaseChangeIntention() {
  if (!std::exchange(has_change_intention_, false)) return;
  manager_.locks().UnlockRecord(context_.lock_owner(), InstanceLockKey(InstanceWide::kChanges));
}

void MetadataLocks::LockCommitIntention() {
  context_.CheckOpen();
  const TableLocks* locks = table_locks();
  if (locks != nullptr && locks->scope() == TableLocks::Scope::kEverything) return;
  // An autocommit statement keeps its intention to change data until its commit is decided.
  if (has_change_intention_) return;
  Lock(InstanceLockKey(InstanceWide::kCommits), LockMode::kIntendExclusive, WaitFor::kCommitLock);
}

// ---- DDL ----

bool MetadataLocks::HasExclusiveAccess(const catalog::TableDef& table) const {
  if (!changes_.catalog_changed()) return writes_hidden_table_;
  const TableLocks* locks = table_locks();
  if (locks != nullptr && locks->HoldsExclusiveMetadataLock(table.schema, table.name)) return true;
  return manager_.locks().HoldsRecord(context_.lock_owner(), TableLockKey(table.schema, table.name),
                                      LockMode::kExclusive);
}

void MetadataLocks::Downgrade(const catalog::TableDef& table, LockMode mode) {
  CHECK(!table.temporary);
  // The ChangeLog of a peer would not see the changes of the other writers.
  if (manager_.is_peer()) return;
  manager_.locks().DowngradeRecord(context_.lock_owner(), TableLockKey(table.schema, table.name),
                                   mode);
}

void MetadataLocks::UpgradeToExclusive(const catalog::TableDef& table) {
  constexpr uint64_t kAboveAnyChanges = uint64_t{1} << 62;
  CHECK(!table.temporary);
  if (HasExclusiveAccess(table)) return;
  Lock(TableLockKey(table.schema, table.name), LockMode::kExclusive, WaitFor::kTableMetadata,
       kAboveAnyChanges);
}

}  // namespace sixfold::txn
