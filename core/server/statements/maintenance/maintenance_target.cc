#include "core/server/statements/maintenance/maintenance_target.h"

#include "core/engine/exec/statement.h"
#include "core/engine/plan/virtual_table.h"
#include "core/engine/txn/lock/table_locks.h"
#include "core/engine/types/error/error_classes.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"
#include "core/server/dispatch/statements.h"
#include "core/server/dispatch/with_catalog.h"
#include "core/server/system_tables/virtual_table_registry.h"
#include "core/server/system_tables/visible_tables.h"

namespace sixfold::server {
namespace {

/// Returns true if the view's query can no longer be planned, for example because a table is
/// missing.
bool IsInvalidView(Session& session, const catalog::ViewDef& view) {
  try {
    WithPlan(session, QueryOver(view.schema, view.name), [](const exec::PreparedStatement&) {});
  } catch (const SqlError& error) {
    if (!IsStatementError(error.code()) || IsAccessDenied(error.code())) throw;
    return true;
  }
  return false;
}

void RequireMaintenancePrivileges(Session& session, sql::MaintainKind kind, std::string_view schema,
                                  std::string_view table) {
  if (session.resources().HasTemporaryTable(schema, table)) return;
  // MySQL accepts any privilege for CHECK TABLE, but here its messages show the values of rows.
  session.RequirePrivilege("SELECT", schema, table, "");
  if (kind != sql::MaintainKind::kCheck && !IsVirtualSchema(schema))
    session.RequirePrivilege("INSERT", schema, table, "");
}

void RequireLockedIfNecessary(Session& session, const MaintenanceTarget& target,
                              sql::MaintainKind operation) {
  if (!session.resources().HasLockedTables() ||
      session.resources().HasTemporaryTable(target.schema, target.name))
    return;
  txn::TableLocks& locks = *session.resources().table_locks();
  if (operation == sql::MaintainKind::kCheck || operation == sql::MaintainKind::kAnalyze) {
    const txn::Transaction::NamedTable named{target.schema, target.name, target.name};
    locks.CheckNamed(std::span(&named, 1));
  } else {
    locks.CheckChanged(target.schema, target.name);
  }
}

}  // namespace

MaintenanceTarget FindMaintenanceTarget(Session& session, const sql::TableName& name,
                                        sql::MaintainKind operation) {
  using Kind = MaintenanceTarget::Kind;
  MaintenanceTarget target;
  target.schema = name.schema.empty() ? std::string_view(session.current_schema()) : name.schema;
  target.name = name.table;
  if (target.schema.empty()) throw MakeError(ErrorCode::kNoDbError);
  RequireMaintenancePrivileges(session, operation, target.schema, target.name);
  target.kind = WithCatalog(session, [&](txn::CatalogView& catalog) {
    if (const catalog::TablePtr table = catalog.FindTable(target.schema, target.name)) {
      target.is_myisam = table->engine == "MyISAM";
      target.is_partitioned = table->partitioning.active();
      return Kind::kTable;
    }
    if (const catalog::ViewPtr view = catalog.FindView(target.schema, target.name))
      return IsInvalidView(session, *view) ? Kind::kInvalidView : Kind::kView;
    return session.virtual_tables().Has(target.schema, target.name) ? Kind::kSystemTable
                                                                    : Kind::kMissing;
  });
  return target;
}

void RequireMaintainable(Session& session, const MaintenanceTarget& target,
                         sql::MaintainKind operation) {
  using Kind = MaintenanceTarget::Kind;
  if (target.kind == Kind::kMissing)
    throw MakeError(ErrorCode::kNoSuchTable, target.schema, target.name);
  RequireLockedIfNecessary(session, target, operation);
  const bool is_view = target.kind == Kind::kView || target.kind == Kind::kInvalidView;
  if (is_view && operation != sql::MaintainKind::kCheck)
    throw MakeError(ErrorCode::kWrongObject, target.schema, target.name, "BASE TABLE");
}

}  // namespace sixfold::server
