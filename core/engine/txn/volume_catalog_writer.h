// VolumeCatalogWriter implements CatalogWriter by writing catalog rows in one transaction.
//
// Index builds and table rebuilds commit their keys in several separate commits, before the
// definition that refers to them is committed. This is safe because the keys start with a new table
// or index id: no statement reads them until a definition has that id, and ids are never reused.
#pragma once

#include <string>
#include <vector>

#include "core/engine/txn/catalog/catalog_writer.h"

namespace sixfold::txn {

struct TransactionParts;

class VolumeCatalogWriter final : public CatalogWriter {
 public:
  explicit VolumeCatalogWriter(const TransactionParts& transaction) : transaction_(transaction) {}

  void LockTable(std::string_view schema, std::string_view table) override;
  void LockTableForUse(std::string_view schema, std::string_view table) override;
  void LockRoutine(std::string_view schema, catalog::RoutineType type,
                   std::string_view name) override;
  catalog::SchemaPtr CreateSchema(catalog::SchemaDef schema) override;
  void AlterSchema(const catalog::SchemaDef& schema) override;
  void DropSchema(const catalog::SchemaDef& schema) override;
  catalog::TablePtr CreateTable(catalog::TableDef table) override;
  catalog::TablePtr ReplaceTable(const catalog::TableDef& old_table,
                                 catalog::TableDef new_table) override;
  catalog::TablePtr PrepareStores(catalog::TableDef table) override;
  void BuildIndexes(const catalog::TablePtr& table, std::span<const uint32_t> indexes,
                    const BuildOptions& options) override;
  uint64_t Rebuild(const catalog::TablePtr& from, const catalog::TablePtr& to,
                   RowConversion& conversion, const BuildOptions& options) override;
  void DowngradeMetadataLock(const catalog::TableDef& table, LockMode mode) override;
  void UpgradeMetadataLock(const catalog::TableDef& table) override;
  void DropTable(const catalog::TableDef& table) override;
  void SetAutoIncrement(const catalog::TableDef& table, uint64_t next) override;
  uint64_t PeekAutoIncrement(const catalog::TableDef& table) override;
  void PutView(catalog::ViewDef view) override;
  void DropView(const catalog::ViewDef& view) override;
  void PutEvent(catalog::EventDef event) override;
  void DropEvent(const catalog::EventDef& event) override;
  void RecordEventRun(const catalog::EventDef& event, int64_t ran_us) override;
  void PutRoutine(catalog::RoutineDef routine) override;
  void DropRoutine(const catalog::RoutineDef& routine) override;
  void LockReferenceSystems() override;
  void LockTablespaces() override;
  void PutReferenceSystem(const geometry::ReferenceSystem& system) override;
  void DropReferenceSystem(uint32_t srid) override;
  void PutTablespace(catalog::TablespaceDef tablespace) override;
  void DropTablespace(std::string_view name) override;
  void PutHistogram(const catalog::TableDef& table, const catalog::ColumnDef& column,
                    std::string_view histogram) override;
  void PutAccount(const catalog::Account& account) override;
  void DropAccount(const catalog::Account& account) override;

 private:
  uint64_t NewId(bool temporary = false);
  catalog::TablePtr CreateTemporary(catalog::TableDef table);
  catalog::TablePtr PutTemporary(catalog::TableDef table);
  void AssignIds(catalog::TableDef* table);
  /// Drops the entries of each index that `rows` has and `new_table` lacks. `rows` is the old
  /// definition of a table, or of one partition or subpartition.
  void DropRemovedIndexes(const catalog::TableDef& rows, const catalog::TableDef& new_table);
  void DropRows(const catalog::TableDef& rows);
  /// Records the foreign key parents of `table` that do not exist yet, and adds to `referenced_by`
  /// the children that referred to `table` before it existed.
  void LinkForeignKeys(catalog::TableDef* table);
  void Put(std::string_view key, std::string_view value);
  void Delete(std::string_view key);
  uint64_t LargestAutoIncrement(const catalog::TableDef& table);

  const TransactionParts& transaction_;
};

}  // namespace sixfold::txn
