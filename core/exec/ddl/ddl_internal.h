// The statements of DDL, one function each; execute_ddl.cc chooses.
#pragma once

#include <span>
#include <string>
#include <string_view>

#include "core/catalog/definitions.h"
#include "core/exec/plan_names.h"
#include "core/exec/result_sink.h"
#include "core/sql/ast/ddl.h"
#include "core/sql/ast/trigger.h"

namespace sixfold::sql {
struct MaintainTableStatement;
struct ReferenceSystemStatement;
struct TablespaceStatement;
}  // namespace sixfold::sql

namespace sixfold::exec {

/// A table's full name; 1046 where no database is written nor selected.
struct DdlName {
  std::string schema;
  std::string table;
};
DdlName ResolveDdlName(SessionContext& session, const sql::TableName& name);
/// The schema; 1049 when it does not exist.
catalog::SchemaPtr RequireSchema(SessionContext& session, std::string_view schema);
/// The table; 1146 when it does not exist, 1347 when it is a view.
catalog::TablePtr RequireTable(SessionContext& session, const DdlName& name);

/// What DROP names and is not there ("schema.name" each): 1051 for all, or with IF EXISTS a note
/// for each.
void ReportMissing(SessionContext& session, const std::vector<std::string>& missing,
                   bool if_exists);

/// Keeps others from the table until the transaction ends. Nobody else can reach a temporary one.
void LockToChange(SessionContext& session, const DdlName& name);
/// Temporary tables are their session's own: it needs no privileges for them.
void RequireTablePrivilege(SessionContext& session, std::string_view privilege,
                           const DdlName& name);
/// Tables and views share their names, also with the server's own. A temporary table may hide one,
/// but not another temporary one.
bool IsNameTaken(SessionContext& session, const DdlName& name, bool temporary);
/// SELECT, UPDATE and DELETE on the members of a MERGE table, whichever table has their names
/// later: whoever uses it is not asked about them.
void RequireToMerge(SessionContext& session, const catalog::TableDef& table);
/// ALTER and DROP under the old name, CREATE and INSERT under the new one.
void RequireToRename(SessionContext& session, const DdlName& from, const DdlName& to);

StatementResult CreateDatabase(SessionContext& session, const sql::CreateDatabaseStatement& tree);
StatementResult AlterDatabase(SessionContext& session, const sql::AlterDatabaseStatement& tree);
StatementResult DropDatabase(SessionContext& session, const sql::DropDatabaseStatement& tree);
StatementResult CreateTable(SessionContext& session, const sql::CreateTableStatement& tree,
                            std::string_view text, std::span<const Parameter> parameters);
StatementResult AlterTable(SessionContext& session, const sql::AlterTableStatement& tree,
                           std::string_view text, ResultSink& sink);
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
/// Of a routine that is dropped.
void ForgetGrants(SessionContext& session, const catalog::RoutineDef& routine);
StatementResult DropRoutine(SessionContext& session, const sql::DropRoutineStatement& tree);

StatementResult CreateTrigger(SessionContext& session, const sql::CreateTriggerStatement& tree);
StatementResult DropTrigger(SessionContext& session, const sql::DropRoutineStatement& tree);
/// CREATE and ALTER EVENT.
StatementResult ChangeEvent(SessionContext& session, const sql::EventStatement& tree,
                            std::string_view text);
StatementResult DropEvent(SessionContext& session, const sql::DropRoutineStatement& tree);
StatementResult ChangeReferenceSystem(SessionContext& session,
                                      const sql::ReferenceSystemStatement& tree);
StatementResult ChangeTablespace(SessionContext& session, const sql::TablespaceStatement& tree);
/// Of a trigger or event; 1059.
void CheckProgramName(std::string_view name);
/// DEFINER = … of a program, as user@host; the session's account where none is written. Another
/// one takes SUPER or SET_USER_ID.
std::string DefinerOf(SessionContext& session, bool written, const sql::AccountName& account);
/// Throws ER_SPECIFIC_ACCESS_DENIED_ERROR if `definer` (user@host) has SYSTEM_USER and the session
/// does not. Such a session may not alter or drop that account's routines and events.
void RequireToActFor(SessionContext& session, std::string_view definer);
/// The character_set_client under which dumps define `text` again: the session's where the text
/// reads the same in it, else utf8mb4, in which texts are kept.
std::string ClientCharsetFor(SessionContext& session, std::string_view text);
/// ANALYZE TABLE … UPDATE or DROP HISTOGRAM.
bool ChangesHistograms(const sql::Statement& tree);
StatementResult ChangeHistograms(SessionContext& session, const sql::MaintainTableStatement& tree,
                                 ResultSink& sink);

/// Checks new or changed foreign keys against their parents (1822, 3734, 3780; 1824 unless
/// foreign_key_checks is off) and keeps TableDef::referenced_by of the parents right.
void LinkForeignKeys(SessionContext& session, const catalog::TableDef* old_table,
                     const catalog::TableDef& new_table);
/// An ALTER TABLE leaves the keys that refer to the table their columns (1829), of a type that fits
/// (3780), an index over them (1553), and an engine that has such keys (3776).
void RequireKeptForChildren(SessionContext& session, const catalog::TableDef& old_table,
                            const catalog::TableDef& new_table);
/// Unless foreign_key_checks is off, it converts no values on either side of a key (1832, 1833).
void RequireKeptKeyValues(SessionContext& session, const catalog::TableDef& old_table,
                          const catalog::TableDef& new_table);
/// A table that has just got its name fits the keys that have waited for one of that name (1822,
/// 3734, 3780). `old_table`: before it was renamed; null: it is new.
void RequireFitForNewChildren(SessionContext& session, const catalog::TableDef* old_table,
                              const catalog::TableDef& table);
/// The foreign keys that an ALTER TABLE adds: those that the rows have to be checked against.
std::vector<catalog::ForeignKeyDef> NewForeignKeys(const catalog::TableDef& old_table,
                                                   const catalog::TableDef& new_table);
/// Foreign keys of other tables that name a renamed column follow it.
void FollowRenamedColumns(SessionContext& session, const catalog::TableDef& old_table,
                          const catalog::TableDef& new_table);
/// Throws 3730 when a foreign key of a table outside `also_dropped` names this one.
void RequireUnreferenced(SessionContext& session, const catalog::TableDef& table,
                         const std::vector<DdlName>& also_dropped);

/// Gives the table its new name; foreign keys that name it follow.
void RenameDefinition(SessionContext& session, const catalog::TablePtr& table, const DdlName& to);

struct CopyOptions {
  /// Only rows of these stores are read, and only into these may they go; empty: all.
  std::span<const uint32_t> from_stores, to_stores;
  bool by_name = false;  // the tables are two: columns pair up by name, not by storage id
};
/// Copies all rows from the old table to the new one (row_converter.h) within the statement's
/// transaction, foreign keys checked. Returns how many.
uint64_t CopyRows(SessionContext& session, const catalog::TablePtr& from,
                  const catalog::TablePtr& to, const CopyOptions& options = {});

/// CREATE TABLE … SELECT: runs the query, makes the table and fills it (create_select.cc).
StatementResult CreateTableFromQuery(SessionContext& session, const sql::CreateTableStatement& tree,
                                     std::string_view text, const DdlName& name,
                                     std::span<const Parameter> parameters);

}  // namespace sixfold::exec
