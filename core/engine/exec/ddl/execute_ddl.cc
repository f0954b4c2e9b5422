#include "core/engine/exec/ddl.h"
#include "core/engine/exec/ddl/ddl_internal.h"
#include "core/engine/plan/session_context.h"
#include "core/engine/sql/ast/admin.h"
#include "core/engine/sql/ast/reference_system.h"
#include "core/engine/sql/ast/tablespace.h"
#include "core/engine/types/error/diagnostics.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"

namespace sixfold::exec {
namespace {

using Kind = sql::Statement::Kind;

bool IsRoutine(sql::RoutineKind kind) {
  return kind == sql::RoutineKind::kProcedure || kind == sql::RoutineKind::kFunction;
}

}  // namespace

StatementResult ExecuteDdl(SessionContext& session, const sql::Statement& tree,
                           std::string_view text, ResultSink& sink,
                           std::span<const Parameter> parameters) {
  switch (tree.kind) {
    case Kind::kCreateDatabase:
      return CreateDatabase(session, sql::As<sql::CreateDatabaseStatement>(tree));
    case Kind::kAlterDatabase:
      return AlterDatabase(session, sql::As<sql::AlterDatabaseStatement>(tree));
    case Kind::kDropDatabase:
      return DropDatabase(session, sql::As<sql::DropDatabaseStatement>(tree));
    case Kind::kCreateTable:
      return CreateTable(session, sql::As<sql::CreateTableStatement>(tree), text, parameters);
    case Kind::kAlterTable:
      return AlterTable(session, sql::As<sql::AlterTableStatement>(tree), text);
    case Kind::kDropTable:
      return DropTable(session, sql::As<sql::DropTableStatement>(tree));
    case Kind::kTruncateTable:
      return TruncateTable(session, sql::As<sql::TruncateTableStatement>(tree));
    case Kind::kRenameTable:
      return RenameTable(session, sql::As<sql::RenameTableStatement>(tree));
    case Kind::kCreateIndex:
      return CreateIndex(session, sql::As<sql::CreateIndexStatement>(tree), text);
    case Kind::kDropIndex:
      return DropIndex(session, sql::As<sql::DropIndexStatement>(tree), text);
    case Kind::kCreateView:
      return CreateView(session, sql::As<sql::CreateViewStatement>(tree), text);
    case Kind::kMaintainTable:
      return ChangeHistograms(session, sql::As<sql::MaintainTableStatement>(tree), sink);
    case Kind::kDropView:
      return DropView(session, sql::As<sql::DropViewStatement>(tree));
    case Kind::kCreateTrigger:
      return CreateTrigger(session, sql::As<sql::CreateTriggerStatement>(tree));
    case Kind::kEvent:
      return ChangeEvent(session, sql::As<sql::EventStatement>(tree), text);
    case Kind::kReferenceSystem:
      return ChangeReferenceSystem(session, sql::As<sql::ReferenceSystemStatement>(tree));
    case Kind::kTablespace:
      return ChangeTablespace(session, sql::As<sql::TablespaceStatement>(tree));
    case Kind::kCreateRoutine: {
      const auto& create = sql::As<sql::CreateRoutineStatement>(tree);
      if (IsRoutine(create.routine)) return CreateRoutine(session, create);
      throw MakeError(ErrorCode::kNotSupportedYet, "CREATE FUNCTION ... SONAME");
    }
    case Kind::kAlterRoutine: {
      const auto& alter = sql::As<sql::AlterRoutineStatement>(tree);
      if (!IsRoutine(alter.routine)) break;
      return AlterRoutine(session, alter);
    }
    case Kind::kDropRoutine: {
      const auto& drop = sql::As<sql::DropRoutineStatement>(tree);
      if (drop.routine == sql::RoutineKind::kTrigger) return DropTrigger(session, drop);
      if (drop.routine == sql::RoutineKind::kEvent) return DropEvent(session, drop);
      return DropRoutine(session, drop);
    }
    default:
      break;
  }
  throw MakeError(ErrorCode::kNotSupportedYet, "this definition statement");
}

}  // namespace sixfold::exec
