// Implements CREATE, ALTER and DROP for stored procedures and functions. The catalog stores their
// source text (catalog::RoutineDef), which core/server/programs parses and runs.
#include "core/base/arena.h"
#include "core/base/clock.h"
#include "core/engine/catalog/type_builder.h"
#include "core/engine/exec/ddl/ddl_internal.h"
#include "core/engine/exec/ddl/table/table_builder.h"
#include "core/engine/exec/functions/registry.h"
#include "core/engine/plan/expression/model_call.h"
#include "core/engine/plan/session_context.h"
#include "core/engine/plan/stored_programs.h"
#include "core/engine/sql/ast/program.h"
#include "core/engine/sql/keyword.h"
#include "core/engine/txn/catalog/catalog_view.h"
#include "core/engine/txn/catalog/catalog_writer.h"
#include "core/engine/txn/transaction.h"
#include "core/engine/types/error/diagnostics.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"
#include "core/engine/types/metadata.h"
#include "core/engine/types/names.h"
#include "core/engine/types/text/collation.h"

namespace sixfold::exec {
namespace {

using catalog::RoutineDef;
using catalog::RoutinePtr;
using catalog::RoutineType;

RoutineType TypeOf(sql::RoutineKind kind) {
  return kind == sql::RoutineKind::kFunction ? RoutineType::kFunction : RoutineType::kProcedure;
}

const char* AccessText(sql::DataAccess access) {
  switch (access) {
    case sql::DataAccess::kNoSql:
      return "NO SQL";
    case sql::DataAccess::kReadsSqlData:
      return "READS SQL DATA";
    case sql::DataAccess::kModifiesSqlData:
      return "MODIFIES SQL DATA";
    default:
      return "CONTAINS SQL";
  }
}

void Apply(const sql::RoutineCharacteristics& written, RoutineDef* routine) {
  if (written.has_deterministic) routine->deterministic = written.deterministic;
  if (written.has_access) routine->data_access = AccessText(written.access);
  if (written.has_comment) routine->comment = written.comment;
  if (written.security != sql::SqlSecurity::kNotWritten) {
    routine->security_invoker = written.security == sql::SqlSecurity::kInvoker;
  }
}

void CheckRoutineName(std::string_view name) {
  CheckNameLength(name);
  if (name.empty() || name.back() == ' ') throw MakeError(ErrorCode::kSpWrongName, name);
}

/// Validates the types of the routine's parameters and variables. Returns a function's return type
/// as SHOW CREATE prints it, or an empty string for a procedure.
std::string CheckTypes(const sql::Program& program, const types::Collation* database) {
  for (const sql::ProgramVariable& variable : program.variables) {
    if (variable.kind > sql::VariableKind::kLocal) continue;
    catalog::BuildType(variable.type, {variable.name, database});
  }
  if (program.kind != sql::RoutineKind::kFunction) return {};
  const types::DataType type = catalog::BuildType(program.returns, {"", database});
  std::string text = types::ColumnTypeText(type);
  if (type.collation == nullptr || type.collation->IsBinary() || type.id == types::TypeId::kJson)
    return text;
  text.append(" CHARSET ").append(type.collation->charset->name);
  if (!type.collation->is_default) text.append(" COLLATE ").append(type.collation->name);
  return text;
}

/// Checks that the session may alter or drop the routine. Call this before looking the routine up,
/// so that an unprivileged user cannot learn whether it exists.
void RequireAlterable(SessionContext& session, const DdlName& name, RoutineType type) {
  RoutineDef routine;
  routine.schema = name.schema;
  routine.name = name.table;
  routine.type = type;
  if (plan::StoredPrograms* programs = session.stored_programs()) {
    programs->RequireAlterable(routine);
  }
}

catalog::RoutineName GrantName(const RoutineDef& routine) {
  return {routine.schema, routine.type == RoutineType::kFunction, LowerName(routine.name)};
}

/// Implements automatic_sp_privileges: the creator of a routine may execute, alter and drop it.
void GrantToCreator(SessionContext& session, const RoutineDef& routine) {
  if (session.UnsignedVariable("automatic_sp_privileges") == 0) return;
  const std::string& name = session.account();
  const size_t at = name.rfind('@');
  const catalog::AccountSetPtr accounts = session.transaction().catalog().Accounts();
  const catalog::Account* creator = accounts->Find(name.substr(0, at), name.substr(at + 1));
  if (creator == nullptr) return;
  const auto has = [&](catalog::Privilege privilege) {
    return accounts->HasOnRoutine(*creator, {}, privilege, GrantName(routine));
  };
  if (has(catalog::Privilege::kExecute) && has(catalog::Privilege::kAlterRoutine)) return;
  catalog::Account changed = *creator;
  changed.routines[GrantName(routine)].AddAll(catalog::kRoutinePrivileges);
  session.transaction().catalog_writer().PutAccount(changed);
}

std::string ClientCharset(SessionContext& session) {
  Arena arena;
  types::DataType type;
  return std::string(
      session.SystemVariable("character_set_client", plan::VariableScope::kSession, &type, &arena)
          .bytes());
}

}  // namespace

std::string ClientCharsetFor(SessionContext& session, std::string_view text) {
  std::string client = ClientCharset(session);
  return types::IsAscii(text) || client == "utf8mb3" ? client : "utf8mb4";
}

void RevokeRoutineGrants(SessionContext& session, const RoutineDef& routine) {
  const catalog::AccountSetPtr accounts = session.transaction().catalog().Accounts();
  for (const catalog::Account& account : accounts->accounts()) {
    if (!account.routines.contains(GrantName(routine))) continue;
    catalog::Account changed = account;
    changed.routines.erase(GrantName(routine));
    session.transaction().catalog_writer().PutAccount(changed);
  }
}

namespace {

/// Returns true if the unqualified name would refer to a keyword or a built-in function rather than
/// to the routine.
bool IsNative(std::string_view name) {
  const sql::Keyword word = sql::LookUpKeyword(name);
  if (word != sql::Keyword::kNotKeyword &&
      sql::InfoOf(word).keyword_class != sql::KeywordClass::kContext)
    return true;
  return BuiltinFunctions().Find(name) != nullptr ||
         plan::FindSentimentFunction(LowerName(name), 0) != nullptr;
}

}  // namespace

StatementResult CreateRoutine(SessionContext& session, const sql::CreateRoutineStatement& tree) {
  const DdlName name = ResolveDdlName(session, tree.name);
  const RoutineType type = TypeOf(tree.routine);
  session.RequirePrivilege("CREATE ROUTINE", name.schema, "", "");
  CheckRoutineName(name.table);
  const catalog::SchemaPtr schema = RequireSchema(session, name.schema);
  txn::Transaction& transaction = session.transaction();
  transaction.catalog_writer().LockRoutine(name.schema, type, name.table);
  if (type == RoutineType::kFunction && IsNative(name.table))
    session.diagnostics().Note(ErrorCode::kNativeFctNameCollision, name.table);
  if (transaction.catalog().FindRoutine(name.schema, type, name.table) != nullptr) {
    const std::string_view word = catalog::RoutineTypeName(type);
    if (!tree.if_not_exists) throw MakeError(ErrorCode::kSpAlreadyExists, word, name.table);
    session.diagnostics().Note(ErrorCode::kSpAlreadyExists, word, name.table);
    return {};
  }
  const sql::Program& program = *tree.program;
  if (type == RoutineType::kFunction && !program.has_return && program.alias == nullptr) {
    throw MakeError(ErrorCode::kSpNoreturn, name.schema + "." + name.table);
  }
  RoutineDef routine;
  routine.schema = name.schema;
  routine.name = name.table;
  routine.type = type;
  routine.parameters = program.parameters_text;
  routine.returns = CheckTypes(program, schema->collation);
  routine.body = program.body_text;
  Apply(program.characteristics, &routine);
  routine.definer = ResolveDefiner(session, tree.has_definer, tree.definer);
  routine.sql_mode = session.sql_mode();
  routine.character_set_client = ClientCharsetFor(session, routine.body);
  routine.collation_connection = session.connection_collation()->name;
  routine.database_collation = schema->collation->name;
  routine.created_s = routine.altered_s = session.clock().WallMicros() / 1'000'000;
  GrantToCreator(session, routine);
  transaction.catalog_writer().PutRoutine(std::move(routine));
  return {};
}

StatementResult AlterRoutine(SessionContext& session, const sql::AlterRoutineStatement& tree) {
  const DdlName name = ResolveDdlName(session, tree.name);
  const RoutineType type = TypeOf(tree.routine);
  RequireAlterable(session, name, type);
  txn::Transaction& transaction = session.transaction();
  transaction.catalog_writer().LockRoutine(name.schema, type, name.table);
  const RoutinePtr found = transaction.catalog().FindRoutine(name.schema, type, name.table);
  if (found == nullptr) {
    throw MakeError(ErrorCode::kSpDoesNotExist, catalog::RoutineTypeName(type),
                    name.schema + "." + name.table);
  }
  RequireSystemUserForDefiner(session, found->definer);
  RoutineDef routine = *found;
  Apply(*tree.characteristics, &routine);
  routine.altered_s = session.clock().WallMicros() / 1'000'000;
  transaction.catalog_writer().PutRoutine(std::move(routine));
  return {};
}

StatementResult DropRoutine(SessionContext& session, const sql::DropRoutineStatement& tree) {
  const DdlName name = ResolveDdlName(session, tree.name);
  const RoutineType type = TypeOf(tree.routine);
  RequireAlterable(session, name, type);
  txn::Transaction& transaction = session.transaction();
  transaction.catalog_writer().LockRoutine(name.schema, type, name.table);
  const RoutinePtr found = transaction.catalog().FindRoutine(name.schema, type, name.table);
  if (found == nullptr) {
    const std::string full = name.schema + "." + name.table;
    const std::string_view word = catalog::RoutineTypeName(type);
    if (!tree.if_exists) throw MakeError(ErrorCode::kSpDoesNotExist, word, full);
    session.diagnostics().Note(ErrorCode::kSpDoesNotExist, word, full);
    return {};
  }
  RequireSystemUserForDefiner(session, found->definer);
  transaction.catalog_writer().DropRoutine(*found);
  RevokeRoutineGrants(session, *found);
  return {};
}

}  // namespace sixfold::exec
