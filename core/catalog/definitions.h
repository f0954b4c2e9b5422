// Definitions of schemas, tables, indexes and views: plain immutable data, shared as
// shared_ptr<const …>, no I/O. Encoded as rows of the catalog by core/catalog/encoding.h.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/ids.h"
#include "core/types/data_type.h"
#include "core/types/temporal/interval.h"
#include "core/types/text/words.h"

namespace sixfold::catalog {

/// How names of columns, keys and constraints compare: without case (of ASCII letters).
bool SameName(std::string_view a, std::string_view b);

struct ColumnDef {
  std::string name;
  types::DataType type;
  /// Identifies the column's bytes in stored rows; never reused within a table.
  uint32_t storage_id = 0;
  std::optional<std::string>
      default_literal;  // canonical text; absent: no default (or NULL when nullable)
  std::optional<std::string> default_expression;  // SQL text: DEFAULT (expr), CURRENT_TIMESTAMP(n)
  /// ALTER … DROP DEFAULT has taken it: a nullable column then has not even the default NULL.
  bool default_dropped = false;
  std::optional<std::string> on_update;  // CURRENT_TIMESTAMP(n)
  std::optional<std::string> generated;  // expression text
  bool generated_stored = false;
  bool auto_increment = false;
  bool invisible = false;
  /// CHARACTER SET or COLLATE was written for it: SHOW CREATE TABLE names both, the table's too.
  bool collation_written = false;
  /// Holds a functional key part or what a partitioning function gives: a generated column that no
  /// statement can name.
  bool hidden = false;
  /// The column is the part of a multi-valued key: it holds arrays (core/types/key_array.h) of
  /// these, and the key has an entry for each element.
  std::optional<types::DataType> elements;
  /// For columns added after rows existed: what rows without this storage_id hold (encoded value;
  /// absent: NULL).
  std::optional<std::string> instant_default;
  std::string comment;
  /// Kept and shown, of no effect; empty: not written. FIXED or DYNAMIC; DISK or MEMORY; JSON.
  std::string column_format, storage, secondary_engine_attribute;

  /// NULL is what it holds where a statement gives it nothing.
  bool defaults_to_null() const {
    return type.nullable && !default_literal && !default_expression && !default_dropped;
  }
  /// Of its values in keys.
  const types::DataType& key_type() const { return elements ? *elements : type; }
};

struct KeyPart {
  uint32_t column = 0;         // ordinal in TableDef::columns
  uint32_t prefix_length = 0;  // characters (text) or bytes; 0: whole column
  bool descending = false;
};

enum class IndexKind : uint8_t {
  kPrimary,
  kUnique,
  kSecondary,
  // Of tables from before keys of these kinds had entries; made anew it is kFulltext, kSpatial.
  // FULLTEXT keys of temporary and MERGE tables never have any.
  kUnbuiltFulltext,
  kUnbuiltSpatial,
  kSpatial,
  kFulltext
};

struct IndexDef {
  IndexId id;
  std::string name;  // "PRIMARY" for the primary key
  IndexKind kind = IndexKind::kSecondary;
  std::vector<KeyPart> parts;
  bool visible = true;
  std::string comment;
  bool btree_written = false;              // USING BTREE, which SHOW CREATE TABLE repeats
  bool for_foreign_key = false;            // nobody wrote it: it goes when another key can stand in
  types::WordLimits words;                 // FULLTEXT: which ones it holds
  std::string secondary_engine_attribute;  // as a column's

  bool unique() const { return kind == IndexKind::kPrimary || kind == IndexKind::kUnique; }
  bool is_spatial() const {
    return kind == IndexKind::kSpatial || kind == IndexKind::kUnbuiltSpatial;
  }
  bool is_fulltext() const {
    return kind == IndexKind::kFulltext || kind == IndexKind::kUnbuiltFulltext;
  }
  /// Its entries are the rows in the order of its columns.
  bool stored() const { return kind <= IndexKind::kSecondary || kind == IndexKind::kSpatial; }
  bool has_entries() const { return stored() || kind == IndexKind::kFulltext; }
};

enum class ReferentialAction : uint8_t { kNoAction, kRestrict, kCascade, kSetNull, kSetDefault };

struct ForeignKeyDef {
  std::string name;
  std::vector<uint32_t> columns;
  std::string parent_schema;
  std::string parent_table;
  std::vector<std::string> parent_columns;
  ReferentialAction on_delete = ReferentialAction::kNoAction;
  ReferentialAction on_update = ReferentialAction::kNoAction;
};

struct CheckDef {
  std::string name;
  std::string expression;  // SQL text
  bool enforced = true;
};

enum class TriggerTime : uint8_t { kBefore, kAfter };
enum class TriggerEvent : uint8_t { kInsert, kUpdate, kDelete };

struct TriggerDef {
  std::string name;
  TriggerTime time = TriggerTime::kBefore;
  TriggerEvent event = TriggerEvent::kInsert;
  std::string body;  // SQL text
  std::string definer;
  uint64_t sql_mode = 0;
  std::string character_set_client;
  std::string collation_connection;
  int64_t created_us = 0;  // since 1970
};

/// "BEFORE", "INSERT" …
std::string_view TriggerTimeName(TriggerTime time);
std::string_view TriggerEventName(TriggerEvent event);
enum class PartitionMethod : uint8_t { kNone, kRange, kList, kHash, kKey };

/// What decides where a row belongs: an expression's whole number, or columns.
struct PartitionFunction {
  PartitionMethod method = PartitionMethod::kNone;
  bool linear = false;
  bool by_columns = false;        // RANGE COLUMNS, LIST COLUMNS
  bool primary_key = false;       // KEY (): the primary key's columns
  uint8_t key_algorithm = 0;      // 0: not written
  std::string expression;         // SQL text; empty where columns decide
  std::vector<uint32_t> columns;  // ordinals; for an expression the one that holds its value
};

/// The bound of VALUES LESS THAN, or one value of VALUES IN.
struct PartitionValue {
  std::vector<std::string> texts;  // a literal for each column, or MAXVALUE
  std::string key;                 // for comparing: core/catalog/partitioning.h
  bool open = false;               // above every row that begins with `key` (MAXVALUE)
};

/// MAX_ROWS and MIN_ROWS of a partition: kept, and of no effect. 0: not written.
struct RowLimits {
  uint64_t most = 0;
  uint64_t least = 0;
};

/// Rows live under its own table id, with the index ids of the table.
struct PartitionStore {
  std::string name;
  TableId id;
  std::string comment;
  RowLimits rows = {};
};

struct PartitionDef {
  std::string name;
  std::string comment;
  RowLimits rows = {};
  std::vector<PartitionValue> values;
  std::vector<PartitionStore> stores;  // its subpartitions; one where there are none
};

/// How the statement named the partitions: their number, one by one, or not (there is one then).
enum class PartitionsGiven : uint8_t { kAsNumber, kOneByOne, kNot };

/// A table's partitions. A store's ordinal counts through the partitions: partition 1 of two
/// subpartitions each has the stores 2 and 3.
struct Partitioning {
  PartitionFunction by, sub_by;
  PartitionsGiven given = PartitionsGiven::kAsNumber;
  bool sub_listed = false;  // subpartitions were defined one by one, too
  std::vector<PartitionDef> partitions;

  bool active() const { return !partitions.empty(); }
  uint32_t stores_each() const { return static_cast<uint32_t>(partitions[0].stores.size()); }
  uint32_t store_count() const {
    return active() ? static_cast<uint32_t>(partitions.size()) * stores_each() : 0;
  }
  const PartitionStore& store(uint32_t ordinal) const {
    return partitions[ordinal / stores_each()].stores[ordinal % stores_each()];
  }
};

/// A MERGE table: the rows of other tables with the same columns, one after the other. It has none
/// itself, and its keys are only named.
enum class MergeInsert : uint8_t { kRefused, kFirst, kLast };
struct MergeDef {
  bool active = false;
  MergeInsert insert = MergeInsert::kRefused;               // where new rows go
  std::vector<std::pair<std::string, std::string>> tables;  // schema, name
};

struct TableDef {
  TableId id;
  uint64_t version = 0;  // changes with every change of the definition; part of plan-cache keys
  std::string schema;
  std::string name;
  std::vector<ColumnDef> columns;
  /// indexes[0] is the clustered one: the PRIMARY KEY, else the first UNIQUE over NOT NULL columns,
  /// else a hidden index over an implicit 64-bit row id (implicit_row_id).
  std::vector<IndexDef> indexes;
  bool implicit_row_id = false;
  std::vector<ForeignKeyDef> foreign_keys;
  /// Tables whose foreign keys name this one, as "schema.table".
  std::vector<std::pair<std::string, std::string>> referenced_by;
  std::vector<CheckDef> checks;
  /// What CREATE TABLE asked for. A name: all rows are kept in the volume, as InnoDB's are.
  std::string engine = "InnoDB";
  const types::Collation* collation = nullptr;
  std::string row_format;
  std::string comment;
  std::string create_options;
  std::string partition_text;  // of tables made before rows were split: shown only
  Partitioning partitioning;
  /// For each store the definition its rows are read and written by; made when the definition is
  /// loaded (core/catalog/partitioning.h), not kept.
  std::vector<std::shared_ptr<const TableDef>> stores;
  TableId whole_id;  // of a store's definition: the table's id
  MergeDef merge;
  bool temporary = false;
  int64_t create_time_s = 0;
  uint32_t next_storage_id = 1;
  uint64_t initial_auto_increment = 1;
  /// Those of one time and event run in this order.
  std::vector<TriggerDef> triggers;
  /// As TABLESPACE = named it; empty: it did not. Says nothing about where the rows are.
  std::string tablespace;
  std::string storage, secondary_engine_attribute;  // as a column's

  /// Names compare without case; hidden columns are not found.
  const ColumnDef* FindColumn(std::string_view column) const;  // null: none
  int ColumnOrdinal(std::string_view column) const;            // -1: none
  const IndexDef* FindIndex(std::string_view index) const;
  /// The part of a multi-valued key that has as many values as a row's array; null: none does.
  const KeyPart* ArrayPart(const IndexDef& index) const;
  /// The FULLTEXT key over just these columns, in whatever order; null: there is none. One that has
  /// entries comes first.
  const IndexDef* FindFulltext(std::vector<uint32_t> columns) const;
  int AutoIncrementColumn() const;  // -1: none
  /// An AUTO_INCREMENT column that leads no index, but stands behind others in one: each of their
  /// values counts for itself (MyISAM).
  struct NumberGroups {
    uint32_t index = 0;
    uint32_t parts = 0;  // before the column
  };
  std::optional<NumberGroups> GroupsOfNumbers() const;
};

struct ViewDef {
  std::string schema;
  std::string name;
  uint64_t version = 0;
  std::string select_text;  // canonical SQL of the body
  std::vector<std::string> column_names;
  std::string algorithm = "UNDEFINED";
  std::string definer;
  bool security_invoker = false;
  std::string check_option;  // "", "LOCAL", "CASCADED"
  std::string character_set_client;
  std::string collation_connection;
};

enum class EventStatus : uint8_t { kEnabled, kDisabled, kDisabledOnReplica };

/// A program that runs at a time, or again and again. Times are microseconds since 1970.
struct EventDef {
  std::string schema;
  std::string name;
  uint64_t version = 0;
  std::string definer;
  std::string body;  // SQL text
  uint64_t sql_mode = 0;
  std::string time_zone;  // the session's that wrote the schedule
  int64_t at_us = 0;      // once; 0: every `every`
  std::string every;      // '1', '1:30'
  types::IntervalUnit unit = types::IntervalUnit::kDay;
  int64_t starts_us = 0;
  int64_t ends_us = 0;  // 0: never
  bool preserve = false;
  EventStatus status = EventStatus::kEnabled;
  std::string comment;
  int64_t created_us = 0;
  int64_t altered_us = 0;
  std::string character_set_client;
  std::string collation_connection;
};

enum class RoutineType : uint8_t { kProcedure, kFunction };

/// A stored procedure or function: its text in parts, and what held where it was created. Each
/// instance parses it when it is first called.
struct RoutineDef {
  std::string schema;
  std::string name;
  uint64_t version = 0;
  RoutineType type = RoutineType::kProcedure;
  std::string parameters;  // as written, without the parentheses
  std::string returns;     // of functions: the full type
  std::string body;
  bool deterministic = false;
  std::string data_access = "CONTAINS SQL";  // NO SQL, READS SQL DATA, MODIFIES SQL DATA
  bool security_invoker = false;
  std::string comment;
  std::string definer;  // user@host
  uint64_t sql_mode = 0;
  std::string character_set_client;
  std::string collation_connection;
  std::string database_collation;
  int64_t created_s = 0;
  int64_t altered_s = 0;

  /// The statement that makes it, as SHOW CREATE prints it.
  std::string CreateText() const;
};

/// "PROCEDURE", "FUNCTION"
std::string_view RoutineTypeName(RoutineType type);

/// What CREATE [UNDO] TABLESPACE made: a name that tables can give. Its file is only named, too.
struct TablespaceDef {
  std::string name;
  uint64_t id = 0;
  std::string file;
  bool undo = false;
  bool active = true;            // of undo tablespaces
  uint64_t autoextend_size = 0;  // bytes; 0: as the server likes
  uint64_t block_size = 0;       // bytes; 0: a page's
  std::string engine_attribute;  // JSON
};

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

/// What has the table's rows: its partitions' stores, or itself.
inline std::vector<TablePtr> StoresOrWhole(const TablePtr& table) {
  return table->stores.empty() ? std::vector{table} : table->stores;
}

}  // namespace sixfold::catalog
