#include "core/plan/bind/plan_memory.h"

#include "core/plan/session_context.h"
#include "core/types/error_codes.h"

namespace sixfold::plan {

namespace {

void RequireOf(SessionContext& session, const PlanMemory::Privilege& p) {
  if (!p.by_column) return session.RequirePrivilege(p.privilege, p.schema, p.table, "");
  session.RequireColumns(p.privilege, p.schema, p.table, p.columns, p.wildcard);
}

bool IsDenial(ErrorCode code) {
  return code == ErrorCode::kTableaccessDeniedError ||
         code == ErrorCode::kColumnaccessDeniedError || code == ErrorCode::kProcaccessDeniedError ||
         code == ErrorCode::kDbaccessDeniedError;
}

}  // namespace

void RunAsDefinerOf(const catalog::ViewDef* view, SessionContext& session,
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
  for (const Privilege& p : privileges) {
    if (p.by_column && !p.needs_column && p.columns.empty()) continue;
    RunAsDefinerOf(p.of_view.get(), session, [&] { RequireOf(session, p); });
  }
}

}  // namespace sixfold::plan
