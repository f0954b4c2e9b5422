// Character sets that MySQL means to give up, and what it warns about when one is named.
#pragma once

#include <string>
#include <string_view>

#include "core/types/error/error_codes.h"

namespace sixfold::types {

struct CharsetWarning {
  ErrorCode code{};
  std::string message;  // empty: nothing to warn about
};

/// Names are in lower case, as written: utf8 and utf8mb3 differ.
CharsetWarning WarningAboutCharset(std::string_view name);
CharsetWarning WarningAboutCollation(std::string_view name);

}  // namespace sixfold::types
