// Applies default_collation_for_utf8mb4 to definitions. MySQL 5.7 and MariaDB take utf8mb4 without
// a COLLATE clause to mean utf8mb4_general_ci, and their dumps and binary logs rely on that.
#pragma once

#include <string_view>

#include "core/engine/plan/session_context.h"

namespace sixfold::exec {

/// Returns `collation`, the name in a COLLATE clause. If it is empty and `charset` is utf8mb4,
/// returns the session's default collation for utf8mb4 instead, unless that is the usual one.
std::string_view CollationOrUtf8mb4Default(plan::SessionContext& session, std::string_view charset,
                                           std::string_view collation);

}  // namespace sixfold::exec
