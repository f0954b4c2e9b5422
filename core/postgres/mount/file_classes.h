// Decides how each file of a data directory is stored. See "Database File Layout" in the PostgreSQL
// manual. The local files are those that pg_basebackup omits, except for the replication slots.
#pragma once

#include <string_view>

#include "storage/files/volume_files.h"

namespace sixfold::postgres {

/// Returns the class of a path in the data directory, such as "base/5/16384_vm".
storage::files::FileClass ClassifyPath(std::string_view path);

}  // namespace sixfold::postgres
