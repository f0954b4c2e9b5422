// Follows a growing log file, like `tail -F`.
#pragma once

#include <cstdint>
#include <string>

#include "core/base/status.h"

namespace sixfold::control {

/// Copies the file at `path` to standard output, from `offset` on, and then everything that is
/// appended to it. It continues with the new file after a rotation by renaming, and at the
/// beginning after a rotation by truncating. Returns only if reading or writing fails.
Status FollowLog(const std::string& path, uint64_t offset);

}  // namespace sixfold::control
