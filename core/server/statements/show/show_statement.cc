// Dispatches each form of SHOW to the function that executes it.
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"
#include "core/server/statements/show/show_statements.h"

namespace sixfold::server {

exec::StatementResult Show(StatementContext& context, const sql::ShowStatement& show) {
  using sql::ShowKind;
  switch (show.show) {
    case ShowKind::kDatabases:
      return ShowDatabases(context, show);
    case ShowKind::kCreateDatabase:
      return ShowCreateDatabase(context, show);
    case ShowKind::kTables:
      return ShowTables(context, show);
    case ShowKind::kTableStatus:
      return ShowTableStatus(context, show);
    case ShowKind::kOpenTables:
      return ShowOpenTables(context, show);
    case ShowKind::kColumns:
      return ShowColumns(context, show);
    case ShowKind::kIndex:
      return ShowIndex(context, show);
    case ShowKind::kCreateTable:
    case ShowKind::kCreateView:
      return ShowCreateTableOrView(context, show);
    case ShowKind::kProcedureStatus:
    case ShowKind::kFunctionStatus:
      return ShowRoutines(context, show);
    case ShowKind::kCreateProcedure:
    case ShowKind::kCreateFunction:
      return ShowCreateRoutine(context, show);
    case ShowKind::kTriggers:
      return ShowTriggers(context, show);
    case ShowKind::kCreateTrigger:
      return ShowCreateTrigger(context, show);
    case ShowKind::kEvents:
      return ShowEvents(context, show);
    case ShowKind::kCreateEvent:
      return ShowCreateEvent(context, show);
    case ShowKind::kGrants:
      return ShowGrants(context, show);
    case ShowKind::kCreateUser:
      return ShowCreateUser(context, show);
    case ShowKind::kPrivileges:
      return ShowPrivileges(context);
    case ShowKind::kWarnings:
    case ShowKind::kErrors:
      return ShowWarnings(context, show);
    case ShowKind::kCountWarnings:
    case ShowKind::kCountErrors:
      return ShowCount(context, show);
    case ShowKind::kProfiles:
      return ShowProfiles(context);
    case ShowKind::kProfile:
      return ShowProfile(context, show);
    case ShowKind::kVariables:
    case ShowKind::kStatus:
      return ShowVariablesOrStatus(context, show);
    case ShowKind::kCharset:
      return ShowCharsets(context, show);
    case ShowKind::kCollation:
      return ShowCollations(context, show);
    case ShowKind::kEngines:
      return ShowEngines(context, show);
    case ShowKind::kEngine:
      return ShowEngineStatus(context, show);
    case ShowKind::kPlugins:
      return ShowPlugins(context, show);
    case ShowKind::kProcesslist:
      return ShowProcesslist(context, show);
    case ShowKind::kVolumeStatus:
      return ShowVolumeStatus(context);
    case ShowKind::kMasterStatus:
      return ShowMasterStatus(context);
    case ShowKind::kReplicas:
      return ShowReplicas(context);
    case ShowKind::kReplicaStatus:
      return ShowReplicaStatus(context, show);
    case ShowKind::kBinlogEvents:
    case ShowKind::kRelaylogEvents:
      return ShowLogEvents(context, show);
    case ShowKind::kBinaryLogs:
      return ShowBinaryLogs(context);
    case ShowKind::kFunctionCode:
    case ShowKind::kProcedureCode:
      break;
  }
  throw MakeError(ErrorCode::kNotSupportedYet, "this SHOW statement");
}

}  // namespace sixfold::server
