// Lists the built-in functions that a read server evaluates. Their results depend only on their
// arguments and on the settings in request_environment.h, and binding a call again from its
// arguments yields the same call. Any other function keeps a scan on the instance.
#pragma once

#include "core/engine/exec/plan_names.h"

namespace sixfold::exec::pushdown {

/// Returns true if the function of `call` is listed, and the arguments that only the parser can
/// supply, such as the unit of an interval, are valid. `call` need not be bound yet, but the target
/// type of a cast must be set.
bool IsPushableCall(const FunctionCall& call);

}  // namespace sixfold::exec::pushdown
