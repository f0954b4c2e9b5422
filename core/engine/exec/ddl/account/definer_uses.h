// Guards against creating, dropping or renaming an account that is the definer of a stored object.
// Views and stored programs run with their definer's privileges, so such a change affects them.
#pragma once

#include <span>
#include <string_view>

#include "core/engine/exec/plan_names.h"
#include "core/engine/sql/ast/admin.h"

namespace sixfold::exec {

/// Adds the warning ER_USER_REFERENCED_AS_DEFINER (4005) for each kind of object that one of the
/// accounts defines. Throws ER_CANNOT_USER_REFERENCED_AS_DEFINER (4006) instead if the session
/// lacks SET_USER_ID. An account written as CURRENT_USER() is not checked. `operation` names the
/// statement in the error, for example "CREATE USER".
void CheckDefinerUses(SessionContext& session, std::string_view operation,
                      std::span<const sql::AccountName> accounts);

}  // namespace sixfold::exec
