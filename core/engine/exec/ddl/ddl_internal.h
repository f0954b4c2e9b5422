// Declares one function for each DDL statement, and the lookups and checks that they share.
// ExecuteDdl() in execute_ddl.cc dispatches to them.
//
// All functions work in the session's current transaction and report failures by throwing SqlError.
// A `text` parameter of a statement function is the SQL text that `tree` was parsed from.
#pragma once

#include <span>
#include <string>
#include <string_view>

#include "core/engine/catalog/definitions.h"
#include "core/engine/exec/plan_names.h"
#include "core/engine/exec/result_sink.h"
#include "core/engine/sql/ast/ddl.h"
#include "core/engine/sql/ast/trigger.h"

namespace sixfold::sql {
struct MaintainTableStatement;
struct ReferenceSystemStatement;
struct TablespaceStatement;
}  // namespace sixfold::sql

namespace sixfold::exec {

/// The fully qualified name of a table or another schema object.
struct DdlName {
  std::string schema;
  std::string table;
};
/// Qualifies `name` with the current database if it has no schema. Throws ER_NO_DB_ERROR (1046) if
/// one is needed and none is selected.
DdlName ResolveDdlName(SessionContext& session, const sql::TableName& name);
/// Returns the schema. Throws ER_BAD_DB_ERROR (1049) if it does not exist.
catalog::SchemaPtr RequireSchema(SessionContext& session, std::string_view schema);
/// Returns the table. Throws ER_WRONG_OBJECT (1347) if the name refers to a view, ER_BAD_DB_ERROR
/// (1049) if the schema does not exist, and ER_NO_SUCH_TABLE (1146) if the table does not exist.
catalog::TablePtr RequireTable(SessionContext& session, const DdlName& name);

/// Reports the tables or views that a DROP statement did not find, each given as "schema.name".
/// Throws one ER_BAD_TABLE_ERROR (1051) for all of them, or adds a note for each if `if_exists` is
/// set. Does nothing if `missing` is empty.
void ReportMissingTables(SessionContext& session, const std::vector<std::string>& missing,
                         bool if_exists);

/// Takes an exclusive metadata lock on the table until the transaction ends. Temporary tables are
/// not locked, because no other session can access them.
void LockTableForDdl(SessionContext& session, const DdlName& name);
/// Throws unless the session has `privilege` on the table. A temporary table belongs to its session
/// and requires no privileges.
void RequireTablePrivilege(SessionContext& session, std::string_view privilege,
                           const DdlName& name);
/// Returns true if a new table or view cannot use `name`. Tables, views and system tables share one
/// namespace. If `temporary` is set, only another temporary table conflicts, because a temporary
/// table may hide the other kinds.
bool IsNameTaken(SessionContext& session, const DdlName& name, bool temporary);
/// Throws unless the session has SELECT, UPDATE and DELETE on each member of a MERGE table. The
/// check is by name, whether or not the member exists yet, because later users of the MERGE table
/// are not checked for privileges on its members.
void RequireMergePrivileges(SessionContext& session, const catalog::TableDef& table);
/// Throws unless the session has ALTER and DROP on `from`, and CREATE and INSERT on `to`.
void RequireRenamePrivileges(SessionContext& session, const DdlName& from, const DdlName& to);

StatementResult CreateDatabase(SessionContext& session, const sql::CreateDatabaseStatement& tree);
StatementResult AlterDatabase(SessionContext& session, const sql::AlterDatabaseStatement& tree);
StatementResult DropDatabase(SessionContext& session, const sql::DropDatabaseStatement& tree);
StatementResult CreateTable(SessionContext& session, const sql::CreateTableStatement& tree,
                            std::string_view text, std::span<const Parameter> parameters);
StatementResult AlterTable(SessionContext& session, const sql::AlterTableStatement& tree,
                           std::string_view text);
StatementResult DropTable(SessionContext& session, const sql::DropTableStatement& tree);
StatementResult TruncateTable(SessionContext& session, const sql::TruncateTableStatement& tree);
StatementResult RenameTable(SessionContext& session, const sql::RenameTableStatement& tree);
StatementResult CreateIndex(SessionContext& session, const sql::CreateIndexStatement& tree,
                            std::string_view text);
StatementResult DropIndex(SessionContext& session, const sql::DropIndexStatement& tree,
                          std::string_view text);
StatementResult CreateView(SessionContext& session, const sql::CreateViewStatement& tree,
                           std::string_view text);
StatementResult DropView(SessionContext& session, const sql::DropViewStatement& tree);
StatementResult CreateRoutine(SessionContext& session, const sql::CreateRoutineStatement& tree);
StatementResult AlterRoutine(SessionContext& session, const sql::AlterRoutineStatement& tree);
/// Removes the privileges on a dropped routine from all accounts.
void RevokeRoutineGrants(SessionContext& session, const catalog::RoutineDef& routine);
StatementResult DropRoutine(SessionContext& session, const sql::DropRoutineStatement& tree);

StatementResult CreateTrigger(SessionContext& session, const sql::CreateTriggerStatement& tree);
StatementResult DropTrigger(SessionContext& session, const sql::DropRoutineStatement& tree);
/// Executes CREATE EVENT or ALTER EVENT.
StatementResult ChangeEvent(SessionContext& session, const sql::EventStatement& tree,
                            std::string_view text);
StatementResult DropEvent(SessionContext& session, const sql::DropRoutineStatement& tree);
/// Executes CREATE or DROP SPATIAL REFERENCE SYSTEM.
StatementResult ChangeReferenceSystem(SessionContext& session,
                                      const sql::ReferenceSystemStatement& tree);
/// Executes CREATE, ALTER or DROP TABLESPACE.
StatementResult ChangeTablespace(SessionContext& session, const sql::TablespaceStatement& tree);
/// Throws ER_TOO_LONG_IDENT (1059) if the name of a trigger or event is too long.
void CheckProgramName(std::string_view name);
/// Returns the definer of a view or stored program as user@host. This is `account` if `written` is
/// true, meaning that the statement has a DEFINER clause, and otherwise the session's account.
/// Naming another account requires SUPER or SET_USER_ID, and also SYSTEM_USER if that account has
/// it.
std::string ResolveDefiner(SessionContext& session, bool written, const sql::AccountName& account);
/// Throws ER_WRONG_STRING_LENGTH (1470) if the user name or the host name is too long.
void CheckAccountNameLength(const sql::AccountName& name);
/// Throws ER_SPECIFIC_ACCESS_DENIED_ERROR if `definer` (user@host) has SYSTEM_USER and the session
/// does not. Such a session may not alter or drop that account's routines and events.
void RequireSystemUserForDefiner(SessionContext& session, std::string_view definer);
/// Returns the character_set_client to store with the definition `text`, which dumps use to
/// recreate the object. This is the session's character set if the text reads the same in it.
/// Otherwise it is utf8mb4, in which definitions are stored.
std::string ClientCharsetFor(SessionContext& session, std::string_view text);
/// Updates or drops histograms, and sends one status row for each column to `sink`.
StatementResult ChangeHistograms(SessionContext& session, const sql::MaintainTableStatement& tree,
                                 ResultSink& sink);

/// Validates the foreign keys of `new_table` against their parent tables, and updates
/// TableDef::referenced_by in the current and former parents. `old_table` is null for a new table.
///
/// Throws ER_FK_NO_INDEX_PARENT (1822), ER_FK_NO_COLUMN_PARENT (3734) or ER_FK_INCOMPATIBLE_COLUMNS
/// (3780) if a key does not match its parent. Throws ER_FK_CANNOT_OPEN_PARENT (1824) if the parent
/// of a new key is missing while foreign_key_checks is on.
void LinkForeignKeys(SessionContext& session, const catalog::TableDef* old_table,
                     const catalog::TableDef& new_table);
/// Checks that ALTER TABLE does not break the foreign keys that reference the table. Throws:
/// - ER_FK_COLUMN_CANNOT_DROP_CHILD (1829) if a referenced column is dropped;
/// - ER_FK_INCOMPATIBLE_COLUMNS (3780) if its new type is incompatible;
/// - ER_DROP_INDEX_FK (1553) if no index covers the referenced columns any longer;
/// - ER_FK_CANNOT_CHANGE_ENGINE (3776) if a parent or child table is moved out of InnoDB.
void CheckReferencingKeys(SessionContext& session, const catalog::TableDef& old_table,
                          const catalog::TableDef& new_table);
/// Throws ER_FK_COLUMN_CANNOT_CHANGE (1832) or ER_FK_COLUMN_CANNOT_CHANGE_CHILD (1833) if ALTER
/// TABLE would convert the values of a column on either side of a foreign key. Does nothing if
/// foreign_key_checks is off.
void RequireKeyValuesUnchanged(SessionContext& session, const catalog::TableDef& old_table,
                               const catalog::TableDef& new_table);
/// Validates a newly created or renamed table against the foreign keys that already referenced its
/// name while no such table existed. `old_table` is the definition before the rename, or null for a
/// new table. Throws ER_FK_NO_INDEX_PARENT (1822), ER_FK_NO_COLUMN_PARENT (3734) or
/// ER_FK_INCOMPATIBLE_COLUMNS (3780).
void CheckOrphanedForeignKeys(SessionContext& session, const catalog::TableDef* old_table,
                              const catalog::TableDef& table);
/// Returns the foreign keys that ALTER TABLE adds, which existing rows must be checked against.
/// Keys are compared by name.
std::vector<catalog::ForeignKeyDef> NewForeignKeys(const catalog::TableDef& old_table,
                                                   const catalog::TableDef& new_table);
/// Updates the foreign keys of other tables that reference a column that ALTER TABLE renames.
void PropagateColumnRenames(SessionContext& session, const catalog::TableDef& old_table,
                            const catalog::TableDef& new_table);
/// Throws ER_FK_CANNOT_DROP_PARENT (3730) if a table that is not in `also_dropped` has a foreign
/// key that references `table`. Does nothing if foreign_key_checks is off.
void RequireUnreferenced(SessionContext& session, const catalog::TableDef& table,
                         const std::vector<DdlName>& also_dropped);

/// Renames the table. Also updates the foreign keys that reference it and the constraint names that
/// were generated from its name.
void RenameDefinition(SessionContext& session, const catalog::TablePtr& table, const DdlName& to);

/// Options for CopyRows().
struct CopyOptions {
  /// The ordinals of the stores (partitions or subpartitions) to read from, and of those that may
  /// receive rows. An empty list means all.
  std::span<const uint32_t> from_stores, to_stores;
  /// True to match columns by name rather than by ColumnDef::storage_id, for two unrelated tables.
  bool by_name = false;
  bool uses_copy_rules = false;  // See RowConverter::UseCopyRules().
};
/// Copies rows from `from` to `to` in the statement's transaction, converting them with
/// RowConverter. Checks foreign keys if foreign_key_checks is on. Returns the number of rows
/// copied.
uint64_t CopyRows(SessionContext& session, const catalog::TablePtr& from,
                  const catalog::TablePtr& to, const CopyOptions& options = {});

/// Executes CREATE TABLE ... SELECT: creates the table and fills it with the result of the query.
StatementResult CreateTableFromQuery(SessionContext& session, const sql::CreateTableStatement& tree,
                                     std::string_view text, const DdlName& name,
                                     std::span<const Parameter> parameters);

}  // namespace sixfold::exec
