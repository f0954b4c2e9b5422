// Classifies SqlError codes, for code that catches an error and continues.
//
// A catch block names the codes or the class of codes that it expects and rethrows the rest, so
// that a KILL, a lock wait timeout or a storage failure never turns into a successful but
// incomplete result. `make lint` checks that every catch block either rethrows or states why it
// accepts any error.
#pragma once

#include "core/engine/types/error/sql_error.h"

namespace sixfold {

/// Returns true if the error was caused by the statement itself: its syntax, the objects that it
/// names, its values or the account's privileges. Running it again gives the same error.
///
/// Returns false if execution was cut short by something else: KILL, a timeout, a deadlock, a
/// concurrent definition change, a lack of memory or disk space, or a failure of the storage.
bool IsStatementError(ErrorCode code);

/// Returns true if the error reports a missing privilege.
bool IsAccessDenied(ErrorCode code);

}  // namespace sixfold
