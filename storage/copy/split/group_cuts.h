// Where a group is to be cut.
#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "storage/copy/group/base_group.h"

namespace sixfold::storage {

/// Keys that cut its rows into so many parts of about the same size: ascending; fewer where it has
/// too few rows. Reads a few pages, however large the group is. Any thread.
StatusOr<std::vector<std::string>> FindCuts(const BaseGroup& group, size_t parts);

}  // namespace sixfold::storage
