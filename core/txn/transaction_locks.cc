// The locks of a VolumeTransaction: metadata locks on schemas and tables (a definition stays as it
// is while somebody uses it), what announces changes and commits to those who hold them off, and
// how a lock that was not granted becomes an error.
#include <algorithm>

#include "core/base/work_monitor.h"
#include "core/txn/lock/definition_hold.h"
#include "core/txn/table/temporary_tables.h"
#include "core/txn/transaction_manager.h"
#include "core/txn/volume_transaction.h"
#include "core/types/error/error_codes.h"
#include "core/types/error/sql_error.h"

namespace sixfold::txn {

void VolumeTransaction::CheckInterrupted() const {
  NoteProgress();
  CountWork();
  if (options_.killed != nullptr && options_.killed->load(std::memory_order_relaxed) != 0) {
    throw MakeError(ErrorCode::kQueryInterrupted);
  }
}

LockPatience VolumeTransaction::Patience(LockWait wait) {
  return {wait,
          options_.lock_wait_timeout_ms,
          options_.killed,
          options_.waiting,
          this,
          WaitedUs(),
          WaitFor::kRow};
}

void VolumeTransaction::RequireLock(LockOutcome outcome, LockWait wait) {
  if (outcome == LockOutcome::kUnavailable) {
    if (wait == LockWait::kSkipLocked) return;
    throw MakeError(ErrorCode::kLockNowait);
  }
  // The other transactions of the cycle go on at once.
  if (outcome == LockOutcome::kDeadlock) Rollback();
  RequireHeld(outcome);
}

void VolumeTransaction::RequireWritable() {
  RequireWriter();
  if (options_.read_only) throw MakeError(ErrorCode::kCantExecuteInReadOnlyTransaction);
  RequireChangesAllowed();
}

void VolumeTransaction::RequireChangesAllowed() {
  if (options_.changes_refused != nullptr && *options_.changes_refused)
    throw MakeError(ErrorCode::kOptionPreventsStatement, "--read-only");
}

void VolumeTransaction::RequireWriter() {
  CheckOpen();
  if (!manager_.is_writer()) {
    throw MakeError(ErrorCode::kOptionPreventsStatement, "--read-only");
  }
}

void VolumeTransaction::RequireWritableSchema(std::string_view schema) {
  const catalog::SchemaPtr now = manager_.catalog().Schema(schema).definition;
  if (now != nullptr && now->read_only) throw MakeError(ErrorCode::kSchemaReadOnly, schema);
}

LockOutcome VolumeTransaction::LockMetadata(std::string_view lock_key, LockMode mode, WaitFor what,
                                            uint64_t extra_weight) {
  core_->owner.set_weight(changes_.changes() + extra_weight);
  const LockPatience patience{LockWait::kWait,
                              options_.metadata_wait_timeout_ms,
                              options_.killed,
                              options_.waiting,
                              this,
                              WaitedUs(),
                              what};
  const LockOutcome outcome = manager_.locks().LockRecord(core_->owner, lock_key, mode, patience);
  RequireLock(outcome, LockWait::kWait);
  return outcome;
}

LockOutcome VolumeTransaction::LockSchemaName(std::string_view schema, LockMode mode) {
  const TableLocks* locks = table_locks();
  if (locks != nullptr && locks->scope() == TableLocks::Scope::kEverything) {
    throw MakeError(ErrorCode::kCantUpdateWithReadlock);
  }
  const LockOutcome outcome = LockMetadata(SchemaLockKey(schema), mode, WaitFor::kSchemaMetadata);
  if (mode == LockMode::kIntendExclusive) RequireWritableSchema(schema);
  return outcome;
}

LockOutcome VolumeTransaction::LockTableName(std::string_view schema, std::string_view table,
                                             LockMode mode) {
  const TableLocks* locks = table_locks();
  if (locks != nullptr && locks->Covers(schema, table, mode)) return LockOutcome::kAlreadyHeld;
  const LockOutcome outcome =
      LockMetadata(TableLockKey(schema, table), mode, WaitFor::kTableMetadata);
  if (outcome == LockOutcome::kGranted) Count(&StatementWork::immediate_table_locks);
  return outcome;
}

LockOutcome VolumeTransaction::LockRoutineName(std::string_view schema, catalog::RoutineType type,
                                               std::string_view name, LockMode mode) {
  const WaitFor what = type == catalog::RoutineType::kFunction ? WaitFor::kFunctionMetadata
                                                               : WaitFor::kProcedureMetadata;
  return LockMetadata(RoutineKey(schema, type, name), mode, what);
}

void VolumeTransaction::AnnounceChanges() {
  if (announced_) return;
  const TableLocks* locks = table_locks();
  if (locks != nullptr && locks->scope() == TableLocks::Scope::kEverything) {
    throw MakeError(ErrorCode::kCantUpdateWithReadlock);
  }
  if (locks != nullptr && locks->announced()) return;
  LockMetadata(InstanceLockKey(InstanceWide::kChanges), LockMode::kIntendExclusive,
               WaitFor::kGlobalReadLock);
  announced_ = true;
}

/// Who is idle between two statements keeps nobody from FLUSH TABLES WITH READ LOCK.
void VolumeTransaction::EndChanges() {
  if (!std::exchange(announced_, false)) return;
  manager_.locks().UnlockRecord(core_->owner, InstanceLockKey(InstanceWide::kChanges));
}

void VolumeTransaction::AnnounceCommit() {
  CheckOpen();
  const TableLocks* locks = table_locks();
  if (locks != nullptr && locks->scope() == TableLocks::Scope::kEverything) return;
  // A statement that commits by itself goes on until its commit is decided.
  if (announced_) return;
  LockMetadata(InstanceLockKey(InstanceWide::kCommits), LockMode::kIntendExclusive,
               WaitFor::kCommitLock);
}

bool VolumeTransaction::HasForItself(const catalog::TableDef& table) const {
  if (!catalog_changed()) return writes_hidden_table_;
  const TableLocks* locks = table_locks();
  if (locks != nullptr && locks->HasForItself(table.schema, table.name)) return true;
  return manager_.locks().HoldsRecord(core_->owner, TableLockKey(table.schema, table.name),
                                      LockMode::kExclusive);
}

void VolumeTransaction::LetOthersIn(const catalog::TableDef& table, LockMode mode) {
  manager_.locks().WeakenRecord(core_->owner, TableLockKey(table.schema, table.name), mode);
}

void VolumeTransaction::ShutOthersOut(const catalog::TableDef& table) {
  constexpr uint64_t kAboveAnyChanges = uint64_t{1} << 62;
  if (HasForItself(table)) return;
  LockMetadata(TableLockKey(table.schema, table.name), LockMode::kExclusive,
               WaitFor::kTableMetadata, kAboveAnyChanges);
}

bool VolumeTransaction::AsksForTables() const {
  return table_locks() != nullptr || manager_.table_lockers().load(std::memory_order_relaxed) != 0;
}

bool VolumeTransaction::KeepsDefinitions() const {
  return !options_.autocommit && manager_.is_writer();
}

bool VolumeTransaction::HasAskedFor(const NamedTable& named) const {
  return std::any_of(asked_.begin(), asked_.end(), [&](const AskedTable& asked) {
    return asked.table == named.table && asked.schema == named.schema &&
           (asked.writes || !named.writes);
  });
}

void VolumeTransaction::AskForTables(std::span<const NamedTable> tables) {
  const bool free = table_locks() == nullptr;
  const auto has_asked = [this](const NamedTable& named) { return HasAskedFor(named); };
  if (free && std::all_of(tables.begin(), tables.end(), has_asked)) return;
  std::vector<NamedTable> shared;
  for (const NamedTable& named : tables) {
    const TemporaryTables* own = options_.temporary;
    if (own == nullptr || own->Find(named.schema, named.table) == nullptr) shared.push_back(named);
  }
  const bool changes = std::any_of(shared.begin(), shared.end(),
                                   [](const NamedTable& named) { return named.writes; });
  // What a trigger or function names was not written in LOCK TABLES: it is locked when it is used.
  if (table_locks() != nullptr && outer_.empty()) {
    if (changes && !only_plans_) RequireChangesAllowed();
    table_locks()->CheckNamed(shared);
  }
  if (only_plans_) return;
  if (manager_.is_writer() && changes) AnnounceChanges();
  bool waited = false;
  for (const NamedTable& named : shared) {
    if (free && HasAskedFor(named)) continue;
    // A reader refuses the change with an error of its own.
    const bool writes = named.writes && manager_.is_writer();
    const LockMode mode =
        writes && !named.is_view ? LockMode::kIntendExclusive : LockMode::kIntendShared;
    waited |= LockTableName(named.schema, named.table, mode) == LockOutcome::kWaited;
    if (free) asked_.push_back({std::string(named.schema), std::string(named.table), writes});
  }
  if (waited) LookUpAnew();
}

/// Whoever was waited for may have changed definitions.
void VolumeTransaction::LookUpAnew() {
  resolved_.clear();
  statement_catalog_ = manager_.CatalogLsn();
}

void VolumeTransaction::KeepRoutine(std::string_view schema, catalog::RoutineType type,
                                    std::string_view name) {
  if (!manager_.is_writer()) return;
  std::string key = RoutineKey(schema, type, name);
  if (std::find(kept_routines_.begin(), kept_routines_.end(), key) != kept_routines_.end()) return;
  if (LockRoutineName(schema, type, name, LockMode::kShared) == LockOutcome::kWaited) LookUpAnew();
  kept_routines_.push_back(std::move(key));
}

std::unique_ptr<DefinitionHold> VolumeTransaction::HoldTable(std::string_view schema,
                                                             std::string_view table) {
  const TemporaryTables* own = options_.temporary;
  if (!manager_.is_writer() || (own != nullptr && own->Find(schema, table) != nullptr)) return {};
  return Hold(TableLockKey(schema, table), LockMode::kIntendShared);
}

std::unique_ptr<DefinitionHold> VolumeTransaction::HoldRoutine(std::string_view schema,
                                                               catalog::RoutineType type,
                                                               std::string_view name) {
  if (!manager_.is_writer()) return {};
  return Hold(RoutineKey(schema, type, name), LockMode::kShared);
}

std::unique_ptr<DefinitionHold> VolumeTransaction::Hold(std::string_view lock_key, LockMode mode) {
  const LockPatience patience{.timeout_ms = options_.metadata_wait_timeout_ms,
                              .killed = options_.killed,
                              .waiting = options_.waiting,
                              .waiter = this,
                              .waited_us = WaitedUs()};
  auto hold = std::make_unique<DefinitionHold>(manager_, &core_->owner, lock_key, mode, patience);
  if (hold->waited()) LookUpAnew();
  return hold;
}

void VolumeTransaction::NoteDefinition(const catalog::TablePtr& table) {
  if (table->temporary) return;
  if (!snapshot_.has_lsn()) resolved_.push_back(table);
}

void VolumeTransaction::ForgetTable(TableId table) {
  std::erase_if(used_, [table](const UsedTable& used) { return used.table->id == table; });
  std::erase_if(resolved_, [table](const catalog::TablePtr& t) { return t->id == table; });
}

void VolumeTransaction::UseTable(const catalog::TablePtr& table, LockMode intention) {
  if (table->temporary) return;
  if (intention == LockMode::kIntendExclusive) AnnounceChanges();
  for (const UsedTable& used : used_) {
    if (used.intention != LockMode::kIntendExclusive && used.intention != intention) continue;
    if (used.table == table ||
        (used.table->id == table->id && used.table->version == table->version)) {
      return;
    }
  }
  const bool writes = intention == LockMode::kIntendExclusive;
  if (!HasAskedFor({table->schema, table->name, "", writes}))
    LockTableName(table->schema, table->name, intention);
  if (writes) RequireWritableSchema(table->schema);
  if (!catalog_changed()) {
    const auto now = manager_.catalog().Table(table->schema, table->name);
    if (now.definition == nullptr || now.definition->version != table->version) {
      throw MakeError(ErrorCode::kTableDefChanged);
    }
  }
  used_.push_back({table, intention});
}

}  // namespace sixfold::txn
