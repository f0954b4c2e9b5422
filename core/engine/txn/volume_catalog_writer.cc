#include "core/engine/txn/volume_catalog_writer.h"

#include <algorithm>

#include "core/base/arena.h"
#include "core/base/check.h"
#include "core/base/clock.h"
#include "core/engine/catalog/encoding.h"
#include "core/engine/catalog/partitioning.h"
#include "core/engine/txn/catalog/catalog_store.h"
#include "core/engine/txn/encoding/keyspace.h"
#include "core/engine/txn/online_ddl/build_index.h"
#include "core/engine/txn/online_ddl/rebuild_table.h"
#include "core/engine/txn/state/temporary_tables.h"
#include "core/engine/txn/state/transaction_parts.h"
#include "core/engine/txn/table/volume_table_reader.h"
#include "core/engine/txn/transaction_manager.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"
#include "core/engine/types/numeric/saturating_cast.h"

namespace sixfold::txn {

void VolumeCatalogWriter::Put(std::string_view key, std::string_view value) {
  transaction_.context.RequireWritable();
  transaction_.changes.Put(key, value);
  transaction_.changes.MarkCatalogChanged();
}

void VolumeCatalogWriter::Delete(std::string_view key) {
  transaction_.context.RequireWritable();
  transaction_.changes.Delete(key);
  transaction_.changes.MarkCatalogChanged();
}

uint64_t VolumeCatalogWriter::NewId(bool temporary) {
  if (temporary) return transaction_.context.temporary_tables()->NewId();
  transaction_.context.RequireWritable();
  return transaction_.sequences.NewDefinitionId();
}

void VolumeCatalogWriter::LockTable(std::string_view schema, std::string_view table) {
  if (table.empty()) {
    transaction_.metadata_locks.LockSchemaName(schema, LockMode::kExclusive);
    return;
  }
  // Locking the schema before the table prevents a deadlock between two DDL statements.
  transaction_.metadata_locks.LockSchemaName(schema, LockMode::kIntendExclusive);
  transaction_.metadata_locks.LockTableName(schema, table, LockMode::kExclusive);
}

void VolumeCatalogWriter::LockTableForUse(std::string_view schema, std::string_view table) {
  transaction_.metadata_locks.LockTableName(schema, table, LockMode::kIntendShared);
}

void VolumeCatalogWriter::LockRoutine(std::string_view schema, catalog::RoutineType type,
                                      std::string_view name) {
  transaction_.metadata_locks.LockSchemaName(schema, LockMode::kIntendExclusive);
  transaction_.metadata_locks.LockRoutineName(schema, type, name, LockMode::kExclusive);
}

// ---- schemas ----

catalog::SchemaPtr VolumeCatalogWriter::CreateSchema(catalog::SchemaDef schema) {
  transaction_.metadata_locks.LockSchemaName(schema.name, LockMode::kExclusive);
  CatalogReader reader(transaction_.views.FreshCatalogView(), &transaction_.changes.permanent());
  if (reader.Schema(schema.name) != nullptr) {
    throw MakeError(ErrorCode::kDbCreateExists, schema.name);
  }
  schema.id = SchemaId(NewId());
  Put(SchemaKey(schema.name), catalog::EncodeSchema(schema));
  return std::make_shared<const catalog::SchemaDef>(std::move(schema));
}

void VolumeCatalogWriter::AlterSchema(const catalog::SchemaDef& schema) {
  transaction_.metadata_locks.LockSchemaName(schema.name, LockMode::kExclusive);
  Put(SchemaKey(schema.name), catalog::EncodeSchema(schema));
}

void VolumeCatalogWriter::DropSchema(const catalog::SchemaDef& schema) {
  transaction_.metadata_locks.LockSchemaName(schema.name, LockMode::kExclusive);
  Delete(SchemaKey(schema.name));
}

// ---- tables ----

void VolumeCatalogWriter::AssignIds(catalog::TableDef* table) {
  for (catalog::ColumnDef& column : table->columns) {
    if (column.storage_id == 0) column.storage_id = table->next_storage_id++;
    CHECK_LT(column.storage_id, table->next_storage_id);
  }
  for (catalog::IndexDef& index : table->indexes) {
    if (index.id == IndexId(0)) index.id = IndexId(NewId(table->temporary));
  }
  for (catalog::PartitionDef& partition : table->partitioning.partitions) {
    for (catalog::PartitionStore& store : partition.stores) {
      if (store.id == TableId()) store.id = TableId(NewId());
    }
  }
  table->version = NewId(table->temporary);
  catalog::MakeStores(table);
}

void VolumeCatalogWriter::LinkForeignKeys(catalog::TableDef* table) {
  CatalogReader reader(transaction_.views.FreshCatalogView(), &transaction_.changes.permanent());
  for (const catalog::ForeignKeyDef& key : table->foreign_keys) {
    const bool itself = key.parent_schema == table->schema && key.parent_table == table->name;
    if (itself || reader.Table(key.parent_schema, key.parent_table) != nullptr) continue;
    Put(MissingParentKey(key.parent_schema, key.parent_table, table->schema, table->name), {});
  }
  for (const auto& child : reader.ChildrenOfMissingParent(table->schema, table->name)) {
    Delete(MissingParentKey(table->schema, table->name, child.first, child.second));
    const catalog::TablePtr def = reader.Table(child.first, child.second);
    const bool names_target =
        def != nullptr && std::any_of(def->foreign_keys.begin(), def->foreign_keys.end(),
                                      [table](const catalog::ForeignKeyDef& key) {
                                        return key.parent_schema == table->schema &&
                                               key.parent_table == table->name;
                                      });
    auto& known = table->referenced_by;
    if (names_target && !std::ranges::contains(known, child)) {
      known.push_back(child);
    }
  }
}

catalog::TablePtr VolumeCatalogWriter::PutTemporary(catalog::TableDef table) {
  AssignIds(&table);
  auto made = std::make_shared<const catalog::TableDef>(std::move(table));
  transaction_.context.temporary_tables()->Put(made);
  return made;
}

catalog::TablePtr VolumeCatalogWriter::CreateTemporary(catalog::TableDef table) {
  TemporaryTables* temporary = transaction_.context.temporary_tables();
  if (temporary == nullptr) throw MakeError(ErrorCode::kNotSupportedYet, "temporary tables");
  if (temporary->Find(table.schema, table.name) != nullptr) {
    throw MakeError(ErrorCode::kTableExistsError, table.name);
  }
  table.id = TableId(temporary->NewId());
  return PutTemporary(std::move(table));
}

catalog::TablePtr VolumeCatalogWriter::CreateTable(catalog::TableDef table) {
  if (table.temporary) return CreateTemporary(std::move(table));
  LockTable(table.schema, table.name);
  CatalogReader reader(transaction_.views.FreshCatalogView(), &transaction_.changes.permanent());
  if (reader.Table(table.schema, table.name) != nullptr ||
      reader.View(table.schema, table.name) != nullptr) {
    throw MakeError(ErrorCode::kTableExistsError, table.name);
  }
  CHECK(!table.indexes.empty(), "a table has a clustered index");
  table.id = TableId(NewId());
  if (table.create_time_s == 0) {
    table.create_time_s = transaction_.context.manager().clock().WallMicros() / 1'000'000;
  }
  AssignIds(&table);
  LinkForeignKeys(&table);
  Put(TableKey(table.schema, table.name), catalog::EncodeTable(table));
  return std::make_shared<const catalog::TableDef>(std::move(table));
}

catalog::TablePtr VolumeCatalogWriter::ReplaceTable(const catalog::TableDef& old_table,
                                                    catalog::TableDef new_table) {
  CHECK_EQ(old_table.id, new_table.id);
  if (old_table.temporary) {
    transaction_.context.temporary_tables()->Erase(old_table.schema, old_table.name);
    return PutTemporary(std::move(new_table));
  }
  LockTable(old_table.schema, old_table.name);
  const bool renamed = old_table.schema != new_table.schema || old_table.name != new_table.name;
  if (renamed) {
    LockTable(new_table.schema, new_table.name);
    CatalogReader reader(transaction_.views.FreshCatalogView(), &transaction_.changes.permanent());
    if (reader.Table(new_table.schema, new_table.name) != nullptr)
      throw MakeError(ErrorCode::kTableExistsError, new_table.name);
    Delete(TableKey(old_table.schema, old_table.name));
  }
  AssignIds(&new_table);
  for (const catalog::TablePtr& store : old_table.stores) {
    const bool retained = std::any_of(new_table.stores.begin(), new_table.stores.end(),
                                      [&store](const auto& s) { return s->id == store->id; });
    if (retained) {
      DropRemovedIndexes(*store, new_table);
    } else {
      DropRows(*store);
    }
  }
  if (old_table.stores.empty()) DropRemovedIndexes(old_table, new_table);
  transaction_.metadata_locks.ForgetTable(old_table.id);
  LinkForeignKeys(&new_table);
  Put(TableKey(new_table.schema, new_table.name), catalog::EncodeTable(new_table));
  return std::make_shared<const catalog::TableDef>(std::move(new_table));
}

void VolumeCatalogWriter::DropRemovedIndexes(const catalog::TableDef& rows,
                                             const catalog::TableDef& new_table) {
  for (const catalog::IndexDef& index : rows.indexes) {
    const bool retained = std::any_of(new_table.indexes.begin(), new_table.indexes.end(),
                                      [&index](const auto& i) { return i.id == index.id; });
    if (!retained) transaction_.changes.DropPrefix(IndexPrefix(rows.id, index.id));
  }
}

void VolumeCatalogWriter::DropRows(const catalog::TableDef& rows) {
  Delete(StatisticsKey(rows.id));
  transaction_.changes.DropPrefix(TablePrefix(rows.id));
  transaction_.metadata_locks.ForgetTable(rows.id);
}

catalog::TablePtr VolumeCatalogWriter::PrepareStores(catalog::TableDef table) {
  CHECK(table.partitioning.active());
  LockTable(table.schema, table.name);
  AssignIds(&table);
  transaction_.changes.MarkCatalogChanged();
  return std::make_shared<const catalog::TableDef>(std::move(table));
}

void VolumeCatalogWriter::BuildIndexes(const catalog::TablePtr& table,
                                       std::span<const uint32_t> indexes,
                                       const BuildOptions& options) {
  if (!table->temporary) LockTable(table->schema, table->name);
  BuildIndexEntries(transaction_, table, indexes, options);
}

uint64_t VolumeCatalogWriter::Rebuild(const catalog::TablePtr& from, const catalog::TablePtr& to,
                                      RowConversion& conversion, const BuildOptions& options) {
  LockTable(from->schema, from->name);
  return RebuildRows(transaction_, from, to, conversion, options);
}

void VolumeCatalogWriter::DowngradeMetadataLock(const catalog::TableDef& table, LockMode mode) {
  if (!table.temporary) transaction_.metadata_locks.Downgrade(table, mode);
}

void VolumeCatalogWriter::UpgradeMetadataLock(const catalog::TableDef& table) {
  if (!table.temporary) transaction_.metadata_locks.UpgradeToExclusive(table);
}

void VolumeCatalogWriter::DropTable(const catalog::TableDef& table) {
  if (table.temporary) {
    transaction_.context.temporary_tables()->Erase(table.schema, table.name);
    return;
  }
  LockTable(table.schema, table.name);
  Delete(TableKey(table.schema, table.name));
  Delete(SequenceKey(SequenceKind::kAutoIncrement, table.id.value()));
  Delete(SequenceKey(SequenceKind::kRowId, table.id.value()));
  Delete(SequenceKey(SequenceKind::kDocumentId, table.id.value()));
  Delete(HistogramsKey(table.id));
  // Child tables that remain (foreign_key_checks=0) will refer to the next table of this name.
  for (const auto& [schema, child] : table.referenced_by) {
    if (schema == table.schema && child == table.name) continue;
    Put(MissingParentKey(table.schema, table.name, schema, child), {});
  }
  for (const catalog::TablePtr& store : table.stores) DropRows(*store);
  DropRows(table);
}

void VolumeCatalogWriter::PutHistogram(const catalog::TableDef& table,
                                       const catalog::ColumnDef& column,
                                       std::string_view histogram) {
  LockTable(table.schema, table.name);
  CatalogReader reader(transaction_.views.FreshCatalogView(), &transaction_.changes.permanent());
  const std::string all = reader.HistogramsWith(table.id, column.storage_id, histogram);
  if (all.empty()) {
    Delete(HistogramsKey(table.id));
  } else {
    Put(HistogramsKey(table.id), all);
  }
}

// ---- AUTO_INCREMENT ----

uint64_t VolumeCatalogWriter::LargestAutoIncrement(const catalog::TableDef& table) {
  uint64_t largest_in_stores = 0;
  for (const catalog::TablePtr& store : table.stores) {
    largest_in_stores = std::max(largest_in_stores, LargestAutoIncrement(*store));
  }
  if (!table.stores.empty()) return largest_in_stores;
  const int column = table.AutoIncrementColumn();
  for (size_t i = 0; i < table.indexes.size(); ++i) {
    const catalog::IndexDef& index = table.indexes[i];
    if (!index.stored() || index.parts.empty()) continue;
    if (index.parts[0].column != static_cast<uint32_t>(column)) continue;
    const uint32_t wanted = static_cast<uint32_t>(column);
    // Include all acknowledged commits, even if this instance has not applied them yet.
    transaction_.views.NewestView();
    VolumeTableReader reader(transaction_, std::make_shared<const catalog::TableDef>(table));
    reader.set_latest();
    reader.set_see_all();  // ALTER TABLE may have copied the rows in this statement.
    ScanRequest request;
    request.index = static_cast<uint32_t>(i);
    request.backward = !index.parts[0].descending;
    request.columns = std::span(&wanted, 1);
    types::RowBatch batch(1, 1);
    reader.Open(request);
    if (!reader.Next(&batch)) return 0;
    const types::Value largest = batch.at(0, 0);
    if (largest.kind() == types::ValueKind::kDouble) {
      return types::SaturatingCast<uint64_t>(largest.double_value());
    }
    if (largest.kind() == types::ValueKind::kInt) {
      return static_cast<uint64_t>(std::max<int64_t>(0, largest.int_value()));
    }
    return largest.is_null() ? 0 : largest.uint_value();
  }
  return 0;
}

void VolumeCatalogWriter::SetAutoIncrement(const catalog::TableDef& table, uint64_t next) {
  if (table.AutoIncrementColumn() < 0) return;
  const uint64_t last = std::max(next == 0 ? 0 : next - 1, LargestAutoIncrement(table));
  if (table.temporary) {
    transaction_.context.temporary_tables()->AutoIncrement(table.id) = last;
    return;
  }
  const std::string key = SequenceKey(SequenceKind::kAutoIncrement, table.id.value());
  Put(key, EncodeSequence(last));
  // Even if the transaction rolls back, the counter in memory is not below any existing row.
  transaction_.context.manager().SetSequence(SequenceKind::kAutoIncrement, table.id.value(), last);
}

uint64_t VolumeCatalogWriter::PeekAutoIncrement(const catalog::TableDef& table) {
  if (table.AutoIncrementColumn() < 0) return 0;
  if (table.temporary) return transaction_.context.temporary_tables()->AutoIncrement(table.id) + 1;
  return transaction_.context.manager().NextAutoIncrement(table);
}

// ---- views, routines and accounts ----

void VolumeCatalogWriter::PutView(catalog::ViewDef view) {
  LockTable(view.schema, view.name);
  view.version = NewId();
  Put(ViewKey(view.schema, view.name), catalog::EncodeView(view));
}

void VolumeCatalogWriter::DropView(const catalog::ViewDef& view) {
  LockTable(view.schema, view.name);
  Delete(ViewKey(view.schema, view.name));
}

void VolumeCatalogWriter::PutEvent(catalog::EventDef event) {
  transaction_.metadata_locks.LockSchemaName(event.schema, LockMode::kIntendExclusive);
  event.version = NewId();
  Put(EventKey(event.schema, event.name), catalog::EncodeEvent(event));
}

void VolumeCatalogWriter::DropEvent(const catalog::EventDef& event) {
  transaction_.metadata_locks.LockSchemaName(event.schema, LockMode::kIntendExclusive);
  Delete(EventKey(event.schema, event.name));
  Delete(EventRunKey(event.schema, event.name));
}

void VolumeCatalogWriter::RecordEventRun(const catalog::EventDef& event, int64_t ran_us) {
  transaction_.context.RequireWritable();
  transaction_.changes.Put(EventRunKey(event.schema, event.name),
                           EncodeSequence(static_cast<uint64_t>(ran_us)));
}

void VolumeCatalogWriter::PutRoutine(catalog::RoutineDef routine) {
  LockRoutine(routine.schema, routine.type, routine.name);
  routine.version = NewId();
  Put(RoutineKey(routine.schema, routine.type, routine.name), catalog::EncodeRoutine(routine));
}

void VolumeCatalogWriter::DropRoutine(const catalog::RoutineDef& routine) {
  LockRoutine(routine.schema, routine.type, routine.name);
  Delete(RoutineKey(routine.schema, routine.type, routine.name));
}

// These two functions lock the names of the corresponding tables in MySQL's data dictionary.
void VolumeCatalogWriter::LockReferenceSystems() {
  LockTable("mysql", "st_spatial_reference_systems");
}
void VolumeCatalogWriter::LockTablespaces() { LockTable("mysql", "tablespaces"); }

void VolumeCatalogWriter::PutReferenceSystem(const geometry::ReferenceSystem& system) {
  Put(ReferenceSystemKey(system.srid), catalog::EncodeReferenceSystem(system));
}

void VolumeCatalogWriter::DropReferenceSystem(uint32_t srid) { Delete(ReferenceSystemKey(srid)); }

void VolumeCatalogWriter::PutTablespace(catalog::TablespaceDef tablespace) {
  if (tablespace.id == 0) tablespace.id = NewId();
  Put(TablespaceKey(tablespace.name), catalog::EncodeTablespace(tablespace));
}

void VolumeCatalogWriter::DropTablespace(std::string_view name) { Delete(TablespaceKey(name)); }

void VolumeCatalogWriter::PutAccount(const catalog::Account& account) {
  Put(AccountKey(account.user, account.host), catalog::EncodeAccount(account));
}

void VolumeCatalogWriter::DropAccount(const catalog::Account& account) {
  Delete(AccountKey(account.user, account.host));
}

}  // namespace sixfold::txn
