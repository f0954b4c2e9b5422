#include "core/engine/plan/query/plan_memory.h"

#include "core/engine/plan/session_context.h"
#include "core/engine/plan/stored_programs.h"
#include "core/engine/types/error/error_codes.h"

namespace sixfold::plan {

namespace {

void RequireOnePrivilege(SessionContext& session, const PlanMemory::Privilege& p) {
  if (p.by_column && !p.needs_column && p.columns.empty()) return;
  if (p.privilege == PlanMemory::kLockRows) return session.RequireToLockRows(p.schema, p.table);
  if (!p.by_column) return session.RequirePrivilege(p.privilege, p.schema, p.table, "");
  session.RequireColumns(p.privilege, p.schema, p.table, p.columns, p.wildcard);
}

bool IsDenial(ErrorCode code) {
  return code == ErrorCode::kTableaccessDeniedError ||
         code == ErrorCode::kColumnaccessDeniedError || code == ErrorCode::kProcaccessDeniedError ||
         code == ErrorCode::kDbaccessDeniedError;
}

void RequireExplainPrivileges(const PlanMemory& plan, SessionContext& session) {
  try {
    for (const PlanMemory::UsedTable& used : plan.used_tables) {
      if (used.is_view) session.RequirePrivilege("SHOW VIEW", used.schema, used.name, "");
    }
    for (const PlanMemory::Privilege& p : plan.privileges) {
      if (p.definer_view != nullptr) RequireOnePrivilege(session, p);
    }
  } catch (const SqlError& error) {
    if (!IsDenial(error.code())) throw;
    throw MakeError(ErrorCode::kViewNoExplain);
  }
}

}  // namespace

void RunAsDefinerOf(const catalog::ViewDef* view, AccessControl& session,
                    const std::function<void()>& work) {
  if (view == nullptr) return work();
  try {
    session.RunAs(view->definer, work);
  } catch (const SqlError& error) {
    if (!IsDenial(error.code())) throw;
    throw MakeError(ErrorCode::kViewInvalid, view->schema, view->name);
  }
}

void PlanMemory::RequirePrivileges(SessionContext& session) const {
  // Switching to a definer costs more than a check, so consecutive checks share one switch.
  for (auto next = privileges.begin(); next != privileges.end();) {
    const catalog::ViewDef* const view = next->definer_view.get();
    if (view == nullptr) {
      RequireOnePrivilege(session, *next++);
      continue;
    }
    RunAsDefinerOf(view, session, [&] {
      while (next != privileges.end() && next->definer_view.get() == view)
        RequireOnePrivilege(session, *next++);
    });
  }
  for (const UsedFunction& used : used_functions) {
    RunAsDefinerOf(used.definer_view.get(), session,
                   [&] { session.stored_programs()->RequireExecutable(used.schema, used.name); });
  }
  if (is_explained) RequireExplainPrivileges(*this, session);
}

}  // namespace sixfold::plan
