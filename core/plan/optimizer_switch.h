// Reads the flags of the optimizer_switch system variable that affect plans.
#pragma once

namespace sixfold::plan {

class SessionContext;

/// Returns true unless the session has turned off the derived_condition_pushdown flag.
bool IsConditionPushdownEnabled(SessionContext& session);

}  // namespace sixfold::plan
