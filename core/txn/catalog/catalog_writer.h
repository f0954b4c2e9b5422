// CatalogWriter: changes definitions inside a transaction. core/exec/ddl builds the definitions
// from statements and checks them; this allocates ids and versions, writes the definition rows,
// takes the metadata locks and knows which stored rows die. All becomes visible with the commit
// (CommitRequest::changes_catalog), nothing before it.
#pragma once

#include <cstdint>
#include <span>
#include <string_view>

#include "core/catalog/accounts.h"
#include "core/catalog/definitions.h"
#include "core/txn/transaction.h"

namespace sixfold::geometry {
struct ReferenceSystem;
}

namespace sixfold::txn {

class RowConversion;

/// What others may do while indexes are built, or a table is rebuilt.
struct BuildOptions {
  /// The table's metadata lock meanwhile. kIntendExclusive: they read and change rows; kShared:
  /// they read.
  LockMode lock = LockMode::kExclusive;
  /// For the keys of the rows they change; beyond it the build fails (1799).
  uint64_t log_bytes_max = 0;
};

class CatalogWriter {
 public:
  virtual ~CatalogWriter() = default;

  /// Exclusive metadata lock: waits for transactions that use the table (or view) on this instance;
  /// 1205 after lock_wait_timeout. Taken before the definition is read for a change. With an empty
  /// `table` it is the schema that is locked.
  virtual void LockTable(std::string_view schema, std::string_view table) = 0;
  /// Keeps others from changing the table's definition, not its rows; 1205 as above.
  virtual void KeepTable(std::string_view schema, std::string_view table) = 0;
  /// As LockTable(), for a routine.
  virtual void LockRoutine(std::string_view schema, catalog::RoutineType type,
                           std::string_view name) = 0;

  virtual catalog::SchemaPtr CreateSchema(catalog::SchemaDef schema) = 0;
  virtual void AlterSchema(const catalog::SchemaDef& schema) = 0;
  /// The schema's tables and views were dropped before.
  virtual void DropSchema(const catalog::SchemaDef& schema) = 0;

  /// Assigns the table id, index ids (where 0), storage ids (where 0) and the version.
  virtual catalog::TablePtr CreateTable(catalog::TableDef table) = 0;
  /// Replaces the definition, keeping the table id: new columns and indexes (id 0) get ids, indexes
  /// that are gone lose their entries, schema and name may differ (rename). No stored row changes.
  virtual catalog::TablePtr ReplaceTable(const catalog::TableDef& old_table,
                                         catalog::TableDef new_table) = 0;
  /// Gives the new stores of a partitioned table (id 0) their ids ahead of ReplaceTable(), so that
  /// rows can be written to them first.
  virtual catalog::TablePtr PrepareStores(catalog::TableDef table) = 0;
  /// Fills indexes of `table` (ordinals) from its stored rows; 1062 where a unique one has
  /// duplicates. The table is this transaction's alone before and, unless it throws, afterwards.
  virtual void BuildIndexes(const catalog::TablePtr& table, std::span<const uint32_t> indexes,
                            const BuildOptions& options) = 0;
  /// Fills `to`, which this transaction has created, with the converted rows of `from`; how many
  /// they are. Neither is temporary or a MERGE table; foreign keys are not checked. `from` is this
  /// transaction's alone before and, unless it throws, afterwards. Where others may change rows
  /// meanwhile, the conversion must give the same for the same row each time.
  virtual uint64_t Rebuild(const catalog::TablePtr& from, const catalog::TablePtr& to,
                           RowConversion& conversion, const BuildOptions& options) = 0;
  /// Around a long copy of a locked table's rows: between the two calls its metadata lock is one of
  /// `mode`. The second waits as LockTable() does; who is in a deadlock with it loses.
  virtual void LetOthersIn(const catalog::TableDef& table, LockMode mode) = 0;
  virtual void ShutOthersOut(const catalog::TableDef& table) = 0;
  /// Definition and rows; AUTO_INCREMENT state too.
  virtual void DropTable(const catalog::TableDef& table) = 0;
  /// AUTO_INCREMENT continues at `next` (never below what rows hold). Nothing without such a
  /// column.
  virtual void SetAutoIncrement(const catalog::TableDef& table, uint64_t next) = 0;
  /// The value the next row would get; 0 when the table has no such column.
  virtual uint64_t PeekAutoIncrement(const catalog::TableDef& table) = 0;

  /// Also replaces one of that name.
  virtual void PutView(catalog::ViewDef view) = 0;
  virtual void DropView(const catalog::ViewDef& view) = 0;

  /// Also replaces one of that name.
  virtual void PutEvent(catalog::EventDef event) = 0;
  virtual void DropEvent(const catalog::EventDef& event) = 0;
  /// It ran at this time. No definition changes.
  virtual void NoteEventRun(const catalog::EventDef& event, int64_t ran_us) = 0;
  virtual void PutRoutine(catalog::RoutineDef routine) = 0;
  virtual void DropRoutine(const catalog::RoutineDef& routine) = 0;

  /// Keeps others from defining, changing or dropping reference systems, and tablespaces; 1205 as
  /// above. Whoever makes a table that names one holds it as well.
  virtual void LockReferenceSystems() = 0;
  virtual void LockTablespaces() = 0;
  /// Both also replace.
  virtual void PutReferenceSystem(const geometry::ReferenceSystem& system) = 0;
  virtual void DropReferenceSystem(uint32_t srid) = 0;
  /// Assigns the id where it is 0.
  virtual void PutTablespace(catalog::TablespaceDef tablespace) = 0;
  virtual void DropTablespace(std::string_view name) = 0;
  /// Replaces what is known of how the column's values spread (catalog::EncodeHistogram); empty:
  /// nothing is.
  virtual void PutHistogram(const catalog::TableDef& table, const catalog::ColumnDef& column,
                            std::string_view histogram) = 0;

  /// Adds the account, or replaces the one of that user and host.
  virtual void PutAccount(const catalog::Account& account) = 0;
  virtual void DropAccount(const catalog::Account& account) = 0;
};

}  // namespace sixfold::txn
