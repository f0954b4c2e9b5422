// TableDraft: a table definition while CREATE TABLE or ALTER TABLE works on it. Keys and foreign
// keys name their columns (ordinals would shift as columns come and go); Finish() checks the whole,
// names what has no name, orders the keys as MySQL does and gives the TableDef.
//
// What ALTER TABLE does to a column names it as it was before the statement: RENAME COLUMN a TO b,
// RENAME COLUMN b TO a swaps two. So renamed columns have a name of their own until
// FinishRenames().
//
// Finish() guarantees: column names are unique; indexes[0] is the clustered index; every key part
// names a column; at most one AUTO_INCREMENT column and it leads a key; foreign keys have an index
// on their own columns.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/catalog/definitions.h"
#include "core/exec/ddl/partition/partition_draft.h"
#include "core/exec/plan_names.h"
#include "core/sql/ast/ddl.h"

namespace sixfold::exec {

struct DraftKeyPart {
  std::string column;
  uint32_t prefix_length = 0;
  bool descending = false;
};

struct DraftKey {
  catalog::IndexDef index;  // parts unused
  std::vector<DraftKeyPart> parts;
};

struct DraftForeignKey {
  catalog::ForeignKeyDef definition;  // columns unused
  std::vector<std::string> columns;
  /// Of one that the statement adds: what a key that is made for it is called; may be empty.
  std::optional<std::string> key_name;
  std::string dropped_key;  // one that served it and that the statement drops
};

class TableDraft {
 public:
  TableDraft(SessionContext& session, std::string_view schema, std::string_view name);
  TableDraft(SessionContext& session, const catalog::TableDef& existing);

  catalog::TableDef& table() { return table_; }
  std::vector<DraftKey>& keys() { return keys_; }
  std::vector<DraftForeignKey>& foreign_keys() { return foreign_keys_; }
  PartitionDraft& partitions() { return partitions_; }

  /// -1: none. Column names compare without case.
  int FindColumn(std::string_view name) const;
  /// The column that had this name before the statement; 1054 where there is none (any more).
  catalog::ColumnDef& Original(std::string_view name);
  /// Position: at the end, or before `position`. The column's own key and checks are added too.
  void AddColumn(const sql::ColumnDefinition& syntax, int position);
  /// CHANGE and MODIFY, without the new position.
  void ChangeColumn(std::string_view old_name, const sql::ColumnDefinition& syntax);
  void MoveColumn(std::string_view name, bool first, std::string_view after);
  /// `readded`: the statement adds a column of this name, to which the keys pass on.
  void DropColumn(std::string_view name, bool readded);
  void RenameColumn(std::string_view old_name, std::string_view new_name);
  void FinishRenames();
  void AddKey(const sql::KeyDefinition& syntax);
  void AddCheck(const sql::CheckConstraint& syntax);
  /// In the order they are written in, by which constraints without a name are numbered.
  void AddColumnsAndChecks(const sql::CreateTableStatement& syntax);
  void DropKey(std::string_view name);
  void DropForeignKey(std::string_view name);
  /// 3821 where there is none of this name.
  void DropCheck(std::string_view name);
  void EnforceCheck(std::string_view name, bool enforced);
  /// The CHECK, foreign key, PRIMARY or UNIQUE key of this name; 3940: none, 3939: several.
  void DropConstraint(std::string_view name);
  void ApplyOption(const sql::TableOption& option);
  /// The default of columns that are built from now on; either may be empty. What one statement
  /// says has to agree, in whatever order: 1302, 1253.
  void SetCollation(std::string_view charset, std::string_view collation);
  /// The session's default_storage_engine, or the one for temporary tables.
  void UseDefaultEngine();

  /// For a new table without a primary key, where sql_generate_invisible_primary_key asks for one.
  void GeneratePrimaryKey();

  catalog::TableDef Finish();

 private:
  void SetEngine(std::string_view written);
  bool HasForeignKeys() const { return table_.engine == "InnoDB"; }
  void AddForeignKey(const sql::KeyDefinition& syntax);
  /// The column's own key and checks; `name`: what the draft calls it now.
  void AddColumnExtras(const sql::ColumnDefinition& syntax, std::string_view name);
  void AddColumnCheck(const sql::CheckConstraint& syntax, std::string_view column);
  void ReplaceName(std::string_view from, std::string_view to);
  std::string FreeKeyName(const std::string& wanted) const;
  /// Adds the hidden column that holds the key part's value; its name.
  std::string AddKeyExpression(const DraftKey& key, const sql::Expression& expression);
  void DropUnusedHidden();
  std::string_view KeyWith(std::string_view column) const;
  void ResolveHidden();
  void CheckGoneColumns();
  void CheckConditions();
  void CheckExpressions();
  void NameKeys();
  void WarnAboutRepeatedKeys();
  void NameChecks();
  void NameForeignKeys();
  void CheckSpatialKeysOf(const catalog::ColumnDef& old, const catalog::ColumnDef& changed) const;
  void CheckKey(DraftKey& key);
  void MakePrimary(catalog::ColumnDef* column) const;
  /// That a multi-valued key's part may stand there.
  void CheckArrayPart(const DraftKey& key, size_t ordinal) const;
  bool HasPrimaryKey() const;
  void CheckAutoIncrement();
  void CheckRowBytes() const;
  void AddForeignKeyIndexes();
  void DropReplacedIndexes();
  void OrderKeys();
  void ChooseClusteredIndex();
  catalog::ColumnDef& column(std::string_view name);
  bool Covers(const DraftKey& key, const std::vector<std::string>& columns) const;

  SessionContext& session_;
  catalog::TableDef table_;           // indexes and foreign_keys filled by Finish()
  const uint64_t old_row_bytes_ = 0;  // 0 for a new table
  bool collation_set_ = false;
  std::vector<DraftKey> keys_;
  std::vector<DraftForeignKey> foreign_keys_;
  PartitionDraft partitions_;
  std::vector<std::pair<std::string, uint32_t>> originals_;   // name, storage id
  std::vector<std::pair<std::string, std::string>> renames_;  // name in the draft, final name
  std::vector<std::string> asking_for_nulls_;                 // final names
  struct GoneColumn {
    std::string name;
    bool dropped = false;  // else renamed
  };
  std::vector<GoneColumn> gone_;
  /// A column's CHECK that reads another column; refused once it has a name to be refused by.
  std::string misplaced_check_;
};

/// Gives the CHECK constraints of a copied definition the names that they would get in it.
void NameChecksAnew(catalog::TableDef* table);
/// Whether `to` enforces a CHECK that the rows of `from` were not held to.
bool HasNewChecks(const catalog::TableDef& from, const catalog::TableDef& to);

/// A column's definition from its syntax: type, default, attributes. Throws 1067, 1101, 1166 …
catalog::ColumnDef BuildColumn(SessionContext& session, const sql::ColumnDefinition& syntax,
                               const types::Collation* table_collation);
/// It says NULL or DEFAULT NULL, which no column of a primary key may.
bool AsksForNulls(const sql::ColumnDefinition& syntax);
/// An expression as a definition keeps it: plain strings with their character set.
std::string StoredText(SessionContext& session, const sql::Expression& expression);
/// Sets the column's default from DEFAULT's operand; null drops it.
void SetColumnDefault(SessionContext& session, const sql::Expression* value, bool is_expression,
                      catalog::ColumnDef* column);
inline constexpr size_t kMaxNameChars = 64;
/// Throws 1059, 1166, 1103 … unless `name` can name a column or table.
void CheckColumnName(std::string_view name);
void CheckTableName(std::string_view name);
/// 1059: more than 64 characters.
void CheckNameLength(std::string_view name);
/// A comment as long as one may be: a longer one is cut with a warning, or 1628, 1629, 1688 in
/// strict mode.
enum class CommentOf : uint8_t { kTable, kColumn, kIndex };
std::string FittingComment(SessionContext& session, std::string_view comment, CommentOf of,
                           std::string_view name);

bool SameName(std::string_view a, std::string_view b);

}  // namespace sixfold::exec
