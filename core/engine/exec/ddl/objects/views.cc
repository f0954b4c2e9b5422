// Implements CREATE, ALTER and DROP VIEW.
#include <memory>

#include "core/base/arena.h"
#include "core/engine/exec/ddl.h"
#include "core/engine/exec/ddl/ddl_internal.h"
#include "core/engine/exec/ddl/objects/view_columns.h"
#include "core/engine/exec/ddl/table/table_builder.h"
#include "core/engine/exec/functions/registry.h"
#include "core/engine/exec/statement.h"
#include "core/engine/plan/bind/ast_walk.h"
#include "core/engine/plan/bind/binder.h"
#include "core/engine/plan/bind/state/resolved_names.h"
#include "core/engine/plan/query/missing_definer.h"
#include "core/engine/plan/session_context.h"
#include "core/engine/sql/printer.h"
#include "core/engine/txn/catalog/catalog_view.h"
#include "core/engine/txn/catalog/catalog_writer.h"
#include "core/engine/txn/transaction.h"
#include "core/engine/types/error/diagnostics.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"
#include "core/engine/types/text/collation.h"

namespace sixfold::exec {
namespace {

const char* AlgorithmText(sql::ViewAlgorithm algorithm) {
  switch (algorithm) {
    case sql::ViewAlgorithm::kMerge:
      return "MERGE";
    case sql::ViewAlgorithm::kTempTable:
      return "TEMPTABLE";
    default:
      return "UNDEFINED";
  }
}

/// Rejects a view that reads a temporary table, because the view outlives the session.
void RefuseTemporaryTables(SessionContext& session, const PlanMemory& memory) {
  for (const PlanMemory::UsedTable& used : memory.used_tables) {
    if (used.is_view || used.alias.empty()) continue;
    const catalog::TablePtr table =
        session.transaction().catalog().FindTable(used.schema, used.name);
    if (table != nullptr && table->temporary)
      throw MakeError(ErrorCode::kViewSelectTmptable, std::string(used.name));
  }
}

/// Removes the checks for nested views that a dump has created without their definers.
void DeferChecksOfMissingDefiners(SessionContext& session, PlanMemory* memory) {
  const auto lacks_definer = [&](const auto& check) {
    return plan::IsDumpedWithoutDefiner(check.definer_view.get(), session);
  };
  std::erase_if(memory->privileges, lacks_definer);
  std::erase_if(memory->used_functions, lacks_definer);
}

/// Binds the view's query to validate it, name its columns and resolve its identifiers. The stored
/// text is fully qualified, so its meaning depends neither on the current database nor on columns
/// that are added later.
void BindBody(SessionContext& session, const sql::CreateViewStatement& tree, std::string_view text,
              catalog::ViewDef* view) {
  PlanMemory memory;
  plan::ResolvedNames names;
  Binder binder(session, BuiltinFunctions(), memory, {}, text);
  binder.state().resolved = &names;
  const std::shared_ptr<BoundQuery> query = binder.queries().BindTopQuery(*tree.query);
  if (memory.parameter_count != 0) throw MakeError(ErrorCode::kViewSelectVariable);
  DeferChecksOfMissingDefiners(session, &memory);
  memory.RequirePrivileges(session);
  for (const PlanMemory::UsedTable& used : memory.used_tables) {
    if (used.is_view && used.schema == view->schema && used.name == view->name)
      throw MakeError(ErrorCode::kNoSuchTable, view->schema, view->name);
  }
  RefuseTemporaryTables(session, memory);
  view->column_names = NameViewColumns(tree, *query, &memory.arena, &names);
  view->select_text = sql::PrintQuery(
      *tree.query,
      {.names = &names, .cast_charset = session.connection_collation()->charset->name});
}

/// Returns the view's definer. ALTER VIEW without a DEFINER clause keeps the existing one, so it
/// requires being that account or having the privilege to name any definer.
std::string ViewDefiner(SessionContext& session, const sql::CreateViewStatement& tree,
                        const catalog::ViewPtr& existing) {
  if (!tree.alter || tree.has_definer)
    return ResolveDefiner(session, tree.has_definer, tree.definer);
  const size_t at = existing->definer.rfind('@');
  sql::AccountName definer_name;
  definer_name.user = std::string_view(existing->definer).substr(0, at);
  definer_name.host = std::string_view(existing->definer).substr(at + 1);
  return ResolveDefiner(session, /*written=*/true, definer_name);
}

}  // namespace

StatementResult CreateView(SessionContext& session, const sql::CreateViewStatement& tree,
                           std::string_view text) {
  const DdlName name = ResolveDdlName(session, tree.name);
  session.RequirePrivilege("CREATE VIEW", name.schema, name.table, "");
  if (tree.or_replace && tree.if_not_exists)
    throw MakeError(ErrorCode::kWrongUsage, "OR REPLACE", "IF NOT EXISTS");
  CheckTableName(name.table);
  txn::Transaction& transaction = session.transaction();
  transaction.catalog_writer().LockTable(name.schema, name.table);
  RequireSchema(session, name.schema);
  const catalog::ViewPtr existing = transaction.catalog().FindView(name.schema, name.table);
  if (existing == nullptr && IsNameTaken(session, name, /*temporary=*/false)) {
    if (tree.alter || tree.or_replace)
      throw MakeError(ErrorCode::kWrongObject, name.schema, name.table, "VIEW");
    throw MakeError(ErrorCode::kTableExistsError, name.table);
  }
  if (existing != nullptr && !tree.alter && !tree.or_replace) {
    if (!tree.if_not_exists) throw MakeError(ErrorCode::kTableExistsError, name.table);
    session.diagnostics().Note(ErrorCode::kTableExistsError, name.table);
    return {};
  }
  if (existing == nullptr && tree.alter)
    throw MakeError(ErrorCode::kNoSuchTable, name.schema, name.table);
  if (existing != nullptr) session.RequirePrivilege("DROP", name.schema, name.table, "");

  catalog::ViewDef view;
  view.schema = name.schema;
  view.name = name.table;
  BindBody(session, tree, text, &view);
  view.definer = ViewDefiner(session, tree, existing);
  view.algorithm = AlgorithmText(tree.algorithm);
  view.security_invoker = tree.security == sql::SqlSecurity::kInvoker;
  if (tree.alter) {  // Omitted options keep their values.
    if (tree.algorithm == sql::ViewAlgorithm::kNotWritten) view.algorithm = existing->algorithm;
    if (tree.security == sql::SqlSecurity::kNotWritten)
      view.security_invoker = existing->security_invoker;
  }
  if (view.algorithm == "MERGE" && !plan::HasMergeableForm(*tree.query)) {
    session.diagnostics().Warn(ErrorCode::kWarnViewMerge);
    view.algorithm = "UNDEFINED";
  }
  if (tree.check_option == sql::ViewCheckOption::kLocal) view.check_option = "LOCAL";
  if (tree.check_option == sql::ViewCheckOption::kCascaded) view.check_option = "CASCADED";
  if (!view.check_option.empty() && !IsUpdatableView(view, transaction.catalog()))
    throw MakeError(ErrorCode::kViewNonupdCheck, view.schema, view.name);
  view.character_set_client = ClientCharsetFor(session, view.select_text);
  view.collation_connection = session.connection_collation()->name;
  transaction.catalog_writer().PutView(std::move(view));
  return {};
}

StatementResult DropView(SessionContext& session, const sql::DropViewStatement& tree) {
  txn::Transaction& transaction = session.transaction();
  std::vector<catalog::ViewPtr> present;
  std::vector<std::string> missing;
  for (const sql::TableName& written : tree.views) {
    const DdlName name = ResolveDdlName(session, written);
    session.RequirePrivilege("DROP", name.schema, name.table, "");
    transaction.catalog_writer().LockTable(name.schema, name.table);
    catalog::ViewPtr view = transaction.catalog().FindView(name.schema, name.table);
    if (view != nullptr) {
      for (const catalog::ViewPtr& other : present) {
        if (other->schema == view->schema && other->name == view->name)
          throw MakeError(ErrorCode::kNonuniqTable, name.table);
      }
      present.push_back(std::move(view));
      continue;
    }
    if (transaction.catalog().FindPermanentTable(name.schema, name.table) != nullptr) {
      throw MakeError(ErrorCode::kWrongObject, name.schema, name.table, "VIEW");
    }
    missing.push_back(fmt::format("{}.{}", name.schema, name.table));
  }
  ReportMissingTables(session, missing, tree.if_exists);
  for (const catalog::ViewPtr& view : present) transaction.catalog_writer().DropView(*view);
  return {};
}

}  // namespace sixfold::exec
