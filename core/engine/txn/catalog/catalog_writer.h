// CatalogWriter changes definitions inside a transaction. The code in core/engine/exec/ddl builds
// and validates the definitions. This interface assigns ids and versions, takes the metadata locks,
// writes the catalog rows and drops the stored rows that are no longer needed. All changes become
// visible together when the transaction commits (see CommitRequest::changes_catalog).
//
// A function that takes a metadata lock throws ER_LOCK_WAIT_TIMEOUT (1205) if it has waited for
// lock_wait_timeout.
#pragma once

#include <cstdint>
#include <span>
#include <string_view>

#include "core/engine/catalog/accounts.h"
#include "core/engine/catalog/definitions.h"
#include "core/engine/txn/transaction.h"

namespace sixfold::geometry {
struct ReferenceSystem;
}

namespace sixfold::txn {

class RowConversion;

/// Controls concurrent access to a table during an index build or a table rebuild.
struct BuildOptions {
  /// The mode of the table's metadata lock during the build. Other transactions can read and change
  /// rows under kIntendExclusive, and only read them under kShared.
  LockMode lock = LockMode::kExclusive;
  /// The maximum size of the log of concurrent changes. If it is exceeded, the build fails with
  /// ER_INNODB_ONLINE_LOG_TOO_BIG (1799).
  uint64_t log_bytes_max = 0;
};

class CatalogWriter {
 public:
  virtual ~CatalogWriter() = default;

  /// Takes the exclusive metadata lock on a table or view, waiting for the transactions that use it
  /// on this instance. Call this before reading a definition in order to change it. If `table` is
  /// empty, locks the schema.
  virtual void LockTable(std::string_view schema, std::string_view table) = 0;
  /// Takes a metadata lock that prevents other transactions from changing the table's definition.
  /// They can still change its rows.
  virtual void LockTableForUse(std::string_view schema, std::string_view table) = 0;
  /// Takes the exclusive metadata lock on a routine.
  virtual void LockRoutine(std::string_view schema, catalog::RoutineType type,
                           std::string_view name) = 0;

  /// Creates a schema and assigns its id. Throws ER_DB_CREATE_EXISTS (1007) if it exists.
  virtual catalog::SchemaPtr CreateSchema(catalog::SchemaDef schema) = 0;
  virtual void AlterSchema(const catalog::SchemaDef& schema) = 0;
  /// Drops a schema. The caller must have dropped its tables and views.
  virtual void DropSchema(const catalog::SchemaDef& schema) = 0;

  /// Creates a table. Assigns its id and definition version, and an id to each index and column
  /// whose id is still 0. Throws ER_TABLE_EXISTS_ERROR (1050) if the name is in use.
  virtual catalog::TablePtr CreateTable(catalog::TableDef table) = 0;
  /// Replaces a table's definition, keeping its id, without rewriting any row. New columns and
  /// indexes (those with id 0) get ids. The entries of removed indexes and the rows of removed
  /// partitions are dropped. A different schema or name renames the table.
  virtual catalog::TablePtr ReplaceTable(const catalog::TableDef& old_table,
                                         catalog::TableDef new_table) = 0;
  /// Assigns ids to the new stores (partitions or subpartitions with id 0) of a table before
  /// ReplaceTable(), so that rows can be written to them first.
  virtual catalog::TablePtr PrepareStores(catalog::TableDef table) = 0;
  /// Builds the indexes with the given ordinals from the rows of `table`. Throws ER_DUP_ENTRY
  /// (1062) if a unique index would have duplicates. The transaction holds the table's metadata
  /// lock exclusively before the call and, unless it throws, after it.
  virtual void BuildIndexes(const catalog::TablePtr& table, std::span<const uint32_t> indexes,
                            const BuildOptions& options) = 0;
  /// Copies the converted rows of `from` into `to`, which this transaction has created, and returns
  /// the number of rows. Neither table may be a temporary or MERGE table. Foreign keys are not
  /// checked. The transaction holds the metadata lock on `from` exclusively before the call and,
  /// unless it throws, after it. If `options` allows concurrent changes, `conversion` must be
  /// deterministic.
  virtual uint64_t Rebuild(const catalog::TablePtr& from, const catalog::TablePtr& to,
                           RowConversion& conversion, const BuildOptions& options) = 0;
  /// Reduces the exclusive metadata lock on a table to `mode` for the duration of a long copy.
  virtual void DowngradeMetadataLock(const catalog::TableDef& table, LockMode mode) = 0;
  /// Makes the lock exclusive again after DowngradeMetadataLock(), waiting as LockTable() does. If
  /// this causes a deadlock, the other transaction is the victim.
  virtual void UpgradeMetadataLock(const catalog::TableDef& table) = 0;
  /// Drops a table's definition, rows, statistics and AUTO_INCREMENT counter.
  virtual void DropTable(const catalog::TableDef& table) = 0;
  /// Sets the next AUTO_INCREMENT value to `next`, or to the largest value in the table plus one if
  /// that is higher. Does nothing if the table has no AUTO_INCREMENT column.
  virtual void SetAutoIncrement(const catalog::TableDef& table, uint64_t next) = 0;
  /// Returns the next AUTO_INCREMENT value without taking it, or 0 if the table has no such column.
  virtual uint64_t PeekAutoIncrement(const catalog::TableDef& table) = 0;

  /// Creates a view, or replaces the one of the same name.
  virtual void PutView(catalog::ViewDef view) = 0;
  virtual void DropView(const catalog::ViewDef& view) = 0;

  /// Creates an event, or replaces the one of the same name.
  virtual void PutEvent(catalog::EventDef event) = 0;
  virtual void DropEvent(const catalog::EventDef& event) = 0;
  /// Records that the event ran at `ran_us` (microseconds since 1970). This does not count as a
  /// catalog change, so cached definitions stay valid.
  virtual void RecordEventRun(const catalog::EventDef& event, int64_t ran_us) = 0;
  /// Creates a routine, or replaces the one of the same name and type.
  virtual void PutRoutine(catalog::RoutineDef routine) = 0;
  virtual void DropRoutine(const catalog::RoutineDef& routine) = 0;

  /// Prevents other transactions from creating, changing or dropping spatial reference systems. A
  /// statement that creates a table which refers to one also takes this lock.
  virtual void LockReferenceSystems() = 0;
  /// Prevents other transactions from creating, changing or dropping tablespaces. A statement that
  /// creates a table which refers to one also takes this lock.
  virtual void LockTablespaces() = 0;
  /// Creates a spatial reference system, or replaces the one with the same SRID.
  virtual void PutReferenceSystem(const geometry::ReferenceSystem& system) = 0;
  virtual void DropReferenceSystem(uint32_t srid) = 0;
  /// Creates a tablespace, or replaces the one of the same name. Assigns its id if that is 0.
  virtual void PutTablespace(catalog::TablespaceDef tablespace) = 0;
  virtual void DropTablespace(std::string_view name) = 0;
  /// Stores a column's histogram, as encoded by catalog::EncodeHistogram(). An empty `histogram`
  /// removes it.
  virtual void PutHistogram(const catalog::TableDef& table, const catalog::ColumnDef& column,
                            std::string_view histogram) = 0;

  /// Creates an account, or replaces the one with the same user and host.
  virtual void PutAccount(const catalog::Account& account) = 0;
  virtual void DropAccount(const catalog::Account& account) = 0;
};

}  // namespace sixfold::txn
