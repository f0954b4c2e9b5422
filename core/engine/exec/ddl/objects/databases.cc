// Implements CREATE, ALTER and DROP DATABASE.
#include "core/base/arena.h"
#include "core/engine/catalog/type_builder.h"
#include "core/engine/exec/ddl/ddl_internal.h"
#include "core/engine/exec/ddl/table/encryption_option.h"
#include "core/engine/exec/ddl/table/table_builder.h"
#include "core/engine/exec/ddl/table/utf8mb4_collation.h"
#include "core/engine/plan/session_context.h"
#include "core/engine/txn/catalog/catalog_view.h"
#include "core/engine/txn/catalog/catalog_writer.h"
#include "core/engine/txn/transaction.h"
#include "core/engine/types/error/diagnostics.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"
#include "core/engine/types/names.h"
#include "core/engine/types/text/collation.h"

namespace sixfold::exec {
namespace {

bool IsSystemSchema(std::string_view name) {
  return EqualNames(name, "information_schema") || EqualNames(name, "performance_schema") ||
         name == "mysql" || name == "sys";
}

/// Rejects creating, altering or dropping the `mysql` database, which holds the accounts.
void RequireNotSystem(std::string_view name) {
  if (name == "mysql") throw MakeError(ErrorCode::kNoSystemSchemaAccess, name);
}

void CheckDatabaseName(std::string_view name) {
  CheckNameLength(name);
  if (name.empty() || name.back() == ' ') throw MakeError(ErrorCode::kWrongDbName, name);
}

// Returns collation_server, the default for a database that specifies no character set.
const types::Collation* DatabaseCollationOf(SessionContext& session,
                                            const sql::DatabaseOptions& options,
                                            const types::Collation* otherwise) {
  return catalog::ResolveCollation(
      options.charset, CollationOrUtf8mb4Default(session, options.charset, options.collation),
      otherwise);
}

const types::Collation* ServerCollation(SessionContext& session) {
  Arena arena;
  types::DataType type;
  const types::Value name =
      session.SystemVariable("collation_server", plan::VariableScope::kSession, &type, &arena);
  const types::Collation* collation =
      name.is_string() ? types::FindCollation(name.bytes()) : nullptr;
  return collation != nullptr ? collation : &types::kUtf8mb4Collation;
}

/// Applies the READ ONLY option. A read-only database rejects other changes unless the same
/// statement makes it writable.
void ChangeReadOnly(SessionContext& session, const sql::DatabaseOptions& options,
                    catalog::SchemaDef* schema) {
  const bool was = schema->read_only;
  if (options.read_only != sql::YesNo::kNotWritten)
    schema->read_only = options.read_only == sql::YesNo::kYes;
  if (!schema->read_only) return;
  if (was) {
    if (options.charset.empty() && options.collation.empty() && options.encryption.empty()) return;
    throw MakeError(ErrorCode::kSchemaReadOnly, schema->name);
  }
  // Wait for transactions that have already modified rows.
  txn::Transaction& transaction = session.transaction();
  for (const catalog::TablePtr& table : transaction.catalog().ListTables(schema->name))
    transaction.catalog_writer().LockTable(schema->name, table->name);
}

}  // namespace

StatementResult CreateDatabase(SessionContext& session, const sql::CreateDatabaseStatement& tree) {
  session.RequirePrivilege("CREATE", tree.name, "", "");
  CheckDatabaseName(tree.name);
  txn::Transaction& transaction = session.transaction();
  transaction.catalog_writer().LockTable(tree.name, "");
  const bool reserved =
      EqualNames(tree.name, "information_schema") || EqualNames(tree.name, "performance_schema");
  if (reserved || transaction.catalog().FindSchema(tree.name) != nullptr) {
    if (!tree.if_not_exists) RequireNotSystem(tree.name);
    if (!tree.if_not_exists) throw MakeError(ErrorCode::kDbCreateExists, tree.name);
    session.diagnostics().Note(ErrorCode::kDbCreateExists, tree.name);
    return {.affected_rows = 1};
  }
  catalog::SchemaDef schema;
  schema.name = tree.name;
  schema.collation = DatabaseCollationOf(session, tree.options, ServerCollation(session));
  schema.encrypted = DatabaseDefaultEncryption(session, tree.options.encryption);
  transaction.catalog_writer().CreateSchema(std::move(schema));
  return {.affected_rows = 1};
}

StatementResult AlterDatabase(SessionContext& session, const sql::AlterDatabaseStatement& tree) {
  const std::string name(tree.name.empty() ? std::string_view(session.current_schema())
                                           : tree.name);
  if (name.empty()) throw MakeError(ErrorCode::kNoDbError);
  session.RequirePrivilege("ALTER", name, "", "");
  RequireNotSystem(name);
  session.transaction().catalog_writer().LockTable(name, "");
  const catalog::SchemaPtr found = session.transaction().catalog().FindSchema(name);
  if (found == nullptr) throw MakeError(ErrorCode::kSchemaNotExists, name);
  catalog::SchemaDef schema = *found;
  ChangeReadOnly(session, tree.options, &schema);
  schema.collation = DatabaseCollationOf(session, tree.options, schema.collation);
  if (!tree.options.encryption.empty())
    schema.encrypted = DatabaseDefaultEncryption(session, tree.options.encryption);
  session.transaction().catalog_writer().AlterSchema(schema);
  return {.affected_rows = 1};
}

StatementResult DropDatabase(SessionContext& session, const sql::DropDatabaseStatement& tree) {
  session.RequirePrivilege("DROP", tree.name, "", "");
  RequireNotSystem(tree.name);
  txn::Transaction& transaction = session.transaction();
  if (IsSystemSchema(tree.name)) {
    throw SqlError(ErrorCode::kDbaccessDeniedError, "42000",
                   fmt::format("Access denied for user '{}'@'{}' to database '{}'", session.user(),
                               session.host(), tree.name));
  }
  transaction.catalog_writer().LockTable(tree.name, "");
  const catalog::SchemaPtr schema = transaction.catalog().FindSchema(tree.name);
  if (schema == nullptr) {
    if (!tree.if_exists) throw MakeError(ErrorCode::kDbDropExists, tree.name);
    session.diagnostics().Note(ErrorCode::kDbDropExists, tree.name);
    return {};
  }
  if (schema->read_only) throw MakeError(ErrorCode::kSchemaReadOnly, tree.name);
  const std::vector<catalog::TablePtr> tables = transaction.catalog().ListTables(tree.name);
  std::vector<DdlName> names;
  for (const catalog::TablePtr& table : tables) names.push_back({table->schema, table->name});
  for (const catalog::TablePtr& table : tables) RequireUnreferenced(session, *table, names);
  for (const DdlName& name : names) {
    transaction.catalog_writer().LockTable(name.schema, name.table);
    // Read again: dropping one table may have changed the definition of its parents.
    const catalog::TablePtr table =
        transaction.catalog().FindPermanentTable(name.schema, name.table);
    catalog::TableDef without_keys = *table;
    without_keys.foreign_keys.clear();
    LinkForeignKeys(session, table.get(), without_keys);
    transaction.catalog_writer().DropTable(*table);
  }
  const auto views = transaction.catalog().ListViews(tree.name);
  for (const catalog::ViewPtr& view : views) transaction.catalog_writer().DropView(*view);
  for (const catalog::EventPtr& event : transaction.catalog().ListEvents(tree.name)) {
    transaction.catalog_writer().DropEvent(*event);
  }
  for (const catalog::RoutinePtr& routine : transaction.catalog().ListRoutines(tree.name)) {
    transaction.catalog_writer().DropRoutine(*routine);
    RevokeRoutineGrants(session, *routine);
  }
  transaction.catalog_writer().DropSchema(*schema);
  return {.affected_rows = names.size() + views.size()};
}

}  // namespace sixfold::exec
