// Defines how the catalog is stored as rows of the volume: the key of each kind of definition, and
// a reader for those rows. It also defines the keys of metadata locks.
//
// Every catalog table has index id 1. A name in a key is terminated by a zero byte, which no name
// contains. docs/internals/formats/catalog.md lists the catalog tables and their contents.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/engine/catalog/accounts.h"
#include "core/engine/catalog/definitions.h"
#include "core/engine/txn/catalog/persisted_variables.h"
#include "core/engine/txn/write_set.h"
#include "core/engine/types/geometry/reference_systems.h"
#include "storage/client/volume.h"

namespace sixfold::txn {

/// Identifies a kind of counter that is stored in the catalog.
enum class SequenceKind : uint8_t {
  kIds = 1,            // One counter (id 0) for schemas, tables, indexes and definition versions.
  kAutoIncrement = 2,  // AUTO_INCREMENT values, by table id.
  kRowId = 3,          // Implicit row ids, by table id.
  kDocumentId = 4,     // The highest FTS_DOC_ID value, by table id.
};

std::string SchemaKey(std::string_view schema);
std::string TableKey(std::string_view schema, std::string_view table);
std::string ViewKey(std::string_view schema, std::string_view view);
/// Returns the key of an event. The name is converted to lower case, because event names are
/// case-insensitive.
std::string EventKey(std::string_view schema, std::string_view event);
/// Returns the key that stores when an event last ran.
std::string EventRunKey(std::string_view schema, std::string_view event);
/// Returns the key of a routine, which is also its metadata lock key. The name is converted to
/// lower case, because routine names are case-insensitive.
std::string RoutineKey(std::string_view schema, catalog::RoutineType type, std::string_view name);
std::string ReferenceSystemKey(uint32_t srid);
std::string TablespaceKey(std::string_view name);
std::string SequenceKey(SequenceKind kind, uint64_t id);
std::string AccountKey(std::string_view user, std::string_view host);
/// Returns the key of a table's stored row count.
std::string StatisticsKey(TableId table);
std::string HistogramsKey(TableId table);
/// Returns the key of a named property of the catalog, such as its format version.
std::string PropertyKey(std::string_view name);
/// Returns the key of a variable stored by SET PERSIST.
std::string PersistedKey(std::string_view name);
/// Returns the common prefix of the keys of all messages in the outbox (see outbox/outbox.h).
std::string OutboxPrefix();
/// Returns the common prefix of the keys of the S3 load history (see load_history.h).
std::string LoadHistoryPrefix();
/// Returns the common prefix of the keys of all prepared XA branches.
std::string PreparedPrefix();
/// Returns the key of one piece of a prepared XA branch, whose record is split over several catalog
/// rows. Pieces are numbered from 0.
std::string PreparedKey(TxnId transaction, uint64_t piece);
/// Returns the piece number in a key made by PreparedKey().
uint64_t PieceOfPreparedKey(std::string_view key);
/// Returns the key of a marker row for the keys that start with `prefix`. The marker means that DDL
/// has committed these keys, but no definition refers to them yet (see
/// online_ddl/unfinished_keys.h).
std::string UnfinishedKey(std::string_view prefix);
/// Returns the key of the marker which records that `child` has a foreign key to a table `parent`
/// that does not exist.
std::string MissingParentKey(std::string_view parent_schema, std::string_view parent,
                             std::string_view child_schema, std::string_view child);

/// Returns the LockTable key of the metadata lock on a schema.
std::string SchemaLockKey(std::string_view schema);
/// Returns the LockTable key of the metadata lock on a table or view.
std::string TableLockKey(std::string_view schema, std::string_view table);
/// Identifies an instance-wide metadata lock. LOCK INSTANCE FOR BACKUP takes kDefinitions, which
/// blocks DDL. FLUSH TABLES WITH READ LOCK takes kChanges and kCommits, which block statements that
/// change data and commits.
enum class InstanceWide : uint8_t { kDefinitions, kChanges, kCommits };
/// Returns the LockTable key of an instance-wide metadata lock.
const std::string& InstanceLockKey(InstanceWide what);
/// Describes the object that a metadata lock protects.
struct LockedName {
  std::string_view type;     // MySQL's object type: GLOBAL, SCHEMA, TABLE, FUNCTION or PROCEDURE.
  std::string schema, name;  // Empty if not applicable.
};
/// Decodes the key of a metadata lock. Returns nullopt for the key of a row lock.
std::optional<LockedName> NameOfLock(std::string_view key);

/// Reads catalog rows from a ReadView, with a transaction's changes (which may be null) applied on
/// top. Throws ER_UNKNOWN_ERROR (1105) if a row cannot be decoded, which means that it is corrupt
/// or was written by a newer version of Sixfold.
class CatalogReader {
 public:
  CatalogReader(storage::ReadView& view, const WriteSet* changes)
      : view_(view), changes_(changes) {}

  /// Each lookup returns null if the object does not exist. `row_lsn`, if not null, receives the
  /// LSN of the catalog row, or zero if the row is uncommitted or missing.
  catalog::SchemaPtr Schema(std::string_view schema, Lsn* row_lsn = nullptr);
  catalog::TablePtr Table(std::string_view schema, std::string_view table, Lsn* row_lsn = nullptr);
  catalog::ViewPtr View(std::string_view schema, std::string_view view, Lsn* row_lsn = nullptr);
  catalog::RoutinePtr Routine(std::string_view schema, catalog::RoutineType type,
                              std::string_view name, Lsn* row_lsn = nullptr);
  geometry::ReferenceSystemPtr ReferenceSystem(uint32_t srid, Lsn* row_lsn = nullptr);
  catalog::TablespacePtr Tablespace(std::string_view name);
  std::vector<catalog::SchemaPtr> Schemas();
  std::vector<catalog::TablePtr> Tables(std::string_view schema);
  std::vector<catalog::ViewPtr> Views(std::string_view schema);
  std::vector<catalog::EventPtr> Events(std::string_view schema);
  /// Returns the time of the event's last run in microseconds since 1970, or 0 if it never ran.
  int64_t EventRun(std::string_view schema, std::string_view event);
  std::vector<catalog::RoutinePtr> Routines(std::string_view schema);
  std::vector<geometry::ReferenceSystemPtr> ReferenceSystems();
  std::vector<catalog::TablespacePtr> Tablespaces();
  std::vector<catalog::Account> Accounts();
  /// Returns the stored value of a sequence, or 0 if there is none.
  uint64_t Sequence(SequenceKind kind, uint64_t id);
  /// Returns the stored row count of a table, or 0 if there is none.
  uint64_t TableRows(TableId table);
  /// Returns a column's histogram as encoded by catalog::EncodeHistogram(), or an empty string if
  /// it has none.
  std::string Histogram(TableId table, uint32_t storage_id);
  /// Returns the value for HistogramsKey() with one column's histogram replaced. An empty
  /// `histogram` removes it.
  std::string HistogramsWith(TableId table, uint32_t storage_id, std::string_view histogram);
  /// Returns the value stored under PropertyKey(name), or nullopt.
  std::optional<std::string> Property(std::string_view name);
  std::vector<PersistedVariable> PersistedVariables();  // Sorted by name.
  /// Returns the prefixes that have an UnfinishedKey() marker.
  std::vector<std::string> UnfinishedPrefixes();
  /// Returns the schema and name of each table that has a MissingParentKey() marker for this
  /// parent.
  std::vector<std::pair<std::string, std::string>> ChildrenOfMissingParent(std::string_view schema,
                                                                           std::string_view parent);

 private:
  bool Get(std::string_view key, std::string_view* value, Lsn* row_lsn);

  storage::ReadView& view_;
  const WriteSet* changes_;
};

/// Encodes the value for SequenceKey(). The bytewise order of the result is the numeric order.
std::string EncodeSequence(uint64_t value);
/// Encodes the value for StatisticsKey().
std::string EncodeTableRows(uint64_t rows);
/// Encodes the value for PersistedKey().
std::string EncodePersisted(const PersistedVariable& variable);

}  // namespace sixfold::txn
