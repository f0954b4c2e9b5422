// Implements DROP, TRUNCATE and RENAME TABLE, and the lookups that all DDL statements share.
#include <algorithm>

#include "core/engine/exec/ddl/ddl_internal.h"
#include "core/engine/exec/ddl/table/check_names.h"
#include "core/engine/exec/ddl/table/table_builder.h"
#include "core/engine/plan/session_context.h"
#include "core/engine/plan/virtual_table.h"
#include "core/engine/txn/catalog/catalog_view.h"
#include "core/engine/txn/catalog/catalog_writer.h"
#include "core/engine/txn/table/merge_table.h"
#include "core/engine/txn/transaction.h"
#include "core/engine/types/error/diagnostics.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"

namespace sixfold::exec {

using catalog::TableDef;
using catalog::TablePtr;

DdlName ResolveDdlName(SessionContext& session, const sql::TableName& name) {
  DdlName resolved{std::string(name.schema), std::string(name.table)};
  if (resolved.schema.empty()) resolved.schema = session.current_schema();
  if (resolved.schema.empty()) throw MakeError(ErrorCode::kNoDbError);
  return resolved;
}

catalog::SchemaPtr RequireSchema(SessionContext& session, std::string_view schema) {
  catalog::SchemaPtr found = session.transaction().catalog().FindSchema(schema);
  if (found == nullptr) throw MakeError(ErrorCode::kBadDbError, schema);
  return found;
}

TablePtr RequireTable(SessionContext& session, const DdlName& name) {
  txn::CatalogView& catalog = session.transaction().catalog();
  TablePtr found = catalog.FindTable(name.schema, name.table);
  if (found != nullptr) return found;
  if (catalog.FindView(name.schema, name.table) != nullptr) {
    throw MakeError(ErrorCode::kWrongObject, name.schema, name.table, "BASE TABLE");
  }
  RequireSchema(session, name.schema);
  throw MakeError(ErrorCode::kNoSuchTable, name.schema, name.table);
}

void LockTableForDdl(SessionContext& session, const DdlName& name) {
  txn::Transaction& transaction = session.transaction();
  const TablePtr table = transaction.catalog().FindTable(name.schema, name.table);
  if (table == nullptr || !table->temporary)
    transaction.catalog_writer().LockTable(name.schema, name.table);
}

namespace {

void RequireNamedOnce(const std::vector<DdlName>& before, const DdlName& name) {
  for (const DdlName& other : before) {
    if (other.schema == name.schema && other.table == name.table)
      throw MakeError(ErrorCode::kNonuniqTable, name.table);
  }
}

/// Drops one table and removes it from the `referenced_by` lists of its parents.
void DropOneTable(SessionContext& session, const DdlName& name) {
  txn::Transaction& transaction = session.transaction();
  const TablePtr table = transaction.catalog().FindTable(name.schema, name.table);
  TableDef without_keys = *table;
  without_keys.foreign_keys.clear();
  LinkForeignKeys(session, table.get(), without_keys);
  transaction.catalog_writer().DropTable(*table);
}

void RenameOneTable(SessionContext& session, const DdlName& from, const DdlName& to) {
  txn::Transaction& transaction = session.transaction();
  transaction.catalog_writer().LockTable(from.schema, from.table);
  transaction.catalog_writer().LockTable(to.schema, to.table);
  CheckTableName(to.table);
  RequireSchema(session, to.schema);
  txn::CatalogView& catalog = transaction.catalog();
  if (IsNameTaken(session, to, /*temporary=*/false))
    throw MakeError(ErrorCode::kTableExistsError, to.table);
  if (const catalog::ViewPtr view = catalog.FindView(from.schema, from.table); view != nullptr) {
    if (to.schema != from.schema)
      throw MakeError(ErrorCode::kForbidSchemaChange, from.schema, to.schema);
    catalog::ViewDef renamed = *view;
    renamed.name = to.table;
    transaction.catalog_writer().DropView(*view);
    transaction.catalog_writer().PutView(std::move(renamed));
    return;
  }
  // Only ALTER TABLE can rename a temporary table, so RENAME TABLE ignores temporary tables.
  RequireSchema(session, from.schema);
  const TablePtr table = catalog.FindPermanentTable(from.schema, from.table);
  if (table == nullptr) throw MakeError(ErrorCode::kNoSuchTable, from.schema, from.table);
  RenameDefinition(session, table, to);
}

void RequireNoReferencingKey(txn::CatalogView& catalog, const TableDef& table) {
  for (const auto& [schema, child] : table.referenced_by) {
    const TablePtr referencing = catalog.FindPermanentTable(schema, child);
    if (referencing == nullptr) continue;
    for (const catalog::ForeignKeyDef& key : referencing->foreign_keys) {
      if (key.parent_table != table.name || key.parent_schema != table.schema) continue;
      throw MakeError(ErrorCode::kTruncateIllegalFk,
                      fmt::format("`{}`.`{}`, CONSTRAINT `{}`", schema, child, key.name));
    }
  }
}

void TruncateOneTable(SessionContext& session, const TableDef& table) {
  txn::Transaction& transaction = session.transaction();
  if (session.UnsignedVariable("foreign_key_checks") != 0)
    RequireNoReferencingKey(transaction.catalog(), table);
  TableDef fresh = table;
  ResetIds(&fresh);
  fresh.initial_auto_increment = 1;
  transaction.catalog_writer().DropTable(table);
  transaction.catalog_writer().CreateTable(std::move(fresh));
}

void TruncateMergeTable(SessionContext& session, const TableDef& merge) {
  for (const auto& [schema, name] : merge.merge.tables) LockTableForDdl(session, {schema, name});
  txn::Transaction& transaction = session.transaction();
  const std::vector<TablePtr> tables = txn::UnderlyingTables(transaction, merge);
  // The binary log omits the statement for a temporary table, and has it for a permanent one.
  if (std::ranges::contains(tables, !merge.temporary, &TableDef::temporary))
    throw MakeError(ErrorCode::kNotSupportedYet,
                    "TRUNCATE of a MERGE table that mixes temporary and permanent tables");
  // A table can be listed twice, and has a new definition after the first time.
  for (const TablePtr& table : tables)
    TruncateOneTable(session, *transaction.catalog().FindTable(table->schema, table->name));
}

}  // namespace

void RenameDefinition(SessionContext& session, const TablePtr& table, const DdlName& to) {
  txn::Transaction& transaction = session.transaction();
  const DdlName from{table->schema, table->name};
  if (!table->triggers.empty() && to.schema != from.schema)
    throw MakeError(ErrorCode::kTrgInWrongSchema);
  const auto follow = [&](TableDef* changed) {
    for (catalog::ForeignKeyDef& key : changed->foreign_keys) {
      if (key.parent_schema != from.schema || key.parent_table != from.table) continue;
      key.parent_schema = to.schema;
      key.parent_table = to.table;
    }
  };
  // Constraint names that were generated from the table's name change with it.
  const auto rename = [&](std::string* name, std::string_view infix) {
    const std::string made = from.table + std::string(infix);
    if (name->starts_with(made)) *name = to.table + name->substr(from.table.size());
  };
  TableDef renamed = *table;
  renamed.schema = to.schema;
  renamed.name = to.table;
  follow(&renamed);
  for (catalog::ForeignKeyDef& key : renamed.foreign_keys) rename(&key.name, "_ibfk_");
  for (catalog::CheckDef& check : renamed.checks) rename(&check.name, "_chk_");
  // Children keep pointing at their parent under its new name.
  for (const auto& [schema, name] : table->referenced_by) {
    const TablePtr child = transaction.catalog().FindPermanentTable(schema, name);
    if (child == nullptr) continue;
    TableDef changed = *child;
    follow(&changed);
    transaction.catalog_writer().ReplaceTable(*child, std::move(changed));
  }
  RequireFreeCheckNames(session, table.get(), renamed);
  LinkForeignKeys(session, table.get(), renamed);
  CheckOrphanedForeignKeys(session, table.get(),
                           *transaction.catalog_writer().ReplaceTable(*table, std::move(renamed)));
}

bool IsNameTaken(SessionContext& session, const DdlName& name, bool temporary) {
  txn::CatalogView& catalog = session.transaction().catalog();
  if (temporary) {
    const TablePtr existing = catalog.FindTable(name.schema, name.table);
    return existing != nullptr && existing->temporary;
  }
  return catalog.FindPermanentTable(name.schema, name.table) != nullptr ||
         catalog.FindView(name.schema, name.table) != nullptr ||
         session.virtual_tables().Has(name.schema, name.table);
}

void RequireTablePrivilege(SessionContext& session, std::string_view privilege,
                           const DdlName& name) {
  const TablePtr table = session.transaction().catalog().FindTable(name.schema, name.table);
  if (table != nullptr && table->temporary) return;
  session.RequirePrivilege(privilege, name.schema, name.table, "");
}

void RequireMergePrivileges(SessionContext& session, const TableDef& table) {
  for (const auto& [schema, member] : table.merge.tables) {
    for (const std::string_view privilege : {"SELECT", "UPDATE", "DELETE"})
      session.RequirePrivilege(privilege, schema, member, "");
  }
}

void RequireRenamePrivileges(SessionContext& session, const DdlName& from, const DdlName& to) {
  session.RequirePrivilege("ALTER", from.schema, from.table, "");
  session.RequirePrivilege("DROP", from.schema, from.table, "");
  session.RequirePrivilege("CREATE", to.schema, to.table, "");
  session.RequirePrivilege("INSERT", to.schema, to.table, "");
}

void ReportMissingTables(SessionContext& session, const std::vector<std::string>& missing,
                         bool if_exists) {
  if (missing.empty()) return;
  if (!if_exists)
    throw MakeError(ErrorCode::kBadTableError, fmt::to_string(fmt::join(missing, ",")));
  for (const std::string& name : missing)
    session.diagnostics().Note(ErrorCode::kBadTableError, name);
}

StatementResult DropTable(SessionContext& session, const sql::DropTableStatement& tree) {
  txn::Transaction& transaction = session.transaction();
  std::vector<DdlName> present;
  std::vector<std::string> missing;
  for (const sql::TableName& written : tree.tables) {
    const DdlName name = ResolveDdlName(session, written);
    if (name.table.empty()) throw MakeError(ErrorCode::kWrongTableName, "");
    RequireNamedOnce(present, name);
    if (!tree.temporary) RequireTablePrivilege(session, "DROP", name);
    if (!tree.temporary) LockTableForDdl(session, name);
    const TablePtr table = transaction.catalog().FindTable(name.schema, name.table);
    if (table != nullptr && (!tree.temporary || table->temporary)) {
      present.push_back(name);
      continue;
    }
    missing.push_back(fmt::format("{}.{}", name.schema, name.table));
  }
  ReportMissingTables(session, missing, tree.if_exists);
  for (const DdlName& name : present) {
    RequireUnreferenced(session, *transaction.catalog().FindTable(name.schema, name.table),
                        present);
  }
  for (const DdlName& name : present) DropOneTable(session, name);
  return {};
}

StatementResult TruncateTable(SessionContext& session, const sql::TruncateTableStatement& tree) {
  const DdlName name = ResolveDdlName(session, tree.table);
  RequireTablePrivilege(session, "DROP", name);
  LockTableForDdl(session, name);
  txn::Transaction& transaction = session.transaction();
  const TablePtr table = transaction.catalog().FindTable(name.schema, name.table);
  if (table == nullptr)  // A view is also reported as a missing table.
    throw MakeError(ErrorCode::kNoSuchTable, name.schema, name.table);
  table->merge.active ? TruncateMergeTable(session, *table) : TruncateOneTable(session, *table);
  return {};
}

StatementResult RenameTable(SessionContext& session, const sql::RenameTableStatement& tree) {
  for (const sql::RenameItem& item : tree.items) {
    const DdlName from = ResolveDdlName(session, item.from), to = ResolveDdlName(session, item.to);
    RequireRenamePrivileges(session, from, to);
    RenameOneTable(session, from, to);
  }
  return {};
}

}  // namespace sixfold::exec
