// Parses sixfold_pinned_hints, the variable that attaches optimizer hints to statement digests:
//
//   DIGEST: HINT ... [; DIGEST: HINT ...] ...
#pragma once

#include <map>
#include <memory>
#include <string>
#include <string_view>

#include "core/base/arena.h"
#include "core/engine/sql/ast/hints.h"

namespace sixfold::plan {

/// The hints of one digest. They apply to every query block of the statement.
struct PinnedHints {
  std::string text;
  Arena arena;
  sql::OptimizerHints hints;
};

using HintsByDigest = std::map<std::string, std::shared_ptr<const PinnedHints>>;

/// Throws ER_WRONG_VALUE_FOR_VAR (1231), with the reason, if `text` is not valid.
HintsByDigest ParsePinnedHints(std::string_view text);

}  // namespace sixfold::plan
