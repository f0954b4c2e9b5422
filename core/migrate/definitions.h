// Holds the definitions of the source's databases, translated for Sixfold.
#pragma once

#include <compare>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "core/migrate/connection.h"
#include "core/migrate/dialect.h"

namespace sixfold::migrate {

/// Identifies a table, view or stored program.
struct ObjectName {
  std::string kind;  // As in SHOW CREATE: TABLE, VIEW, PROCEDURE, FUNCTION, TRIGGER or EVENT.
  std::string schema;
  std::string name;

  /// Returns `schema`.`name`.
  std::string Quoted() const;
  /// Returns the kind and the name for messages, such as "table `shop`.`item`".
  std::string Title() const;
  auto operator<=>(const ObjectName&) const = default;
};

/// Determines how the values of a column are read, compared and loaded. See row_format.h.
enum class ColumnKind : uint8_t {
  kNumber,
  kFloat,
  kTemporal,
  kString,
  kBits,
  kEnum,
  kJson,
  kUntypedJson,  // JSON in MySQL 5.7, which cannot list the types of the values in a document.
  kGeometry
};

struct Column {
  std::string name;
  std::string type;  // As in SHOW COLUMNS.
  std::string collation;
  ColumnKind kind = ColumnKind::kString;
  std::string charset;  // Empty unless the column holds text.
  bool nullable = false;
  bool is_virtual = false;
  /// True for a virtual column that the source computes with the settings of the reading session.
  bool depends_on_reader = false;
  // A question mark in the definition of a Unicode column can stand for a four-byte character.
  bool question_mark_in_members = false;
  bool question_mark_in_default = false;
};

/// A foreign key whose action changes the rows of its table.
struct Cascade {
  ObjectName parent;
  std::vector<std::string> parent_columns;
  bool on_delete = false, on_update = false;
};

struct Table {
  ObjectName name;
  std::string target_schema;  // It differs from the source's only under REPLICATE_REWRITE_DB.
  TranslatedTable definition;
  std::string engine;
  std::vector<Column> columns;
  std::vector<Cascade> cascades;
  /// The positions in `columns` of a unique key whose order can divide the table into chunks. Empty
  /// if there is no such key.
  std::vector<size_t> key;
  std::string key_name;
  bool has_unique_key = false;
  uint64_t estimated_rows = 0;
  uint64_t estimated_bytes = 0;

  ObjectName NameOn(Side side) const {
    return side == Side::kSource ? name : ObjectName{name.kind, target_schema, name.name};
  }
  /// Returns true if a consistent snapshot covers the table.
  bool is_transactional() const;
  /// Returns false if the engine keeps the rows in other tables.
  bool has_own_rows() const { return engine != "MRG_MYISAM"; }
  uint64_t bytes_per_row() const;
};

/// A view, routine, trigger or event, with the settings under which it was created.
struct Program {
  ObjectName name;
  std::string statement;
  std::string sql_mode;
  std::vector<std::string> unknown_sql_modes;
  std::string collation;
  std::string time_zone;
};

struct Definitions {
  /// Reads the given databases, or all user databases if the set is empty.
  static Definitions Read(Connection& source, const std::set<std::string>& databases);

  /// Returns a hash that changes with any definition, but not with rows or statistics.
  uint64_t Fingerprint() const;
  /// Removes the objects, and the triggers of the tables among them.
  void Remove(const std::set<ObjectName>& objects);

  std::map<std::string, std::string> collations;      // By database.
  std::map<std::string, std::string> target_schemas;  // By database; see Table::target_schema.
  std::vector<Table> tables;
  std::vector<Program> programs;
  std::map<ObjectName, ObjectName> trigger_tables;
  /// The objects whose definitions the source did not reveal, with the reasons.
  std::map<ObjectName, std::string> unreadable;
  std::set<ObjectName> removed;  // The objects that were passed to Remove().
};

/// Returns true for the databases that belong to a server or to the migration itself.
bool IsSystemDatabase(std::string_view name);
/// Lists the objects of a database on either side. Triggers are in the order of their activation.
std::vector<ObjectName> ListObjects(Connection& connection, const std::string& schema);
/// Reads the definition and the columns of a table on either side.
Table ReadTable(Connection& connection, const ObjectName& name);
/// Reads and translates the CREATE TABLE statement of a table on either side.
TranslatedTable ReadTableDefinition(Connection& connection, const ObjectName& table);

}  // namespace sixfold::migrate
