#include "core/engine/exec/ddl/ddl_internal.h"
#include "core/engine/exec/ddl/objects/tablespaces.h"
#include "core/engine/exec/ddl/table/check_names.h"
#include "core/engine/exec/ddl/table/encryption_option.h"
#include "core/engine/exec/ddl/table/fulltext_keys.h"
#include "core/engine/exec/ddl/table/like_system_table.h"
#include "core/engine/exec/ddl/table/stopword_tables.h"
#include "core/engine/exec/ddl/table/table_builder.h"
#include "core/engine/plan/session_context.h"
#include "core/engine/txn/catalog/catalog_view.h"
#include "core/engine/txn/catalog/catalog_writer.h"
#include "core/engine/txn/transaction.h"
#include "core/engine/types/error/diagnostics.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"
#include "core/engine/types/geometry/column_type.h"

namespace sixfold::exec {
namespace {

using catalog::TableDef;

TableDef LikeTable(SessionContext& session, const sql::CreateTableStatement& tree,
                   const DdlName& name) {
  const DdlName source = ResolveDdlName(session, tree.like);
  if (auto system = LikeSystemTable(session, source, name, tree.temporary)) return *system;
  TableDef table = *RequireTable(session, source);
  table.schema = name.schema;
  table.name = name.table;
  table.temporary = tree.temporary;
  ResetIds(&table);
  RequireMergePrivileges(session, table);
  if (table.temporary && table.partitioning.active())
    throw MakeError(ErrorCode::kPartitionNoTemporary);
  table.foreign_keys.clear();
  table.referenced_by.clear();
  table.triggers.clear();
  RegenerateCheckNames(&table);
  table.initial_auto_increment = 1;
  for (catalog::ColumnDef& column : table.columns) column.instant_default.reset();
  CheckTablespace(session, table);
  CheckFulltextTable(table);
  LoadStopwords(session, &table);
  return table;
}

TableDef BuildTable(SessionContext& session, const sql::CreateTableStatement& tree,
                    const DdlName& name, const catalog::SchemaDef& schema) {
  TableBuilder builder(session, name.schema, name.table);
  builder.table().collation = schema.collation;
  builder.table().temporary = tree.temporary;
  builder.UseDefaultEngine();
  for (const sql::TableOption& option : tree.options) builder.ApplyOption(option);
  InheritTableEncryption(session, &builder.table());
  builder.AddColumnsAndChecks(tree);
  for (const sql::KeyDefinition* key : tree.keys) builder.AddKey(*key);
  builder.GeneratePrimaryKey();
  if (tree.partitioning != nullptr) builder.partitions().Define(session, *tree.partitioning);
  return builder.Finish();
}

void WarnAboutUnusedKeys(SessionContext& session, const TableDef& table) {
  for (const catalog::IndexDef& index : table.indexes) {
    if (index.kind != catalog::IndexKind::kSpatial) continue;
    const catalog::ColumnDef& column = table.columns[index.parts[0].column];
    if (geometry::SridOf(column.type)) continue;
    session.diagnostics().Warn(ErrorCode::kWarnUselessSpatialIndex, column.name);
  }
}

/// Checks access to the source of CREATE TABLE ... LIKE. Under LOCK TABLES, throws
/// ER_TABLE_NOT_LOCKED (1100) unless the source is one of the locked tables.
void AcquireSourceTable(txn::Transaction& transaction, const DdlName& source) {
  const catalog::TablePtr table = transaction.catalog().FindTable(source.schema, source.table);
  if (table == nullptr || table->temporary || !transaction.TableLocksInUse()) return;
  const txn::Transaction::NamedTable used{source.schema, source.table, source.table};
  transaction.LockStatementTables(std::span(&used, 1));
}

}  // namespace

StatementResult CreateTable(SessionContext& session, const sql::CreateTableStatement& tree,
                            std::string_view text, std::span<const Parameter> parameters) {
  const DdlName name = ResolveDdlName(session, tree.name);
  if (tree.temporary) {
    session.RequirePrivilege("CREATE TEMPORARY TABLES", name.schema, "", "");
  } else {
    session.RequirePrivilege("CREATE", name.schema, name.table, "");
  }
  CheckTableName(name.table);
  txn::Transaction& transaction = session.transaction();
  if (tree.is_like) {
    const DdlName source = ResolveDdlName(session, tree.like);
    if (source.schema == name.schema && source.table == name.table)
      throw MakeError(ErrorCode::kNonuniqTable, name.table);
    RequireTablePrivilege(session, "SELECT", source);
    AcquireSourceTable(transaction, source);
  }
  // Check before locking, so that CREATE TABLE IF NOT EXISTS does not wait for the users of an
  // existing table.
  bool taken = IsNameTaken(session, name, tree.temporary);
  if (!taken && !tree.temporary) {
    transaction.catalog_writer().LockTable(name.schema, name.table);
    taken = IsNameTaken(session, name, false);
  }
  const catalog::SchemaPtr schema = RequireSchema(session, name.schema);
  if (taken) {
    if (!tree.if_not_exists) throw MakeError(ErrorCode::kTableExistsError, name.table);
    session.diagnostics().Note(ErrorCode::kTableExistsError, name.table);
    return {};
  }
  if (tree.query != nullptr) return CreateTableFromQuery(session, tree, text, name, parameters);
  TableDef table =
      tree.is_like ? LikeTable(session, tree, name) : BuildTable(session, tree, name, *schema);
  table.create_time_s = session.statement_time_us() / 1'000'000;
  WarnAboutUnusedKeys(session, table);
  RequireFreeCheckNames(session, nullptr, table);
  LinkForeignKeys(session, nullptr, table);
  CheckOrphanedForeignKeys(session, nullptr,
                           *transaction.catalog_writer().CreateTable(std::move(table)));
  return {};
}

}  // namespace sixfold::exec
