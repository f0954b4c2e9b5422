// Defines the catalog objects: schemas, tables, indexes, views, triggers, events, routines and
// tablespaces.
//
// Definitions are plain data and perform no I/O. They are immutable once published and are shared
// as shared_ptr<const T>. core/engine/catalog/encoding.h encodes them as catalog rows.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/ids.h"
#include "core/engine/types/data_type.h"
#include "core/engine/types/temporal/interval.h"
#include "core/engine/types/text/words.h"

namespace sixfold::catalog {

/// The definition of a table column.
struct ColumnDef {
  std::string name;
  types::DataType type;
  /// Identifies the column's value in stored rows. An ID is never reused within a table.
  uint32_t storage_id = 0;
  /// The literal default in canonical text form. Absent if there is none or it is NULL.
  std::optional<std::string> default_literal;
  /// The SQL text of DEFAULT (expr) or DEFAULT CURRENT_TIMESTAMP(n).
  std::optional<std::string> default_expression;
  /// True after ALTER TABLE ... DROP DEFAULT. A nullable column then does not default to NULL.
  bool default_dropped = false;
  std::optional<std::string> on_update;  // The text of ON UPDATE CURRENT_TIMESTAMP(n).
  std::optional<std::string> generated;  // The SQL text of a generated column's expression.
  bool generated_stored = false;
  bool auto_increment = false;
  bool invisible = false;
  /// True if CHARACTER SET or COLLATE was specified for the column. SHOW CREATE TABLE then prints
  /// both, even if they equal the table's defaults.
  bool collation_specified = false;
  /// True for an internal generated column that statements cannot refer to. It holds the value of a
  /// functional key part or of a partitioning expression.
  bool hidden = false;
  /// The element type, if this is the hidden column of a multi-valued index. The column then holds
  /// arrays (core/engine/types/key_array.h), and the index has one entry per element.
  std::optional<types::DataType> elements;
  /// The encoded value of the column in rows that were written before it was added, and so lack its
  /// `storage_id`. Absent if that value is NULL.
  std::optional<std::string> instant_default;
  std::string comment;
  /// Options that are stored and displayed but have no effect: COLUMN_FORMAT (FIXED or DYNAMIC),
  /// STORAGE (DISK or MEMORY) and SECONDARY_ENGINE_ATTRIBUTE (JSON). Empty if not specified.
  std::string column_format, storage, secondary_engine_attribute;

  /// Returns true if the column is set to NULL when a statement supplies no value.
  bool defaults_to_null() const {
    return type.nullable && !default_literal && !default_expression && !default_dropped;
  }
  /// Returns the type that the column's values have in index keys.
  const types::DataType& key_type() const { return elements ? *elements : type; }
};

/// One column of an index, which MySQL calls a key part.
struct KeyPart {
  uint32_t column = 0;  // The ordinal in TableDef::columns.
  /// The prefix length in characters (text) or bytes (binary), or 0 for the whole column.
  uint32_t prefix_length = 0;
  bool descending = false;
};

enum class IndexKind : uint8_t {
  kPrimary,
  kUnique,
  kSecondary,
  // The "unbuilt" kinds are indexes without entries, in tables created before FULLTEXT and SPATIAL
  // indexes were implemented. Recreating such an index makes it kFulltext or kSpatial. FULLTEXT
  // indexes of temporary and MERGE tables never have entries.
  kUnbuiltFulltext,
  kUnbuiltSpatial,
  kSpatial,
  kFulltext
};

/// The definition of an index.
struct IndexDef {
  IndexId id;
  std::string name;  // "PRIMARY" for the primary key.
  IndexKind kind = IndexKind::kSecondary;
  std::vector<KeyPart> parts;
  bool visible = true;
  std::string comment;
  /// True if USING BTREE was specified. SHOW CREATE TABLE then prints it.
  bool btree_specified = false;
  /// True if the index was created implicitly for a foreign key. It is dropped when another index
  /// can replace it.
  bool for_foreign_key = false;
  types::WordLimits words;  // For a FULLTEXT index, the rules that select the words to index.
  std::string secondary_engine_attribute;  // Stored and displayed, but has no effect.

  bool unique() const { return kind == IndexKind::kPrimary || kind == IndexKind::kUnique; }
  bool is_spatial() const {
    return kind == IndexKind::kSpatial || kind == IndexKind::kUnbuiltSpatial;
  }
  bool is_fulltext() const {
    return kind == IndexKind::kFulltext || kind == IndexKind::kUnbuiltFulltext;
  }
  /// Returns true if the index has entries that are ordered by its key parts. FULLTEXT indexes,
  /// whose entries are words, and unbuilt indexes do not.
  bool stored() const { return kind <= IndexKind::kSecondary || kind == IndexKind::kSpatial; }
  /// Returns true unless the index is of an unbuilt kind.
  bool has_entries() const { return stored() || kind == IndexKind::kFulltext; }
};

enum class ReferentialAction : uint8_t { kNoAction, kRestrict, kCascade, kSetNull, kSetDefault };

/// A foreign key, stored in the definition of the child table.
struct ForeignKeyDef {
  std::string name;
  std::vector<uint32_t> columns;
  std::string parent_schema;
  std::string parent_table;
  std::vector<std::string> parent_columns;
  ReferentialAction on_delete = ReferentialAction::kNoAction;
  ReferentialAction on_update = ReferentialAction::kNoAction;
};

/// A CHECK constraint.
struct CheckDef {
  std::string name;
  std::string expression;  // SQL text.
  bool enforced = true;
};

enum class TriggerTime : uint8_t { kBefore, kAfter };
enum class TriggerEvent : uint8_t { kInsert, kUpdate, kDelete };

/// A trigger, with the session settings that were in effect when it was created.
struct TriggerDef {
  std::string name;
  TriggerTime time = TriggerTime::kBefore;
  TriggerEvent event = TriggerEvent::kInsert;
  std::string body;  // SQL text.
  std::string definer;
  uint64_t sql_mode = 0;
  std::string character_set_client;
  std::string collation_connection;
  int64_t created_us = 0;  // Microseconds since the Unix epoch.
};

/// Returns "BEFORE" or "AFTER".
std::string_view TriggerTimeName(TriggerTime time);
/// Returns "INSERT", "UPDATE" or "DELETE".
std::string_view TriggerEventName(TriggerEvent event);
enum class PartitionMethod : uint8_t { kNone, kRange, kList, kHash, kKey };

/// A PARTITION BY or SUBPARTITION BY clause. Rows are assigned to partitions by an integer
/// expression or by a list of columns.
struct PartitionFunction {
  PartitionMethod method = PartitionMethod::kNone;
  bool linear = false;
  bool by_columns = false;    // True for RANGE COLUMNS and LIST COLUMNS.
  bool primary_key = false;   // True for KEY (), which uses the primary key's columns.
  uint8_t key_algorithm = 0;  // The ALGORITHM option of KEY, or 0 if not specified.
  std::string expression;     // SQL text. Empty when partitioning by columns.
  /// The column ordinals. For an expression, this is the column that holds its value.
  std::vector<uint32_t> columns;
};

/// The bound of VALUES LESS THAN, or one value of VALUES IN.
struct PartitionValue {
  std::vector<std::string> texts;  // One literal or MAXVALUE for each column.
  std::string key;                 // The comparison key. See core/engine/catalog/partitioning.h.
  /// True if the bound contains MAXVALUE, and so is above every row whose partition key starts with
  /// `key`.
  bool open = false;
};

/// The MAX_ROWS and MIN_ROWS options of a partition, or 0 if not specified. They are stored but
/// have no effect.
struct RowLimits {
  uint64_t max_rows = 0;
  uint64_t min_rows = 0;
};

/// A partition store: the physical storage of one partition or subpartition. Its rows are stored
/// under a table ID of its own, with the index IDs of the partitioned table.
struct PartitionStore {
  std::string name;
  TableId id;
  std::string comment;
  RowLimits rows = {};
};

/// One partition of a table.
struct PartitionDef {
  std::string name;
  std::string comment;
  RowLimits rows = {};
  std::vector<PartitionValue> values;
  /// One store per subpartition, or a single store if there are no subpartitions.
  std::vector<PartitionStore> stores;
};

/// How the statement specified the partitions: as a count, as a list of definitions, or not at all,
/// in which case there is one partition.
enum class PartitionSyntax : uint8_t { kByCount, kDefinitionList, kOmitted };

/// The partitioning of a table. Stores are numbered consecutively across partitions: with two
/// subpartitions per partition, partition 1 has the stores 2 and 3.
struct Partitioning {
  /// The PARTITION BY and SUBPARTITION BY clauses.
  PartitionFunction by, sub_by;
  PartitionSyntax given = PartitionSyntax::kByCount;
  bool sub_listed = false;  // True if the subpartitions were defined individually.
  std::vector<PartitionDef> partitions;

  /// Returns true if the table is partitioned.
  bool active() const { return !partitions.empty(); }
  uint32_t stores_per_partition() const {
    return static_cast<uint32_t>(partitions[0].stores.size());
  }
  uint32_t store_count() const {
    return active() ? static_cast<uint32_t>(partitions.size()) * stores_per_partition() : 0;
  }
  const PartitionStore& store(uint32_t ordinal) const {
    return partitions[ordinal / stores_per_partition()].stores[ordinal % stores_per_partition()];
  }
};

/// The INSERT_METHOD option of a MERGE table.
enum class MergeInsert : uint8_t { kRefused, kFirst, kLast };
/// The definition of a MERGE table, which presents the rows of several tables with identical
/// columns in sequence. It stores no rows itself, and its indexes have no entries.
struct MergeDef {
  bool active = false;
  MergeInsert insert = MergeInsert::kRefused;               // The table that receives new rows.
  std::vector<std::pair<std::string, std::string>> tables;  // Schema and table names.
};

/// The definition of a table.
struct TableDef {
  TableId id;
  /// Changes whenever the definition changes. It is part of the plan cache key.
  uint64_t version = 0;
  std::string schema;
  std::string name;
  std::vector<ColumnDef> columns;
  /// indexes[0] is the clustered index. It is the PRIMARY KEY if there is one, otherwise the first
  /// UNIQUE index on NOT NULL columns, otherwise a hidden index on an implicit 64-bit row ID
  /// (`implicit_row_id`).
  std::vector<IndexDef> indexes;
  bool implicit_row_id = false;
  std::vector<ForeignKeyDef> foreign_keys;
  /// The schema and name of each table that has a foreign key referring to this one.
  std::vector<std::pair<std::string, std::string>> referenced_by;
  std::vector<CheckDef> checks;
  /// The engine named in CREATE TABLE. Except for MERGE and BLACKHOLE, which have no rows of
  /// their own, every engine stores its rows in the same way as InnoDB.
  std::string engine = "InnoDB";
  const types::Collation* collation = nullptr;
  std::string row_format;
  std::string comment;
  /// Numeric options that have no field of their own, as NAME=value pairs separated by spaces.
  std::string create_options;
  /// The PARTITION BY clause of a table created before partitioning was implemented. It is only
  /// displayed.
  std::string partition_text;
  Partitioning partitioning;
  /// For each partition store, the definition used to read and write its rows. These are derived
  /// when the definition is loaded (core/engine/catalog/partitioning.h) and are not persisted.
  std::vector<std::shared_ptr<const TableDef>> stores;
  /// The ID of the partitioned table, if this is the definition of one of its partition stores.
  TableId partitioned_table_id;
  MergeDef merge;
  bool temporary = false;
  /// Set in a definition that was read from the backtrack window, for AS OF TIMESTAMP. The rows are
  /// then read at this LSN too, without locks and without the transaction's changes. Not persisted.
  std::optional<Lsn> as_of;
  int64_t create_time_s = 0;
  /// The ColumnDef::storage_id of the next column to be added.
  uint32_t next_storage_id = 1;
  uint64_t initial_auto_increment = 1;
  /// Triggers with the same action time and event run in this order.
  std::vector<TriggerDef> triggers;
  /// The TABLESPACE option, or empty if not specified. It does not affect where rows are stored.
  std::string tablespace;
  std::string storage, secondary_engine_attribute;  // Stored and displayed, but have no effect.

  /// Returns the column with the given name, or null if there is none. Names are case-insensitive,
  /// and hidden columns are ignored.
  const ColumnDef* FindColumn(std::string_view column) const;
  /// Returns the ordinal of the column that FindColumn() finds, or -1 if there is none.
  int ColumnOrdinal(std::string_view column) const;
  /// Returns the index with the given name, ignoring case, or null if there is none.
  const IndexDef* FindIndex(std::string_view index) const;
  /// Returns the key part of a multi-valued index whose column holds arrays, or null if the index
  /// is not multi-valued.
  const KeyPart* ArrayPart(const IndexDef& index) const;
  /// Returns the FULLTEXT index on exactly these columns, in any order, or null if there is none.
  /// An index that has entries is preferred.
  const IndexDef* FindFulltext(std::vector<uint32_t> columns) const;
  /// Returns the ordinal of the AUTO_INCREMENT column, or -1 if there is none.
  int AutoIncrementColumn() const;
  bool is_blackhole() const { return engine == "BLACKHOLE"; }
  /// Describes a grouped AUTO_INCREMENT column, as in MyISAM. The column is not the first part of
  /// any index, and each distinct value of the key parts before it has its own sequence.
  struct AutoIncrementGrouping {
    /// The position in `indexes` of the index that contains the column.
    uint32_t index = 0;
    uint32_t parts = 0;  // The number of key parts before the column.
  };
  /// Returns the grouping of the AUTO_INCREMENT column, or nullopt if the table has no such column
  /// or it is not grouped.
  std::optional<AutoIncrementGrouping> GroupedAutoIncrement() const;
};

/// The definition of a view.
struct ViewDef {
  std::string schema;
  std::string name;
  uint64_t version = 0;
  std::string select_text;  // The canonical SQL text of the view's query.
  std::vector<std::string> column_names;
  std::string algorithm = "UNDEFINED";
  std::string definer;
  bool security_invoker = false;
  std::string check_option;  // "", "LOCAL" or "CASCADED".
  std::string character_set_client;
  std::string collation_connection;
};

enum class EventStatus : uint8_t { kEnabled, kDisabled, kDisabledOnReplica };

/// A scheduled event, which runs once or repeatedly. Times are in microseconds since the Unix
/// epoch.
struct EventDef {
  std::string schema;
  std::string name;
  uint64_t version = 0;
  std::string definer;
  std::string body;  // SQL text.
  uint64_t sql_mode = 0;
  std::string time_zone;  // The time zone of the session that defined the schedule.
  int64_t at_us = 0;      // The time of a one-time event, or 0 for a recurring event.
  std::string every;      // The quantity of the EVERY interval, such as '1' or '1:30'.
  types::IntervalUnit unit = types::IntervalUnit::kDay;
  int64_t starts_us = 0;
  int64_t ends_us = 0;  // 0 if the event has no end.
  /// True for ON COMPLETION PRESERVE: the event is not dropped after its last run.
  bool preserve = false;
  EventStatus status = EventStatus::kEnabled;
  std::string comment;
  int64_t created_us = 0;
  int64_t altered_us = 0;
  std::string character_set_client;
  std::string collation_connection;
};

enum class RoutineType : uint8_t { kProcedure, kFunction };

/// A stored procedure or function: the parts of its SQL text, and the session settings that were in
/// effect when it was created. Each instance parses the routine when it is first called.
struct RoutineDef {
  std::string schema;
  std::string name;
  uint64_t version = 0;
  RoutineType type = RoutineType::kProcedure;
  std::string parameters;  // The parameter list as written, without the parentheses.
  std::string returns;     // The full return type of a function.
  std::string body;
  bool deterministic = false;
  /// "CONTAINS SQL", "NO SQL", "READS SQL DATA" or "MODIFIES SQL DATA".
  std::string data_access = "CONTAINS SQL";
  bool security_invoker = false;
  std::string comment;
  std::string definer;  // In the form user@host.
  uint64_t sql_mode = 0;
  std::string character_set_client;
  std::string collation_connection;
  std::string database_collation;
  int64_t created_s = 0;
  int64_t altered_s = 0;

  /// Returns the CREATE statement, as SHOW CREATE PROCEDURE or SHOW CREATE FUNCTION prints it.
  std::string CreateText() const;
};

/// Returns "PROCEDURE" or "FUNCTION".
std::string_view RoutineTypeName(RoutineType type);

/// A tablespace defined by CREATE [UNDO] TABLESPACE. It is only a name that tables can refer to;
/// its data file is never created.
struct TablespaceDef {
  std::string name;
  uint64_t id = 0;
  std::string file;
  bool undo = false;
  bool active = true;            // Applies to undo tablespaces only.
  uint64_t autoextend_size = 0;  // In bytes, or 0 for the server's default.
  uint64_t block_size = 0;       // In bytes, or 0 for the page size.
  std::string engine_attribute;  // JSON text.
};

/// The definition of a schema (database).
struct SchemaDef {
  SchemaId id;
  std::string name;
  const types::Collation* collation = nullptr;
  bool encrypted = false;
  bool read_only = false;
};

using TablePtr = std::shared_ptr<const TableDef>;
using ViewPtr = std::shared_ptr<const ViewDef>;
using EventPtr = std::shared_ptr<const EventDef>;
using RoutinePtr = std::shared_ptr<const RoutineDef>;
using TablespacePtr = std::shared_ptr<const TablespaceDef>;
using SchemaPtr = std::shared_ptr<const SchemaDef>;

/// Returns the definitions under which the table's rows are stored: its partition stores, or the
/// table itself if it is not partitioned.
inline std::vector<TablePtr> PhysicalTables(const TablePtr& table) {
  return table->stores.empty() ? std::vector{table} : table->stores;
}

}  // namespace sixfold::catalog
