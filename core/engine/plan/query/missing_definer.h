// Lets a dump create a view on top of another view whose definer does not exist. Dumps bring no
// accounts. Every use of such a view still fails with ER_NO_SUCH_USER (1449) until the definer
// exists.
#pragma once

#include "core/engine/catalog/definitions.h"
#include "core/engine/plan/session_context.h"

namespace sixfold::plan {

/// Returns true if `view` is not null, its definer does not exist, and the session has turned off
/// foreign_key_checks and unique_checks, as a dump does.
bool IsDumpedWithoutDefiner(const catalog::ViewDef* view, SessionContext& session);

}  // namespace sixfold::plan
