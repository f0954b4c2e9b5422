// Defines a row version as the recent layer (recent_layer.h) accepts and returns it.
#pragma once

#include <string_view>

#include "core/base/ids.h"

namespace sixfold::storage {

/// A row version of the recent layer. It does not own its value.
struct RecentVersion {
  std::string_view value;
  Lsn lsn;
  bool tombstone = false;
};

}  // namespace sixfold::storage
