// The warnings that MySQL issues when a statement names a deprecated character set or collation.
#pragma once

#include <string>
#include <string_view>

#include "core/engine/types/error/error_codes.h"

namespace sixfold::types {

/// A deprecation warning.
struct CharsetWarning {
  ErrorCode code{};
  std::string message;  // Empty if there is no warning.
};

/// Returns the warning for a character set. `name` must be in lower case with aliases unresolved,
/// because utf8 and utf8mb3 have different warnings.
CharsetWarning CharsetDeprecationWarning(std::string_view name);
/// Returns the warning for a collation. `name` must be in lower case.
CharsetWarning CollationDeprecationWarning(std::string_view name);

}  // namespace sixfold::types
