// Who is the definer of something must not come, go or change its name unnoticed: views and
// programs run with that account's privileges.
#pragma once

#include <span>
#include <string_view>

#include "core/exec/plan_names.h"
#include "core/sql/ast/admin.h"

namespace sixfold::exec {

/// Warns (4005) of each kind of thing that the accounts define; without the privilege SET_USER_ID
/// the statement fails (4006). Who calls himself CURRENT_USER() is not asked. `operation`: "CREATE
/// USER" …
void CheckDefinerUses(SessionContext& session, std::string_view operation,
                      std::span<const sql::AccountName> accounts);

}  // namespace sixfold::exec
