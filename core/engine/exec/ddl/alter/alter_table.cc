// Executes ALTER TABLE, CREATE INDEX and DROP INDEX. alter_items.h computes the new definition,
// alter_plan.h chooses a strategy, and this file carries it out.
#include <algorithm>

#include "core/base/arena.h"
#include "core/engine/catalog/histogram.h"
#include "core/engine/exec/ddl/alter/added_columns.h"
#include "core/engine/exec/ddl/alter/alter_items.h"
#include "core/engine/exec/ddl/alter/alter_plan.h"
#include "core/engine/exec/ddl/alter/row_converter.h"
#include "core/engine/exec/ddl/alter/table_changes.h"
#include "core/engine/exec/ddl/ddl_internal.h"
#include "core/engine/exec/ddl/table/check_names.h"
#include "core/engine/exec/ddl/table/default_value.h"
#include "core/engine/exec/ddl/table/stopword_tables.h"
#include "core/engine/exec/ddl/table/table_builder.h"
#include "core/engine/plan/session_context.h"
#include "core/engine/txn/catalog/catalog_view.h"
#include "core/engine/txn/catalog/catalog_writer.h"
#include "core/engine/txn/encoding/row_codec.h"
#include "core/engine/txn/transaction.h"
#include "core/engine/types/error/diagnostics.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"
#include "core/engine/types/names.h"

namespace sixfold::exec {
namespace {

using catalog::ColumnDef;
using catalog::TableDef;
using catalog::TablePtr;
using sql::AlterAction;

class AlterExecutor {
 public:
  AlterExecutor(SessionContext& session, const Alteration& change, AlterPlan plan)
      : session_(session), change_(change), table_(change.table), plan_(std::move(plan)) {}

  StatementResult Run();

 private:
  void SetInstantDefaults(TableDef* next);
  /// Runs `work`, and calls `undo` if it fails on a temporary table. Rolling back the transaction
  /// undoes DDL only on permanent tables.
  template <typename Work, typename Undo>
  void RunWithUndo(const Work& work, const Undo& undo) {
    try {
      work();
    } catch (const SqlError& error) {
      if (table_->temporary && error.code() != ErrorCode::kLockDeadlock) undo();
      throw;
    }
  }
  /// Move() implements kMove, and Replace() implements kRebuild and kCopy. Both return the number
  /// of affected rows to report to the client.
  uint64_t Move(const TableDef& next);
  uint64_t Replace(const TableDef& next);
  /// Fills the new table and returns the number of rows written.
  uint64_t Fill(const TablePtr& created);
  uint64_t Copy(const TablePtr& to, const CopyOptions& options);
  /// Returns the name that a table has while it is being filled, which hides it from other
  /// statements.
  std::string HiddenName() const {
    return fmt::format("#sql-{}", session_.connection_id().value());
  }
  bool KeepsHistogram(const ColumnDef& old) const;
  void DropObsoleteHistograms();
  void CopyHistograms(const TableDef& created);
  void Redefine(TableDef next);
  void Truncate(TableDef next);

  SessionContext& session_;
  const Alteration& change_;
  const TablePtr table_;
  const AlterPlan plan_;
};

/// Sets the value that existing rows return for each column that is added without rewriting them.
void AlterExecutor::SetInstantDefaults(TableDef* next) {
  Arena arena;
  for (ColumnDef& column : next->columns) {
    if (FindColumnByStorageId(*table_, column.storage_id) != nullptr) continue;
    const types::Value value = ValueForExistingRows(session_, column, &arena);
    if (value.is_null()) continue;
    column.instant_default.emplace();
    txn::AppendCell(&*column.instant_default, value, column.type);
  }
}

uint64_t AlterExecutor::Copy(const TablePtr& to, const CopyOptions& options) {
  txn::CatalogWriter& writer = session_.transaction().catalog_writer();
  writer.DowngradeMetadataLock(*table_, plan_.build_options.lock);
  const uint64_t rows = CopyRows(session_, table_, to, options);
  writer.UpgradeMetadataLock(*table_);
  return rows;
}

uint64_t AlterExecutor::Fill(const TablePtr& created) {
  txn::CatalogWriter& writer = session_.transaction().catalog_writer();
  if (plan_.strategy == AlterStrategy::kRebuild) {
    RowConverter converter(session_, table_, created, /*by_name=*/false);
    if (plan_.reports_row_count) converter.UseCopyRules();
    if (change_.is_maintenance) converter.KeepGeneratedValues();
    return writer.Rebuild(table_, created, converter, plan_.build_options);
  }
  if (created->merge.active) return 0;  // A MERGE table stores no rows of its own.
  uint64_t copied = 0;
  RunWithUndo(
      [&] {
        copied =
            Copy(created, {.uses_copy_rules = plan_.reports_row_count && !change_.is_maintenance});
      },
      [&] { writer.DropTable(*created); });
  return copied;
}

/// Returns true if a histogram of the existing column remains valid. As in MySQL, it is dropped if
/// the column is redefined or gets a unique index of its own.
bool AlterExecutor::KeepsHistogram(const ColumnDef& old) const {
  const TableDef& next = change_.next;
  const ColumnDef* column = FindColumnByStorageId(next, old.storage_id);
  const auto makes_unique = [&](const catalog::IndexDef& index) {
    return index.unique() && index.parts.size() == 1 &&
           &next.columns[index.parts[0].column] == column;
  };
  return column != nullptr && SameStoredValues(old.type, column->type) &&
         !std::ranges::contains(change_.redefined_columns, old.storage_id) &&
         std::ranges::none_of(next.indexes, makes_unique);
}

void AlterExecutor::DropObsoleteHistograms() {
  txn::Transaction& transaction = session_.transaction();
  for (const ColumnDef& old : table_->columns) {
    if (!KeepsHistogram(old) && transaction.catalog().Histogram(*table_, old))
      transaction.catalog_writer().PutHistogram(*table_, old, "");
  }
}

/// Copies the histograms that remain valid to the new table.
void AlterExecutor::CopyHistograms(const TableDef& created) {
  txn::Transaction& transaction = session_.transaction();
  for (const ColumnDef& column : created.columns) {
    const ColumnDef* old = FindColumnByStorageId(*table_, column.storage_id);
    if (old == nullptr || !KeepsHistogram(*old)) continue;
    if (const auto histogram = transaction.catalog().Histogram(*table_, *old))
      transaction.catalog_writer().PutHistogram(created, column,
                                                catalog::EncodeHistogram(*histogram));
  }
}

uint64_t AlterExecutor::Replace(const TableDef& next) {
  txn::CatalogWriter& writer = session_.transaction().catalog_writer();
  TableDef copy = next;
  ResetIds(&copy);
  LoadStopwords(session_, &copy);
  copy.name = HiddenName();
  for (ColumnDef& column : copy.columns) column.instant_default.reset();
  copy.foreign_keys = plan_.checked_keys;
  const TablePtr created = writer.CreateTable(std::move(copy));
  const uint64_t copied = Fill(created);
  // Read this only now, because concurrent inserts may have advanced the counter.
  const uint64_t next_value =
      table_->AutoIncrementColumn() < 0 ? 1 : writer.PeekAutoIncrement(*table_);
  CopyHistograms(*created);
  writer.DropTable(*table_);
  TableDef named = *created;
  named.name = next.name;
  named.foreign_keys = next.foreign_keys;
  const TablePtr final_table = writer.ReplaceTable(*created, std::move(named));
  if (next_value > 1 && final_table->AutoIncrementColumn() >= 0) {
    const uint64_t wanted = next.initial_auto_increment;
    writer.SetAutoIncrement(*final_table,
                            change_.sets_auto_increment() ? wanted : std::max(next_value, wanted));
  }
  return plan_.reports_row_count ? copied : 0;
}

uint64_t AlterExecutor::Move(const TableDef& next) {
  txn::CatalogWriter& writer = session_.transaction().catalog_writer();
  TableDef filled = next;
  filled.name = HiddenName();  // Writing under the table's own name would block its readers.
  const TablePtr prepared = writer.PrepareStores(std::move(filled));
  const uint64_t rows = Copy(prepared, {.from_stores = change_.partitions.moved});
  TableDef named = *prepared;
  named.name = next.name;
  writer.ReplaceTable(*table_, std::move(named));
  return rows;
}

void AlterExecutor::Redefine(TableDef next) {
  txn::CatalogWriter& writer = session_.transaction().catalog_writer();
  const std::vector<uint32_t> to_build = IndexesToBuild(next);
  SetInstantDefaults(&next);
  if (!table_->temporary) DropObsoleteHistograms();
  const TablePtr replaced = writer.ReplaceTable(*table_, std::move(next));
  if (!to_build.empty()) {
    RunWithUndo([&] { writer.BuildIndexes(replaced, to_build, plan_.build_options); },
                [&] { writer.ReplaceTable(*replaced, *table_); });
  }
  if (change_.sets_auto_increment())
    writer.SetAutoIncrement(*replaced, change_.next.initial_auto_increment);
}

/// Returns true if the statement drops or truncates every partition and subpartition.
bool DropsAllRows(const Alteration& change) {
  const auto keeps_rows = [](const catalog::PartitionDef& partition) {
    return std::ranges::any_of(partition.stores,
                               [](const auto& store) { return store.id != TableId(); });
  };
  return change.partitions.drops_rows &&
         std::ranges::none_of(change.next.partitioning.partitions, keeps_rows);
}

/// Replaces the table with an empty one, which restarts AUTO_INCREMENT as TRUNCATE TABLE does.
void AlterExecutor::Truncate(TableDef next) {
  txn::CatalogWriter& writer = session_.transaction().catalog_writer();
  ResetIds(&next);
  next.initial_auto_increment = 1;
  writer.DropTable(*table_);
  writer.CreateTable(std::move(next));
}

bool Renames(const Alteration& change) {
  return change.new_name.schema != change.table->schema ||
         change.new_name.table != change.table->name;
}

/// Checks and locks the table's new name before any rows are processed, so that no other session
/// can take it in the meantime.
void ReserveNewName(SessionContext& session, const Alteration& change) {
  const DdlName& name = change.new_name;
  txn::Transaction& transaction = session.transaction();
  if (change.table->temporary) {
    session.RequirePrivilege("CREATE TEMPORARY TABLES", name.schema, "", "");
  } else {
    RequireRenamePrivileges(session, {change.table->schema, change.table->name}, name);
  }
  CheckTableName(name.table);
  RequireSchema(session, name.schema);
  if (!change.table->temporary) transaction.catalog_writer().LockTable(name.schema, name.table);
  if (IsNameTaken(session, name, change.table->temporary))
    throw MakeError(ErrorCode::kTableExistsError, name.table);
}

StatementResult AlterExecutor::Run() {
  uint64_t rows = 0;
  if (plan_.strategy == AlterStrategy::kRebuild || plan_.strategy == AlterStrategy::kCopy) {
    rows = Replace(change_.next);
  } else if (plan_.strategy == AlterStrategy::kMove) {
    rows = Move(change_.next);
  } else if (DropsAllRows(change_) && table_->AutoIncrementColumn() >= 0) {
    Truncate(change_.next);
  } else {
    Redefine(change_.next);
  }
  if (Renames(change_)) {
    txn::CatalogView& catalog = session_.transaction().catalog();
    RenameDefinition(session_, catalog.FindTable(table_->schema, table_->name), change_.new_name);
  }
  return {.affected_rows = rows,
          .info = FormatError(ErrorCode::kInsertInfo, rows, 0, session_.diagnostics().total())};
}

StatementResult ExecuteAlteration(SessionContext& session, Alteration change) {
  const TablePtr& table = change.table;
  InvalidateNewlyNullableIndexes(*table, &change.next);
  if (Renames(change)) ReserveNewName(session, change);
  RequireFreeCheckNames(session, table.get(), change.next);
  CheckReferencingKeys(session, *table, change.next);
  LinkForeignKeys(session, table.get(), change.next);
  RequireKeyValuesUnchanged(session, *table, change.next);
  PropagateColumnRenames(session, *table, change.next);
  AlterPlan plan = PlanAlteration(session, change);
  RequireValuesForRows(session, change);
  return AlterExecutor(session, change, std::move(plan)).Run();
}

StatementResult ExecuteAlterItems(SessionContext& session, const TablePtr& table, AlterItems items,
                                  sql::DdlAlgorithm algorithm, sql::DdlLock lock) {
  Alteration change = ApplyAlterItems(session, table, items);
  change.algorithm = algorithm;
  change.lock = lock;
  return ExecuteAlteration(session, std::move(change));
}

/// Checks the privileges that an item requires in addition to ALTER. Removing rows requires DROP.
/// EXCHANGE PARTITION requires ALTER, INSERT, CREATE and DROP on both tables.
void RequireItemPrivileges(SessionContext& session, const DdlName& name,
                           const sql::AlterItem& item) {
  if (item.action == AlterAction::kDropPartition || item.action == AlterAction::kTruncatePartition)
    RequireTablePrivilege(session, "DROP", name);
  if (item.action != AlterAction::kExchangePartition) return;
  for (const DdlName& table : {name, ResolveDdlName(session, item.table)}) {
    for (const std::string_view privilege : {"ALTER", "INSERT", "CREATE", "DROP"})
      RequireTablePrivilege(session, privilege, table);
  }
}

StatementResult ForceRebuild(SessionContext& session, const TablePtr& table) {
  sql::AlterItem force;
  force.action = AlterAction::kForce;
  const sql::AlterItem* const item = &force;
  Alteration change = ApplyAlterItems(session, table, AlterItems(&item, 1));
  change.is_maintenance = true;
  return ExecuteAlteration(session, std::move(change));
}

/// Executes REBUILD PARTITION, which rebuilds the whole table because a row may have to move to
/// another partition. DISCARD and IMPORT PARTITION have no effect.
StatementResult RebuildPartitions(SessionContext& session, const TablePtr& table,
                                  const sql::AlterItem& item) {
  RequireNamedPartitions(*table, item);
  if (EqualNames(item.new_name, "REBUILD")) return ForceRebuild(session, table);
  return {.info = FormatError(ErrorCode::kInsertInfo, 0, 0, 0)};
}

StatementResult AlterIndex(SessionContext& session, const sql::TableName& table,
                           const sql::AlterItem* item, sql::DdlAlgorithm algorithm,
                           sql::DdlLock lock) {
  const DdlName name = ResolveDdlName(session, table);
  RequireTablePrivilege(session, "INDEX", name);
  LockTableForDdl(session, name);
  return ExecuteAlterItems(session, RequireTable(session, name), AlterItems(&item, 1), algorithm,
                           lock);
}

}  // namespace

StatementResult AlterTable(SessionContext& session, const sql::AlterTableStatement& tree,
                           std::string_view) {
  const DdlName name = ResolveDdlName(session, tree.name);
  RequireTablePrivilege(session, "ALTER", name);
  for (const sql::AlterItem* item : tree.items) RequireItemPrivileges(session, name, *item);
  LockTableForDdl(session, name);
  const TablePtr table = RequireTable(session, name);
  for (const sql::AlterItem* item : tree.items) {
    if (item->action == AlterAction::kMaintainPartition)
      return RebuildPartitions(session, table, *item);
    if (item->action == AlterAction::kExchangePartition) {
      CheckExchangeClauses(tree.algorithm, tree.lock);
      return ExchangePartition(session, table, *item);
    }
  }
  const std::vector<const sql::AlterItem*> items(tree.items.begin(), tree.items.end());
  return ExecuteAlterItems(session, table, items, tree.algorithm, tree.lock);
}

StatementResult RebuildTable(SessionContext& session, const sql::TableName& table) {
  const DdlName name = ResolveDdlName(session, table);
  LockTableForDdl(session, name);
  return ForceRebuild(session, RequireTable(session, name));
}

StatementResult CreateIndex(SessionContext& session, const sql::CreateIndexStatement& tree,
                            std::string_view) {
  sql::AlterItem item;
  item.action = AlterAction::kAddKey;
  item.key = tree.key;
  return AlterIndex(session, tree.table, &item, tree.algorithm, tree.lock);
}

StatementResult DropIndex(SessionContext& session, const sql::DropIndexStatement& tree,
                          std::string_view) {
  sql::AlterItem item;
  item.action = AlterAction::kDropKey;
  item.old_name = tree.name;
  return AlterIndex(session, tree.table, &item, tree.algorithm, tree.lock);
}

}  // namespace sixfold::exec
