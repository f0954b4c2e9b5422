// Chooses the keys at which a protection group is split.
#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "storage/copy/group/base_group.h"

namespace sixfold::storage {

/// Returns ascending keys that divide the group's rows into `parts` parts of about equal size.
/// Returns fewer keys if the group has too few rows. Reads only a few pages, however large the
/// group is. Any thread.
StatusOr<std::vector<std::string>> FindSplitKeys(const BaseGroup& group, size_t parts);

}  // namespace sixfold::storage
