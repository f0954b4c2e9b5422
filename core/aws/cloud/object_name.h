// Defines which names objects may have. All stores apply the same rules, so that any object can be
// copied from one store to another.
#pragma once

#include <string_view>

#include "core/base/status.h"

namespace sixfold::cloud {

/// Returns InvalidArgument unless `name` consists of parts separated by "/". A part is not empty,
/// does not start with ".", has at most 255 bytes and contains no control characters. A valid name
/// therefore cannot refer to anything outside its store.
Status CheckObjectName(std::string_view name);

/// Returns InvalidArgument unless `prefix` is empty or a valid name followed by "/".
Status CheckObjectPrefix(std::string_view prefix);

}  // namespace sixfold::cloud
