// TableBuilder holds a table definition while CREATE TABLE or ALTER TABLE edits it. Keys and
// foreign keys refer to their columns by name, because ordinals shift as columns are added and
// dropped. Finish() validates the definition, names unnamed keys and constraints, orders the keys
// as MySQL does, and returns the TableDef.
//
// ALTER TABLE identifies a column by its name before the statement, so "RENAME COLUMN a TO b,
// RENAME COLUMN b TO a" swaps two names. A renamed column therefore has a placeholder name until
// FinishRenames() is called.
//
// Finish() guarantees the following:
// 1. Column names are unique.
// 2. indexes[0] is the clustered index.
// 3. Every key part refers to a column.
// 4. There is at most one AUTO_INCREMENT column, and it is the first column of a key. In MyISAM and
//    MERGE tables it may be any column of a key.
// 5. Every foreign key has an index on its columns.
//
// Invalid definitions are reported by throwing SqlError.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/engine/catalog/definitions.h"
#include "core/engine/exec/ddl/partition/partition_builder.h"
#include "core/engine/exec/plan_names.h"
#include "core/engine/sql/ast/ddl.h"

namespace sixfold::exec {

/// A key part that refers to its column by name.
struct PendingKeyPart {
  std::string column;
  uint32_t prefix_length = 0;
  bool descending = false;
};

/// An index under construction.
struct PendingKey {
  catalog::IndexDef index;  // Its `parts` member is unused until Finish().
  std::vector<PendingKeyPart> parts;
};

/// A foreign key under construction.
struct PendingForeignKey {
  catalog::ForeignKeyDef definition;  // Its `columns` member is unused until Finish().
  std::vector<std::string> columns;
  /// The name for the implicit index, which may be empty. Set only if the statement adds this key.
  std::optional<std::string> key_name;
  std::string dropped_key;  // The name of a supporting index that the statement drops, if any.
};

/// Builds a catalog::TableDef, either from scratch or starting from an existing definition.
class TableBuilder {
 public:
  TableBuilder(SessionContext& session, std::string_view schema, std::string_view name);
  TableBuilder(SessionContext& session, const catalog::TableDef& existing);

  catalog::TableDef& table() { return table_; }
  std::vector<PendingKey>& keys() { return keys_; }
  PartitionBuilder& partitions() { return partitions_; }

  /// Returns the ordinal of the column, or -1 if there is none. Names are case-insensitive.
  int FindColumn(std::string_view name) const;
  /// Returns the column that had this name before the statement. Throws ER_BAD_FIELD_ERROR (1054)
  /// if there was none or it has been dropped.
  catalog::ColumnDef& OriginalColumn(std::string_view name);
  /// Inserts a column at the ordinal `position`, or appends it if `position` is negative. Also adds
  /// the key and CHECK constraints that are declared with the column.
  void AddColumn(const sql::ColumnDefinition& syntax, int position);
  /// Redefines a column for CHANGE or MODIFY, without changing its position.
  void ChangeColumn(std::string_view old_name, const sql::ColumnDefinition& syntax);
  /// Sets or drops the default of an existing column. See SetColumnDefault() for the arguments.
  void ChangeDefault(std::string_view old_name, const sql::Expression* value, bool is_expression);
  /// Moves a column to the front if `first` is set, or else after the column `after`. Does nothing
  /// if neither is given.
  void MoveColumn(std::string_view name, bool first, std::string_view after);
  /// Drops a column and removes it from all keys. If `readded` is set, the statement also adds a
  /// column with the same name, and the keys use that column instead.
  void DropColumn(std::string_view name, bool readded);
  void RenameColumn(std::string_view old_name, std::string_view new_name);
  /// Gives renamed columns their final names. Throws ER_DUP_FIELDNAME (1060) if a name is already
  /// in use.
  void FinishRenames();
  void AddKey(const sql::KeyDefinition& syntax);
  void AddCheck(const sql::CheckConstraint& syntax);
  /// Adds the columns and CHECK constraints in statement order, which determines the numbers of
  /// unnamed constraints.
  void AddColumnsAndChecks(const sql::CreateTableStatement& syntax);
  void DropKey(std::string_view name);
  void DropForeignKey(std::string_view name);
  /// Drops a CHECK constraint. Throws ER_CHECK_CONSTRAINT_NOT_FOUND (3821) if it does not exist.
  void DropCheck(std::string_view name);
  /// Sets whether a CHECK constraint is enforced. Throws ER_CHECK_CONSTRAINT_NOT_FOUND (3821) if it
  /// does not exist.
  void EnforceCheck(std::string_view name, bool enforced);
  /// Drops the CHECK constraint, foreign key, primary key or unique key with this name. Throws
  /// ER_CONSTRAINT_NOT_FOUND (3940) if there is none, and ER_CONSTRAINT_NOT_UNIQUE_NAME (3939) if
  /// there are several.
  void DropConstraint(std::string_view name);
  void ApplyOption(const sql::TableOption& option);
  /// Sets the default collation for columns that are defined from now on. Either argument may be
  /// empty. Throws ER_CONFLICTING_DECLARATIONS (1302) or ER_COLLATION_CHARSET_MISMATCH (1253) if
  /// the options of one statement contradict each other, in any order.
  void SetCollation(std::string_view charset, std::string_view collation);
  /// Sets the engine to the session's default_storage_engine, or to default_tmp_storage_engine for
  /// a temporary table.
  void UseDefaultEngine();

  /// Adds the invisible primary key my_row_id to a new InnoDB table that has no primary key, if
  /// sql_generate_invisible_primary_key is on.
  void GeneratePrimaryKey();

  /// Validates and returns the finished definition. See the top of this file for its guarantees.
  catalog::TableDef Finish();

 private:
  void SetEngine(std::string_view written);
  bool SupportsForeignKeys() const { return table_.engine == "InnoDB"; }
  void AddForeignKey(const sql::KeyDefinition& syntax);
  /// Adds the key and CHECK constraints that are declared with a column. `name` is the column's
  /// current name in the builder.
  void AddColumnExtras(const sql::ColumnDefinition& syntax, std::string_view name);
  void AddColumnCheck(const sql::CheckConstraint& syntax, std::string_view column);
  /// Renames a column, and updates the keys and foreign keys that refer to it.
  void ReplaceName(std::string_view from, std::string_view to);
  /// Returns `wanted`, with a suffix such as "_2" if a key already has that name.
  std::string UnusedKeyName(const std::string& wanted) const;
  /// Adds the hidden column that holds the value of a functional key part, and returns its name.
  std::string AddKeyExpression(const PendingKey& key, const sql::Expression& expression);
  void DropUnusedHiddenColumns();
  std::string_view FindKeyNameForColumn(std::string_view column) const;
  void ResolveHiddenColumns();
  /// Throws if an existing expression or the partitioning references a column that was dropped or
  /// renamed.
  void CheckRemovedColumns();
  void CheckDependentConstraints(std::string_view column, bool dropped);
  void CheckDependentColumns(std::string_view column) const;
  void ValidateCheckConstraints();
  /// Validates the expressions of generated columns and defaults.
  void CheckExpressions();
  void NameKeys();
  void WarnAboutDuplicateKeys();
  void NameChecks();
  void NameForeignKeys();
  void RequireDistinctForeignKeyNames() const;
  /// Throws if the SRID of a column that has a SPATIAL index changes.
  void CheckSpatialKeysOf(const catalog::ColumnDef& old, const catalog::ColumnDef& changed) const;
  void CheckKey(PendingKey& key);
  /// Makes a primary key column NOT NULL. Throws if it was declared NULL or is VIRTUAL.
  void MakePrimary(catalog::ColumnDef* column) const;
  /// Checks that a multi-valued key part is allowed at position `ordinal` of the key.
  void CheckArrayPart(const PendingKey& key, size_t ordinal) const;
  bool HasPrimaryKey() const;
  void CheckAutoIncrement();
  void CheckRowBytes() const;
  void AddForeignKeyIndexes();
  /// Drops the implicit indexes of foreign keys that another index makes redundant.
  void DropReplacedIndexes();
  void OrderKeys();
  void ChooseClusteredIndex();
  /// Returns true if `key` starts with `columns` and can support a foreign key on them.
  bool Covers(const PendingKey& key, const std::vector<std::string>& columns) const;

  SessionContext& session_;
  catalog::TableDef table_;  // Finish() builds the indexes and foreign keys from the members below.
  const uint64_t old_row_bytes_ = 0;  // The row size before the statement; 0 for a new table.
  bool collation_set_ = false;
  std::vector<PendingKey> keys_;
  std::vector<PendingForeignKey> foreign_keys_;
  PartitionBuilder partitions_;
  /// The original name and the storage id of each existing column.
  std::vector<std::pair<std::string, uint32_t>> originals_;
  /// The placeholder name and the final name of each renamed column.
  std::vector<std::pair<std::string, std::string>> renames_;
  /// The final names of the columns declared NULL or DEFAULT NULL.
  std::vector<std::string> declared_nullable_;
  struct RemovedColumn {
    std::string name;
    bool dropped = false;  // False if the column was renamed.
  };
  std::vector<RemovedColumn> removed_;
  /// The storage ids of the existing columns that get a new definition or a new default.
  std::vector<uint32_t> redefined_;
  /// The names of the CHECK constraints that existed before the statement and are not dropped.
  std::vector<std::string> existing_checks_;
  /// The expression of the first column-level CHECK that references another column. It is rejected
  /// only after the constraint has been named, because the error includes the name.
  std::string misplaced_check_;
};

/// Replaces the names of all CHECK constraints in a copied definition with names generated from the
/// new table's name.
void RegenerateCheckNames(catalog::TableDef* table);
/// Returns true if `to` enforces a CHECK expression that `from` did not enforce.
bool HasNewChecks(const catalog::TableDef& from, const catalog::TableDef& to);

/// Builds a column's type, default and attributes from its syntax. Throws SqlError if the
/// definition is invalid, for example ER_INVALID_DEFAULT (1067), ER_BLOB_CANT_HAVE_DEFAULT (1101)
/// or ER_WRONG_COLUMN_NAME (1166).
catalog::ColumnDef BuildColumn(SessionContext& session, const sql::ColumnDefinition& syntax,
                               const types::Collation* table_collation);
/// Returns true if the column is declared NULL or DEFAULT NULL, which is not allowed in a primary
/// key.
bool IsDeclaredNullable(const sql::ColumnDefinition& syntax);
/// Returns the text of an expression without table and schema names, so that it remains valid when
/// the table is renamed. Plain string literals get `charset` as their introducer, unless it is
/// empty.
std::string UnqualifiedText(const sql::Expression& expression, std::string_view charset = "");
/// Returns the text of an expression as the catalog stores it. Plain string literals get the
/// connection's character set as their introducer.
std::string StoredText(SessionContext& session, const sql::Expression& expression);
/// Sets the column's default from the operand of DEFAULT, or drops the default if `value` is null.
/// `is_expression` is true for the form DEFAULT (expression).
void SetColumnDefault(SessionContext& session, const sql::Expression* value, bool is_expression,
                      catalog::ColumnDef* column);
inline constexpr size_t kMaxNameChars = 64;
/// Throws ER_WRONG_COLUMN_NAME (1166) or ER_TOO_LONG_IDENT (1059) if `name` is not a valid column
/// name.
void CheckColumnName(std::string_view name);
/// Throws ER_WRONG_TABLE_NAME (1103) or ER_TOO_LONG_IDENT (1059) if `name` is not a valid table
/// name.
void CheckTableName(std::string_view name);
/// Throws ER_TOO_LONG_IDENT (1059) if `name` has more than kMaxNameChars characters.
void CheckNameLength(std::string_view name);
/// The kinds of objects that can have a COMMENT.
enum class CommentTarget : uint8_t { kTable, kColumn, kIndex };
/// Returns `comment`, truncated with a warning if it is too long for the object `name`. In strict
/// mode, throws ER_TOO_LONG_TABLE_COMMENT (1628), ER_TOO_LONG_FIELD_COMMENT (1629) or
/// ER_TOO_LONG_INDEX_COMMENT (1688) instead.
std::string TruncateComment(SessionContext& session, std::string_view comment, CommentTarget of,
                            std::string_view name);

}  // namespace sixfold::exec
