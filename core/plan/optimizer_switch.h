// The flags of the variable optimizer_switch that change plans.
#pragma once

namespace sixfold::plan {

class SessionContext;

/// derived_condition_pushdown
bool PushesConditionsDown(SessionContext& session);

}  // namespace sixfold::plan
