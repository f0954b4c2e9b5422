// Decides how each file of a data directory is stored. See "Database File Layout" in the PostgreSQL
// manual. The local files are those that pg_basebackup omits, except for the replication slots.
//
// The files of a promotion are forbidden, because a promoted reader would acknowledge commits that
// only its overlay holds.
#pragma once

#include <string_view>

#include "storage/files/file_system.h"

namespace sixfold::postgres {

/// Returns the class of a path in the data directory, such as "base/5/16384_vm".
storage::files::FileClass ClassifyPath(std::string_view path);

/// Returns true for two images of a page of a relation's main fork after the same WAL record. They
/// differ only in state that is not logged, such as hint bits. The other forks change without a new
/// LSN, for example when a bit of the visibility map is cleared.
bool ArePagesEquivalent(std::string_view path, std::string_view one, std::string_view other);

}  // namespace sixfold::postgres
