// The catalog as rows of the volume: which key holds which definition (docs/formats/catalog.md).
//
// Every catalog table has index id 1; names in keys end in a zero byte, which no name contains. The
// table in docs/formats/catalog.md lists them with what their rows hold.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/catalog/accounts.h"
#include "core/catalog/definitions.h"
#include "core/txn/catalog/persisted_variables.h"
#include "core/txn/write_set.h"
#include "core/types/geometry/reference_systems.h"
#include "storage/client/volume.h"

namespace sixfold::txn {

enum class SequenceKind : uint8_t {
  kIds = 1,            // schemas, tables, indexes, definition versions: one counter (id 0)
  kAutoIncrement = 2,  // by table id
  kRowId = 3,          // implicit row ids, by table id
  kDocumentId = 4,     // the highest value of a column FTS_DOC_ID, by table id
};

std::string SchemaKey(std::string_view schema);
std::string TableKey(std::string_view schema, std::string_view table);
std::string ViewKey(std::string_view schema, std::string_view view);
/// The name in lower case: events are found whatever the case.
std::string EventKey(std::string_view schema, std::string_view event);
std::string EventRunKey(std::string_view schema, std::string_view event);
/// The name in lower case: MySQL finds routines whatever their case.
std::string RoutineKey(std::string_view schema, catalog::RoutineType type, std::string_view name);
std::string ReferenceSystemKey(uint32_t srid);
std::string TablespaceKey(std::string_view name);
std::string SequenceKey(SequenceKind kind, uint64_t id);
std::string AccountKey(std::string_view user, std::string_view host);
std::string StatisticsKey(TableId table);
std::string HistogramsKey(TableId table);
std::string FactKey(std::string_view name);
std::string PersistedKey(std::string_view name);
/// Pieces of a prepared XA branch, counted from 0, under the id of its transaction.
std::string PreparedPrefix();
std::string PreparedKey(TxnId transaction, uint64_t piece);
uint64_t PieceOfPreparedKey(std::string_view key);
/// Says that no definition names the keys with this prefix (unfinished_keys.h).
std::string UnfinishedKey(std::string_view prefix);
std::string AwaitedKey(std::string_view parent_schema, std::string_view parent,
                       std::string_view child_schema, std::string_view child);

/// Lock-table keys of metadata locks: a schema's or a table's name.
std::string SchemaLockKey(std::string_view schema);
std::string TableLockKey(std::string_view schema, std::string_view table);
/// … and of the instance as a whole: its definitions (LOCK INSTANCE FOR BACKUP), statements that
/// change anything, and commits (FLUSH TABLES WITH READ LOCK takes both).
enum class InstanceWide : uint8_t { kDefinitions, kChanges, kCommits };
const std::string& InstanceLockKey(InstanceWide what);
/// What such a key, or a routine's, stands for.
struct LockedName {
  std::string_view type;     // as MySQL has it: GLOBAL, SCHEMA, TABLE, FUNCTION, PROCEDURE
  std::string schema, name;  // "" where it has none
};
/// Nothing for keys of rows.
std::optional<LockedName> NameOfLock(std::string_view key);

/// Reads definitions through one view with a transaction's changes (may be null) over it. A row
/// that does not decode raises 1105: the catalog was written by a newer version or is damaged.
class CatalogReader {
 public:
  CatalogReader(storage::ReadView& view, const WriteSet* changes)
      : view_(view), changes_(changes) {}

  /// `written` receives the LSN of the row (zero for uncommitted ones).
  catalog::SchemaPtr Schema(std::string_view schema, Lsn* written = nullptr);
  catalog::TablePtr Table(std::string_view schema, std::string_view table, Lsn* written = nullptr);
  catalog::ViewPtr View(std::string_view schema, std::string_view view, Lsn* written = nullptr);
  catalog::RoutinePtr Routine(std::string_view schema, catalog::RoutineType type,
                              std::string_view name, Lsn* written = nullptr);
  geometry::ReferenceSystemPtr ReferenceSystem(uint32_t srid, Lsn* written = nullptr);
  catalog::TablespacePtr Tablespace(std::string_view name);
  std::vector<catalog::SchemaPtr> Schemas();
  std::vector<catalog::TablePtr> Tables(std::string_view schema);
  std::vector<catalog::ViewPtr> Views(std::string_view schema);
  std::vector<catalog::EventPtr> Events(std::string_view schema);
  /// When it last ran (µs since 1970); 0: never.
  int64_t EventRun(std::string_view schema, std::string_view event);
  std::vector<catalog::RoutinePtr> Routines(std::string_view schema);
  std::vector<geometry::ReferenceSystemPtr> ReferenceSystems();
  std::vector<catalog::TablespacePtr> Tablespaces();
  std::vector<catalog::Account> Accounts();
  uint64_t Sequence(SequenceKind kind, uint64_t id);
  uint64_t TableRows(TableId table);
  /// What catalog::EncodeHistogram made for the column; empty: nothing.
  std::string Histogram(TableId table, uint32_t storage_id);
  /// The value of HistogramsKey with this column's replaced; an empty one is left out.
  std::string HistogramsWith(TableId table, uint32_t storage_id, std::string_view histogram);
  std::optional<std::string> Fact(std::string_view name);
  std::vector<PersistedVariable> PersistedVariables();  // by name
  std::vector<std::string> UnfinishedPrefixes();
  /// Tables (schema, name) noted as waiting for this parent.
  std::vector<std::pair<std::string, std::string>> Awaiting(std::string_view schema,
                                                            std::string_view parent);

 private:
  bool Get(std::string_view key, std::string_view* value, Lsn* written);

  storage::ReadView& view_;
  const WriteSet* changes_;
};

std::string EncodeSequence(uint64_t value);
std::string EncodeTableRows(uint64_t rows);
std::string EncodePersisted(const PersistedVariable& variable);

}  // namespace sixfold::txn
